# What -WhatIf and -Confirm say.

# Matches the id of a group, a unit, a room, a category or an add-in in a line of Format-Event.
$Reference = '(?:(?<=")(?:group:|ou:|ma-chan://[^"/]+/)|(?<= (?:category|add_in)="))[0-9a-f-]{36}(?=")'

# Returns whether to make a change. For -WhatIf it runs $Preview, which asks the pool, so that a refusal shows too.
function Confirm-Change($Cmdlet, [string] $Target, [string] $Detail, [scriptblock] $Preview) {
    $action = "$($Cmdlet.MyInvocation.MyCommand.Name) on '$Target'$Detail"
    $why = [Management.Automation.ShouldProcessReason]::None
    if ($Cmdlet.ShouldProcess($action, "Run ${action}?", 'Confirm', [ref] $why)) { return $true }
    if ($why -eq 'WhatIf' -and $Preview) {
        foreach ($line in & $Preview) { Write-Host "What if: $line" }
    }
    $false
}

# Returns the instants that -StartDate and -EndDate mean, as a detail for Confirm-Change.
function Format-Period([hashtable] $Values) {
    $limits = @()
    if ($Values['StartDate']) { $limits += 'from ' + (Format-LocalTime (ConvertTo-Time $Values['StartDate'])) }
    if ($Values['EndDate']) { $limits += 'through ' + (Format-LocalTime (ConvertTo-EndOfPeriod $Values['EndDate'])) }
    if ($limits) { " for messages $limits" }
}

function Format-LocalTime([datetime] $Time) {
    $Time.ToUniversalTime().ToLocalTime().ToString('yyyy-MM-dd HH:mm:ss.FFFFFFF zzz', [cultureinfo]::InvariantCulture)
}

# Returns the lines for an answer to what_if. They say what those of the command's --what-if say.
function Format-Preview($Answer) {
    if ($null -ne $Answer.messages) { "this affects $($Answer.messages) messages." }
    if ($Answer.events) {
        Resolve-References @($Answer.events | ForEach-Object { Format-Event $_ })
    } elseif (-not $Answer.messages) {
        'nothing would change'
    }
    foreach ($line in $Answer.effect.summary) { $line }
    Format-Losses $Answer.losing
    foreach ($what in $Answer.needs_approval) { Write-Warning "It needs a second administrator to $what." }
}

function Format-Event($Draft) {
    $fields = foreach ($field in $Draft.PSObject.Properties) {
        $json = if ($null -ne $field.Value) { ConvertTo-Json -InputObject $field.Value -Depth 8 -Compress }
        if ($field.Name -ne 'kind' -and $json -and $json -cnotin '""', '[]', 'false') { "$($field.Name)=$json" }
    }
    "$($Draft.kind) $fields"
}

# Returns the lines with names in the place of ids. What does not exist yet keeps its id.
function Resolve-References([string[]] $Lines) {
    $ids = @([regex]::Matches("$Lines", $Reference) | ForEach-Object { $_.Value } | Select-Object -Unique)
    $names = @{}
    $idsPerRequest = 50
    for ($first = 0; $first -lt $ids.Count; $first += $idsPerRequest) {
        foreach ($found in Invoke-Api GET '/names' @{ id = $ids[$first..($first + $idsPerRequest - 1)] }) {
            $quoted = ConvertTo-Json -InputObject ([string] $found.name)
            $names[$found.id] = $quoted.Substring(1, $quoted.Length - 2)
        }
    }
    $toName = { param($id) if ($names[$id.Value]) { $names[$id.Value] } else { $id.Value } }
    foreach ($line in $Lines) { [regex]::Replace($line, $Reference, $toName) }
}

function Format-Losses($Losing) {
    foreach ($loss in $Losing.users) {
        if ($loss.chat) {
            "$($loss.user) could no longer use the chat"
        } elseif (-not $loss.room_count) {
            "$($loss.user) would be shut out of the categories $($loss.categories -join ', ')"
        } else {
            "$($loss.user) could no longer enter rooms: $($loss.room_count), such as $($loss.rooms -join ', ')"
        }
    }
    if ($Losing.more) { "up to $($Losing.more) more users may lose access" }
    foreach ($loss in $Losing.restricted) {
        "$($loss.user) would lose the right to $($loss.right) in rooms: $($loss.room_count), " +
            "such as $($loss.rooms -join ', ')"
    }
    if ($Losing.more_restricted) { "$($Losing.more_restricted) more users would lose the right to post or manage" }
}
