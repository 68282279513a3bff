<#
.SYNOPSIS
Dumps the database mgc of Persistent Chat Server for `parley data convert --from persistent-chat`.

.DESCRIPTION
The script only reads, and needs only the right to read the tables. It writes one CSV file for each table.

.PARAMETER Out
The directory to create. Its name ends in .partial until the dump is complete.

.PARAMETER Server
The SQL Server instance, such as sql1\rtc. The script signs in with your Windows account.

.PARAMETER Connection
An open connection to mgc, in place of -Server.

.PARAMETER Since
Dump only the messages from this time on, such as 2024-01-31 or 2024-01-31T18:00. It is UTC unless it has an offset.

.PARAMETER Until
Dump only the messages before this time. Without it, the dump ends with the newest message.
#>
param([Parameter(Mandatory = $true)] [string] $Out, [string] $Server, $Connection, $Since = '1990-01-01', $Until)
$ErrorActionPreference = 'Stop'

$invariant = [Globalization.CultureInfo]::InvariantCulture
$utf8 = New-Object Text.UTF8Encoding $false
# Texts that CSV cannot carry safely are written in Base64.
$fragile = [regex] '^NULL\z|\r(?!\n)|[\x00-\x08\x0b\x0c\x0e-\x1f\ufeff\ufffd]'
# The name of each file's last column shows whether a program has lost letters that are not ASCII.
$canary = 'unicode_' + [char] 0xfc + [char] 0x65e5

# PowerShell's own conversion to [datetime] would give local time.
function ConvertTo-UtcTicks($Time, [string] $Parameter) {
    if ($Time -is [datetime]) {
        if ($Time.Kind -eq 'Local') { return $Time.ToUniversalTime().Ticks }
        return $Time.Ticks
    }
    $formats = [string[]] ('yyyy-MM-ddK', 'yyyy-MM-ddTHH:mmK', 'yyyy-MM-ddTHH:mm:ss.FFFFFFFK')
    $asUtc = [Globalization.DateTimeStyles] 'AssumeUniversal, AdjustToUniversal'
    $parsed = [datetime]::MinValue
    if (-not [datetime]::TryParseExact("$Time".Replace(' ', 'T'), $formats, $invariant, $asUtc, [ref] $parsed)) {
        throw "$Parameter is '$Time'; give a time in UTC, such as 2024-01-31 or 2024-01-31T18:00"
    }
    $parsed.Ticks
}

function Format-Ticks([long] $Ticks) {
    (New-Object DateTime $Ticks).ToString('yyyy-MM-ddTHH:mm:ss.FFFFFFF', $invariant) + 'Z'
}

function New-Query([string] $Text) {
    $command = $Connection.CreateCommand()
    $command.CommandText = $Text
    $command.CommandTimeout = 0
    $command
}

# Export-Query writes the result of a query into NAME.csv, and returns the number of rows.
function Export-Query([string] $Name, [string] $Text) {
    $reader = (New-Query $Text).ExecuteReader()
    $file = New-Object IO.StreamWriter (Join-Path $dir "$Name.csv"), $false, $utf8
    try {
        $file.WriteLine(((0..($reader.FieldCount - 1) | ForEach-Object { $reader.GetName($_) }) -join ',') + ",$canary")
        $row = New-Object object[] $reader.FieldCount
        for ($rows = 0; $reader.Read(); $rows++) {
            [void] $reader.GetValues($row)
            if ($Name -eq 'tblChat' -and $fragile.IsMatch($row[5])) {
                $row[7] = [Convert]::ToBase64String($utf8.GetBytes($row[5]))
                $row[5] = ''
            }
            $cells = foreach ($v in $row) {
                if ($v -is [string]) { '"' + $v.Replace("`0", '').Replace('"', '""') + '"' } else { [string] $v }
            }
            $file.WriteLine(($cells -join ',') + ',')
        }
        $rows
    } finally {
        $file.Close()
        $reader.Close()
    }
}

if (Test-Path $Out) { throw "$Out exists already; name a new directory" }
$first = ConvertTo-UtcTicks $Since '-Since'
if ($Until) {
    $end = ConvertTo-UtcTicks $Until '-Until'
    if ($end -le $first) { throw '-Until must be later than -Since' }
}
if (-not $Connection) {
    if (-not $Server) { throw 'give -Server with the name of the SQL Server instance' }
    $Connection = New-Object Data.SqlClient.SqlConnection "Server=$Server;Database=mgc;Integrated Security=True"
    $Connection.Open()
}

