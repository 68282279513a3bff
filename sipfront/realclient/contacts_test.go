package realclient

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

// Pidgin's buddy list follows its user to another node, with the names and the statuses of colleagues.
func TestBuddyList(t *testing.T) {
	suite.Long(t)
	p := sandbox(t)
	paulaName := p.newUser(t, "paula", "Paula Park")
	quinnName := p.newUser(t, "quinn", "Quinn Quay")
	first := p.signIn(t, paulaName, p.nodes[0], "tcp")
	first.rooms() // by then it has its list
	first.AddBuddy(quinnName, "Desk")
	first.WaitBuddy(quinnName, "Quinn Quay", "offline")

	quinn := p.signIn(t, quinnName, p.nodes[1], "tcp")
	first.WaitBuddy(quinnName, "Quinn Quay", "available")
	for _, status := range []string{"busy", "away", "do-not-disturb", "available"} {
		quinn.SetStatus(status, "a note")
		quinn.Expect(`^own-status\t` + status + `\t$`) // nobody sees the note, so Pidgin takes it back
		first.WaitBuddy(quinnName, "Quinn Quay", status)
	}
	quinn.SetStatus("available", "only a note")
	quinn.Expect(`^own-status\tavailable\t$`)

	second := p.signIn(t, paulaName, p.nodes[2], "tcp")
	second.WaitBuddy(quinnName, "Quinn Quay", "available")
	want := []Buddy{{URI: sipURI(quinnName), Alias: "Quinn Quay", Group: "Desk", Status: "available"}}
	if got := second.Buddies(); !slices.Equal(got, want) {
		t.Errorf("on another node the list is %+v", got)
	}
	quinn.SetStatus("invisible", "")
	second.WaitBuddy(quinnName, "Quinn Quay", "offline")

	second.AddBuddy("nobody", "Far")
	first.Do(`wait-buddy ^` + sipURI("nobody") + `\t[^\t]*\tFar\toffline`)
	second.RemoveBuddy(quinnName, "Desk")
	await(t, "the other device drops the buddy", func() bool { return len(first.Buddies()) == 1 })
	for _, c := range []*Client{first, second, quinn} {
		c.Quit()
	}
}

// baresip and Linphone publish a status, and show that of a Pidgin user on another node.
func TestPresenceOfSoftphones(t *testing.T) {
	if !*peers {
		t.Skip("only with -peers: make peers")
	}
	p := sandbox(t)
	for _, user := range []string{"rita", "sven", "tara"} {
		p.admin(t, "user", "new", user, "--display-name", strings.ToUpper(user))
	}
	pidgin := p.signIn(t, "tara", p.nodes[2], "tcp")
	pidgin.rooms()
	pidgin.AddBuddy("rita", "Desk")
	pidgin.WaitBuddy("rita", "RITA", "offline")
	pidgin.AddBuddy("sven", "Desk")

	control := freePort(t)
	baresip := launch(t, map[string]string{
		"accounts": fmt.Sprintf(`<%s;transport=tcp>;outbound="sip:%s;transport=tcp";regint=600;pubint=600`+"\n",
			sipURI("rita"), p.nodes[0].SIP),
		"contacts": fmt.Sprintf("\"Tara\" <%s>;presence=p2p\n", sipURI("tara")),
		"config": fmt.Sprintf("module_path /usr/lib/baresip/modules\nnet_interface 127.0.0.1\n"+
			"sip_listen 127.0.0.1:0\nmodule stdio.so\nmodule_tmp uuid.so\nmodule_tmp account.so\n"+
			"module_app menu.so\nmodule_app contact.so\nmodule_app presence.so\nmodule ctrl_tcp.so\n"+
			"ctrl_tcp_listen 127.0.0.1:%d\n", control),
	}, "baresip", "-f", ".")
	pidgin.WaitBuddy("rita", "RITA", "available")
	baresipShows := func(status string) {
		await(t, "baresip shows "+status,
			func() bool { return strings.Contains(baresipDoes(t, control, "contacts", ""), status) })
	}
	baresipShows("Online")

	linphone := launch(t, map[string]string{".local/share/linphone/there": "", "rc": fmt.Sprintf(
		"[sip]\nsip_port=0\nsip_tcp_port=%d\nsip_tls_port=0\nauto_net_state_mon=0\ndefault_proxy=0\n"+
			"register_only_when_network_is_up=0\n[proxy_0]\nreg_proxy=<sip:%s;transport=tcp>\n"+
			"reg_route=<sip:%[2]s;transport=tcp;lr>\nreg_identity=%s\nreg_sendregister=1\npublish=1\n",
		freePort(t), p.nodes[1].SIP, sipURI("sven"))}, "linphonec", "-c", "rc")
	pidgin.WaitBuddy("sven", "SVEN", "available")
	linphone.write("friend add Tara " + sipURI("tara"))
	linphone.expect("is Online")

	pidgin.SetStatus("busy", "")
	baresipShows("Busy")
	linphone.expect("is Busy")

	baresipDoes(t, control, "presence_offline", "")
	pidgin.WaitBuddy("rita", "RITA", "offline")
	baresipDoes(t, control, "presence_online", "")
	pidgin.WaitBuddy("rita", "RITA", "available")
	baresip.end()
	pidgin.WaitBuddy("rita", "RITA", "offline")
	pidgin.Quit()
}
