# Requests to the admin API, and their errors.

# PowerShell 7 would turn a name that looks like a time into a DateTime.
$JsonOptions = @{}
if ((Get-Command ConvertFrom-Json).Parameters.ContainsKey('DateKind')) { $JsonOptions.DateKind = 'String' }

# How often a request is sent while the pool has no leader, with a second in between.
$Attempts = 10

$ErrorCategories = @{
    not_found = 'ObjectNotFound'; forbidden = 'PermissionDenied'; unauthenticated = 'AuthenticationError'
    unavailable = 'ResourceUnavailable'; NoAnswer = 'ConnectionError'; InvalidArgument = 'InvalidArgument'
    UnknownPool = 'InvalidArgument'; NotSupported = 'NotImplemented'; BadCertificate = 'SecurityError'
}

# Returns an exception to throw. $Id becomes the start of the FullyQualifiedErrorId.
function New-Failure([string] $Id, [string] $Message) {
    $failure = [InvalidOperationException]::new($Message)
    $failure.Data['Id'] = $Id
    $failure
}

# Returns a caught error as one of the cmdlet.
function ConvertTo-CmdletError($Caught, $Target) {
    $failure = $Caught.Exception.GetBaseException()
    $id = [string] $failure.Data['Id']
    if (-not $id) { $id = 'Failed' }
    $category = $ErrorCategories[$id]
    if (-not $category) { $category = 'InvalidOperation' }
    [Management.Automation.ErrorRecord]::new($failure, $id, $category, $Target)
}

function ConvertFrom-Problem($Problem) {
    if ($Problem.code -eq 'unauthenticated') {
        return New-Failure $Problem.code ('The token is unknown to the pool, has expired, or was revoked. ' +
            'Run Connect-Parley with a new token from `parley admin token new`.')
    }
    $lines = @($Problem.detail)
    if ($Problem.code -eq 'needs_force') {
        $lines = @($Problem.effects | ForEach-Object { "This would $_." })
        $lines += 'Nothing was changed. To accept this loss, repeat the cmdlet with -Force.'
    }
    if ($Problem.cause -eq 'needs_reason') { $lines += 'In PowerShell, give the reason with Connect-Parley -Reason.' }
    if ($Problem.rows) { $lines += @(Format-BadRows $Problem.rows $Problem.detail) }
    New-Failure $Problem.code ($lines -join [Environment]::NewLine)
}

# Returns the bad rows of a file, or the bad entries of a list, without the one that $Detail quotes.
function Format-BadRows([object[]] $Rows, [string] $Detail) {
    $isFile = $Detail.Contains("line $($Rows[0].line): ")
    $others = @($Rows | Select-Object -Skip ([int] $Detail.Contains($Rows[0].error)))
    $shown = @($others | Select-Object -First 20)
    foreach ($row in $shown) {
        if ($isFile) { "line $($row.line): $($row.error)" } else { $row.error }
    }
    if ($others.Count -gt $shown.Count) { "and $($others.Count - $shown.Count) more" }
}

function ConvertFrom-Answer([string] $Json) {
    $answer = ConvertFrom-Json -InputObject $Json @JsonOptions -ErrorAction Stop
    $answer # Windows PowerShell returns an array as one object; this returns its items
}

function Read-Answer($Response) {
    $reader = [IO.StreamReader]::new($Response.GetResponseStream())
    try { $reader.ReadToEnd() } finally { $Response.Close() }
}

# Names go into the query, because .NET and proxies rewrite paths with slashes or dots.
function Format-Url([string] $Path, [hashtable] $Query) {
    $pairs = foreach ($key in $Query.Keys) {
        foreach ($value in $Query[$key]) {
            $text = if ($value -is [bool]) { "$value".ToLowerInvariant() } else { "$value" }
            $key + '=' + [uri]::EscapeDataString($text)
        }
    }
    ($Connection.Api + $Path.Replace('{}', '-') + '?' + ($pairs -join '&')).TrimEnd('?')
}

# Sends a request once, and returns the response, whatever its status is.
function Send-Request([string] $Method, [string] $Url, [IO.Stream] $Content, [string] $ContentType, [string] $Key) {
    $request = [Net.WebRequest]::CreateHttp($Url)
    $request.Method = $Method
    $request.AllowAutoRedirect = $false
    $request.Timeout = [Threading.Timeout]::Infinite # a removal or an import may read all messages first
    if ($Method -eq 'GET') { $request.Timeout = $request.ReadWriteTimeout }
    $Connection.Trust.Fault = $null
    $request.ServerCertificateValidationCallback = $Connection.Trust.Callback
    $request.Headers.Add('Authorization', 'Bearer ' + $Connection.Secret.Password.Trim())
    if ($Method -ne 'GET') { $request.Headers.Add('Idempotency-Key', $Key) }
    try {
        if ($Content) {
            $request.ContentType = $ContentType
            $request.ContentLength = $Content.Length
            $request.AllowWriteStreamBuffering = $Content -is [IO.MemoryStream]
            $Content.Position = 0
            $upload = $request.GetRequestStream()
            $Content.CopyTo($upload)
            $upload.Close()
        }
        $request.GetResponse()
    } catch [Net.WebException] {
        if ($_.Exception.Response) { return $_.Exception.Response }
        $server = $request.RequestUri.Authority
        if ($Connection.Trust.Fault) {
            throw (New-Failure BadCertificate "The certificate of $server is refused. $($Connection.Trust.Fault)")
        }
        $cause = $_.Exception.GetBaseException()
        $text = "$server gave no answer: $($cause.Message)"
        if ($Method -ne 'GET' -and $cause -isnot [Security.Authentication.AuthenticationException]) {
            $text += ' The change may have been made.'
        }
        throw (New-Failure NoAnswer $text)
    }
}

# Returns a successful response, which the caller must close. A repeated change takes effect once, by its key.
function Open-Response([string] $Method, [string] $Path, [hashtable] $Query, $Content, [string] $ContentType) {
    $url = Format-Url $Path $Query
    $key = [guid]::NewGuid().ToString()
    for ($attempt = 1; ; $attempt++) {
        Write-Verbose "$Method $url"
        $response = Send-Request $Method $url $Content $ContentType $key
        $status = [int] $response.StatusCode
        if ($status -lt 300) { break }
        $isProblem = $response.ContentType -like 'application/problem+json*'
        $text = Read-Answer $response
        if ($status -eq 503 -and $attempt -lt $Attempts) {
            Start-Sleep -Seconds 1
            continue
        }
        if ($isProblem) { throw (ConvertFrom-Problem (ConvertFrom-Answer $text)) }
        throw (New-Failure NoAnswer "The status $status is not an answer of the admin API. Check -Server.")
    }
    foreach ($warning in $response.Headers.GetValues('Parley-Warning')) { Write-Warning $warning }
    Write-Unconfirmed $response.Headers.Get('Parley-Unconfirmed')
    $response
}

function Write-Unconfirmed([string] $Nodes) {
    if ($Nodes) { Write-Warning "The change is made, but some nodes do not show it yet: $Nodes" }
}

# Sends a request in JSON, and returns the object or the objects of the answer.
function Invoke-Api([string] $Method, [string] $Path, [hashtable] $Query = @{}, [hashtable] $Body) {
    $content = $null
    if ($Method -in 'POST', 'PATCH') {
        $json = ConvertTo-Json -InputObject $Body -Depth 4 -Compress
        $content = [IO.MemoryStream]::new([Text.Encoding]::UTF8.GetBytes($json))
    }
    ConvertFrom-Answer (Read-Answer (Open-Response $Method $Path $Query $content 'application/json'))
}