# The data decides where the dump ends, because the clocks of the servers may differ from this one. A message that is
# dated more than a day ahead has a wrong time, and is counted as later.
$now = [datetime]::UtcNow.Ticks
$tomorrow = $now + [timespan]::TicksPerDay
$newest = (New-Query "SELECT MAX(chatDate) FROM tblChat WHERE chatDate < $tomorrow").ExecuteScalar()
if ($newest -is [DBNull]) { $newest = [long] 0 }
if (-not $Until) { $end = [Math]::Max($first, $newest + 1) }

$period = "chatDate >= $first AND chatDate < $end"
$queries = [ordered] @{
    tblNode = 'SELECT nodeID, nodeGuid, parentID, nodeType, nodeName, nodeDesc, invite, logged, filePost, disabled, ' +
        'behavior, visibility, siopID, nodeAddedBy, nodeAddedOn FROM tblNode'
    tblPrincipalRole = 'SELECT prinRoleNodeID, prinRolePrinID, prinRoleTypeID FROM tblPrincipalRole'
    tblScopePrincipal = 'SELECT scopeNodeID, scopePrinID, scopeIsDenied FROM tblScopePrincipal'
    tblPrincipal = 'SELECT prinID, prinGuid, prinUri, prinName, prinDisplayName, prinCompanyName, prinEmail, ' +
        'prinADPath, prinDisabled, prinTypeID FROM tblPrincipal'
    tblPrincipalAffiliations = 'SELECT principalID, affiliationID FROM tblPrincipalAffiliations'
    tblPrincipalMembers = 'SELECT prinID, memberADPath FROM tblPrincipalMembers'
    tblRoleType = 'SELECT rtypeID, rtypeDesc FROM tblRoleType'
    tblEnumValue = 'SELECT valueID, attributeValue FROM tblEnumValue'
    tblSiopWhiteList = 'SELECT siopID, siopName, siopUrl FROM tblSiopWhiteList'
    totals = 'SELECT channelId, COUNT(*) AS messages, SUM(chatDate % 10000) AS timeSum ' +
        "FROM tblChat WHERE $period GROUP BY channelId"
    tblChat = 'SELECT channelId, chatId, chatDate, userId, isAlert, content, rtf, NULL AS content64 ' +
        "FROM tblChat WHERE $period"
}
$dir = (New-Item -ItemType Directory -Force "$Out.partial").FullName
$counts = @('tableName,rowsWritten')
foreach ($name in $queries.Keys) {
    $rows = Export-Query $name $queries[$name]
    $counts += "$name,$rows"
    "${name}: $rows rows"
}

# Only this check needs the right EXECUTE, and the dump is complete without it.
try {
    $rows = Export-Query 'times' ('SELECT TOP 100 chatDate, ' +
        'CONVERT(varchar(23), dbo.fnTicksToDate(chatDate), 126) AS asDate FROM tblChat')
    $counts += "times,$rows"
} catch {
    Remove-Item (Join-Path $dir 'times.csv') -ErrorAction SilentlyContinue
    Write-Warning "The unit of times is not compared with dbo.fnTicksToDate: $($_.Exception.Message)"
}

# These counts come last, so they include what was posted during the dump.
$earlier = (New-Query "SELECT COUNT_BIG(*) FROM tblChat WHERE chatDate < $first").ExecuteScalar()
$later = (New-Query "SELECT COUNT_BIG(*) FROM tblChat WHERE chatDate >= $end").ExecuteScalar()
$lines = "since,until,earlier,later,$canary", "$first,$end,$earlier,$later,"
[IO.File]::WriteAllLines((Join-Path $dir 'period.csv'), [string[]] $lines, $utf8)
$counts += 'period,1'
[IO.File]::WriteAllLines((Join-Path $dir 'counts.csv'), [string[]] $counts, $utf8)
Rename-Item $dir (Split-Path $Out -Leaf)

# A running server may still store messages with slightly earlier times, so the next period overlaps the last hour.
$next = [Math]::Min($end, [Math]::Min([long] $newest, $now) - [timespan]::TicksPerHour)
"Done. The dump has the messages from $(Format-Ticks $first) until before $(Format-Ticks $end)."
"Not in the dump: $earlier earlier and $later later messages."
"Begin the next period with -Since $(Format-Ticks ([Math]::Max($first, $next)))"
