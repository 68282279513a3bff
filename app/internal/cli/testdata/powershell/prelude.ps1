# Connects to the pool of the test, and has the checks of the other scripts.
Set-StrictMode -Version Latest
$ErrorActionPreference = 'Stop'
Import-Module "$env:WORK/Parley"

function Connect([hashtable] $More = @{}) {
    Connect-Parley $env:SERVER -TokenFile "$env:WORK/pool/admin.token" -PoolName chat.test, sql.test @More
}

function Fail([string] $What) { throw "$((Get-PSCallStack)[2].Location): $What" }

function Same([string] $Want, $Got) {
    if (-not [string]::Equals($Want, $Got -join '|')) { Fail "got '$($Got -join '|')', want '$Want'" }
}

function Fails([string] $Pattern, [scriptblock] $Action) {
    try { $null = & $Action } catch {
        $said = "$($_.FullyQualifiedErrorId): $_"
        if ($said -notmatch $Pattern) { Fail "the error is: $said" }
        return
    }
    Fail 'there is no error'
}

function Warns([string] $Pattern, [scriptblock] $Action) {
    $warnings = & $Action 3>&1 | Where-Object { $_ -is [Management.Automation.WarningRecord] }
    if ("$warnings" -notmatch $Pattern) { Fail "the warnings are: $warnings" }
}

function Previews([string] $Pattern, [scriptblock] $Action) {
    $lines = (& $Action 6>&1) -join "`n"
    if ($lines -notmatch $Pattern) { Fail "the preview is: $lines" }
}

Connect
