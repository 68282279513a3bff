package evidence

import (
	"io/fs"
	"strings"
	"testing"

	"parley/compliance/proof"
	"parley/internal/testutil/suite"
)

func TestProofsForAnOlderVerifierConcealNothing(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	s := newProofSender(t, 1)
	check := func(command string, needs06 bool) {
		t.Helper()
		files, said := s.zipByCommand(command)
		name := proof.FileProof
		if strings.HasPrefix(command, "case") {
			name = proof.PageDir + "/" + name
		}
		statement, err := fs.ReadFile(files, name)
		must(t, err)
		if strings.Contains(string(statement), proof.PageFormat4) != needs06 {
			t.Errorf("%s: want the new cover: %t, got %s", command, needs06, statement)
		}
		for words, want := range map[string]bool{
			"needs parley-verify 0.6": needs06, "needs parley-verify 0.5": false, "joins and leaves": false,
			"Proven in part": needs06, "with an earlier key": needs06,
		} {
			if strings.Contains(said, words) != want {
				t.Errorf("%s: want %q: %t, got\n%s", command, words, want, said)
			}
		}
	}
	const selection = "case export --user alice --selected-only"
	checkAll := func(needs06 bool) {
		for _, command := range []string{"case export", selection, "wall prove Deals", "supervision prove Desk"} {
			check(command+" --for-verifier 0.5", needs06)
		}
		check("case export --earlier-form", needs06)
		result := s.run(selection+" --for-verifier 0.5", "--out", t.TempDir())
		printed, said := result.Stdout, result.Stderr
		if strings.Contains(printed, "these are all") == needs06 || strings.Contains(said, "not report") != needs06 {
			t.Errorf("a directory, with a loss: %t\n%s%s", needs06, printed, said)
		}
	}
	checkAll(false)
	s.becomeTrialCopy()
	checkAll(true)
}

func TestProofsForAnOlderVerifierWarnOfNewEvents(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := newTextRoom(t, 1)
	r.officer.Must(`POST /rooms {"name":"Legal","category":"Texts"}`)
	r.pool.MustRun("wall", "new", "Deals", "--between", "domain:a.test", "--and", "domain:b.test")
	r.officer.Must(`PUT /supervisions/All {"user":["alice"]}`)
	r.officer.Must(`PUT /feeds/all {"adapter":"jsonl","every":"0s","options":{"dir":%q}}`, t.TempDir())
	s := &proofSender{t: t, pool: r.pool}
	check := func(command string, needs07 bool) {
		t.Helper()
		files, said := s.zipByCommand(command)
		if strings.Contains(said, "proof needs parley-verify 0.7") != needs07 {
			t.Errorf("%s: want a warning: %t, got\n%s", command, needs07, said)
		}
		cover, err := fs.ReadFile(files, "index.html")
		must(t, err)
		if strings.Contains(string(cover), "version 0.7 or later") != needs07 {
			t.Errorf("%s: want a cover that asks for version 0.7: %t", command, needs07)
		}
	}
	checkAll := func(hasReading bool) {
		for _, command := range []string{"case export", "case export --withhold-room Legal", "wall prove Deals"} {
			check(command+" --for-verifier 0.6", hasReading)
		}
		check("case export --for-verifier 0.5", hasReading)
		check("supervision prove All --for-verifier 0.6", false)
		r.pool.AwaitErasure() // which waits for the feeds
		said := s.run("feed prove --feed all --out", t.TempDir()).Stderr
		if strings.Contains(said, "proof needs parley-verify 0.7") != hasReading {
			t.Errorf("feed prove: want a warning: %t, got\n%s", hasReading, said)
		}
		check("case export --room Desk --for-verifier 0.6", false)
		check("case export --user alice --for-verifier 0.6", false)
	}
	r.post(r.alice, "no file yet")
	checkAll(false)
	r.post(r.alice, "see this", r.uploadAndAwaitReading("an invoice"))
	checkAll(true)
	r.officer.Must(flagFiles)
	check("supervision prove All --for-verifier 0.6", true)

	for _, option := range []string{"--for-verifier 0.6", "--for-verifier 0.5 --format rsmf", "--earlier-form"} {
		_, said := s.zipByCommand("case export --withhold-room Desk " + option)
		if !strings.Contains(said, "this export needs parley-verify 0.7") || !strings.Contains(said, "(file_read)") {
			t.Errorf("%s: the export would name a file of the withheld room:\n%s", option, said)
		}
		for _, untrue := range []string{"no joins and leaves", "the earlier form does", "needs parley-verify 0.6"} {
			if strings.Contains(said, untrue) {
				t.Errorf("%s: the export has the new format, but the command says:\n%s", option, said)
			}
		}
	}
}
