# What the cmdlets do. Each of these functions gets the cmdlet, its row of the table, and its parameters.

$Preferences = @{
    WhatIf = 'WhatIfPreference'; Confirm = 'ConfirmPreference'; Verbose = 'VerbosePreference'
    ErrorAction = 'ErrorActionPreference'; WarningAction = 'WarningPreference'
}

# Runs a cmdlet for one object of the pipeline. After an error, the pipeline goes on with the next object.
function Invoke-Cmdlet($Cmdlet, $Bound, [object[]] $Piped) {
    # A module does not see the variables of its caller. Without this, `script.ps1 -WhatIf` would make its changes.
    foreach ($name in $Preferences.Keys) {
        if (-not $Bound.ContainsKey($name)) {
            $preference = $Cmdlet.GetVariableValue($Preferences[$name])
            $ExecutionContext.SessionState.PSVariable.Set($Preferences[$name], $preference)
        }
    }
    if ($Bound['Force'] -and -not $Bound['Confirm']) { $ConfirmPreference = 'None' }
    $command = $Cmdlet.MyInvocation.MyCommand
    $removesObject = $command.Verb -eq 'Remove' -and $command.Noun -ne 'CsPersistentChatMessage'
    $AcceptsLoss = $Bound['Force'] -or $removesObject # for Send-Forcing

    $request = $Tables.Requests.($command.Name)
    $values = @{}
    foreach ($name in $Bound.Keys) {
        if ($request.Parameters.$name) { $values[$name] = $Bound[$name] }
    }
    if ($Piped.Count -and $request.Parameters.Instance -and $values.ContainsKey('Identity')) {
        Select-IdentityOrInstance $request.Type $Piped[0] $values
    }
    if ($Piped.Count -gt 1) { $values['ByteInput'] = [byte[]] @($Piped | ForEach-Object { $_ }) }
    $mark = Get-ErrorMark $Cmdlet $Bound['ErrorVariable']
    $results = @()
    $failure = $null
    try {
        if ($request.Lacks) { throw (New-Failure NotSupported $request.Lacks) }
        if (-not $Connection) { throw (New-Failure NotConnected 'Run Connect-Parley first.') }
        if ($Piped.Count -and $request.Parameters.Identity.Role -eq 'argument') { Assert-Type $request.Type $Piped[0] }
        Assert-Parameters $request $values
        $results = @(& $request.Run $Cmdlet $request $values)
    } catch {
        $failure = ConvertTo-CmdletError $_ (Get-Target $request $values)
    }
    Remove-CaughtErrors $mark
    if ($failure) { $Cmdlet.WriteError($failure) }
    $results # outside of try, which would catch the errors of later commands in the pipeline
}

# PowerShell binds a piped room to -Identity, which would lose what a script has changed in its properties.
function Select-IdentityOrInstance([string] $TypeName, $Piped, [hashtable] $Values) {
    $Values.Remove('Instance')
    if (($Piped.PSObject.TypeNames -replace '^Deserialized\.') -contains $Tables.Types.$TypeName.TypeName) {
        $Values.Remove('Identity')
        $Values['Instance'] = $Piped
    }
}

# Returns how far $Error and the variable of -ErrorVariable are filled.
function Get-ErrorMark($Cmdlet, [string] $Variable) {
    $mark = @{}
    if ($global:Error.Count) { $mark.Newest = $global:Error[0] }
    if ($Variable) {
        $mark.List = $Cmdlet.GetVariableValue($Variable.TrimStart('+'))
        $mark.Filled = $mark.List.Count
    }
    $mark
}

# PowerShell also records the exceptions that the module has caught. A script expects one error for each failure.
function Remove-CaughtErrors($Mark) {
    while ($global:Error.Count -and -not [object]::ReferenceEquals($global:Error[0], $Mark.Newest)) {
        $global:Error.RemoveAt(0)
    }
    if ($Mark.List) { $Mark.List.RemoveRange($Mark.Filled, $Mark.List.Count - $Mark.Filled) }
}

# Returns how the user has named the object.
function Get-Target($Request, [hashtable] $Values) {
    $names = @($Values['Instance'].Identity, $Values['Identity'], $Values['Name'], $Values['SipAddress'],
        $Values['FileName'], $Request.DefaultScope, 'the pool')
    [string] ($names | Where-Object { $_ } | Select-Object -First 1)
}

# Makes a change if it is confirmed, and returns the answer.
function Send-Change($Cmdlet, [string] $Target, [string] $Method, [string] $Path, $Message, [string] $Detail) {
    $preview = { Format-Preview (Invoke-Api $Method $Path ($Message.Query + @{ what_if = $true }) $Message.Body) }
    if (Confirm-Change $Cmdlet $Target $Detail $preview) {
        Send-Forcing $Message.Query { param($Query) Invoke-Api $Method $Path $Query $Message.Body }
    }
}

