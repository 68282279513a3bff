# From the parameters of a cmdlet to the query and the body of its request.

# Warns of parameters without effect, and refuses those that parley cannot honour.
function Assert-Parameters($Request, [hashtable] $Values) {
    foreach ($name in $Values.Keys) {
        $parameter = $Request.Parameters.$name
        $value = $Values[$name]
        if (-not $parameter) { throw (New-Failure NotSupported "The property $name cannot be changed.") }
        if ($parameter.Selects -and (-not @($value).Count -or @($value).Where({ -not "$_".Trim() }).Count)) {
            throw (New-Failure InvalidArgument "-$name is empty. Give it a value, or leave it out.")
        }
        if ($parameter.Limit -and "$value" -notmatch $parameter.Limit.Pattern) {
            throw (New-Failure NotSupported "This value of -$name is not supported: $($parameter.Limit.Why).")
        }
        switch ($parameter.Role) {
            pool { if ($name -ne 'Identity' -or $value -ne 'global') { Assert-PoolName $value } }
            ignored { Write-Warning "-$name has no effect: $($parameter.Why)." }
            refused { throw (New-Failure NotSupported "-$name is not supported: $($parameter.Why).") }
        }
    }
}

# Returns the Query and the Body for the parameters that are options of the command.
function ConvertTo-Message($Request, [hashtable] $Values) {
    $message = @{ Query = @{}; Body = @{} }
    foreach ($name in $Values.Keys) {
        $parameter = $Request.Parameters.$name
        if ($parameter.Role -ne 'field') { continue }
        $field = ConvertTo-Field $parameter $Values[$name] ([bool] $Values['AsObject'])
        $place = if ($parameter.Query) { $message.Query } else { $message.Body }
        if ($null -ne $field) { $place[$parameter.Key] = $field }
    }
    if ($Request.TakesReason -and $Connection.Reason) { $message.Query.reason = $Connection.Reason }
    $message
}

# The casts also remove the wrappers that Windows PowerShell would write into the JSON.
function ConvertTo-Field($Parameter, $Value, [bool] $AsObject) {
    if ($Parameter.RefersTo -and $Parameter.Kind -eq 'texts') { # by name, because the audit log quotes the query
        $type = $Tables.Types.($Parameter.RefersTo)
        $Value = foreach ($name in $Value) { (Find-Named $type $name).($type.NameField) }
    } elseif ($Parameter.RefersTo -and "$Value") {
        $Value = Resolve-Identity $Parameter.RefersTo $Value
    }
    switch ($Parameter.Kind) {
        text { [string] $Value }
        word { "$Value".ToLowerInvariant() }
        texts { , [string[]] $Value }
        bool { [bool]::Parse("$Value") -xor $Parameter.Inverse }
        number { [long]::Parse("$Value") }
        size { ConvertTo-ResultSize $Value }
        span { ([timespan] $Value).ToString('c') }
        time { Format-Time (ConvertTo-Time $Value) }
        end { Format-Time (ConvertTo-EndOfPeriod $Value) }
        list { ConvertTo-ListChange $Value $AsObject }
    }
}

function ConvertTo-ResultSize([string] $Value) {
    if ($Value -eq 'Unlimited') { return }
    if ($Value -notmatch '^[0-9]+$') { throw (New-Failure InvalidArgument '-ResultSize needs a number, or Unlimited.') }
    [long] $Value
}

function Format-Time([datetime] $Time) {
    $Time.ToUniversalTime().ToString('o').Replace('.0000000', '')
}

# Compiled cmdlets, such as Microsoft's, read a text in the user's culture. A cast would always read the month first.
function ConvertTo-Time($Value) {
    if ($Value -is [datetime]) { return $Value }
    $time = [datetime]::MinValue
    if ($Value -isnot [string] -or -not [datetime]::TryParse($Value, [ref] $time)) {
        throw (New-Failure InvalidArgument "'$Value' is not a date. Give a DateTime, or a text such as '2026-03-01'.")
    }
    $time
}

# A day that is written without a time is included. A DateTime is exact.
function ConvertTo-EndOfPeriod($Value) {
    $time = ConvertTo-Time $Value
    if ($Value -is [datetime] -or $Value -match ':|\d\s*[ap]m' -or $time -ne $time.Date) { return $time }
    $time.AddDays(1).AddTicks(-1)
}

# Reads @{Add=...; Remove=...; Replace=...}, a whole list, or $null for an empty list.
function ConvertTo-ListChange($Value, [bool] $AsObject) {
    $operations = @{ Add = 'add'; Remove = 'remove'; Replace = 'set' }
    if ($Value -isnot [Collections.IDictionary]) { $Value = @{ Replace = $Value } }
    $change = @{}
    foreach ($operation in $Value.Keys) {
        if (-not $operations[$operation]) {
            throw (New-Failure InvalidArgument "A list takes Add, Remove and Replace, not '$operation'.")
        }
        $names = foreach ($name in $Value[$operation]) { if ($AsObject) { Resolve-DisplayName $name } else { $name } }
        $change[$operations[$operation]] = [string[]] @($names)
    }
    $change
}

# Returns the test of objects for -Filter, or nothing if the server applies the filter.
function ConvertTo-Test($Request, [hashtable] $Values) {
    $filter = $Values['Filter']
    if (-not $filter) { return }
    if ($Request.Parameters.Filter.Role -eq 'handled') {
        return @{ Properties = 'Identity'; Operator = 'like'; Text = $filter }
    }
    if ($filter -match '\s-[ci]?(not)?(eq|ne|like|match|and|x?or|gt|ge|lt|le|contains|in)(?![\w-])') {
        return ConvertFrom-Comparison $Request.Type $filter
    }
    if ($Request.Type -ne 'room') { return }
    # The server would find each word by itself, and so more rooms.
    if ($filter.Contains('*')) {
        throw (New-Failure InvalidArgument "* is no wildcard in this -Filter. Use {Name -like 'Sales*'}.")
    }
    $properties = if ($Values['SearchDescription']) { 'Name', 'Description' } else { 'Name' }
    @{ Properties = $properties; Operator = 'has'; Text = $filter }
}

# Returns the test for a filter such as {Name -like 'Sales*'}.
function ConvertFrom-Comparison([string] $TypeName, [string] $Filter) {
    $form = '^\s*(\w+)\s+-(eq|ne|like|notlike)\s*(?:"([^"$`]*)"|''([^'']*)''|\$null)\s*$'
    $comparable = @($Tables.Types.$TypeName.Properties | Where-Object { $_.Kind -ne 'people' })
    if ($Filter -notmatch $form -or $comparable.Name -notcontains $Matches[1]) {
        throw (New-Failure NotSupported ('-Filter can only compare one property that is no list with a text, by ' +
                '-eq, -ne, -like or -notlike. Use Where-Object.'))
    }
    @{ Properties = $Matches[1]; Operator = $Matches[2]; Text = "$($Matches[3])$($Matches[4])" }
}

function Test-Object($Object, $Test) {
    $value = ($Test.Properties | ForEach-Object { $Object.$_ }) -join "`n"
    switch ($Test.Operator) {
        eq { $value -eq $Test.Text }
        ne { $value -ne $Test.Text }
        like { $value -like $Test.Text }
        notlike { $value -notlike $Test.Text }
        has { $value.IndexOf($Test.Text, [StringComparison]::OrdinalIgnoreCase) -ge 0 }
    }
}
