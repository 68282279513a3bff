# Names are text.
$names = 'Bob''s "room"', '$(throw) $env:HOME', '[a-z]*', 'a/b', 'x\Lobby', 'chat.test\Lobby2', '..', '-',
    '50% + #1?&=;', "Gr$([char] 0xfc)$([char] 0xdf)e $([char] 0x65e5)", '2026-01-31T08:15:00Z',
    'a, b', 'https://example.com/x', '`n'
foreach ($name in $names) {
    $category = New-CsPersistentChatCategory -Name $name
    $made = New-CsPersistentChatRoom -Name $name -Category $category.Identity -Description $name
    Same "chat.test\$name" $made.Identity
    Set-CsPersistentChatRoom $made.Identity -Privacy Open
    $room = Get-CsPersistentChatRoom -Category $category.Identity
    Same "$name|$name|$name|Open" ($room.Name, $room.Description, $room.Category, $room.Privacy)
    if ($name -notlike 'chat.test*') { Same $name (Get-CsPersistentChatRoom $name).Name }
    $export = Export-CsPersistentChatData -DBInstance sql.test -AsBytes -Scope $category.Identity
    $rows = [Text.Encoding]::UTF8.GetString($export).Trim().Split("`n")
    Same 1 @($rows -match '"row":"room"').Count
    Remove-CsPersistentChatRoom $room.Identity
    $category | Remove-CsPersistentChatCategory
}

# What is left of a name with a backslash does not select another room.
Fails UnknownPool { Remove-CsPersistentChatRoom 'x\Lobby' }
Fails not_found { Remove-CsPersistentChatRoom 'chat.test\x\Lobby' }
Same Lobby (Get-CsPersistentChatRoom).Name
