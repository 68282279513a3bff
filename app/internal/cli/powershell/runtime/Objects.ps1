# The objects that cmdlets return, and the changes that scripts make to them.

# Returns the object of an answer, with Microsoft's property names.
function ConvertTo-Object([string] $TypeName, $Answer, [bool] $AsObject) {
    $type = $Tables.Types.$TypeName
    $name = if ($type.NameField) { $Answer.($type.NameField) }
    $properties = [ordered] @{ PSTypeName = $type.TypeName; Identity = Format-Identity $type $name }
    foreach ($property in $type.Properties) {
        $properties[$property.Name] = ConvertFrom-Field $property.Kind $Answer.($property.Field) $AsObject
    }
    if ($type.Naming -eq 'pool') { $properties.PoolState = 'Normal' }
    $object = [pscustomobject] $properties
    $object.PSObject.Methods.Add([psscriptmethod]::new('ToString', { $this.Identity })) # to pass it as a name
    if ($type.Naming -eq 'name') {
        $origin = @{ Pool = $Connection.PoolNames[0]; Id = $Answer.id; AsObject = $AsObject }
        $origin.Saved = Copy-Properties $object
        # A member set is no property, so Export-Csv and Format-List leave it out.
        $members = [Management.Automation.PSMemberInfo[]] [psnoteproperty]::new('Origin', $origin)
        $object.PSObject.Members.Add([Management.Automation.PSMemberSet]::new('Parley', $members))
    }
    $object
}

function ConvertFrom-Field([string] $Kind, $Value, [bool] $AsObject) {
    if ($Kind -eq 'people') {
        $people = [Collections.Generic.List[string]]::new()
        foreach ($who in $Value) { $people.Add((Format-Principal $who $AsObject)) }
        return , $people
    }
    if ($null -eq $Value -or '' -eq "$Value") { return $null } # scripts compare unset texts with $null
    switch ($Kind) {
        word { $Value.Substring(0, 1).ToUpperInvariant() + $Value.Substring(1) }
        policy { $Value -replace '^user:' }
        span {
            if ($Value -like '*:*') { return [timespan] $Value }
            [Xml.XmlConvert]::ToTimeSpan('PT' + $Value.ToUpperInvariant()) # from 1h30m0s
        }
        default { $Value }
    }
}

function Format-Principal($Who, [bool] $AsObject) {
    if ($AsObject -and $Who.name -and $Who.kind -eq 'user') { return $Who.name }
    if ($Who.distinguished_name -and $Who.kind -ne 'user') { return $Who.distinguished_name }
    $Who.principal
}

function Copy-Properties($Object) {
    $copy = @{}
    foreach ($property in $Object.PSObject.Properties) {
        $copy[$property.Name] = $property.Value
        if ($property.Value -is [Collections.IList]) { $copy[$property.Name] = [string[]] $property.Value }
    }
    $copy
}

# Refuses an object of another of the module's types. A piped category must not select the room with its name.
function Assert-Type([string] $TypeName, $Object) {
    $wanted = $Tables.Types.$TypeName.TypeName
    foreach ($name in $Object.PSObject.TypeNames) {
        if ($name -match '\bParley\.\w+$' -and $Matches[0] -ne $wanted) {
            throw (New-Failure InvalidArgument "The pipeline has a $($Matches[0]), but this cmdlet takes a $wanted.")
        }
    }
}

# Returns where a room, a category or an add-in is from, and which properties it had then.
function Get-Origin($Instance) {
    $origin = $Instance.Parley.Origin
    if (-not $origin) {
        throw (New-Failure InvalidArgument '-Instance needs an object as the Get or New cmdlet has returned it.')
    }
    Assert-PoolName $origin.Pool
    $origin
}

# Returns the properties of an object that differ from $Saved, as parameters of its Set cmdlet.
function Get-ChangedProperties([string] $TypeName, $Instance, $Saved) {
    $changes = @{}
    foreach ($property in $Tables.Types.$TypeName.Properties) {
        $now = $Instance.($property.Name)
        $before = $Saved.($property.Name)
        if ($property.Kind -eq 'people') {
            $added = @($now | Where-Object { $_ -and $before -notcontains $_ })
            $removed = @($before | Where-Object { $_ -and $now -notcontains $_ })
            if ($added -or $removed) { $changes[$property.Parameter] = @{ Add = $added; Remove = $removed } }
        } elseif (-not [string]::Equals("$now", "$before")) {
            $changes[$property.Parameter] = $now
        }
    }
    $changes
}
