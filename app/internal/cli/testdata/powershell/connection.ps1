$token = [IO.File]::ReadAllText("$env:WORK/pool/admin.token").Trim()
$secret = ConvertTo-SecureString $token -AsPlainText -Force
$ca = "$env:WORK/pool/ca.pem"

# The certificate is checked.
$wrongIssuer = '^BadCertificate.*refused\. Its issuer.*-CAFile'
Fails $wrongIssuer { Connect-Parley $env:SERVER -Token $secret }
Fails NotConnected { Get-CsPersistentChatRoom }
Fails $wrongIssuer { Connect-Parley $env:SERVER -Token $secret -CAFile "$env:WORK/other/ca.pem" }
Fails 'Its name is wrong(?!.*issuer)' { Connect-Parley $env:SERVER_WITH_OTHER_NAME -Token $secret -CAFile $ca }
Fails 'Its name is wrong.*Its issuer' { Connect-Parley $env:SERVER_WITH_OTHER_NAME -Token $secret }
Fails 'refused\. Its dates are wrong.* to 2001-01-01' {
    Connect-Parley $env:EXPIRED_SERVER -Token $secret -CAFile "$env:WORK/expired.pem"
}
# Old scripts and profiles often turn that check off for the whole process.
Add-Type 'public class Lax { public static System.Net.Security.RemoteCertificateValidationCallback All =
    delegate { return true; }; }'
[Net.ServicePointManager]::ServerCertificateValidationCallback = [Lax]::All
Fails $wrongIssuer { Connect-Parley $env:SERVER -Token $secret }
Fails 'https://HOST' { Connect-Parley $env:SERVER.Replace('https', 'http') -Token $secret }
Connect-Parley $env:SERVER -Token ([pscredential]::new('admin', $secret)) -CAFile $ca
Same '127.0.0.1\Lobby' (Get-CsPersistentChatRoom).Identity

# The test looks for the token in all output.
$VerbosePreference = $DebugPreference = 'Continue'
$Error.Clear()
Connect-Parley $env:SERVER -Token $token -CAFile $ca
Same "GET $env:SERVER/api/v1/add-ins" (Get-CsPersistentChatAddin 4>&1)
Fails not_found { Get-CsPersistentChatRoom Missing }
Fails unauthenticated { Connect-Parley $env:SERVER -Token "${token}x" -CAFile $ca }
Fails 'not an admin token' { Connect-Parley $env:SERVER -Token "$token`nmore" -CAFile $ca }
Fails 'does not exist' { Connect-Parley $env:SERVER -TokenFile $token }
Fails 'does not exist' { Connect-Parley $env:SERVER $token }
Fails 'https://HOST' { Connect-Parley "https://admin:$token@127.0.0.1" -Token $secret }
$Error | Format-List * -Force | Out-String -Width 1000
$Error.Exception | Format-List * -Force | Out-String -Width 1000
Get-Error -Newest 100 | Out-String -Width 1000
$Error.InvocationInfo | ForEach-Object { $_.BoundParameters } | Out-String -Width 1000
