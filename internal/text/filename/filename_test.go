package filename

import (
	"strings"
	"testing"

	"parley/internal/text/plain"
)

func TestClean(t *testing.T) {
	for in, want := range map[string]string{
		"run.bat. .\u3000": "run.bat", `C:\dir\..\a.txt`: "a.txt", "../a.txt/": "a.txt", "a.txt::$DATA": "a.txt__$DATA",
		"photo\u202egpj.txt": "photogpj.txt", "a.t\u200dx\u200b\u3164t\ufe0f\r\n": "a.txt", " a.jpg \u00a0   .txt": "a.jpg .txt",
		"": "file", "..": "file", "/": "file", "\xff\u2066": "file",
	} {
		if got := Clean(in); got != want {
			t.Errorf("Clean(%q) = %q, want %q", in, got, want)
		}
	}
	for _, name := range []string{"می\u200cخواهم.pdf", "👩\u200d👧 ❤\ufe0f.png", "報告\u3000１．２。.txt", ".profile", `"Q&A" 100%?.c++`} {
		if got := Clean(name); got != name {
			t.Errorf("%q became %q", name, got)
		}
	}
}

func TestHasType(t *testing.T) {
	for _, name := range []string{"run.BAT", ".bat", "run.bat ", "run.bat.", "run.bat . .", "run.bat\u00a0", "run.bat::$DATA", "run.bat:x.txt", "run.bat.:x",
		"a.txt:run.bat", `run.bat\`, "x/run.bat", "run.b\u200bat", "run.bat\u202e", "run.bat\x00", "run．bat", "run。bat", "run․ｂａｔ．", "run.bat：x"} {
		if !HasType(name, ".Bat") {
			t.Errorf("%q passes", name)
		}
	}
	for _, name := range []string{"bat", "combat", "run.bat.txt", "run.bat/a.txt", "run.bat: how it works.txt", "run.batch"} {
		if HasType(name, "bat") {
			t.Errorf("%q is taken for a program", name)
		}
	}
	if !HasType("a.appref-ms.", "appref-ms") || !HasType("a.TAR.gz", "tar.gz") {
		t.Error("an unusual extension passes")
	}
}

// FuzzClean checks that a name is saved as it is shown, and that cleaning gives it no type that was not seen before.
func FuzzClean(f *testing.F) {
	f.Add("é\u200d\u200b.bat\u200d\u3000.")
	f.Add("a.bat\u3000\ufe0f")
	f.Fuzz(func(t *testing.T, name string) {
		c := Clean(name)
		if Clean(c) != c || strings.ContainsAny(c, `/\:`) || strings.ContainsFunc(c, plain.Steers) || HasType(c, "bat") && !HasType(name, "bat") {
			t.Errorf("%q became %q, and then %q", name, c, Clean(c))
		}
	})
}

func TestParseExtensions(t *testing.T) {
	for entry, want := range map[string]string{
		"bat": "bat", ".bat": "bat", "*.bat": "bat", " *.BAT\u200b ": "bat", "*.tar.gz": "tar.gz", "c++": "c++",
		"exe,bat": "exe bat", "*.exe; *.bat;": "exe bat", ".exe .bat": "exe bat", "exe\nbat": "exe bat", "$$$": "$$$",
	} {
		if got, ignored := ParseExtensions([]string{entry}); strings.Join(got, " ") != want || ignored != nil {
			t.Errorf("%q: %q, ignored: %q", entry, got, ignored)
		}
	}
	for entry, want := range map[string]string{
		"": "empty", " , ": "empty", "*": "pattern", "*.*": "pattern", "*.doc?": "pattern", "*bat": "pattern",
		"application/x-msdownload": "MIME", "image/*": "MIME", `C:\Program Files\*.exe`: "path", "**/*.bat": "path",
		"%PATHEXT%": "variables", "$BLOCKED": "variables", "${BLOCKED}": "variables",
		".": "no extension", "*.": "no extension", "bat.": "no extension", "'bat'": "no extension",
	} {
		got, ignored := ParseExtensions([]string{entry})
		if got != nil || len(ignored) != 1 || !strings.Contains(ignored[0].Reason, want) {
			t.Errorf("%q: %q, ignored: %q", entry, got, ignored)
		}
	}
}
