package gate

import (
	"cmp"
	"regexp"
	"slices"
	"sort"
	"strings"
	"time"

	"parley/internal/front/access/apart"
	"parley/internal/text/addresslist"
	"parley/internal/text/sipaddr"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
)

// Asked is a search that a user has typed.
type Asked struct {
	event.Query                // its Text has what is not an operator
	Rooms       []event.RoomID // empty: any
	HasFile     bool
	Important   bool
	Doubt       error // why what looks like a query with operators is only words
}

// OnlyImportant is the filter for messages with high importance. Any other "is:" is text, as in "the plan is: sell".
const OnlyImportant = "is:important"

// typedWord is an operator with its value, a phrase in quotes, or a word.
var typedWord = regexp.MustCompile(`(?i)(from|in|before|after|on|has):[\s\p{Z}]*` +
	`(?:["“„«]([^"“”»]*)["“”»]|([^\s\p{Z}]+))|\(*["“„«][^"“”»]*["“”»]\)*|[^\s\p{Z}]+`)

// Ask takes these operators out of the text of a query. A value may follow a blank, and may be in quotes. An
// operator in quotes is text.
//
//	from:PERSON   by this person, or by any of several: an address, words of a name, or me
//	in:ROOM       in this room, or in any of several; @PERSON is the direct conversation with that person
//	before:DAY    before this day in the zone, as 2024-12-31; or before a time as in RFC 3339
//	after:DAY     after this day or time
//	on:DAY        on this day
//	has:file      with a file
//	is:important  with high importance
//
// With event.MatchBoolean the other words may have AND, OR, NOT and brackets. If they have none, the match becomes
// event.MatchAll.
func Ask(st *chat.State, user event.Principal, q event.Query, zone *time.Location) (Asked, *chat.Refusal) {
	if len(q.Text) > chat.MaxQueryBytes {
		return Asked{}, chat.Refuse(chat.CodeInvalid, "the words to find have %d bytes; the maximum is %d", len(q.Text), chat.MaxQueryBytes)
	}
	a := Asked{Query: q}
	if q.Match == event.MatchExact { // all of it is a phrase
		return a, nil
	}
	var text, people []string
	var filters []int
	for _, m := range typedWord.FindAllStringSubmatch(q.Text, -1) {
		if strings.EqualFold(m[0], OnlyImportant) {
			a.Important, filters = true, append(filters, len(text))
			continue
		}
		var refusal *chat.Refusal
		switch operator, value := strings.ToLower(m[1]), m[2]+m[3]; operator {
		case "from":
			if _, taken := st.User(event.UserPrincipal("me@" + st.Domain())); !taken && strings.EqualFold(value, "me") {
				value = user.Address()
			}
			people = append(people, strings.TrimPrefix(value, "@"))
		case "in":
			refusal = a.in(st, user, value)
		case "before", "after", "on":
			refusal = a.limit(operator, value, zone)
		case "has":
			if a.HasFile = true; !strings.EqualFold(value, "file") {
				const text = "has:%s is not known; write has:file, or put it in quotes to find these words"
				refusal = chat.Refuse(chat.CodeInvalid, text, value).Because(chat.CauseSearchOperator, operator)
			}
		default:
			text = append(text, m[0])
		}
		if refusal != nil {
			return Asked{}, refusal
		}
		if m[1] != "" {
			filters = append(filters, len(text))
		}
	}
	by := authors(st, user, people)
	if len(by) == 0 && len(people) > 0 {
		return Asked{}, chat.Refuse(chat.CodeNotFound, "nobody has this name")
	}
	a.Text, a.Authors = strings.Join(text, " "), slices.Concat(q.Authors, by)
	if len(a.Authors) > chat.MaxAuthors {
		return Asked{}, chat.Refuse(chat.CodeTooLarge, "the search names more than %d authors; write a whole name in quotes, or an address", chat.MaxAuthors)
	}
	if q.Match == event.MatchBoolean {
		if refusal := a.interpret(text, filters); refusal != nil {
			return Asked{}, refusal
		}
	}
	return a, nil
}

// Recorded returns the query as the log gets it. A search without words has has:file and is:important as its text,
// because the event has no fields for them. With words they are left out, or a removal would not recognise those.
func (a *Asked) Recorded() event.Query {
	var filters []string
	if a.HasFile {
		filters = append(filters, "has:file")
	}
	if a.Important {
		filters = append(filters, OnlyImportant)
	}
	q := a.Query
	q.Text = cmp.Or(q.Text, strings.Join(filters, " "))
	return q
}

// authors returns whom names mean: the account with such an address, or else all with these words in their names,
// including people who have left. The address always counts, because imported messages may be by people without an
// account. A name never means somebody across an information barrier from the user. It stops after more than
// chat.MaxAuthors.
func authors(st *chat.State, user event.Principal, names []string) (out []event.Principal) {
	mayName := apart.Nameable(st, user)
	var wanted [][]words.Pattern
	for _, name := range names {
		address, patterns := parsePerson(st, name, mayName)
		if len(patterns) > 0 {
			wanted = append(wanted, patterns)
		}
		if address != "" {
			out = append(out, address)
		}
	}
	if len(wanted) == 0 { // the loops below go through all people
		return out
	}
	called := func(name string) bool {
		folded := []byte(words.Fold(name))
		return slices.ContainsFunc(wanted, func(all []words.Pattern) bool { return words.Finds(all, false, folded) })
	}
	for u := range st.Users() {
		if len(out) > chat.MaxAuthors {
			break
		}
		if called(u.Info.DisplayName) && mayName(u.URI) {
			out = append(out, u.URI)
		}
	}
	for o := range st.People().Former() {
		if len(out) > chat.MaxAuthors {
			break
		}
		if called(o.Name) && mayName(st.People().Name(o.ID)) {
			out = append(out, st.People().Name(o.ID))
		}
	}
	return out
}

