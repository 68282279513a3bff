# The caller is Olivia, an administrator in the unit Ulm.
$null = New-CsPersistentChatPolicy NoChat -EnablePersistentChat $false
$null = New-CsPersistentChatRoom -Name Desk -Category General -Privacy Closed
Set-CsPersistentChatRoom Desk -Members bob -Managers alice
$asOlivia = @{ Server = $env:SERVER; TokenFile = "$env:WORK/pool/olivia.token"; PoolName = 'chat.test' }
Connect-Parley @asOlivia

$lockout = '(?s)token_revoked.*olivia@contoso.test could no longer use the chat'
Previews $lockout { Grant-CsPersistentChatPolicy 'OU=Ulm' NoChat -WhatIf }
Previews $lockout { Grant-CsPersistentChatPolicy '*' NoChat -WhatIf }
Previews $lockout { Set-CsPersistentChatPolicy -EnablePersistentChat $false -WhatIf }
Previews 'policy_granted.*Ulm' { Grant-CsPersistentChatPolicy 'OU=Ulm' NoChat -WhatIf }
Previews 'bob@contoso.test could no longer enter rooms: 1, such as Desk' {
    Set-CsPersistentChatRoom Desk -Members $null -WhatIf
}
Previews 'alice@contoso.test would lose the right to post in rooms: 1, such as Lobby' {
    Set-CsPersistentChatRoom Lobby -Type Auditorium -WhatIf
}
Previews 'room="Desk"' { Remove-CsPersistentChatRoom Desk -WhatIf }
Previews 'category="General"' { New-CsPersistentChatRoom -Name New -Category General -WhatIf }
Previews 'nothing would change' { Clear-CsPersistentChatRoom Desk -EndDate 2001-01-01 -WhatIf }
Previews 'affects 1 messages' { Remove-CsPersistentChatMessage Lobby -UserUri bob -WhatIf }
Fails 'no effect' { New-CsPersistentChatPolicy site:Ulm -WhatIf }

# The test looks for the instants in the output.
Clear-CsPersistentChatRoom Lobby -EndDate 2026-03-01 -WhatIf
Remove-CsPersistentChatMessage Lobby -StartDate 2026-07-01 -EndDate ([datetime] '2026-07-02') -WhatIf
Export-CsPersistentChatData -DBInstance chat.test -AsBytes -DisableExportedNodes -WhatIf
'N' | pwsh -NoProfile -Command ". $PSScriptRoot/prelude.ps1; Clear-CsPersistentChatRoom Lobby -EndDate 2026-04-01"

Grant-CsPersistentChatPolicy 'OU=Ulm' NoChat
Fails '^unauthenticated.*Run Connect-Parley with a new token' { Get-CsPersistentChatRoom }
