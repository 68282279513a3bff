package addresslist

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const ann = "Ann Lee=ann@x.test"

var lists = [][2]string{
	{"Lee, Ann (London) <ann@x.test>; 'pat@x.test'", "Lee, Ann (London)=ann@x.test|=pat@x.test"},
	{`To: "Doe, Jo" <Jo@X.test>, b@x.test, Lee, A <a@x.test>;`, "Doe, Jo=jo@x.test|=b@x.test|Lee, A=a@x.test"},
	{`"'Pat O'Neil'" <o'neil@x.test>`, "Pat O'Neil=o'neil@x.test"},
	{"Lee, Ann (Tax; Law) <ann@x.test>", "Lee, Ann (Tax; Law)=ann@x.test"},
	{"'a@x.test' <a@x.test>; b@x.test<mailto:b@x.test>", "=a@x.test|=b@x.test"},
	{"a@x.test mailto:b@x.test?subject=Hi", "=a@x.test|=b@x.test"},
	{"Jose\u0301 García\tjose@bücher.test", "José García=jose@bücher.test"},
	{"Lee, Ann\tann@x.test", "Lee, Ann=ann@x.test"},
	{"\ufeffAnn\u00a0Lee <ann@x.test\u200b>\r\n\r\n", ann},
	{"Ann Lee [mailto:ann@x.test]", ann},
	{"Ann Lee (ann@x.test) <ann@x.test>", ann},
	{"ann@x.test (Ann Lee)", ann},
	{"Ann Lee ann@x.test", ann},
	{"ann@x.test\tAnn\tLee", ann},
	{"ann@x.test;Ann Lee;;", ann},
	{`"Ann Lee","ann@x.test"`, ann},
	{"Email\n\"Ann Lee <ann@x.test>\"", ann},
	{"Name\tTeam\tE-mail Address\tManager\nAnn Lee\tTax\tann@x.test\tboss@x.test", ann},
	{"sep=;\nE-Mail;Name;Vorname\n;;\nann@x.test;Lee;Ann", ann},
	{"Last name,First name,Address,Email\nLee,Ann,\"1, High St\",ann@x.test", ann},
	{"Bob (Sales) <bob@x.test<mailto:bob@x.test>>; a@x.test", "Bob (Sales)=bob@x.test|=a@x.test"},
	{"Bob <bob@x.test<mailto:boss@x.test>>", "line 1"},
	{"Name,Email,Note\nAnn Lee,ann@x.test,\"Assistant:\npat@x.test\nmornings\"\nTom", ann + "|line 5"},
	{"Ann,ann@x.test,\"Assistant:\npat@x.test\nmornings\"\nb@x.test", "line 1|=b@x.test"},
	{"\"Tom <t@x.test>\nb@x.test\n\"Cy <c@x.test>", "line 1|=b@x.test|line 3"},
	{"Staff\nEmail,Name\nb@x.test,Bo, Jr\n,Cy\nann@x.test,Ann Lee", "line 1|line 3|line 4|" + ann},
}

var badLines = []string{
	"Tom Baker", "ann@localhost", "ann@@x.test", "@x.test", "ann@", "ann lee@x.test", "ann@x..test", "ann@x,test",
	"ann@-x.test", "ann@x.test.", "a..b@x.test", "'ann@x.test", "ann@x.test’", "Ann Lee <ann@x.test", "jörg@x.test",
	"Tom Baker; ann@x.test", "bob.x.test, ann@x.test", "ann@x.test; bob@", "boss@x.test <ann@x.test>",
	"Ann Lee\tTax\tann@x.test", "Ann\tann@x.test\tboss@x.test", "Jos\xe9 <jose@x.test>", "A\u202eB <ann@x.test>",
	"Ann (Tax <ann@x.test>", "https://x.test/@ann.lee", strings.Repeat("a", 65) + "@x.test",
}

func summary(text string) string {
	var parts []string
	for _, line := range Parse(text) {
		if line.Err != nil {
			parts = append(parts, fmt.Sprint("line ", line.Number))
		}
		for _, person := range line.People {
			parts = append(parts, person.Name+"="+person.Address)
		}
	}
	return strings.Join(parts, "|")
}

func TestParse(t *testing.T) {
	for _, list := range lists {
		if got := summary(list[0]); got != list[1] {
			t.Errorf("%q is read as %q, want %q", list[0], got, list[1])
		}
	}
	for _, line := range badLines {
		if got := summary("\n" + line + "\nAnn Lee <ann@x.test>"); got != "line 2|"+ann {
			t.Errorf("the bad line %q is read as %q", line, got)
		}
	}
}

func TestBadLinesKeepTheirHeader(t *testing.T) {
	const header, bad = "Name\tEmail\tManager\n", "Tom Baker\t\tboss@x.test\n\t\t\"a\nboss@x.test\""
	if got := BadLines(Parse("Staff\n" + header + "Ann\tann@x.test\n" + bad)); got != "Staff\n"+header+bad {
		t.Errorf("got %q", got)
	}
}

func FuzzParse(f *testing.F) {
	for _, list := range lists {
		f.Add(list[0])
	}
	for _, line := range badLines {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, line := range Parse(text) {
			if (line.Err == nil) == (len(line.People) == 0) {
				t.Fatalf("%+v must have either people or an error", line)
			}
			for _, person := range line.People {
				again := Parse(person.Address)
				if len(again) != 1 || !slices.Equal(again[0].People, []Person{{Address: person.Address}}) {
					t.Fatalf("the address %q is read again as %+v", person.Address, again)
				}
			}
		}
	})
}
