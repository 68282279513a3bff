package admin_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

func TestPolicyOptionsSurviveOtherAndBadChanges(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(`{"action":"block","terms":["a"],"operators":true,"exact_case":true}`)
	set := p.setContentPolicy(termsFile("NOW OR ALL\n\"DO NOT TELL\"\n\"safe, really\"\n"))
	terms := []string{"NOW OR ALL", `"DO NOT TELL"`, "safe, really"}
	if !set.Operators || !set.ExactCase || !slices.Equal(set.Terms, terms) {
		t.Errorf("%+v", set)
	}
	bad := p.refused(400, chat.CodeInvalid, "PUT", promises, termsFile("a\n\na\nb w/5 c\n"))
	if len(bad.Rows) != 1 || bad.Rows[0].Line != 4 || !strings.Contains(bad.Detail, "line 4: w/5") {
		t.Errorf("%+v", bad)
	}
	p.say("alice", "DO it now")
	p.blockedPost("alice", "buy NOW")
	if table := p.setContentPolicy(termsFile("\"Term\"\n\"a OR b\"\n")); table.Terms[0] != "a OR b" {
		t.Errorf("a table that quotes every cell: %q", table.Terms)
	}
}

func TestDoubtfulTermsAreNamed(t *testing.T) {
	p := newPlace(t, true)
	w := p.do("PUT", promises, `{"action":"flag","operators":false,"terms":["fine","","prämie, bonus","\\d{3}",
		"a|1","a|2","a|3","a|4","a|5","a|6","a|7","a|8"]}`)
	got := strings.Join(w.Header().Values(adminapi.WarningHeader), "\n")
	for _, part := range []string{
		`line 3, "pr\u00e4mie, bonus", looks like several`, `line 4, "\d{3}", looks like a pattern`, "line 11, 12",
	} {
		if w.Code != 200 || !strings.Contains(got, part) {
			t.Errorf("status %d; the warnings lack %q:\n%s", w.Code, part, got)
		}
	}
	p.refused(400, chat.CodeInvalid, "PUT", promises, `{"operators":true}`)
	p.refused(400, chat.CodeInvalid, "PUT", promises, `{"terms":["fine","bribe W/5 paid"]}`)
	p.refused(400, chat.CodeInvalid, "PUT", promises, `{"terms":["fine","bribe AND paid"]}`)
	p.refused(400, chat.CodeInvalid, "PUT", promises, termsFile("DO NOT TELL\n"))
	p.setContentPolicy(termsFile("\"DO NOT TELL\"\n"))
	p.expectWarning("also matches", "!she'll", "PUT", promises, `{"terms":["shell","ill","!I'll"]}`)
}

func TestPolicyOptionsThatWeakenNeedApproval(t *testing.T) {
	for _, option := range []string{"operators", "exact_case"} {
		p, second := twoAdmins(t)
		on, off := `{"`+option+`":true}`, `{"`+option+`":false}`
		p.setContentPolicy(`{"action":"block","terms":["secret"],"operators":false}`)
		request := p.asks("PUT", promises+"?reason=asked", on)
		want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(request), "{}", second...)
		p.setContentPolicy(off)

		want[adminapi.ContentPolicy](p.fixture, 200, "PUT", "/content-policies/Queries",
			`{"action":"flag","terms":["a NOT B"],"operators":true,"exact_case":true}`)
		p.asks("PUT", "/content-policies/Queries?reason=asked", off)
	}
}

func TestCheckingFewerFilesNeedsApproval(t *testing.T) {
	for _, weaker := range []string{
		`{"files":false}`, `{"unreadable":"allow"}`, `{"unreadable":"flag-documents"}`, `{"unreadable":"flag"}`,
	} {
		p, _ := twoAdmins(t)
		p.setContentPolicy(`{"action":"block","terms":["secret"],"files":false}`)
		p.refused(400, chat.CodeInvalid, "PUT", promises, `{"unreadable":"block"}`)
		p.refused(400, chat.CodeInvalid, "PUT", promises, `{"files":true,"unreadable":"warn"}`)
		p.setContentPolicy(`{"files":true,"unreadable":"flag"}`)
		p.setContentPolicy(`{"unreadable":"block"}`)
		p.asks("PUT", promises+"?reason=asked", weaker)
	}
}

func TestWarningsThatFilesAreNotRead(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(blockSecrets)
	p.setContentPolicy(`{"files":true}`)
	if w := p.doUnforced("DELETE", "/file-reading", ""); w.Code != 409 || !p.pool.State().ReadsFiles() {
		t.Errorf("the policy has lost its files unconfirmed: %d %s", w.Code, w.Body)
	}
	want[any](p.fixture, 200, "DELETE", "/file-reading?force=true", "")
	for _, step := range []struct{ method, path, body, warning string }{
		{"PUT", promises, `{"notice":"No"}`, "reading of files is off"},
		{"POST", "/file-reading", "", ""},
	} {
		w := p.do(step.method, step.path, step.body)
		got := w.Header().Get(adminapi.WarningHeader)
		if w.Code != 200 || !strings.Contains(got, step.warning) || (got == "") != (step.warning == "") {
			t.Errorf("%+v: %d with the warning %q", step, w.Code, got)
		}
		overview := p.do("GET", "/compliance-overview", "").Body.String() // `parley doctor` prints its problems
		if strings.Contains(overview, "reading of files is off") != (step.warning != "") {
			t.Errorf("%+v: the overview is %s", step, overview)
		}
	}
}

func TestTrialReadsImportedMessages(t *testing.T) {
	p := newPlace(t, true)
	p.imports(1, 72*time.Hour, "an old bribe")
	p.imports(2, time.Hour, "a bribe")
	p.say("alice", "a kickback")
	since := p.pool.Now() - event.Time(24*time.Hour)
	got := want[adminapi.ContentPolicyTrial](p.fixture, 200, "PUT", promises+"?what_if=true&since="+since.String(),
		`{"action":"flag","operators":true,"terms":["bribe OR kickback"]}`)
	if got.Messages != 2 || got.Matched != 2 || got.ImportedChecked != 1 {
		t.Errorf("%+v", got)
	}
}

func TestReviewHighlightsOperands(t *testing.T) {
	s := newSupervised(t)
	info := event.ContentPolicyInfo{
		Action: event.ActionFlag, Terms: []string{"NOW AND (buy OR sell)"}, Operators: true, ExactCase: true,
	}
	s.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(), &chatcmd.SetContentPolicy{Name: "Tickers", Info: info})
	s.write("alice", chat.Post{Story: true, Title: "NOW:", Text: "buy now"})
	if got := textUnderReview(s.display(s.listed("", s.carol)[0], s.carol)); got != "[NOW]:[buy] now" {
		t.Error(got)
	}
}
