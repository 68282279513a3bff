package actiance

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"parley/compliance"
	"parley/compliance/internal/journal"
	"parley/compliance/render"
	"parley/log/event"
)

// named is a conversation with its name within the cut.
type named struct {
	name string
	*render.Conversation
}

// conversations groups a run in the form that the adapter is set to.
func (a *Adapter) conversations(
	ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
) (out []named, err error) {
	if !a.cfg.Recipients {
		all, err := render.Converse(ctx, cut, run)
		for _, c := range all {
			out = append(out, named{c.ID(), c})
		}
		return out, err
	}
	batch, err := journal.Collect(ctx, cut, run, nil)
	if err != nil {
		return nil, err
	}
	for _, c := range batch.Conversations {
		out = append(out, named{c.Name, withRecipients(c)})
	}
	if len(batch.Activity) > 0 {
		out = append(out, named{journal.ActivityName, activityRecord(cut, batch.Activity)})
	}
	return out, nil
}

// withRecipients returns a conversation in which all authors and recipients are present from its start to its end.
func withRecipients(c *journal.Conversation) *render.Conversation {
	out := &render.Conversation{Place: c.Place, Day: c.Day, Acts: c.Acts, Present: map[event.Principal]int{},
		People: map[event.Principal]*compliance.Person{}}
	for _, person := range slices.Concat(c.Participants, c.Mentioned) {
		out.Present[person.Principal], out.People[person.Principal] = 1, &person
	}
	return out
}

// activityRecord returns a conversation whose only participant is the pool, so that no archive addresses the acts of
// one person to another.
func activityRecord(cut compliance.Cut, acts []journal.Activity) *render.Conversation {
	pool := cut.Stranger(event.Principal(cut.State().PoolURI()))
	out := &render.Conversation{Place: compliance.Place{Name: "Activity", URI: string(pool.Principal)},
		Present: map[event.Principal]int{pool.Principal: 1},
		People:  map[event.Principal]*compliance.Person{pool.Principal: &pool}}
	for _, a := range acts {
		text := fmt.Sprintf("%s in %s (%s): %s", a.By.Address(), a.RoomName, a.RoomURI, a.Words())
		act := render.Act{At: a.At, By: pool.Principal, Text: text, Salt: a.Salt}
		out.Acts = append(out.Acts, render.Done{Act: act, Person: &pool})
	}
	return out
}