# Sends a change. If the pool refuses a loss that the cmdlet accepts, it sends the change again with force.
function Send-Forcing([hashtable] $Query, [scriptblock] $Send) {
    try {
        & $Send $Query
    } catch {
        if (-not $AcceptsLoss -or $_.Exception.GetBaseException().Data['Id'] -ne 'needs_force') { throw }
        $forced = $Query.Clone()
        $forced.force = $true
        & $Send $forced
    }
}

# Without any selector, Microsoft's cmdlet takes all messages of the room.
function Remove-Messages($Cmdlet, $Request, [hashtable] $Values) {
    $selectors = 'Filter', 'StartDate', 'EndDate', 'UserUri' | Where-Object { $Values.ContainsKey($_) }
    Edit-Object $Cmdlet $Request $Values -All:(-not $selectors)
}

function Get-Objects($Cmdlet, $Request, [hashtable] $Values) {
    $query = (ConvertTo-Message $Request $Values).Query
    if ($Request.Parameters.AsObject) { $query.as_object = $true }
    $test = ConvertTo-Test $Request $Values
    if ($test) { 'filter', 'search_description' | ForEach-Object { $query.Remove($_) } }
    $remaining = $query.result_size
    if ($test -or $Request.Type -eq 'room') { $query.Remove('result_size') } # not all answers count

    if ($Values['Identity'] -and $Request.Parameters.Identity.Role -eq 'argument') {
        $query = @{ in_path = Resolve-Identity $Request.Type $Values['Identity']; as_object = $query.as_object }
        $answers = Invoke-Api GET "$($Request.Path)/{}" $query
    } elseif ($Request.Type -eq 'room') {
        $answers = Find-ChatRooms $query
    } else {
        $answers = Invoke-Api GET $Request.Path $query
    }
    foreach ($answer in $answers) {
        $object = ConvertTo-Object $Request.Type $answer ([bool] $Values['AsObject'])
        if ($test -and -not (Test-Object $object $test)) { continue }
        if ($null -ne $remaining -and $remaining-- -le 0) { break }
        $object
    }
}

function Add-Object($Cmdlet, $Request, [hashtable] $Values) {
    $target = Get-Target $Request $Values
    $name = if ($Values['Identity']) { Resolve-Scope $target } else { $target }
    $message = ConvertTo-Message $Request $Values
    $message.Body[$Request.ArgKey] = [string] $name
    if ($Values['InMemory']) { return New-UnstoredObject $Request $message.Body }
    $answer = Send-Change $Cmdlet $target POST $Request.Path $message
    if ($answer -and ($Request.Returns -or $Values['PassThru'])) { ConvertTo-Object $Request.Type $answer $false }
}

function New-UnstoredObject($Request, [hashtable] $Fields) {
    foreach ($parameter in $Request.Parameters.PSObject.Properties.Value | Where-Object { $_.Default }) {
        if (-not $Fields.ContainsKey($parameter.Key)) {
            $Fields[$parameter.Key] = ConvertTo-Field $parameter $parameter.Default $false
        }
    }
    ConvertTo-Object $Request.Type $Fields $false
}

# Changes or removes an object.
function Edit-Object($Cmdlet, $Request, [hashtable] $Values, [switch] $All) {
    if ($Values.ContainsKey('Instance') -and $Request.Method -eq 'PATCH') {
        if ($Tables.Types.($Request.Type).Naming -eq 'scope') { return Save-Settings $Cmdlet $Request $Values }
        return Save-Instance $Cmdlet $Request $Values
    }
    $target = Get-Target $Request $Values
    $message = ConvertTo-Message $Request $Values
    if ($All) { $message.Body.all = $true }
    if ($Values['Instance']) {
        $message.Query.in_path = (Get-Origin $Values['Instance']).Id
    } elseif ($Request.Path.Contains('{}')) {
        $message.Query.in_path = Resolve-Identity $Request.Type $target
    }
    if ($Request.Method -eq 'PATCH' -and -not $message.Body.Count) {
        Write-Warning "No parameter changes '$target'."
        return
    }
    $null = Send-Change $Cmdlet $target $Request.Method $Request.Path $message (Format-Period $Values)
}

# Returns the message for the changed properties of an instance, and for the parameters, which win over them.
function Join-Changes($Request, [hashtable] $Values, [hashtable] $Changes, [bool] $AsObject) {
    Assert-Parameters $Request $Changes
    $body = (ConvertTo-Message $Request ($Changes + @{ AsObject = $AsObject })).Body
    $message = ConvertTo-Message $Request $Values
    foreach ($key in $body.Keys) {
        if (-not $message.Body.ContainsKey($key)) {
            $message.Body[$key] = $body[$key]
        } elseif ($body[$key] -is [hashtable]) {
            $message.Body[$key] = Join-ListChanges $body[$key] $message.Body[$key]
        }
    }
    $message
}

function Join-ListChanges([hashtable] $First, [hashtable] $Second) {
    if ($Second.ContainsKey('set')) { return $Second }
    $removed = @($First['remove'] | Where-Object { $Second['add'] -notcontains $_ }) + $Second['remove']
    @{
        add    = [string[]] @(@($First['add']) + $Second['add'] | Where-Object { $_ })
        remove = [string[]] @($removed | Where-Object { $_ })
    }
}

