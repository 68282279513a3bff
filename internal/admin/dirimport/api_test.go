package dirimport

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

// A file without an end does not fill the memory, whether its rows are good or bad.
func TestMaxRows(t *testing.T) {
	for _, row := range []string{"a@contoso.test,yes\n", "a@contoso.test,perhaps\n"} {
		e := &endless{text: row}
		_, _, err := readAPI(t.Context(), FormatCSV, &headed{strings.NewReader("address,enabled\n"), e}, Options{}, 5000)
		if err == nil || !strings.Contains(err.Error(), "more than 5000 rows") || e.read > 1<<20 {
			t.Errorf("%q: %v after %d bytes", row, err, e.read)
		}
	}
}

// headed returns a header and then endless data.
type headed struct {
	head *strings.Reader
	rest *endless
}

func (h *headed) Read(p []byte) (int, error) {
	if h.head.Len() > 0 {
		return h.head.Read(p)
	}
	return h.rest.Read(p)
}

// BenchmarkRead reads 150,000 accounts, as a table and as LDIF of Active Directory.
func BenchmarkRead(b *testing.B) {
	people := suite.Size(1500, 150_000)
	var table, ldif strings.Builder
	table.WriteString("address,display_name,given_name,surname,email,enabled\n")
	for i := range people {
		fmt.Fprintf(&table, "u%d@contoso.test,Anna Müller %[1]d,Anna,Müller,u%[1]d@contoso.test,true\n", i)
		fmt.Fprintf(&ldif, "dn: CN=Anna %d,OU=Unit%d,DC=contoso,DC=test\nobjectClass: top\nobjectClass: person\nobjectClass: organizationalPerson\nobjectClass: user\ncn: Anna %[1]d\nsn:: TcO8bGxlcg==\n"+
			"givenName: Anna\ninstanceType: 4\nwhenCreated: 20240101000000.0Z\ndisplayName: Anna %[1]d\nobjectGUID:: AQIDBAUGBwgJCgsMDQ4PEA==\nuserAccountControl: 512\nprimaryGroupID: 513\n"+
			"accountExpires: 9223372036854775807\nsAMAccountName: u%[1]d\nproxyAddresses: SMTP:u%[1]d@contoso.test\nproxyAddresses: SIP:u%[1]d@contoso.test\nmail: u%[1]d@contoso.test\n\n", i, i%40)
	}
	for f, text := range map[Format]string{FormatCSV: table.String(), FormatLDIF: ldif.String()} {
		b.Run(string(f), func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				rows, bad, err := ReadAPI(b.Context(), f, strings.NewReader(text), Options{})
				if len(rows) < people || len(bad) > 0 || err != nil {
					b.Fatalf("%d rows, %d bad, %v", len(rows), len(bad), err)
				}
			}
		})
	}
}
