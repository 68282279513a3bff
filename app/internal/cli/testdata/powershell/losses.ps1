Fails '^needs_force.*kept for 30 days' { Set-CsPersistentChatRoom Lobby -Category Brief }
Same General (Get-CsPersistentChatRoom Lobby).Category
Set-CsPersistentChatRoom Lobby -Category Brief -Force
Same Brief (Get-CsPersistentChatRoom Lobby).Category
New-CsPersistentChatPolicy Banned -EnablePersistentChat $false | Out-Null
New-CsPersistentChatPolicy Pilot -EnablePersistentChat $true | Out-Null
Grant-CsPersistentChatPolicy bob Banned
Fails '^needs_force.*in spite of a ban' { Grant-CsPersistentChatPolicy bob Pilot }
Grant-CsPersistentChatPolicy bob Pilot -Force
Previews 'affects 2 messages' { Remove-CsPersistentChatMessage Lobby -Remove -WhatIf }
