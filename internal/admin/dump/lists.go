package dump

import (
	"context"
	"errors"
	"slices"

	"parley/internal/text/addresslist"
	"parley/internal/text/userinput"
	"parley/log/event"
	"parley/projections/chat/named"
)

// SplitLists replaces each list among the rooms and users of a query, such as "bob,carol", by its items. A name that
// something in the log has or had stays whole, even with a comma. isOtherUser knows further names of users, such as
// groups; it may be nil.
func (q *Query) SplitLists(ctx context.Context, src Source, head event.Offset, isOtherUser func(string) bool) error {
	if !slices.ContainsFunc(slices.Concat(q.Rooms, q.Users), userinput.MayBeList) {
		return nil
	}
	var candidates []string
	for _, texts := range [][]string{q.Rooms, q.Users} {
		userinput.Regroup(texts, func(name string) bool {
			candidates = append(candidates, name)
			return false
		})
	}
	names, err := q.Index.Names(ctx, src, head, candidates...)
	if err != nil {
		return err
	}
	q.Rooms = userinput.Regroup(q.Rooms, func(name string) bool {
		_, err := names.Rooms(name)
		return !errors.Is(err, named.ErrUnknown)
	})
	q.Users = userinput.Regroup(q.Users, func(name string) bool {
		_, err := names.People(addresslist.Bare(name))
		return !errors.Is(err, named.ErrUnknown) || isOtherUser != nil && isOtherUser(name)
	})
	return nil
}
