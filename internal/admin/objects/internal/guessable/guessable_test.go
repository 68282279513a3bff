package guessable

import "testing"

func TestIsCommon(t *testing.T) {
	for want, passwords := range map[bool][]string{
		true: {
			"password", "12345678", "123456789", "1234567890", "qwertyuiop", "iloveyou", "Password123!", "P@ssw0rd",
			"Summer2026", "Welcome@1", "Jennifer", "1q2w3e4r", "changeme", "admin123", "        ", "üüüüüüüü",
		},
		false: {"correct horse", "a long password", "secret alice", "grün ist", "83920571", "كلمة سر طويلة"},
	} {
		for _, password := range passwords {
			if got, err := IsCommon(password); got != want || err != nil {
				t.Errorf("IsCommon(%q) = %v, %v", password, got, err)
			}
		}
	}
}

func TestIsName(t *testing.T) {
	for password, want := range map[string]bool{
		"J.Grünwald@contoso.test": true, "jgrünwald": true, "jo grünwald": true, "Grünwald1984!": true,
		"grünwald rides again": false, "?!-+*/()": false,
	} {
		if got := IsName(password, "j.grünwald@contoso.test", "Jo Grünwald", ""); got != want {
			t.Errorf("IsName(%q) = %v", password, got)
		}
	}
}
