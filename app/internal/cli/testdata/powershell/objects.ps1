# Filters.
$null = New-CsPersistentChatAddin -Name Wiki -Url https://wiki.test/
$stage = New-CsPersistentChatRoom -Name Stage -Category General -Type Auditorium -Addin Wiki -Description Speeches `
    -Invitations False -Disabled $true
Set-CsPersistentChatRoom $stage -Members 'Alice Lee' -Managers 'Alice Lee' -AsObject
$filters = @{ Filter = 'sta' }, @{ Filter = 'speech'; SearchDescription = $true }, @{ Filter = { Name -like 'S*' } },
    @{ Addin = 'chat.test\Wiki' }, @{ Member = 'sip:alice@contoso.test' }, @{ Manager = 'sip:alice@contoso.test' },
    @{ Privacy = 'Closed' }, @{ Type = 'Auditorium' }, @{ Invitations = 'False' }, @{ Disabled = $true },
    @{ Filter = { Description -ne $null }; ResultSize = 1 }
foreach ($filter in $filters) { Same Stage (Get-CsPersistentChatRoom @filter).Name }
Same '' (Get-CsPersistentChatRoom -Filter 'ge sta')
Same '' (Get-CsPersistentChatRoom -Filter speech)
Same Lobby (Get-CsPersistentChatRoom -ResultSize 1).Name
Same '' (Get-CsPersistentChatRoom -ResultSize 0)
Same '' (Get-CsPersistentChatRoom -ChatContentExceedsMB 1)
Same 'Alice Lee' (Get-CsPersistentChatRoom Stage -AsObject).Managers
Same 'sip:alice@contoso.test|User' (Get-CsPersistentChatEligiblePrincipal -Room Stage -Presenters |
        ForEach-Object { $_.Identity, $_.PersistentChatPrincipalType })
Same sip:bob@contoso.test (Get-CsPersistentChatEligiblePrincipal -Category General -Filter b*).Identity
Same 'PersistentChatServer:chat.test|Normal' (Get-CsPersistentChatState -Filter *.test).PSObject.Properties.Value

# -Instance stores what a script has changed, and undoes nothing else.
$stage.Description = 'Talks'
$stage.Members.Add('sip:bob@contoso.test')
Set-CsPersistentChatRoom -Instance $stage -Disabled $false
$now = Get-CsPersistentChatRoom Stage
Same 'Talks|False|sip:alice@contoso.test|sip:bob@contoso.test' (@($now.Description, $now.Disabled) + $now.Members)
$stage.Description = 'Speeches'
$stage | Set-CsPersistentChatRoom
Same Speeches (Get-CsPersistentChatRoom Stage).Description
$null = $stage.Members.Remove('sip:bob@contoso.test')
Set-CsPersistentChatRoom -Instance $stage -Members @{ Add = 'group:Traders' }
Same 'CN=Traders,DC=contoso,DC=test|sip:alice@contoso.test' ((Get-CsPersistentChatRoom Stage).Members | Sort-Object)
$stage.ChatRoomUri = 'other'
Fails 'cannot be changed' { $stage | Set-CsPersistentChatRoom }
$wiki = Get-CsPersistentChatAddin Wiki
$wiki.Url = 'https://pages.test/'
$wiki | Set-CsPersistentChatAddin
Same https://pages.test/ (Get-CsPersistentChatAddin Wiki).Url
$general = Get-CsPersistentChatCategory General
$general.Invites = $true
Set-CsPersistentChatCategory -Instance $general
Same True (Get-CsPersistentChatCategory General).Invites

# Names and rows of a file come through the pipeline, but objects of another type do not.
Same 'Stage|Lobby' ('Stage', 'Lobby' | Get-CsPersistentChatRoom).Name
Same 'General|Wiki' (('General' | Get-CsPersistentChatCategory).Name, ('Wiki' | Get-CsPersistentChatAddin).Name)
Same Global ('global' | Get-CsPersistentChatPolicy).Identity
$rows = 'Identity,Note', 'chat.test\Lobby,x' | ConvertFrom-Csv
$rows | Set-CsPersistentChatRoom -Description Hall
Same 'Hall|Speeches' (Get-CsPersistentChatRoom).Description
(Get-CsPersistentChatRoom Stage), $rows | Set-CsPersistentChatRoom -Type Auditorium
Same 'Auditorium|Auditorium' (Get-CsPersistentChatRoom).Type
'Lobby' | Set-CsPersistentChatRoom -Type Normal
Same Normal ($rows | Get-CsPersistentChatRoom).Type
Fails 'is empty' { 'Identity,Note', ',x' | ConvertFrom-Csv | Get-CsPersistentChatRoom }
Fails 'is empty' { $null | Get-CsPersistentChatRoom }
Same '' (@() | Get-CsPersistentChatRoom)
Fails InputObjectNotBound { $rows | Remove-CsPersistentChatRoom }
Fails 'has a Parley.Category' { $general | Set-CsPersistentChatRoom -Disabled $true }
Fails 'has a Parley.Configuration' { Get-CsPersistentChatConfiguration | Remove-CsPersistentChatPolicy }
Same Lobby ($general | ForEach-Object { Get-CsPersistentChatRoom Lobby }).Name

# An error names each bad entry once.
Fails '^.*ghost.*$' { Grant-CsPersistentChatPolicy ghost $null }
Fails '^.*ghost.*\n(?!line).*phantom.*$' { Grant-CsPersistentChatPolicy ghost, phantom $null }
Same 'line 5: bad' (& (Get-Module Parley) {
        Format-BadRows @{ line = 2; error = 'bad' }, @{ line = 5; error = 'bad' } '2 of 9 rows are bad; line 2: bad'
    })

# -InMemory stores nothing.
$draft = New-CsPersistentChatComplianceConfiguration service:PersistentChatServer:chat.test -InMemory -AdapterName Ours
Same 'Global' (Get-CsPersistentChatComplianceConfiguration).Identity
Same '00:15:00|False' ($draft.RunInterval, $draft.AddUserDetails)
$draft.RunInterval = '1.02:00:00'
Set-CsPersistentChatComplianceConfiguration -Instance $draft
$stored = Get-CsPersistentChatComplianceConfiguration -Filter service:*
Same 'Service:PersistentChatServer:chat.test|Ours|26|True' ($stored.Identity, $stored.AdapterName,
    $stored.RunInterval.TotalHours, ($null -eq $stored.AdapterType))
$stored | Remove-CsPersistentChatComplianceConfiguration
Same 'Global' (Get-CsPersistentChatComplianceConfiguration).Identity

# A saved configuration can be restored.
Get-CsPersistentChatConfiguration | Export-Clixml "$env:WORK/saved.xml"
Set-CsPersistentChatConfiguration -DefaultChatHistory 7 -RoomManagementUrl https://rooms.test/
Import-Clixml "$env:WORK/saved.xml" | Set-CsPersistentChatConfiguration
Remove-Item "$env:WORK/saved.xml"
Same '30|True' (Get-CsPersistentChatConfiguration |
        ForEach-Object { $_.DefaultChatHistory, ($null -eq $_.RoomManagementUrl) })
Fails 'lacks the properties' { Set-CsPersistentChatPolicy -Instance (Get-CsPersistentChatConfiguration) }

# Dates are read in the user's culture. The messages are from 14 November 2023.
& {
    $affected = @{ 'en-US' = 2; 'en-GB' = 0 }
    $before = [cultureinfo]::CurrentCulture
    foreach ($culture in $affected.Keys) {
        [cultureinfo]::CurrentCulture = $culture
        Previews "affects $($affected[$culture]) messages" {
            Clear-CsPersistentChatRoom Lobby -EndDate '12/1/2023' -WhatIf
        }
    }
    [cultureinfo]::CurrentCulture = $before
}
Fails 'is not a date' { Clear-CsPersistentChatRoom Lobby -EndDate 2026 -Confirm:$false }

# Users, and a pipeline that goes on after an error.
Same Tag:staff (New-CsPersistentChatPolicy Staff -EnablePersistentChat $true).Identity
$users = 'nobody', '* Lee', [pscustomobject] @{ SipAddress = 'sip:bob@contoso.test' }
$granted = $users | Grant-CsPersistentChatPolicy -PolicyName Staff -PassThru -ErrorAction SilentlyContinue
Same 'sip:alice@contoso.test|sip:bob@contoso.test|staff|staff' ($granted.SipAddress + $granted.PersistentChatPolicy)
Fails '\* Lee' { Set-CsPersistentChatRoom Lobby -Managers '* Lee' -AsObject }
Fails "display name like 'Z\*'" { Grant-CsPersistentChatPolicy 'Z*' Staff }
Same 'sip:alice@contoso.test|sip:bob@contoso.test' (Grant-CsPersistentChatPolicy '*' Staff -PassThru).SipAddress
$granted = Grant-CsPersistentChatPolicy 'OU=Ulm', 'group:Traders' Staff -PassThru
Same 'Traders|Ulm|staff|staff' ($granted.DisplayName + $granted.PersistentChatPolicy)
Same 'Traders|Ulm' ($granted | Grant-CsPersistentChatPolicy -PolicyName $null -PassThru).DisplayName
Fails 'no logon names' { Grant-CsPersistentChatPolicy contoso\bob Staff }
Fails NonInteractive { Remove-CsPersistentChatPolicy Staff }
Fails 'no effect' { New-CsPersistentChatPolicy site:Ulm }
$Error.Clear()
foreach ($name in 'Gone', 'Lobby', 'Lost') {
    $null = Get-CsPersistentChatRoom $name -ErrorAction SilentlyContinue -ErrorVariable +failures
}
Same 'there is no room "Gone"|there is no room "Lost"' $failures
Same 'there is no room "Lost"|there is no room "Gone"' $Error
Same 'Lobby|Stage' (Get-CsPersistentChatRoom -Category $general).Name
Same '' (New-CsPersistentChatEndpoint -SipAddress sip:old@contoso.test -DisplayName 'Old chat')
Same sip:old@contoso.test (Get-CsPersistentChatEndpoint 'Old chat').SipAddress

# Removing the global policy allows chat for nobody new.
Set-CsPersistentChatPolicy -EnablePersistentChat $false -Description Closed
Remove-CsPersistentChatPolicy global -WhatIf
Same Closed (Get-CsPersistentChatPolicy global).Description
Remove-CsPersistentChatPolicy global
Same 'False|' (Get-CsPersistentChatPolicy global | ForEach-Object { $_.EnablePersistentChat, $_.Description })
Set-CsPersistentChatPolicy -EnablePersistentChat $true

# Exports.
Set-Location $env:WORK
Export-CsPersistentChatData -DBInstance sql.test\rtc -FileName 'all[1].jsonl' -Report export.html
Same True ((Get-Content export.html -Raw) -match 'Rooms:</td><td>2<')
Fails not_found { Export-CsPersistentChatData -DBInstance sql.test -FileName 'all[1].jsonl' -Scope Missing }
Fails 'invalid' { Import-CsPersistentChatData -DBInstance sql.test -FileName export.html }
$bytes = Export-CsPersistentChatData -DBInstance sql.test -AsBytes -Level RoomDirectory
Set-CsPersistentChatRoom Stage -Description Changed
Previews 'lead to [1-9]' { Import-CsPersistentChatData -DBInstance sql.test -FileName 'all[1].jsonl' -WhatIf }
Same Changed (Get-CsPersistentChatRoom Stage).Description
$bytes | Import-CsPersistentChatData -DBInstance sql.test -Report import.html
Same Speeches (Get-CsPersistentChatRoom Stage).Description
Same 'all[1].jsonl|export.html|import.html' (Get-ChildItem -File | Where-Object Extension -NE .ps1).Name

# Help.
foreach ($command in Get-Command -Module Parley) {
    $help = Get-Help $command.Name
    $undescribed = $help.parameters.parameter | Where-Object { -not $_.PSObject.Properties['description'] }
    Same '' ($undescribed | ForEach-Object name | Where-Object { $_ -notin 'WhatIf', 'Confirm' })
}
