# The connection to a pool, and the names by which scripts call that pool.

$Connection = $null

function Connect-Parley {
    <#
    .SYNOPSIS
    Choose the pool that the cmdlets for Persistent Chat work on.
    .DESCRIPTION
    Checks the certificate of the server and the token. The connection lasts until the session ends, or until the
    next Connect-Parley.
    .PARAMETER Server
    The address of the admin API: https://HOST:PORT.
    .PARAMETER TokenFile
    A file with an admin token, from `parley admin token new`.
    .PARAMETER Token
    An admin token as a SecureString, or as the password of a PSCredential.
    .PARAMETER CAFile
    A file with CA certificates in PEM, which are trusted besides those of this computer. The default is a file ca.pem
    next to -TokenFile.
    .PARAMETER PoolName
    The names by which your scripts call the pool and its database. Identities show the first name. Any other name is
    an error, except the host of -Server.
    .PARAMETER Reason
    Why you make changes. A request for four-eyes approval needs it, and the audit log then records it.
    .EXAMPLE
    Connect-Parley https://chat.example.com -TokenFile .\admin.token -PoolName pchat.example.com
    #>
    [CmdletBinding(PositionalBinding = $false, DefaultParameterSetName = 'TokenFile')]
    param(
        [Parameter(Mandatory, Position = 0)][string] $Server,
        [Parameter(Mandatory, Position = 1, ParameterSetName = 'TokenFile')][string] $TokenFile,
        # It has no type, because PowerShell quotes a value that it cannot convert.
        [Parameter(Mandatory, ParameterSetName = 'Token')] $Token,
        [ValidateNotNullOrEmpty()][string] $CAFile,
        [ValidateNotNullOrEmpty()][string[]] $PoolName,
        [string] $Reason
    )
    $script:Connection = $null # after a failure, a script must not go on with the previous pool
    try {
        $address = ConvertTo-ServerAddress $Server
        $secret = if ($TokenFile) { Read-TokenFile $TokenFile } else { ConvertTo-Secret $Token }
        if ($TokenFile -and -not $CAFile) {
            $beside = [IO.Path]::Combine([IO.Path]::GetDirectoryName((Resolve-File $TokenFile)), 'ca.pem')
            if ([IO.File]::Exists($beside)) { $CAFile = $beside }
        }
        Enable-Tls12
        $script:Connection = @{
            Api       = $address.GetLeftPart('Authority') + '/api/v1'
            Secret    = $secret
            Trust     = New-Trust @(if ($CAFile) { Read-Certificates $CAFile })
            PoolNames = @($PoolName | Where-Object { $_ }) + $address.Host
            Reason    = $Reason
        }
        if ((Invoke-Api GET '/self').may -contains 'pool.read') {
            $Connection.Domain = (Invoke-Api GET '/pool').domain
        }
    } catch {
        $script:Connection = $null
        $PSCmdlet.ThrowTerminatingError((ConvertTo-CmdletError $_))
    }
}

function ConvertTo-ServerAddress([string] $Server) {
    if ($Server -notlike '*://*') { $Server = "https://$Server" }
    $address = $Server -as [uri]
    if (-not $address -or $address.Scheme -ne 'https' -or $address.UserInfo -or $address.PathAndQuery -ne '/') {
        throw (New-Failure InvalidArgument '-Server must have the form https://HOST:PORT.')
    }
    $address
}

# The errors name neither the file nor its content: either may be the token.
function Read-TokenFile([string] $Path) {
    if (-not (Test-Path -LiteralPath $Path -PathType Leaf)) {
        throw (New-Failure InvalidArgument 'The file of -TokenFile does not exist.')
    }
    ConvertTo-Secret ([IO.File]::ReadAllText((Resolve-File $Path)))
}

function ConvertTo-Secret($Token) {
    if ($Token -is [pscredential]) { $Token = $Token.Password }
    $secret = New-Object Net.NetworkCredential '', $Token
    if ($secret.Password.Trim() -cnotmatch '\A[!-~]+\z') {
        throw (New-Failure InvalidArgument 'This is not an admin token: give one token, and nothing else.')
    }
    $secret
}

function Read-Certificates([string] $Path) {
    $pem = [IO.File]::ReadAllText((Resolve-File $Path))
    $blocks = [regex]::Matches($pem, '-----BEGIN CERTIFICATE-----([^-]+)-----END')
    if (-not $blocks.Count) { throw (New-Failure InvalidArgument "$Path has no certificate in PEM.") }
    foreach ($block in $blocks) {
        [Security.Cryptography.X509Certificates.X509Certificate2]::new(
            [Convert]::FromBase64String($block.Groups[1].Value))
    }
}

# Returns the check of certificates. Without one, .NET would use that of the process, which scripts often turn off.
function New-Trust([Security.Cryptography.X509Certificates.X509Certificate2[]] $Authorities) {
    if (-not ('Parley.Trust' -as [type])) { Add-Type -TypeDefinition $TrustSource -ErrorAction Stop }
    [Parley.Trust]::new($Authorities)
}

# Older installations of Windows PowerShell offer only TLS 1.0. The value 0 leaves the choice to the system.
function Enable-Tls12 {
    if ([int] [Net.ServicePointManager]::SecurityProtocol -ne 0) {
        [Net.ServicePointManager]::SecurityProtocol =
            [Net.ServicePointManager]::SecurityProtocol -bor [Net.SecurityProtocolType]::Tls12
    }
}

# .NET does not know PowerShell's current directory.
function Resolve-File([string] $Path) {
    $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Path)
}

# A pool can also be named as a service, and a database as SERVER\INSTANCE.
function Test-PoolName([string] $Name) {
    $bare = $Name -replace '^(service:)?PersistentChat(Server|Service):'
    $Connection.PoolNames -contains $bare -or $Connection.PoolNames -contains $bare.Split('\')[0]
}

function Assert-PoolName([string] $Name) {
    if (-not (Test-PoolName $Name)) {
        throw (New-Failure UnknownPool ("Connect-Parley was not given the pool name '$Name'. " +
                'If it means this pool, add it to -PoolName.'))
    }
}
