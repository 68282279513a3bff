package choose

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"parley/internal/export/culling"
	"parley/log/event"
)

// A post is a message of a test. Its id, offset and time are its position, from 1.
type post struct {
	text, title, rtf string
	room             event.RoomID // default: "a"
	replyTo, edits   uint64
	file, fileText   string
	outside, erased  bool
	imported         *event.MessageImported
}

type posts []post

func (all posts) event(i int) *event.Envelope {
	p, id := all[i], uint64(i+1)
	e := &event.Envelope{Offset: event.Offset(id), At: event.Time(id), Erased: p.erased}
	e.Room = cmp.Or(p.room, "a")
	if p.imported != nil {
		imported := *p.imported
		imported.MessageID, imported.Text, imported.PostedAt = id, p.text, cmp.Or(imported.PostedAt, e.At)
		e.Event = &imported
		return e
	}
	posted := &event.Posted{MessageID: id, Text: p.text, Replaces: event.Replaced{MessageID: p.edits}}
	posted.ReplyTo, posted.Title, posted.RTF = p.replyTo, p.title, p.rtf
	if p.file != "" {
		posted.Links = []event.Link{{Kind: event.LinkFile, URI: "ma-filelink:" + p.file + ".txt"}}
	}
	e.Event = posted
	return e
}

func (all posts) each(wanted func(int) bool, visit func(*event.Envelope) error) error {
	for i := range all {
		if !wanted(i) {
			continue
		}
		if err := visit(all.event(i)); err != nil {
			return err
		}
	}
	return nil
}

func (all posts) Scope(visit func(*event.Envelope) error) error {
	return all.each(func(i int) bool { return !all[i].outside }, visit)
}

func (all posts) Room(room event.RoomID, visit func(*event.Envelope) error) error {
	return all.each(func(i int) bool { return all.event(i).Room == room }, visit)
}

func (all posts) Message(ref Ref) (*event.Envelope, error) {
	if ref.ID > uint64(len(all)) || all.event(int(ref.ID-1)).Room != ref.Room {
		return nil, nil
	}
	return all.event(int(ref.ID - 1)), nil
}

// FileHash takes files with the same first letter for copies.
func (posts) FileHash(file event.FileID) (string, error) { return string(file[:1]), nil }

// FileText implements Log.
func (all posts) FileText(file event.FileID) (string, error) {
	return all[slices.IndexFunc(all, func(p post) bool { return p.file == string(file) })].fileText, nil
}

