package convert_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/convert/converttest"
)

func TestAddressFiles(t *testing.T) {
	const (
		both = "u1=tom@x.test u2=ann@x.test"
		id   = "d0000000-0000-4000-8000-000000000001"
	)
	for text, want := range map[string]string{
		"U1,tom@x.test\nU2 ann@x.test":                                        both,
		"U1,tom@x.test,Tom Smith\nU2,ann@x.test":                              both,
		"U1 tom@x.test Tom Smith\nU2\tAnn Lee\tann@x.test":                    both,
		"\nSlack;Name;Mail\r\nU1;\"Smith; Tom\";tom@x.test\r\nU2;;ann@x.test": both,
		"sep=,\nid,old,new address\nU1,t@old.test,tom@x.test\nU2,,ann@x.test": both,
		"Slack user,Pool address\nU1,tom,\n,\n":                               "u1=tom@contoso.test",
		"id,name,pool\nU1,Tom,tom":                                            "u1=tom@contoso.test",
		"U1,Tom Smith," + id:                                                  "u1=" + id,
		"U1,t@old.test,tom@x.test":                                            "line 1: it has several addresses",
		"U2,Ann,ann@x.test\nU1,Tom,":                                          "line 2: write a user",
		"id,name,mail\nU1,Tom":                                                "line 2: write a user",
		"id,old,pool\nU1,t@old.test":                                          "line 2: write a user",
		"U2,Ann,ann@x.test\n,Tom,tom@x.test":                                  "line 2: write a user",
		"id,mail,new manager\nU1,tom@x.test,boss@x.test":                      "line 2: it has several addresses",
		"id,mail,car pool\nU1,tom@x.test,van@x.test":                          "line 2: it has several addresses",
		"U1,Tom Smith": "line 1: write a user",
	} {
		file := filepath.Join(t.TempDir(), "addresses.csv")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var got []string
		_, err := converttest.Try(t, source(func(w *convert.Writer) error {
			knows := func(who string) bool { return who == "u1" || who == "u2" }
			return w.EachGiven(file, knows, func(g convert.Given) error {
				got = append(got, g.Who+"="+strings.TrimPrefix(string(g.Address), "sip:")+string(g.ID))
				return nil
			})
		}), ".")
		if err == nil && strings.Join(got, " ") != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v; want %s", text, got, err, want)
		}
	}
}

func TestTheChosenColumnIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"id,mail,Pool address\nU1,t@old.test,tom@x.test": `from column 3 ("pool address")`,
		"id,mail,name\nU1,tom@x.test,Tom":                `from column 2 ("mail")`,
	} {
		file := filepath.Join(t.TempDir(), "addresses.csv")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f := converttest.Convert(t, source(func(w *convert.Writer) error {
			return w.EachGiven(file, func(string) bool { return false }, func(convert.Given) error { return nil })
		}), ".")
		if len(f.Notes) != 1 || !strings.HasSuffix(f.Notes[0], want) {
			t.Errorf("%q: %q", text, f.Notes)
		}
	}
}
