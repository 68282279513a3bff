package factors

import "testing"

func TestCodesAsKeyboardsTypeThem(t *testing.T) {
	for typed, want := range map[string]string{
		"123 456": "123456", "１２３　４５６": "123456", "١٢٣۴۵۶": "123456", "ＡＢｃｄ－Ｅ2": "abcde2",
	} {
		if got := normalise(typed); got != want {
			t.Errorf("%q became %q, want %q", typed, got, want)
		}
	}
}
