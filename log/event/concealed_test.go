package event

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"reflect"
	"slices"
	"testing"
)

func flaggedPost(term string) *Posted {
	return &Posted{MessageID: 7, Text: "any view?", Supervisions: []SupervisionID{3}, FileToReview: true,
		Match: &PostedMatch{OutcomeFlagged, "message", []PolicyMatch{{"Heron", 5, term}}}}
}

func headOf(t *testing.T, entry *Entry) *Head {
	t.Helper()
	head, err := ParseHead(1, 1, entry.Stored(0))
	if err != nil {
		t.Fatal(err)
	}
	return &head
}

func TestFlaggedPostLooksLikeAnyOtherWithoutItsLabel(t *testing.T) {
	plain := &Posted{MessageID: 7, Text: "any view?"}
	other, _ := saltedEntry(t, plain)
	flagged, _ := saltedEntry(t, flaggedPost("fabrikam"))
	if len(flagged.Stored(0)) != len(other.Stored(0)) || len(flagged.Body(0)) != len(other.Body(0)) {
		t.Errorf("the stored bytes or the bodies differ in length: %x, %x", flagged.Stored(0), other.Stored(0))
	}
	head := headOf(t, flagged)
	if err := head.Open(flagged.Body(0)); err != nil || !reflect.DeepEqual(head.Event, plain) {
		t.Errorf("the stored bytes and the body have %+v: %v", head.Event, err)
	}
}

func TestTermsOfAPostGoWithItsBody(t *testing.T) {
	entry, data := saltedEntry(t, flaggedPost("fabrikam"))
	longer, _ := saltedEntry(t, flaggedPost("fabrikam and northwind"))
	label := entry.Label(0)
	if bytes.Contains(label, []byte("fabrikam")) || len(label) != len(longer.Label(0)) {
		t.Errorf("the label reveals the term or its length: %q", label)
	}
	head, bodies, _ := Split(data)
	rest, _, err := Erase(head, bodies, []int{0})
	if err != nil {
		t.Fatal(err)
	}
	want := flaggedPost("")
	want.Text, want.Match.Matches = "", nil
	if _, got, err := parse(slices.Concat(head, rest)); err != nil || !reflect.DeepEqual(got[0].Event, want) {
		t.Errorf("the erasure leaves %+v: %v", got, err)
	}
	if got := WithoutBody(flaggedPost("fabrikam"), true); !reflect.DeepEqual(got, want) {
		t.Errorf("WithoutBody leaves %+v", got)
	}
}

func TestStoredBytesPointToNoAuthorOrMessage(t *testing.T) {
	item := ReviewItem{Supervision: 3, Offset: 41}
	for _, c := range []struct {
		whole, stored, assigned Event
		meta                    Meta
	}{
		{
			whole:  &ContentMatched{Outcome: OutcomeBlocked, Supervisions: []SupervisionID{3}, ForRoom: "r"},
			stored: &ContentMatched{}, assigned: &ContentMatched{Supervisions: []SupervisionID{3}},
			meta: Meta{By: ConcealedAuthor, Room: fullMeta.Room},
		},
		{
			whole:  &ContentMatched{Outcome: OutcomeFlagged, Supervisions: []SupervisionID{3}, ForRoom: "r", Text: "t"},
			stored: &ContentScreened{}, meta: fullMeta,
		},
		{
			whole:  &MessageReviewed{Item: item, Verdict: VerdictViolation},
			stored: &MessageReviewed{Item: ReviewItem{Supervision: 3}}, assigned: &MessageReviewed{Item: item},
			meta: fullMeta,
		},
		{
			whole:  &MessagesShown{[]Hit{{"r", 1}, {"r", 2}}, []ReviewItem{item}, []FileHit{{"s", "f"}}},
			stored: &MessagesShown{Shown: []Hit{{Room: "r"}}, Excerpts: []FileHit{{Room: "s"}}},
			meta:   fullMeta,
		},
	} {
		entry, _ := saltedEntry(t, c.whole)
		head := headOf(t, entry)
		c.meta.Salted, c.meta.Concealed = true, true
		if head.Meta != c.meta || !reflect.DeepEqual(head.Event, c.stored) {
			t.Errorf("the stored bytes have %+v and %+v", head.Meta, head.Event)
		}
		assignment, err := AssignmentIn(entry.Label(0))
		if err == nil && c.assigned != nil {
			err = head.OpenAssignment(assignment)
		}
		if err != nil || head.Meta != c.meta || c.assigned != nil && !reflect.DeepEqual(head.Event, c.assigned) {
			t.Errorf("the assignment gives %+v and %+v: %v", head.Meta, head.Event, err)
		}
		if headOf(t, entry).OpenAssignment(entry.Label(0)) == nil {
			t.Errorf("%s: other bytes pass as the assignment", head.Kind())
		}
	}
}

func BenchmarkSealPosts(b *testing.B) {
	for _, concealed := range []bool{false, true} {
		b.Run(fmt.Sprint("concealed=", concealed), func(b *testing.B) {
			meta := fullMeta
			meta.Salted, meta.Concealed = true, concealed
			post := Draft{Meta: meta, Event: &Posted{Endpoint: "e1", MessageID: 7, Text: "Good morning, anything new?"}}
			batch := Batch{Base: 1, At: 1, Salts: rand.Reader, Events: slices.Repeat([]Draft{post}, 64)}
			b.ReportAllocs()
			for b.Loop() {
				data, _ := mustSeal(b, batch)
				b.ReportMetric(float64(len(data))/64, "bytes/post")
			}
		})
	}
}
