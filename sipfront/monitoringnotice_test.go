package sipfront_test

import (
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
)

func TestDevicesGetEachNoticeOnceAsALine(t *testing.T) {
	const line = "[parley] Notice of monitoring: Chats are recorded. Officers <b>read</b> them."
	s := allowDirect(signed(t, withWebClient), true)
	s.must(&chatcmd.SetMonitoringNotice{Text: "Chats are recorded.\n\nOfficers\t<b>read</b> them."})
	phone, _, _ := s.phoneBySignOn()
	wantLine(t, phone.delivered(), line)
	talk := s.conversation("bob", "alice")
	s.writeByWeb("bob", talk, "not blocked")
	wantLine(t, phone.delivered(), "not blocked")
	s.awaitDelivery("alice", talk, 1)

	phone.conn.Close()
	phone = s.wire().device("desk", 5001)
	phone.do(enrolling)
	s.front.CheckCredentials(time.Now())
	s.writeByWeb("bob", talk, "no repetition")
	wantLine(t, phone.delivered(), "no repetition")

	s.must(&chatcmd.SetMonitoringNotice{Text: "Changed."})
	s.front.CheckCredentials(time.Now())
	wantLine(t, phone.delivered(), "Notice of monitoring: Changed.")

	pidgin := s.client("alice", byNTLM, withAgent(sipeAgent))
	wantLine(t, pidgin.ExpectRequest("MESSAGE"), "Changed.")
	pidgin.Join(lobby)
	wantLine(t, s.client("alice", byNTLM, withAgent(lyncAgent)).ExpectRequest("INVITE"), "Changed.")
}
