package whole

import (
	"fmt"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
)

const (
	listOracle  = "lists of people"
	otherPeople = "an invitation and an import admit different people of one list"
)

// staffLists have a colleague and a leaver, with NAME for the start of their addresses.
var staffLists = []string{
	"username,email,status,fullname,displayname\n" +
		"a,NAMEa@DOMAIN,Member,Ann Lee,a\nb,NAMEb@DOMAIN,Deactivated,Bo Old,b\n",
	"First Name [Required],Email Address [Required],Status [READ ONLY]\n" +
		"Ann,NAMEa@DOMAIN,Active\nBo,NAMEb@DOMAIN,Suspended\n",
	"Block credential;Display name;User principal name\nFalse;Ann Lee;NAMEa@DOMAIN\nTrue;Bo Old;NAMEb@DOMAIN\n",
}

// inviteAndImport invites the people of a list, imports the list, and compares who may chat after each.
func inviteAndImport(w *world) {
	name := fmt.Sprint("invited", w.step.number)
	list := strings.NewReplacer("NAME", name, "DOMAIN", pooltest.Domain).Replace(pick(w.dice, staffLists...))
	admitted := func() (users []string) {
		reply := w.admin().Must("GET /users?enabled=true&filter=%s", name)
		for _, account := range pooltest.Decode[[]struct{ User string }](w.t, reply) {
			users = append(users, account.User)
		}
		return users
	}
	reply := w.send(w.admin(), `POST /invitations {"list":%q,"no_mail":true}`, list)
	if !reply.OK() {
		return
	}
	// A rule may refuse the colleague. A list that is not understood must not end the comparison.
	colleague := pooltest.Decode[adminapi.Invitations](w.t, reply).People[0]
	if colleague.Status == adminapi.InviteeFailed {
		w.heldUpf("%+v", colleague)
		return
	}
	invited := admitted()
	if !w.run("user", "import", w.writeFile("staff.csv", list)).OK() {
		return
	}
	if imported := admitted(); !slices.Equal(invited, imported) {
		w.report(listOracle, otherPeople, "invited: %v; imported: %v", invited, imported)
	}
	w.send(w.admin(), `POST /invitations {"list":"","without_password":true,"no_mail":true}`)
}
