package powershell

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"parley/projections/chat/roles"
)

// writeFunction writes the function of a cmdlet: its help, its parameters, and the call of the runtime.
func writeFunction(out *strings.Builder, r *request) {
	c := r.cmdlet
	var declarations []string
	synopsis := r.sentence(cmp.Or(c.synopsis, r.verb.Short))
	fmt.Fprintf(out, "function %s {\n    <#\n    .SYNOPSIS\n    %s\n", c.Name, synopsis)
	fmt.Fprintf(out, "    .DESCRIPTION\n    The command line has this as `parley %s`.\n", c.Command)
	if r.verb.Right != "" {
		fmt.Fprintf(out, "    Needs %s.\n", roles.Required(r.verb.Right))
	}
	for name := range strings.FieldsSeq(c.params) {
		p := r.Parameters[name]
		fmt.Fprintf(out, "    .PARAMETER %s\n    %s\n", name, r.sentence(p.help))
		declarations = append(declarations, r.declaration(&p))
	}
	fmt.Fprintf(out, "    #>\n    [CmdletBinding(%s)]\n    param(\n%s\n    )\n",
		r.binding(), strings.Join(declarations, ",\n"))
	block := "process"
	if c.piped == "ByteInput" { // a pipeline may bring the bytes one by one
		block = "end"
	}
	fmt.Fprintf(out, "    %s { Invoke-Cmdlet $PSCmdlet $PSBoundParameters @($input) }\n}\n\n", block)
}

var optionInHelp = regexp.MustCompile(`--[a-z-]+`)

// sentence turns a help text of the command into one of the cmdlet.
func (r *request) sentence(help string) string {
	help = optionInHelp.ReplaceAllStringFunc(help, func(option string) string {
		for name := range r.Parameters {
			if option == "--"+kebab(name) {
				return "-" + name
			}
		}
		return option
	})
	return capitalized(strings.TrimSuffix(help, ".")) + "."
}

func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// binding returns the arguments of the attribute CmdletBinding.
func (r *request) binding() string {
	arguments := []string{"PositionalBinding = $false"}
	if r.verb.Changes() || r.Type == "data" {
		arguments = append(arguments, "SupportsShouldProcess")
	}
	if r.cmdlet.asks {
		arguments = append(arguments, "ConfirmImpact = 'High'")
	}
	if sets := r.cmdlet.sets; sets != nil {
		arguments = append(arguments, "DefaultParameterSetName = '"+sets[0].name+"'")
	}
	return strings.Join(arguments, ", ")
}

// declaration returns a parameter with its attributes.
func (r *request) declaration(p *parameter) string {
	attributes := "[Parameter(" + strings.Join(r.parameterArguments(p), ", ") + ")]"
	if p.required && p.Role == roleField && !p.Selects {
		attributes += "[AllowNull()][AllowEmptyString()][AllowEmptyCollection()]"
	}
	if p.values != nil {
		var values []string
		for _, value := range p.values {
			values = append(values, "'"+capitalized(value)+"'")
		}
		attributes += "[ValidateSet(" + strings.Join(values, ", ") + ")]"
	}
	if kind := objectTypes[r.Type]; p.name == "Instance" && kind.Naming != byScope { // see Save-Settings
		return fmt.Sprintf("        %s[PSTypeName('%s')] $Instance", attributes, kind.TypeName)
	}
	return fmt.Sprintf("        %s[%s] $%s", attributes, p.typ, p.name)
}

// parameterArguments returns the arguments of the attribute Parameter.
func (r *request) parameterArguments(p *parameter) (arguments []string) {
	c := r.cmdlet
	for _, s := range c.sets {
		if has(s.params, p.name) {
			arguments = append(arguments, "ParameterSetName = '"+s.name+"'")
		}
	}
	if p.required {
		arguments = append(arguments, "Mandatory")
	}
	switch {
	case p.name == "Instance" && objectTypes[r.Type].Naming != byName:
	case has("Identity Instance", p.name), c.positional == p.name && !has(c.params, "Identity"):
		arguments = append(arguments, "Position = 0")
	case c.positional == p.name:
		arguments = append(arguments, "Position = 1")
	}
	if p.name == "Instance" || c.piped == p.name {
		arguments = append(arguments, "ValueFromPipeline")
	}
	if c.piped == p.name && p.typ == "string" {
		arguments = append(arguments, "ValueFromPipelineByPropertyName")
	}
	return arguments
}