func (all posts) plan(t *testing.T, request Request) Result {
	t.Helper()
	request.Last = event.Offset(len(all))
	request.IsHit = func(e *event.Envelope) bool {
		m, _ := event.MessageOf(e)
		return strings.Contains(m.Text, request.Terms)
	}
	request.AsRead = func(text string, _ event.Principal, _ event.Offset, _ event.Time) string {
		return strings.ReplaceAll(text, "@jjones", "@Judy Jones")
	}
	result, err := Plan(all, request)
	if err == nil && result.Plan != nil {
		err = result.Plan.Check()
	}
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// fates has a letter for each post: P is produced, l listed, W withheld, and - outside the scope.
func (all posts) fates(plan *culling.Plan) (letters string) {
	letterOf := map[culling.Fate]string{culling.IsProduced: "P", culling.IsListed: "l", culling.IsWithheld: "W"}
	for i, p := range all {
		if p.outside {
			letters += "-"
		} else {
			letters += letterOf[plan.Fate(event.Offset(i+1))]
		}
	}
	return letters
}

func withhold(id uint64) []Withholding { return []Withholding{{Ref{"a", id}, "advice"}} }

func TestWhatTermsProduce(t *testing.T) {
	hit, imported := post{text: "falcon"}, func(m event.MessageImported) post { return post{imported: &m} }
	for name, c := range map[string]struct {
		posts   posts
		request Request
		want    string
	}{
		"neighbours":         {posts{{}, {}, hit, {}, {}}, Request{Around: 1}, "lPPPl"},
		"overlapping":        {posts{hit, {}, hit, {}, {}, {}}, Request{Around: 2}, "PPPPPl"},
		"in the same room":   {posts{{}, {room: "b"}, hit, {outside: true}, {}}, Request{Around: 1}, "PlP-P"},
		"edits do not count": {posts{{}, {}, {edits: 1}, hit, {edits: 2}, {}}, Request{Around: 1}, "lPlPPP"},
		"a hit in an edit":   {posts{{}, {}, {}, {text: "falcon", edits: 1}}, Request{Around: 1}, "PPlP"},
		"an erased text":     {posts{{text: "falcon", erased: true}, hit}, Request{}, "lP"},
		"the thread": {
			posts{{}, {replyTo: 1}, {}, {text: "falcon", replyTo: 2}, {replyTo: 1}, {edits: 2}}, Request{}, "PPlPPP"},
		"not a neighbour's thread": {posts{hit, {}, {}, {replyTo: 2}}, Request{Around: 1}, "PPll"},
		"a thread through messages outside": {posts{{}, {replyTo: 1, outside: true}, {replyTo: 2, outside: true},
			{text: "falcon", replyTo: 3}, {}}, Request{}, "P--Pl"},
		"by the time of posting": {posts{{}, {}, {}, {},
			{text: "falcon", imported: &event.MessageImported{PostedAt: 1}}}, Request{Around: 1}, "PPllP"},
		"a reply that was imported first": {posts{
			imported(event.MessageImported{Answers: event.Answered{MessageID: 70, At: 3}}), {},
			{text: "falcon", imported: &event.MessageImported{SourceID: 70}}}, Request{}, "PlP"},
		"an edit that was imported first": {posts{
			imported(event.MessageImported{Awaits: event.Replaced{MessageID: 70, At: 3}}), {},
			{text: "falcon", imported: &event.MessageImported{SourceID: 70}}}, Request{}, "PlP"},
		"an older version": {posts{hit, {}, imported(event.MessageImported{VersionOf: 1})}, Request{}, "PlP"},
		"a marked message": {posts{{}, {}, {edits: 1, outside: true}}, Request{Produce: []Ref{{"a", 3}}}, "Pl-"},
		"a mark has no context": {posts{{}, {replyTo: 1}, {}, {replyTo: 2}, {edits: 2}},
			Request{Around: 1, Produce: []Ref{{"a", 2}}}, "lPllP"},
		"withholding wins":   {posts{hit, {}, {}, {edits: 1}}, Request{Around: 1, Withhold: withhold(4)}, "WPlW"},
		"withheld, unlisted": {posts{hit, {}, {}}, Request{Withhold: withhold(3)}, "PlW"},
	} {
		c.request.Terms = "falcon"
		result := c.posts.plan(t, c.request)
		if got := c.posts.fates(result.Plan); got != c.want || len(result.Outside) > 0 {
			t.Errorf("%s: %s, want %s; outside: %v", name, got, c.want, result.Outside)
		}
	}
}

func TestQuotationsAreWithheld(t *testing.T) {
	const advice = "My advice: do **not** sign the side letter before the audit committee has met."
	const link = "https://contoso.example/sites/legal/shared/documents/2026/drafts/"
	const japanese = "この契約には署名しないでください。よろしくお願いします"
	const linked = "Counsel says [the draft](https://me@dms.example.com/d/7) concedes far too much"
	const anchored = `Counsel says <a href="ma-chan://x/1">the draft</a> concedes far too much`
	for _, c := range []struct {
		withheld, later post
		want            bool
	}{
		{post{text: advice}, post{text: "> do not sign\nWhy?", room: "b"}, true},
		{post{text: advice}, post{text: "> > Lena: \"SIGN the side letter\" …", room: "b"}, true},
		{post{text: advice}, post{text: "> side letter\nWhich?"}, false},
		{post{text: advice}, post{text: `She said "do not sign", so wait`}, true},
		{post{text: advice}, post{text: "She said \"do not\nsign\", so wait"}, true},
		{post{text: advice}, post{text: "She said “sign the\r\n\r\nside letter”"}, true},
		{post{text: advice}, post{text: "a 5\" disk\nShe said \"do not sign\""}, true},
		{post{text: advice}, post{text: "the \"side letter\"\ndo not sign\n\"memo\""}, false},
		{post{text: advice}, post{text: "> sign the\n> side letter\nWhy?"}, true},
		{post{text: advice}, post{text: "Sie sagt „sign the side letter“."}, true},
		{post{text: advice}, post{text: `the "side letter" do not sign "memo"`}, false},
		{post{text: japanese}, post{text: "「署名しないでください」とのこと"}, true},
		{post{text: "Yes, we can settle for 5 million"}, post{text: "> yes"}, false},
		{post{text: "Yes, we can settle for 5 million"}, post{text: ">5% growth"}, false},
		{post{text: "Yes, we can settle for 5 million"}, post{text: "> for 5 million"}, true},
		{post{text: "Yes"}, post{text: "> yes"}, true},
		{post{text: "@jjones is pregnant"}, post{text: "> @Judy Jones is pregnant"}, true},
		{post{text: "Judy Jones is pregnant"}, post{text: "> @jjones is pregnant"}, true},
		{post{text: advice}, post{text: "> side letter\nWhich?", room: "b"}, false},
		{post{text: advice}, post{text: "> ide lett"}, false},
		{post{text: advice}, post{text: "> something else\ndo not sign the side letter"}, false},
		{post{text: advice}, post{text: "FYI do not sign the side letter\nbefore the audit", room: "b"}, true},
		{post{text: advice}, post{text: "when has the audit committee met?"}, false},
		{post{text: "Settle now"}, post{text: "> settle now", room: "b"}, true},
		{post{text: "Settle now"}, post{text: "settle now"}, false},
		{post{text: "We will lose this case"}, post{text: "She says we will lose this case!", room: "b"}, true},
		{post{text: link + "a.docx"}, post{text: link + "b.docx"}, false},
		{post{text: japanese}, post{text: "> 署名しないでください"}, true},
		{post{text: japanese}, post{text: "転送：" + japanese, room: "b"}, true},
		{post{text: japanese}, post{text: "明日もよろしくお願いします"}, false},
		{post{text: advice}, post{text: `The 5" disk says "do not sign"`}, true},
		{post{text: advice}, post{file: "b1", fileText: "From counsel:\n" + advice}, true},
		{post{text: advice}, post{file: "b1", fileText: `The label says "do not sign"`}, false},
		{post{text: linked}, post{text: "fyi Counsel says the draft concedes far too much"}, true},
		{post{text: linked}, post{text: "fyi Counsel says the draft (dms.example.com) concedes far too much"}, true},
		{post{text: linked},
			post{text: "Counsel says the draft (https://me@dms.example.com/d/7) concedes far too"}, true},
		{post{text: linked}, post{text: "Counsel says the draft is fine"}, false},
		{post{text: "Counsel says the draft concedes far too much"}, post{text: linked}, true},
		{post{text: anchored}, post{text: "fyi Counsel says the draft concedes far too much"}, true},
		{post{text: "@jjones reads [it](https://a.example) as a `breach`"},
			post{text: "@Judy Jones reads it (a.example) as a breach"}, true},
		{post{text: "Run this:\n```sh\nshred the files\n```\nat once"},
			post{text: "Run this: shred the files at once"}, true},
		{post{text: "1. shred the files\n2. call nobody"}, post{text: "shred the files\ncall nobody"}, true},
		{post{title: "The audit", text: "We will fail"}, post{text: "The audit\nWe will fail"}, true},
		{post{rtf: `{\rtf1 we will \b lose\b0  this case}`}, post{text: "so we will lose this case"}, true},
		{post{file: "a1", fileText: advice}, post{text: "do not sign the side letter before the"}, true},
		{post{file: "a1", fileText: advice}, post{file: "b1", fileText: "So: " + advice}, true},
		{post{file: "a1", fileText: advice}, post{text: `"do not sign the side letter"`}, false},
		{post{file: "a1"}, post{file: "a1"}, true},
		{post{file: "a1"}, post{file: "a2", room: "b"}, true},
		{post{file: "a1"}, post{file: "b1"}, false},
		{post{file: "a1"}, post{text: "see https://chat.example/files/A1/advice.txt"}, true},
	} {
		c.withheld.outside = true // only its edit is in the scope
		all := posts{c.withheld, {edits: 1}, c.later, {edits: 3, room: c.later.room}}
		result, want := all.plan(t, Request{Withhold: withhold(2)}), "-WPP"
		if c.want {
			want = "-WWW"
		}
		if got := all.fates(result.Plan); got != want || (len(result.Quoting) == 1) != c.want {
			t.Errorf("%+v after %+v: %s, want %s; quoting: %v", c.later, c.withheld, got, want, result.Quoting)
		}
		reason := result.Plan.Reason(4)
		if c.want && !strings.HasSuffix(reason, "withheld message of event 1: advice") {
			t.Errorf("%+v has the reason %q", c.later, reason)
		}
	}
}

func TestQuotationsOfQuotationsAreWithheld(t *testing.T) {
	all := posts{{text: "do not sign"}, {text: "> do not sign\nso the letter is void"},
		{text: "> the letter is void", room: "b"}, {text: "then we tear it up", edits: 2}, {text: "> we tear it up"},
		{text: "> lunch at noon"}}
	plan := all.plan(t, Request{Withhold: withhold(1)}).Plan
	if got := all.fates(plan); got != "WWWWWP" || plan.Reason(3) != quotesWithheld+"of event 1: advice" {
		t.Errorf("%s, want WWWWWP; the reason: %q", got, plan.Reason(3))
	}
}

func TestWhatAWithheldMessageQuotesIsProduced(t *testing.T) {
	const question = "may we sign the side letter before the committee meets?"
	all := posts{{text: question}, {text: "> " + question + "\nNo."}}
	if got := all.fates(all.plan(t, Request{Withhold: withhold(2)}).Plan); got != "PW" {
		t.Errorf("%s, want PW", got)
	}
}

func TestWordsThatAreProducedAnywayMakeNoQuotation(t *testing.T) {
	const footer = " This message is confidential and meant only for the named recipient."
	const other = " Sent from a phone, so please excuse the brevity and any typos."
	const advice = "Do not sign the side letter before the committee meets today"
	inFile := posts{{file: "draft", fileText: advice}, {text: advice}, {text: advice}}
	hasFile := func(has bool) func(event.RoomID, event.FileID) (bool, error) {
		return func(event.RoomID, event.FileID) (bool, error) { return has, nil }
	}
	for name, c := range map[string]struct {
		posts   posts
		request Request
		want    string
	}{
		"a disclaimer": {posts{{text: "Hello" + footer}, {text: advice + footer}, {text: "Lunch today?" + footer},
			{text: "> meant only for"}, {text: "A committee meets today" + footer}, {text: advice}},
			Request{}, "PWPPWW"},
		"of a quotation": {posts{{text: "Hello" + footer}, {text: advice + footer}, {text: "Tea?" + footer + other},
			{text: advice + other}, {text: "Coffee?" + other}}, Request{}, "PWPWP"},
		"one own word": {posts{{text: "We can win this case if the judge allows it"},
			{text: "We can win this case if the judge allows it? Never"},
			{text: "We can win this case if the judge allows it? Never"}}, Request{}, "PWW"},
		"in a produced file": {inFile, Request{HasFile: hasFile(true)}, "PWP"},
		"of another room":    {inFile, Request{HasFile: hasFile(false)}, "PWW"},
		"without files":      {inFile, Request{}, "PWW"},
		"only later":         {posts{{}, {text: advice + footer}, {text: "Lunch?" + footer}}, Request{}, "PWW"},
		"only outside":       {posts{{text: advice, outside: true}, {text: advice}, {text: advice}}, Request{}, "-WW"},
		"only listed": {posts{{text: advice}, {text: advice}, {text: "falcon: " + advice}},
			Request{Terms: "falcon"}, "lWW"},
	} {
		c.request.Withhold = withhold(2)
		result := c.posts.plan(t, c.request)
		got := c.posts.fates(result.Plan)
		if got != c.want || len(result.Quoting) != strings.Count(c.want, "W")-1 {
			t.Errorf("%s: %s, want %s; quoting: %v", name, got, c.want, result.Quoting)
		}
	}
}

func TestMessagesOutsideTheScopeAreNamed(t *testing.T) {
	all := posts{{outside: true}, {}}
	result := all.plan(t, Request{Withhold: slices.Concat(withhold(1), withhold(9))})
	if want := []Ref{{"a", 1}, {"a", 9}}; !slices.Equal(result.Outside, want) || result.Plan != nil {
		t.Errorf("outside: %v, want %v; plan: %+v", result.Outside, want, result.Plan)
	}
}

// A reaction refers to the first version.
func TestAFirstVersionOutsideTheScopeIsWithheldToo(t *testing.T) {
	all := posts{{outside: true}, {edits: 1}, {outside: true}}
	plan := all.plan(t, Request{Withhold: slices.Concat(withhold(2), withhold(3))}).Plan
	if plan.Fate(1) != culling.IsWithheld || plan.Reason(3) != "" {
		t.Errorf("the plan withholds %v", plan.Withheld)
	}
}
