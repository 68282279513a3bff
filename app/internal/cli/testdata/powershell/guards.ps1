# Direct conversations and notes are left out.
Same Lobby (Get-CsPersistentChatRoom).Name
Same '' (Get-CsPersistentChatRoom -Privacy Secret)
Same Lobby (Get-CsPersistentChatRoom -ResultSize 1).Name
foreach ($name in 'Direct: alice@contoso.test', $env:DIRECT, 'Direct: ann, bob') {
    Fails 'direct conversation' { Get-CsPersistentChatRoom $name }
    Fails 'direct conversation' { Set-CsPersistentChatRoom $name -Disabled $true }
    Fails 'direct conversation' { Remove-CsPersistentChatRoom "chat.test\$name" }
    Fails 'direct conversation' { Clear-CsPersistentChatRoom $name -EndDate 2099-01-01 -Confirm:$false }
    Fails 'direct conversation' { Remove-CsPersistentChatMessage -Identity $name -Remove }
}

# Other pools.
Fails UnknownPool { Get-CsPersistentChatRoom -PersistentChatPoolFqdn other.test }
Fails UnknownPool { Remove-CsPersistentChatRoom other.test\Lobby }
Fails UnknownPool { New-CsPersistentChatRoom -Name New -Category other.test\General }
Fails UnknownPool { New-CsPersistentChatConfiguration service:PersistentChatServer:other.test }
Fails UnknownPool { Get-CsPersistentChatState PersistentChatServer:other.test }
Fails UnknownPool { Import-CsPersistentChatData -DBInstance other.test\rtc -ByteInput 1 }
$lobby = Get-CsPersistentChatRoom Lobby
Connect-Parley $env:SERVER -TokenFile "$env:WORK/pool/admin.token" -PoolName other.test
Fails UnknownPool { $lobby | Remove-CsPersistentChatRoom }
Connect

# An unset variable does not select everything.
Fails 'is empty' { Get-CsPersistentChatRoom -Category $null | Remove-CsPersistentChatRoom }
Fails 'is empty' { Get-CsPersistentChatRoom $null | Remove-CsPersistentChatRoom }
Fails 'is empty' { Remove-CsPersistentChatMessage -Identity Lobby -UserUri $null }
Fails 'is empty' { Remove-CsPersistentChatMessage -Identity Lobby -UserUri @() }
Fails 'is empty' { Remove-CsPersistentChatMessage -Identity Lobby -Filter ' ' }
Fails 'is empty' { Set-CsPersistentChatPolicy -Identity '' -EnablePersistentChat $false }
Fails 'is null' { $null | Set-CsPersistentChatPolicy -EnablePersistentChat $false }
Fails 'Add, Remove and Replace' { Set-CsPersistentChatRoom Lobby -Members @{ Ad = 'bob' } }
Fails 'InputObjectNotBound' { Get-CsPersistentChatCategory | Remove-CsPersistentChatRoom }

# Parameters that parley does not have.
Warns '-LocalStore has no effect' { Get-CsPersistentChatPolicy -LocalStore }
Warns 'no effect' { Get-CsPersistentChatState | Set-CsPersistentChatState -PoolState Normal }
Fails NotSupported { Set-CsPersistentChatState -PoolState FailedOver }
Fails NotSupported { Set-CsPersistentChatPolicy -Tenant (New-Guid) -EnablePersistentChat $false }
Fails NotSupported { Set-CsPersistentChatComplianceConfiguration -CustomConfiguration '<xsl/>' }
Fails NotSupported { Set-CsPersistentChatComplianceConfiguration -AdapterType 'Vendor.Adapter, vendor' }
Fails NotSupported { Get-CsPersistentChatRoom -Filter { Name -like 'a*' -or Name -like 'b*' } }
Fails NotSupported { Get-CsPersistentChatRoom -Filter { Name -notmatch 'a' } }
Fails NotSupported { Get-CsPersistentChatRoom -Filter { Name -clike 'L*' } }
Fails NotSupported { Get-CsPersistentChatRoom -Filter { Members -ne 'sip:bob@contoso.test' } }
Fails 'no wildcard' { Get-CsPersistentChatRoom -Filter 'Lob*' }
Fails 'parley test message' { Test-CsPersistentChatMessage chat.test }

# The global settings have their defaults already.
Warns 'allows chat' { Get-CsPersistentChatPolicy | Remove-CsPersistentChatPolicy }
Remove-CsPersistentChatConfiguration global
Remove-CsPersistentChatComplianceConfiguration global

# -WhatIf, also that of the calling script, and -Confirm.
function Remove-Everything {
    [CmdletBinding(SupportsShouldProcess)] param()
    Get-CsPersistentChatRoom | Remove-CsPersistentChatRoom -Force
}
Remove-Everything -WhatIf
Remove-CsPersistentChatRoom Lobby -WhatIf
Same '' (New-CsPersistentChatRoom -Name New -Category General -WhatIf)
Previews 'this affects 2 messages' { Clear-CsPersistentChatRoom Lobby -EndDate 2099-01-01 -WhatIf }
Fails conflict { Remove-CsPersistentChatCategory General -WhatIf }
Fails NonInteractive { Remove-CsPersistentChatRoom Lobby -Confirm }
Fails NonInteractive { Remove-Everything -Confirm:$false -WhatIf; Clear-CsPersistentChatRoom Lobby -EndDate 2099-01-01 }

# Four-eyes approval.
Fails 'Connect-Parley -Reason' { Remove-CsPersistentChatRoom Lobby }
Connect @{ Reason = 'tidy up' }
Warns 'second administrator' { Remove-CsPersistentChatRoom Lobby -WhatIf }
Fails '^waits_for_approval.*nothing is changed yet' { Remove-CsPersistentChatRoom Lobby }
Same 'Lobby|False' (Get-CsPersistentChatRoom | ForEach-Object { $_.Name, $_.Disabled })