// parsePerson returns the address that a typed name can be, and the words to look for in display names. There are no
// words if it is a whole address, or the name of an account that mayName accepts.
func parsePerson(st *chat.State, name string, mayName func(event.Principal) bool) (event.Principal, []words.Pattern) {
	name = addresslist.Bare(name)
	address := name
	if !strings.Contains(name, "@") {
		address += "@" + st.Domain()
	}
	person := sipaddr.Principal(address)
	var patterns []words.Pattern
	if _, known := st.User(person); !(known && mayName(person)) && address != name {
		patterns = words.Patterns(name, words.Whole)
	}
	if strings.Contains(name, " ") {
		person = ""
	}
	return person, patterns
}

// RoomName returns what a user calls a room: a direct conversation has the names of the other people.
func RoomName(st *chat.State, r *chat.Room, user event.Principal) string {
	if r.Info.Direct == 0 {
		return r.Info.Name
	}
	var names []string
	for _, partner := range Partners(st, r, user) {
		names = append(names, partner.Name)
	}
	return cmp.Or(strings.Join(names, ", "), r.Info.Name)
}

// in adds a room, or else the user's direct conversations of this name. One that the user may not read does not exist.
func (a *Asked) in(st *chat.State, user event.Principal, name string) *chat.Refusal {
	for _, name := range []string{name, strings.TrimPrefix(name, "#")} {
		r, ok := st.RoomByName(name)
		if !ok {
			r, ok = st.Room(event.RoomID(name))
		}
		if ok && st.Rights(r.ID, user).ReadHistory {
			if !slices.Contains(a.Rooms, r.ID) {
				a.Rooms = append(a.Rooms, r.ID)
			}
			return nil
		}
	}
	person, isPerson := strings.CutPrefix(name, "@")
	found := directConversations(st, user, person)
	if len(found) == 0 && isPerson {
		return chat.Refuse(chat.CodeNotFound, "you have no direct conversation with this person")
	}
	if len(found) == 0 {
		return chat.Refuse(chat.CodeNotFound, "there is no such room")
	}
	for _, id := range found {
		if !slices.Contains(a.Rooms, id) {
			a.Rooms = append(a.Rooms, id)
		}
	}
	return nil
}

// directConversations returns the user's direct conversations that have this name, and those with one other person
// whom the name means.
func directConversations(st *chat.State, user event.Principal, name string) (found []event.RoomID) {
	address, patterns := parsePerson(st, name, apart.Nameable(st, user))
	isMeant := func(p Partner) bool {
		return p.User == address || len(patterns) > 0 && words.Finds(patterns, false, []byte(words.Fold(p.Name)))
	}
	for r := range st.RoomsOf(user, event.RoleMember) {
		if r.Info.Direct == 0 {
			continue
		}
		partners := Partners(st, &r, user)
		withPerson := len(partners) == 1 && isMeant(partners[0])
		if withPerson || event.FoldName(RoomName(st, &r, user)) == event.FoldName(name) {
			found = append(found, r.ID)
		}
	}
	return found
}

// startOfDay returns the first moment of a day in a zone. The day is given as its midnight in UTC. time.Date does not
// serve, because midnight is skipped or comes twice where the clocks change at that hour.
func startOfDay(day time.Time, zone *time.Location) time.Time {
	const secondsPerDay = 24 * 60 * 60
	earliest := day.Unix() - secondsPerDay
	seconds := sort.Search(2*secondsPerDay, func(n int) bool {
		moment := earliest + int64(n)
		_, offset := time.Unix(moment, 0).In(zone).Zone()
		return moment+int64(offset) >= day.Unix()
	})
	return time.Unix(earliest+int64(seconds), 0).In(zone)
}

// Years that an event.Time can hold.
const firstYear, lastYear = 1970, 2261

// limit narrows the period by the operator before, after or on.
func (a *Asked) limit(operator, value string, zone *time.Location) *chat.Refusal {
	day, err := time.Parse(time.DateOnly, value)
	start, end := startOfDay(day, zone), startOfDay(day.AddDate(0, 0, 1), zone)
	if err != nil && operator != "on" {
		start, err = time.Parse(time.RFC3339, value)
		end = start.Add(1)
	}
	if err != nil || start.Year() < firstYear || start.Year() > lastYear {
		const text = "%s:%s is not a day from %d to %d; write it like %[1]s:2024-12-31"
		return chat.Refuse(chat.CodeInvalid, text, operator, value, firstYear, lastYear).
			Because(chat.CauseSearchOperator, operator)
	}
	if operator == "on" { // not before its start, and before its end
		start, end = end, start
	}
	if operator != "before" {
		a.From = max(a.From, event.Time(end.UnixNano()))
	}
	last := max(event.Time(start.UnixNano())-1, 1) // 0 would be an open end
	if operator != "after" && (a.To == 0 || last < a.To) {
		a.To = last
	}
	return nil
}
