package powershell

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"parley/log/event"
	"parley/projections/chat"
)

func generated(t *testing.T) string {
	t.Helper()
	script, err := generateScript()
	if err != nil {
		t.Fatal(err)
	}
	return script
}

func TestParameterWithoutMappingIsRefused(t *testing.T) {
	_, err := requestOf(&Cmdlet{Name: "Set" + room, Command: "room set", params: "Identity Topic Colour"})
	if err == nil || !strings.Contains(err.Error(), "-Colour has no mapping") {
		t.Error(err)
	}
	unknown := objectTypes["room"]
	unknown.properties += " Colour"
	if _, err := unknown.described(); err == nil {
		t.Error("a property without a field is accepted")
	}
}

func TestEveryParameterHasAMapping(t *testing.T) {
	code := generated(t)
	for i := range Cmdlets {
		c := &Cmdlets[i]
		r, err := requestOf(c)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(code, "\nfunction "+r.Run+"(") {
			t.Errorf("%s: the runtime has no function %s", c.Name, r.Run)
		}
		for name, p := range r.Parameters {
			if p.Role == roleHandled && !strings.Contains(code, "['"+name+"']") {
				t.Errorf("%s: the runtime does not read -%s", c.Name, name)
			}
			if help := r.sentence(p.help); strings.Contains(help, "--") {
				t.Errorf("%s -%s: the help names an option: %s", c.Name, name, help)
			}
		}
		named := strings.Fields(c.required + " " + c.positional + " " + c.piped)
		for _, s := range c.sets {
			named = append(named, strings.Fields(s.params)...)
		}
		for name := range c.uses {
			named = append(named, name)
		}
		for _, name := range named {
			if !has(c.params, name) {
				t.Errorf("%s has no parameter -%s", c.Name, name)
			}
		}
	}
}

// Windows PowerShell reads a script without a byte order mark in the computer's code page.
func TestModuleIsASCII(t *testing.T) {
	for line := range strings.Lines(generated(t)) {
		if strings.ContainsFunc(line, func(r rune) bool { return r > unicode.MaxASCII }) {
			t.Error(line)
		}
	}
}

func TestRuntimeHasShortLines(t *testing.T) {
	names, err := fs.Glob(runtime, "runtime/*")
	if err != nil || !slices.Contains(names, "runtime/Trust.cs") {
		t.Fatal(names, err)
	}
	for _, name := range names {
		text, err := runtime.ReadFile(name)
		if long := regexp.MustCompile(`.{121,}`).Find(text); err != nil || long != nil {
			t.Errorf("%s: %s %v", name, long, err)
		}
	}
}

func TestOnlyAdaptersThatArchiveAreAccepted(t *testing.T) {
	accepted := regexp.MustCompile("(?i)" + limits["AdapterType"].Pattern)
	for _, name := range []string{"lyncxml", "LyncXML,x", "Microsoft.Rtc.Compliance.XmlAdapter,compliance",
		"XmlAdapter", "Vendor.Adapter", "Vendor.Adapter,XmlAdapter", "XmlAdapter2", "jsonl", "mylyncxml"} {
		_, archives := chat.ArchivingOf(&event.ComplianceInfo{AdapterType: name, OutputDirectory: "/archive"})
		if accepted.MatchString(name) != archives {
			t.Errorf("%s archives: %v", name, archives)
		}
	}
}
