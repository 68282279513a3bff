# Runs the dump script against a stand-in for SQL Server, whose tables are the CSV files in $Database. The account may
# only read, unless -MayExecute is given. ADO.NET evaluates the script's WHERE clauses.
param([string] $Script, [string] $Database, [string] $Out, $Since, $Until, [switch] $MayExecute)
$ErrorActionPreference = 'Stop'

function New-Table([string[]] $Columns) {
    $table = New-Object Data.DataTable
    foreach ($name in $Columns) {
        $type = if ($name -in 'chatDate', 'channelId', 'messages', 'timeSum') { [long] } else { [string] }
        [void] $table.Columns.Add($name, $type)
    }
    , $table
}

function Read-Table([string] $Name) {
    $path = Join-Path $Database "$Name.csv"
    $table = New-Table ((Get-Content $path -First 1) -split ',')
    foreach ($line in Import-Csv $path) {
        if ($line.content64) {
            $line.content = [Text.Encoding]::UTF8.GetString([Convert]::FromBase64String($line.content64))
            $line.content64 = ''
        }
        $cells = foreach ($cell in $line.PSObject.Properties.Value) { if ($cell) { $cell } else { [DBNull]::Value } }
        [void] $table.Rows.Add([object[]] $cells)
    }
    , $table
}

function Invoke-Query([string] $Text) {
    if ($Text -match 'fnTicksToDate') {
        if (-not $MayExecute) { throw "The EXECUTE permission was denied on the object 'fnTicksToDate'" }
        $Text = 'SELECT chatDate, asDate FROM times'
    }
    if ($Text -notmatch '^SELECT (.+) FROM (\w+)(?: WHERE (.+?))?( GROUP BY channelId)?$') { throw "syntax: $Text" }
    $list, $name, $where, $grouped = $Matches[1], $Matches[2], $Matches[3], $Matches[4]
    $table = Read-Table $name
    if ($list -eq 'MAX(chatDate)') { return $table.Compute($list, $where) }
    $rows = $table.Select($where)
    if ($list -eq 'COUNT_BIG(*)') { return [long] $rows.Count }
    $columns = $list -split ', ' -replace '.* AS '
    $result = New-Table $columns
    if ($grouped) {
        foreach ($room in $rows | Group-Object channelId) {
            $sum = $room.Group | ForEach-Object { $_.chatDate % 10000 } | Measure-Object -Sum
            [void] $result.Rows.Add([long] $room.Name, $room.Count, [long] $sum.Sum)
        }
    } else {
        foreach ($row in $rows) { [void] $result.Rows.Add([object[]] ($columns | ForEach-Object { $row[$_] })) }
    }
    , $result
}

$connection = New-Object psobject
$connection | Add-Member ScriptMethod CreateCommand {
    $command = [pscustomobject] @{ CommandText = ''; CommandTimeout = 30 }
    $command | Add-Member ScriptMethod ExecuteScalar { Invoke-Query $this.CommandText }
    $command | Add-Member ScriptMethod ExecuteReader { , (Invoke-Query $this.CommandText).CreateDataReader() }
    $command
}
$period = @{}
if ($Since) { $period.Since = $Since }
if ($Until) { $period.Until = $Until }
& $Script -Connection $connection -Out $Out @period
