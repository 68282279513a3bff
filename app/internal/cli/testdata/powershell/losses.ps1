Fails '^needs_force.*kept for 30 days' { Set-CsPersistentChatRoom Lobby -Category Brief }
Same General (Get-CsPersistentChatRoom Lobby).Category
Set-CsPersistentChatRoom Lobby -Category Brief -Force
Same Brief (Get-CsPersistentChatRoom Lobby).Category
Previews 'affects 2 messages' { Remove-CsPersistentChatMessage Lobby -Remove -WhatIf }
