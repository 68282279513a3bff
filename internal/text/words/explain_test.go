package words

import "testing"

func TestExplain(t *testing.T) {
	for query, want := range map[string]string{
		`do NOT share`:              `with "do" and without "share"`,
		`a b OR "c d"`:              `(with "a" and with "b") or with "c d"`,
		`merger NOT (lunch OR tea)`: `with "merger" and (without "lunch" and without "tea")`,
		`a - AND NOT NOT b`:         `with "a" and with "b"`,
	} {
		if got := Explain(query); got != want {
			t.Errorf("%s: %s, want %s", query, got, want)
		}
	}
}
