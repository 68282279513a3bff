package importer

import (
	"maps"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/plan"
)

// chunkRows is the number of rows in one command, which must fit into an entry of the log.
const chunkRows = min(chat.MaxImportRows, 5000)

// chunkMembers is the same limit for the members of the groups in one command. A single group may have more.
const chunkMembers = 50_000

func chunks(rows []chat.ImportRow) (out []*chat.ImportDirectory) {
	for len(rows) > 0 {
		n, members := 0, 0
		for ; n < min(len(rows), chunkRows); n++ {
			members += len(rows[n].Members) + len(rows[n].Joining)
			if n > 0 && members > chunkMembers {
				break
			}
		}
		out = append(out, &chat.ImportDirectory{Rows: rows[:n:n]})
		rows = rows[n:]
	}
	return out
}

// inParts replaces the row of a group that has grown beyond what one change may list (rule D6) by rows that add its
// missing members. A row that must also remove members stays, and is refused.
func inParts(dir *directory.Directory, group chat.ImportRow) (rows []chat.ImportRow) {
	if len(group.Members) <= plan.MaxMembers {
		return []chat.ImportRow{group}
	}
	missing := map[string]bool{}
	for _, member := range group.Members {
		missing[member] = true
	}
	for member := range dir.Members(event.GroupPrincipal(event.GroupID(group.ID))) {
		if !missing[string(member)] {
			return []chat.ImportRow{group}
		}
		delete(missing, string(member))
	}
	for part := range slices.Chunk(slices.Sorted(maps.Keys(missing)), chunkMembers) {
		rows = append(rows, chat.ImportRow{Line: group.Line, Kind: bulk.KindGroup, ID: group.ID, Joining: part})
	}
	return rows
}

// Directory splits the rows of an import of any size and order into commands, so that no command refers to objects that
// a later one creates: units from the top, then their contents, then members of groups, then memberships, and removals
// last.
func Directory(rows []chat.ImportRow) (out []*chat.ImportDirectory) {
	if len(rows) <= chunkRows {
		return []*chat.ImportDirectory{{Rows: rows}}
	}
	lists := newLists(rows)
	var units, joins, gone []chat.ImportRow
	entries := make([]chat.ImportRow, 0, len(rows))
	for i := range rows {
		r := &rows[i]
		switch {
		case r.Remove:
			gone = append(gone, *r)
		case r.Kind == bulk.KindUnit:
			units = append(units, *r)
		default:
			bare := *r
			bare.Members, bare.MemberOf, bare.Has = nil, nil, r.Has&^bulk.HasMembers
			entries = append(entries, bare)
			if others := lists.join(r); len(others) > 0 {
				bare.MemberOf = others
				joins = append(joins, bare)
			}
		}
	}
	slices.SortStableFunc(units, func(x, y chat.ImportRow) int { return strings.Count(x.Unit, "=") - strings.Count(y.Unit, "=") })
	for _, part := range [][]chat.ImportRow{units, entries, lists.rows, joins, gone} {
		out = append(out, chunks(part)...)
	}
	return out
}

// lists are the groups of an import that have a list of members. Users and groups that join one of them in their own row
// are added to its list; otherwise each repetition would remove and add them again.
type lists struct {
	rows []chat.ImportRow
	at   map[string]int // places in rows, by id and by name
}

func newLists(rows []chat.ImportRow) *lists {
	l := &lists{at: map[string]int{}}
	for i := range rows {
		if r := &rows[i]; !r.Remove && r.Kind == bulk.KindGroup && r.Has&bulk.HasMembers != 0 {
			l.at[event.FoldName(r.Name)] = len(l.rows)
			if r.ID != "" {
				l.at[string(event.GroupPrincipal(event.GroupID(r.ID)))] = len(l.rows)
			}
			list := *r
			list.Members, list.MemberOf = slices.Clone(r.Members), nil
			l.rows = append(l.rows, list)
		}
	}
	return l
}

// join adds an account or a group to the lists of the groups that it joins, and returns the groups without a list.
func (l *lists) join(r *chat.ImportRow) (others []string) {
	who := r.Address
	if r.Kind == bulk.KindGroup {
		if who = r.Name; r.ID != "" {
			who = string(event.GroupPrincipal(event.GroupID(r.ID)))
		}
	}
	for _, group := range r.MemberOf {
		if i, ok := l.at[event.FoldName(strings.TrimSpace(group))]; ok {
			l.rows[i].Members = append(l.rows[i].Members, who)
		} else {
			others = append(others, group)
		}
	}
	return others
}