# Stores what a script has changed in a room, a category or an add-in. The other properties are not sent, so an old
# object does not bring back members whom somebody has removed.
function Save-Instance($Cmdlet, $Request, [hashtable] $Values) {
    $instance = $Values['Instance']
    $origin = Get-Origin $instance
    if ($instance.Identity -ne $origin.Saved.Identity) {
        throw (New-Failure NotSupported 'The property Identity cannot be changed.')
    }
    $changes = Get-ChangedProperties $Request.Type $instance $origin.Saved
    $message = Join-Changes $Request $Values $changes $origin.AsObject
    if (-not $message.Body.Count) {
        Write-Warning "Nothing changes '$($instance.Identity)': the object is as it was read."
        return
    }
    $message.Query.in_path = $origin.Id
    if (Send-Change $Cmdlet $instance.Identity PATCH $Request.Path $message) {
        $origin.Saved = Copy-Properties $instance
    }
}

# Stores a whole policy or configuration, or creates it. So a script can restore one, even from Import-Clixml.
function Save-Settings($Cmdlet, $Request, [hashtable] $Values) {
    $instance = $Values['Instance']
    $type = $Tables.Types.($Request.Type)
    $lacking = @('Identity') + $type.Properties.Name | Where-Object { -not $instance.PSObject.Properties[$_] }
    if ($lacking) { throw (New-Failure InvalidArgument "-Instance lacks the properties $($lacking -join ', ').") }
    $scope = Resolve-Scope $instance.Identity
    $stored = Invoke-Api GET $type.Path | Where-Object { $_.identity -eq $scope }
    $changes = Get-ChangedProperties $Request.Type $instance (ConvertTo-Object $Request.Type $stored $false)
    $message = Join-Changes $Request $Values $changes $false
    if (-not $stored) {
        $message.Body.identity = [string] $scope
        $null = Send-Change $Cmdlet $instance.Identity POST $type.Path $message
    } elseif ($message.Body.Count) {
        $message.Query.in_path = $scope
        $null = Send-Change $Cmdlet $instance.Identity PATCH $Request.Path $message
    }
}

# Removes a policy or a configuration. The global one is reset, unless it was never set.
function Remove-Settings($Cmdlet, $Request, [hashtable] $Values) {
    $stored = Invoke-Api GET $Request.Path @{ in_path = Resolve-Scope $Values['Identity'] }
    if ($Request.Type -eq 'policy' -and $stored.identity -eq 'global') {
        # Microsoft's default forbids chat, and parley's allows it. A reset must not let everybody in.
        if (-not $stored.enable_persistent_chat) {
            $reset = @{ Query = @{ in_path = 'global' }; Body = @{ description = '' } }
            $null = Send-Change $Cmdlet $Values['Identity'] PATCH $Request.Path $reset
            return
        }
        Write-Warning ('The global policy still allows chat. To forbid chat, run ' +
            'Set-CsPersistentChatPolicy -EnablePersistentChat $false.')
    }
    if (-not $stored.revision) { return }
    if (-not $Values['Force'] -and ($stored.granted -or $stored.granted_groups -or $stored.granted_units)) {
        Write-Warning "The policy '$($Values['Identity'])' is granted. -Force removes it without a question."
        if (-not $WhatIfPreference -and -not $Cmdlet.ShouldContinue('Remove the granted policy?', 'Confirm')) { return }
        $Values['Force'] = $true
    }
    Edit-Object $Cmdlet $Request $Values
}

function Grant-Policy($Cmdlet, $Request, [hashtable] $Values) {
    $grantees = @($Values['Identity'] | ForEach-Object { Resolve-Grantee $_ })
    $message = ConvertTo-Message $Request $Values
    foreach ($field in 'users', 'groups', 'units') {
        $names = @($grantees | Where-Object { $_.Field -eq $field } | ForEach-Object { $_.Name })
        if ($names) { $message.Body[$field] = [string[]] $names }
    }
    $named = @($grantees.Name | Select-Object -First 10)
    $others = if ($grantees.Count -gt $named.Count) { " and $($grantees.Count - $named.Count) more" }
    $answer = Send-Change $Cmdlet ($named -join ', ') POST $Request.Path $message $others
    if (-not $Values['PassThru']) { return }
    foreach ($type in 'user', 'group', 'unit') {
        foreach ($id in $answer."${type}s") {
            ConvertTo-Object $type (Invoke-Api GET "$($Tables.Types.$type.Path)/{}" @{ in_path = $id }) $false
        }
    }
}

function Set-State($Cmdlet, $Request, [hashtable] $Values) {
    if ($Values['Instance']) { Assert-PoolName $Values['Instance'].Identity }
    $state = if ($Values['PoolState']) { $Values['PoolState'] } else { $Values['Instance'].PoolState }
    if ($state -and $state -ne 'Normal') {
        throw (New-Failure NotSupported ("The state $state is not supported: a pool fails over by itself. " +
                '`parley pool transfer` chooses another leader.'))
    }
    Write-Warning 'This has no effect: the state of a pool is always Normal.'
}
