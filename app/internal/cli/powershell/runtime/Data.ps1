# Exports and imports.

function Export-Data($Cmdlet, $Request, [hashtable] $Values) {
    $query = (ConvertTo-Message $Request $Values).Query
    $detail = Format-Period $Values
    if ($Values['DisableExportedNodes']) { $detail += ', and disable the exported chat rooms' }
    if (-not (Confirm-Change $Cmdlet (Get-Target $Request $Values) $detail)) { return }
    if ($Values['FileName'] -like '*.zip') { Write-Warning 'The export is a file of JSON lines, not a zip file.' }

    $file = [IO.Path]::GetTempFileName() # only this user can read it
    try {
        if ($Values['FileName']) { # it gets its name when it is complete
            $destination = Resolve-File $Values['FileName']
            $partial = "$destination.$([guid]::NewGuid()).partial"
            [IO.File]::Move($file, $partial)
            $file = $partial
        }
        Save-Response (Open-Response GET $Request.Path $query) $file
        $export = Read-Export $file
        if ($Values['AsBytes']) {
            , [IO.File]::ReadAllBytes($file)
        } else {
            [IO.File]::Delete($destination)
            [IO.File]::Move($file, $destination)
        }
    } finally {
        [IO.File]::Delete($file)
    }

    $lacking = @($export.Header.omitted.PSObject.Properties.Name) + $(if ($export.Header.walls) { 'barriers' })
    $lacking = @($lacking | Where-Object { $_ })
    if ($lacking) { Write-Warning "The pool has things that an export does not carry: $($lacking -join ', ')." }
    if ($Values['DisableExportedNodes']) { Disable-Rooms $export.Rooms }
    Write-Report $Values 'Export' ([pscustomobject] @{
            Pool = $export.Header.domain; AsOf = $export.Header.at; Rows = $export.Rows; Rooms = $export.Rooms.Count
        })
}

function Disable-Rooms([string[]] $Ids) {
    $chatRooms = @{}
    Find-ChatRooms @{} | ForEach-Object { $chatRooms[$_.id] = $true }
    foreach ($id in $Ids.Where({ $chatRooms[$_] })) {
        $null = Invoke-Api PATCH '/rooms/{}' @{ in_path = $id; reason = $Connection.Reason } @{ disabled = $true }
    }
}

function Save-Response($Response, [string] $Path) {
    try {
        $stream = [IO.File]::OpenWrite($Path)
        try { $Response.GetResponseStream().CopyTo($stream) } finally { $stream.Close() }
    } finally {
        $Response.Close()
    }
}

# Checks that an export is complete, and returns its Header, its number of Rows, and the GUIDs of its Rooms.
function Read-Export([string] $Path) {
    $export = @{ Rows = -2; Rooms = [Collections.Generic.List[string]]::new() }
    $seen = @{}
    $last = '{}'
    foreach ($line in [IO.File]::ReadLines($Path)) {
        if (-not $export.Header) { $export.Header = ConvertFrom-Answer $line }
        if ($line -cmatch '^\{"row":(?:"room","id"|"message","room"):"([^"]+)"' -and -not $seen[$Matches[1]]) {
            $seen[$Matches[1]] = $true
            $export.Rooms.Add($Matches[1])
        }
        $export.Rows++
        $last = $line
    }
    $end = ConvertFrom-Answer $last
    if ($end.problem) { throw (ConvertFrom-Problem $end.problem) }
    if ($end.row -ne 'end') { throw (New-Failure NoAnswer 'The export ended before its last row. Try again.') }
    $export
}

function Import-Data($Cmdlet, $Request, [hashtable] $Values) {
    $query = (ConvertTo-Message $Request $Values).Query
    if ($Values['FileName']) {
        $content = [IO.File]::OpenRead((Resolve-File $Values['FileName']))
    } else {
        $content = [IO.MemoryStream]::new([byte[]] $Values['ByteInput'])
    }
    try {
        $preview = {
            $trial = Send-Import $Request.Path ($query + @{ what_if = $true }) $content
            "$($trial.rows) rows are good and would lead to $($trial.events) events; " +
                "messages to be imported: $($trial.added)"
        }
        if (Confirm-Change $Cmdlet (Get-Target $Request $Values) -Preview $preview) {
            $result = Send-Forcing $query { param($Query) Send-Import $Request.Path $Query $content }
            Write-Report $Values 'Import' ($result | Select-Object source, rows, events, added, skipped)
        }
    } finally {
        $content.Close()
    }
}

# The answer has lines of progress, and then the result or a problem.
function Send-Import([string] $Path, [hashtable] $Query, [IO.Stream] $Content) {
    $answer = Read-Answer (Open-Response POST $Path $Query $Content 'application/x-ndjson')
    $result = ConvertFrom-Answer ('{}' + "`n$answer").TrimEnd().Split("`n")[-1]
    if ($result.problem) { throw (ConvertFrom-Problem $result.problem) }
    if ($result.pass -or $null -eq $result.rows) {
        throw (New-Failure NoAnswer 'The import ended without a result. Repeat it to complete it.')
    }
    foreach ($warning in @($result.coverage) + $result.duplicates + $result.files_refused + $result.warnings) {
        if ($warning) { Write-Warning $warning }
    }
    Write-Unconfirmed $result.unconfirmed
    foreach ($note in $result.notes) { Write-Warning "$($note.what) ($($note.count) in all): $($note.reason)" }
    $result
}

function Write-Report([hashtable] $Values, [string] $Title, $Summary) {
    if ($Values['Report']) {
        $page = [string[]] ($Summary | ConvertTo-Html -As List -Title $Title)
        [IO.File]::WriteAllLines((Resolve-File $Values['Report']), $page, [Text.Encoding]::UTF8)
    }
}
