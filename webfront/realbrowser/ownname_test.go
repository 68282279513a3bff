package realbrowser

import (
	"os/exec"
	"regexp"
	"testing"
)

func TestNewcomersEnterTheirNames(t *testing.T) {
	p := start(t)
	p.sandbox(t)
	arrive := func(account, name string) *browser {
		var out []byte
		for _, verb := range []string{"new", "password-link"} {
			var err error
			if out, err = exec.Command(p.parley, "user", verb, account, "--dir", p.dir).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
		}
		b := open(t, p.driver, p.page(1)+string(regexp.MustCompile(`#password=\S+`).Find(out)), "en")
		b.quiet = true // the browser reports a refused name
		b.enter(fieldNamed("Your name"), name)
		b.enter(fieldNamed("New password"), "the first password")
		b.photograph("first-password")
		b.enter(`//input[@id="again"]`, "the first password"+enterKey)
		return b
	}
	arrive("jg42", "Jose Garcia").find(`//nav//strong[.="Jose Garcia"]`)
	namesake := arrive("jg43", "Garcia, Jose")
	namesake.find(`//p[@role="alert"][contains(., "ask an administrator")]`)
	namesake.photograph("refused-name")
	namesake.click(`//button[.="Continue without a name"]`)
	const prompt = `//nav//button[.="Enter your name"]`
	namesake.find(prompt)
	namesake.photograph("name-prompt")
	namesake.click(prompt)
	namesake.enter(fieldNamed("Your name"), "Pepe Garcia")
	namesake.photograph("profile-name")
	namesake.answer("Save")
	namesake.find(`//nav//strong[.="Pepe Garcia"]`)
	namesake.find(`//nav[.//button[@hidden][.="Enter your name"]]`)
	namesake.wait("the name, and the languages of both", func() bool {
		return len(p.audited(t, "user_changed", "Pepe Garcia").Now()) == 1 &&
			len(p.audited(t, "preferences_set", "jg4").Now()) == 2
	})
}
