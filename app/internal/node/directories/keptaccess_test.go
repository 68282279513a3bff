package directories

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// warnsAfterSync checks that the health check has some words after a sync. Without words it must be silent.
func (f *firm) warnsAfterSync(words string) {
	f.t.Helper()
	if _, err := f.try(adminapi.SyncDirectory{}, false); err != nil {
		f.t.Fatal(err)
	}
	if err := f.Problem(); (err == nil) != (words == "") || !strings.Contains(fmt.Sprint(err), words) {
		f.t.Fatalf("the health check says %v, want %q", err, words)
	}
}

func TestHealthWarnsOfHiddenPasswordTimes(t *testing.T) {
	f := newFirm(t)
	f.warnsAfterSync("")
	f.pool.Must(t, chat.Origin{By: user("ann"), Node: "n1"}, f.newSignIn(event.DoorBot, "bind"))
	f.warnsAfterSync("would not end the sign-ins of some users (ann@")
	f.change(func(c *content) { c.Entry("ben").Set("pwdUpdateTime", "20010101000000Z") })
	f.warnsAfterSync("")
}

func TestSyncLooksIntoTheUsersOwnForest(t *testing.T) {
	const sid = "\x01\x02\x00\x00\x00\x00\x00\x05\x15\x00\x00\x00\x01\x00\x00\x00"
	f := newFirm(t)
	f.change(func(c *content) {
		c.User("dan", staff, "msRTCSIP-OriginatorSid", sid, "msRTCSIP-UserEnabled", "TRUE")
		c.Entry("ben").Set("pwdLastSet", "126000000000000000")
	})
	f.warnsAfterSync("")
	f.pool.Must(t, chat.Origin{By: user("dan"), Node: "n1"}, f.newSignIn(event.DoorBot, "bind"))
	f.warnsAfterSync("are still enabled there (dan@")

	home := f.another("home", base)
	home.set(func(i *event.DirectoryInfo) { i.Every = 0 }, ldaptest.Password)
	home.change(func(c *content) { c.User("dan", base, "objectSid", sid) })
	f.warnsAfterSync("would not end the sign-ins of some users (dan@")

	changed := f.pool.Now().UTC().Add(time.Minute).Format("20060102150405Z")
	home.change(func(c *content) { c.Entry("dan").Set("krbLastPwdChange", changed) })
	f.warnsAfterSync("")
	for in := range f.pool.State().SignIns(user("dan")) {
		t.Errorf("sign-in %s has outlasted its password", in.SignIn)
	}
}

func TestAccessFollowsTheUsersOwnForest(t *testing.T) {
	f := newFirm(t)
	home := f.another("home", base)
	guests := []string{"dan", "eve", "fay", "gus"}
	for i, name := range guests {
		sid := fmt.Sprintf("\x01\x02\x00\x00\x00\x00\x00\x05\x15\x00\x00\x00%c\x00\x00\x00", i+1)
		f.change(func(c *content) {
			c.User(name, staff, "msRTCSIP-OriginatorSid", sid, "msRTCSIP-UserEnabled", "TRUE")
		})
		home.change(func(c *content) { c.User(name, base, "objectSid", sid, "modifyTimestamp", "20240105120000Z") })
	}
	f.sync()
	office := f.room("Office", f.find(staff))
	setAtHome := func(attribute, value string, names ...string) {
		for _, name := range names {
			home.change(func(c *content) { c.Entry(name).Set(attribute, value) })
		}
	}
	syncAdmits := func(want string) {
		t.Helper()
		f.sync()
		f.admits(office, "ann ben cat "+want)
	}

	setAtHome("userAccountControl", "514", "dan")
	setAtHome("msRTCSIP-UserEnabled", "FALSE", "eve")
	syncAdmits("eve fay gus")

	home.set(func(*event.DirectoryInfo) {}, "an outdated password")
	syncAdmits("eve fay gus")
	home.set(func(*event.DirectoryInfo) {}, ldaptest.Password)
	setAtHome("userAccountControl", "no number", "dan", "fay")
	syncAdmits("eve fay gus")

	const question = "no directory has a current entry"
	setAtHome("userAccountControl", "512", "dan")
	setAtHome("modifyTimestamp", longAgo, "dan") // as after a restore
	f.refused(question)

	setAtHome("modifyTimestamp", "20240106120000Z", "dan")
	setAtHome("accountExpires", "126000000000000000", "gus")
	syncAdmits("dan eve fay")
	home.change(func(c *content) { c.Delete(c.Entry("gus")) })
	syncAdmits("dan eve fay")
	home.change(func(c *content) { c.Delete(c.Entry("eve")) }) // without being disabled first
	if reasons := fmt.Sprint(f.sync().SetAside); !strings.Contains(reasons, "no longer shows the user") {
		t.Errorf("the report does not say why eve is disabled: %s", reasons)
	}
	syncAdmits("dan fay")

	f.must(&chat.RemoveDirectory{Directory: "home"})
	f.sync(f.refused(question))
	syncAdmits("dan eve fay gus")
}
