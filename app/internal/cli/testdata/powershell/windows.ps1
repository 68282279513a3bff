# Looks for what Windows PowerShell 5.1 lacks. It has C# 5 and, at the least, .NET Framework 4.5.
$file = "$env:WORK/Parley/Parley.psm1"
$tokens = $null
$module = [Management.Automation.Language.Parser]::ParseFile($file, [ref] $tokens, [ref] $null)
function Find([string] $Kind) { $module.FindAll({ $args[0].GetType().Name -eq "${Kind}Ast" }, $true) }

$newOperators = 'AndAnd', 'OrOr', 'QuestionMark', 'QuestionQuestion', 'QuestionQuestionEquals', 'QuestionDot',
    'QuestionLBracket', 'Clean'
Same '' ($tokens | Where-Object { "$($_.Kind)" -in $newOperators -or $_.Text -cmatch '^"[^"]*`(e|u\{)' })
Same '' (Find VariableExpression | Where-Object { "$_" -match '^\$(Is(Windows|Linux|MacOS|CoreCLR)|PSStyle)$' })

# These cmdlets have these parameters in 5.1.
$known = @{
    'Add-Type' = 'TypeDefinition', 'ErrorAction'; 'ConvertFrom-Json' = 'InputObject', 'ErrorAction'
    'ConvertTo-Html' = 'As', 'Title'; 'ConvertTo-Json' = 'InputObject', 'Depth', 'Compress'; 'ForEach-Object' = @()
    'Get-Command' = @(); 'New-Object' = @(); 'Select-Object' = 'First', 'Skip', 'Unique'
    'Start-Sleep' = 'Seconds'; 'Test-Path' = 'LiteralPath', 'PathType'; 'Where-Object' = @(); 'Write-Host' = @()
    'Set-StrictMode' = 'Off'; 'Write-Verbose' = @(); 'Write-Warning' = @()
}
$own = (Find FunctionDefinition).Name
foreach ($call in Find Command | Where-Object { $_.GetCommandName() -and $_.GetCommandName() -notin $own }) {
    Same $call.GetCommandName() ($known.Keys -eq $call.GetCommandName())
    Same '' ($call.CommandElements | Where-Object { $_ -is [Management.Automation.Language.CommandParameterAst] } |
            Where-Object ParameterName -NotIn $known[$call.GetCommandName()])
}

# Mono has the reference assemblies of .NET Framework 4.5. They must have each type and each static member.
function Get-FrameworkName($Node) {
    $type = $Node.TypeName.GetReflectionType()
    if ($type -and $type.Assembly -ne [psobject].Assembly -and $type.Namespace -ne 'Parley') {
        $type.ToString() -replace '`1\[(.*)\]', '<$1>'
    }
}
$uses = foreach ($node in @(Find TypeExpression) + @(Find TypeConstraint)) {
    $name = Get-FrameworkName $node
    if (-not $name) { continue }
    "typeof($name)"
    if ($node.Parent -is [Management.Automation.Language.MemberExpressionAst] -and "$($node.Parent.Member)" -ne 'new') {
        "nameof($name.$($node.Parent.Member))"
    }
}
Same True ($uses -contains 'nameof(System.Net.WebRequest.CreateHttp)')
Set-Content "$env:WORK/Uses.cs" "public class Uses { public object[] All = { $($uses -join ', ') }; }"
Set-Content "$env:WORK/Trust.cs" (& (Get-Module Parley) { $TrustSource })
mcs -sdk:4.5 -target:library -warnaserror "$env:WORK/Uses.cs"
Same 0 $LASTEXITCODE
mcs -sdk:4.5 -target:library -warnaserror -langversion:5 "$env:WORK/Trust.cs"
Same 0 $LASTEXITCODE
