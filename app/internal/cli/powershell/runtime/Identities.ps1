# Microsoft's identities, and what the admin API takes in their place.

# Returns the text by which the admin API finds an object.
function Resolve-Identity([string] $TypeName, [string] $Identity) {
    $type = $Tables.Types.$TypeName
    switch ($type.Naming) {
        name { (Find-Named $type $Identity).id }
        scope { Resolve-Scope $Identity }
        address { Resolve-Endpoint $Identity }
    }
}

# Returns the answer for NAME or POOL\NAME. The name itself may contain backslashes.
function Find-Named($Type, [string] $Identity) {
    $pool, $name = $Identity -split '\\', 2
    $isQualified = $name -and (Test-PoolName $pool)
    $asked = if ($isQualified -and -not $name.Contains('\')) { $name } else { $Identity }
    if ($name -and -not $isQualified) { # the server would drop any pool name
        $found = Invoke-Api GET $Type.Path | Where-Object { $_.($Type.NameField) -eq $Identity }
        if (-not $found) { Assert-PoolName $pool }
    }
    $found = Invoke-Api GET "$($Type.Path)/{}" @{ in_path = $asked }
    if (Test-Conversation $found) {
        throw (New-Failure not_found "'$Identity' is a direct conversation or a person's notes, not a chat room.")
    }
    $found
}

# Returns whether a room is a direct conversation or a person's notes. An import can leave one as a secret room.
function Test-Conversation($Room) {
    $Room.direct -or ($Room.privacy -eq 'secret' -and $Room.name -clike 'Direct: *' -and -not $Room.managers)
}

# Returns the answers for the rooms that a query finds. An old pipeline must not reach direct conversations and notes.
function Find-ChatRooms([hashtable] $Query) {
    Invoke-Api GET '/rooms' ($Query + @{ direct = $false }) | Where-Object { -not (Test-Conversation $_) }
}

# Returns a scope as the admin API writes it.
function Resolve-Scope([string] $Identity) {
    $kind, $name = $Identity.Trim() -split ':', 2
    if ($null -eq $name -and $kind -ne 'global') { return "user:$kind" }
    if ($kind -eq 'tag') { return "user:$name" }
    if ($kind -notin 'service', 'pool') { return $Identity.Trim() }
    Assert-PoolName $name
    'pool:' + (Invoke-Api GET '/pool').domain
}

function Resolve-Endpoint([string] $Identity) {
    $named = @(Invoke-Api GET '/endpoints' | Where-Object { $_.display_name -eq $Identity })
    if ($named.Count -eq 1 -and -not $Identity.Contains('@')) { $named[0].endpoint } else { $Identity }
}

# Returns the addresses for a display name. Without a match, the server reads the text.
function Resolve-DisplayName([string] $Name, [switch] $Wildcards) {
    $isPattern = $Wildcards -and $Name.Contains('*')
    $words = $Name.Replace('*', ' ').Trim()
    if ($Name -match '[@=:]' -or -not ($words -or $isPattern)) { return $Name }
    $pattern = '^' + [regex]::Escape($Name) + '$'
    if ($isPattern) { $pattern = $pattern.Replace('\*', '.*') }
    $query = if ($words) { @{ filter = $words } } else { @{} }
    $users = @(Invoke-Api GET '/users' $query |
            Where-Object { $_.display_name -match $pattern } | ForEach-Object { $_.user })
    if ($users.Count -gt 1 -and -not $isPattern) {
        throw (New-Failure InvalidArgument "'$Name' can mean $($users -join ' or '). Use the address.")
    }
    if ($isPattern -and -not $users) { throw (New-Failure not_found "No user has a display name like '$Name'.") }
    if ($users) { $users } else { $Name }
}

# Returns who gets a policy, for a text or an object of another module: each Name, and the Field of the request for it.
function Resolve-Grantee($Who) {
    $name = [string] ($Who.SipAddress, $Who.DistinguishedName, $Who.Identity, $Who |
            Where-Object { $_ } | Select-Object -First 1)
    if ($name -match '^OU=') { return @{ Field = 'units'; Name = $name } }
    if ($name -match '^group:(.+)') { return @{ Field = 'groups'; Name = $Matches[1] } }
    if ($name -match '^CN=') {
        $user = Invoke-Api GET '/users' | Where-Object { $_.distinguished_name -eq $name }
        if ($user) { return @{ Field = 'users'; Name = $user.user } }
        $group = Invoke-Api GET '/groups' | Where-Object { $_.distinguished_name -eq $name }
        if ($group) { return @{ Field = 'groups'; Name = $name } }
        throw (New-Failure not_found "There is no user or group '$name'.")
    }
    if ($name.Contains('\')) {
        throw (New-Failure NotSupported "parley has no logon names such as '$name'. Use the SIP address.")
    }
    Resolve-DisplayName $name -Wildcards | ForEach-Object { @{ Field = 'users'; Name = $_ } }
}

function Format-Identity($Type, [string] $Name) {
    $pool = $Connection.PoolNames[0]
    switch ($Type.Naming) {
        name { "$pool\$Name" }
        pool { "PersistentChatServer:$pool" }
        address { $Name }
        scope {
            if ($Name -eq "pool:$($Connection.Domain)") { $Name = "pool:$pool" }
            $Name -replace '^global$', 'Global' -replace '^site:', 'Site:' -replace '^user:', 'Tag:' `
                -replace '^pool:', 'Service:PersistentChatServer:'
        }
    }
}
