// Package choose decides which messages an eDiscovery export produces, lists and withholds. It reads the messages
// through an interface, and uses no search index, so all nodes make the same plan.
package choose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"parley/internal/export/culling"
	"parley/log/event"
)

// Log has the messages of a pool. Each version of a message is an event with an id of its own.
type Log interface {
	// Scope visits the messages that the export has without a plan, in the order of the log.
	Scope(visit func(*event.Envelope) error) error
	// Room visits all messages of a room in the same order, also those outside the scope.
	Room(room event.RoomID, visit func(*event.Envelope) error) error
	// Message returns a message inside or outside the scope, or nil if there is none.
	Message(Ref) (*event.Envelope, error)
	// FileHash returns the hash of a file's content, or "" if the file is unknown or empty.
	FileHash(event.FileID) (string, error)
	// FileText returns the text that the pool has read from a file, or "" if there is none.
	FileText(event.FileID) (string, error)
}

// Ref names a version of a message.
type Ref struct {
	Room event.RoomID
	ID   uint64
}

// Withholding is a message to withhold.
type Withholding struct {
	Ref
	Reason string
}

// AsRead returns a stored text with the names of the mentioned people, as its readers saw it.
type AsRead func(text string, by event.Principal, offset event.Offset, at event.Time) string

// Request is what the exporter asks for.
type Request struct {
	Terms    string                     // as typed; empty: everything is produced that is not withheld
	IsHit    func(*event.Envelope) bool // needed with Terms
	Around   int
	Produce  []Ref         // are produced with all versions, but without threads and neighbours
	Withhold []Withholding // if several name one message, the last reason counts
	AsRead   AsRead        // needed with Withhold
	Last     event.Offset  // the last event that the export can have

	// HasFile reports whether the export has a file that a produced message of a room links to. nil: it has no files.
	HasFile func(event.RoomID, event.FileID) (bool, error)

	// Unread, unless nil, returns the files of a message that the pool has not wholly read, with Reason and the fields
	// before it.
	Unread func(*event.ChatMessage) []culling.UnreadFile

	// Replacements has the texts that administrators have put in the place of messages, by the messages' offsets.
	Replacements map[event.Offset]string
	// Further has the versions outside the scope that come with a message, by the offset of a version in the scope.
	// They are searched as a part of that version.
	Further map[event.Offset][]*event.Envelope
}

// Result is a plan, and what the exporter should know about it.
type Result struct {
	Plan     *culling.Plan // nil: every message is produced
	Hits     int           // versions that have the terms, also withheld ones
	Produces bool          // the terms or Request.Produce select a message, even if it is then withheld
	Outside  []Ref         // of the request: none of their versions is in the scope
	Quoting  []Ref         // are withheld because they have words or files of a withheld message

	// WhyWithheld returns why a message is withheld, or would be if it were in the scope, or "". It is nil if none can
	// be.
	WhyWithheld func(*event.Envelope) (string, error)
}

// version is a message of the scope.
type version struct {
	offset event.Offset
	id     uint64
	posted event.Time
}

// room is what the scope has of one room.
type room struct {
	*links
	scope   []version         // ascending by offset, and so by id
	hits    []uint64          // ids
	added   []uint64          // the ids in Request.Produce
	reasons map[uint64]string // by the id of any version
	quoted  map[uint64]string // by the first version of a quotation: the reason of the message that it goes back to
}

type chooser struct {
	Request
	Result
	log      Log
	rooms    map[event.RoomID]*room
	named    []namedVersion
	withheld *withheldContent

	unread   []culling.UnreadFile
	isUnread map[culling.UnreadFile]bool // as Request.Unread returns them
}

// namedVersion is a version of a message in Request.Withhold.
type namedVersion struct {
	*event.Envelope
	id     uint64
	reason string
}

// Plan makes the plan of an export. It produces the hits, their threads and the messages around them, each with all
// versions. It withholds the named messages and their quotations, even if they are hits.
func Plan(log Log, request Request) (Result, error) {
	c := &chooser{Request: request, log: log, rooms: map[event.RoomID]*room{},
		isUnread: map[culling.UnreadFile]bool{}}
	if err := c.readWithheld(); err != nil {
		return Result{}, err
	}
	if err := c.beginWithholding(map[run]bool{}); err != nil {
		return Result{}, err
	}
	if err := log.Scope(c.add); err != nil {
		return Result{}, err
	}
	for _, ref := range c.Produce {
		c.room(ref.Room).added = append(c.room(ref.Room).added, ref.ID)
	}
	plan := &culling.Plan{Terms: c.Terms}
	var produced []event.Offset
	for id, r := range c.rooms {
		if c.Terms != "" && len(r.hits)+len(r.added) > 0 {
			if err := r.followOutside(id, log); err != nil {
				return Result{}, err
			}
			produced = append(produced, r.produced(c.Around)...)
		}
	}
	if c.Terms != "" {
		slices.Sort(produced)
		c.Produces = len(produced) > 0
		plan.Around, plan.Listed = c.Around, culling.AllExcept(produced, c.Last)
	}
	if err := c.settleWithheld(plan); err != nil {
		return Result{}, err
	}
	c.setUnread(plan)
	if c.Terms != "" || len(plan.Withheld) > 0 {
		c.Result.Plan = plan
	}
	c.findOutside()
	if len(c.Withhold) > 0 {
		c.WhyWithheld = c.whyWithheld
	}
	return c.Result, nil
}

func (c *chooser) whyWithheld(e *event.Envelope) (string, error) {
	m, _ := event.MessageOf(e)
	if reason := c.room(e.Room).reasons[m.ID]; reason != "" {
		return reason, nil
	}
	how, reason, err := c.withheld.reasonFor(e)
	if reason == "" {
		return "", err
	}
	return how + reason, err
}

func (c *chooser) room(id event.RoomID) *room {
	if c.rooms[id] == nil {
		c.rooms[id] = &room{links: newLinks(), reasons: map[uint64]string{}, quoted: map[uint64]string{}}
	}
	return c.rooms[id]
}

// readWithheld reads the messages to withhold. It reads their whole rooms, because a message of the scope can quote a
// version outside the scope.
func (c *chooser) readWithheld() error {
	named := map[event.RoomID][]Withholding{}
	for _, w := range c.Withhold {
		named[w.Room] = append(named[w.Room], w)
	}
	for _, id := range slices.Sorted(maps.Keys(named)) {
		r := c.room(id)
		err := c.log.Room(id, func(e *event.Envelope) error {
			r.link(e)
			return nil
		})
		if err != nil {
			return err
		}
		reasons := map[uint64]string{}
		for _, w := range named[id] {
			reasons[r.versions.first(w.ID)] = w.Reason
		}
		for _, version := range r.versions.members(reasons) {
			e, err := c.log.Message(Ref{id, version})
			if err != nil {
				return err
			}
			if e != nil {
				c.named = append(c.named, namedVersion{e, version, reasons[r.versions.first(version)]})
			}
		}
	}
	return nil
}

// beginWithholding withholds only the named messages, and learns their words and files.
func (c *chooser) beginWithholding(common map[run]bool) error {
	c.withheld, c.Quoting = newWithheldContent(c.log, c.AsRead, common), nil
	for _, r := range c.rooms {
		clear(r.reasons)
		clear(r.quoted)
	}
	for _, named := range c.named {
		c.room(named.Room).reasons[named.id] = named.reason
		reason := fmt.Sprintf("of event %d: %s", named.Offset, named.reason)
		err := cmp.Or(c.withheld.add(named.Envelope, reason), c.withheld.addFileTexts(named.Envelope, reason))
		if err != nil {
			return err
		}
	}
	return nil
}

// maxRounds bounds how often the scope is searched for quotations. A round can only withhold less than the one before.
const maxRounds = 4

// settleWithheld sets the withheld messages of a plan that is otherwise complete. Words that the plan produces anyway,
// as the disclaimer of an earlier message, make no quotation. Words of a message that it only lists do: that may be a
// draft of the privileged one, which nobody has reviewed.
func (c *chooser) settleWithheld(plan *culling.Plan) error {
	for round := 1; ; round++ {
		plan.Withheld = nil
		for id, r := range c.rooms {
			withheld, err := r.withheld(id, c.log)
			if err != nil {
				return err
			}
			plan.Withheld = append(plan.Withheld, withheld...)
		}
		slices.SortFunc(plan.Withheld, func(a, b culling.Withheld) int { return cmp.Compare(a.Offset, b.Offset) })
		if len(c.Quoting) == 0 || round == maxRounds {
			return nil
		}
		hasNew, err := c.learnCommon(plan)
		if !hasNew || err != nil {
			return err
		}
		if err := c.beginWithholding(c.withheld.runs.common); err != nil {
			return err
		}
		if err := c.log.Scope(c.withholdIfQuoting); err != nil {
			return err
		}
	}
}

// learnCommon reads the produced messages, and reports whether they have further runs of withheld words.
func (c *chooser) learnCommon(plan *culling.Plan) (hasNew bool, err error) {
	err = c.log.Scope(func(e *event.Envelope) error {
		if plan.Fate(e.Offset) != culling.IsProduced {
			return nil
		}
		more, err := c.withheld.learnCommon(e, c.HasFile)
		hasNew = hasNew || more
		return err
	})
	return hasNew, err
}

// add takes a message of the scope.
func (c *chooser) add(e *event.Envelope) error {
	m, _ := event.MessageOf(e)
	r := c.room(e.Room)
	r.link(e)
	r.scope = append(r.scope, version{offset: e.Offset, id: m.ID, posted: m.At})
	c.search(e, &m, m.ID)
	c.addUnread(e.Offset, e.Room, &m)
	for _, further := range c.Further[e.Offset] {
		other, _ := event.MessageOf(further)
		c.search(further, &other, m.ID)
		reason, err := c.whyWithheld(further)
		if err != nil {
			return err
		}
		if reason == "" { // otherwise the names of its files must not show
			c.addUnread(e.Offset, e.Room, &other)
		}
	}
	return c.withholdIfQuoting(e)
}

// search makes the message with an id of the scope a hit if one of its versions has the terms.
func (c *chooser) search(e *event.Envelope, m *event.ChatMessage, id uint64) {
	if c.Terms != "" && c.hasTerms(e, m) {
		r := c.room(e.Room)
		r.hits = append(r.hits, id)
		c.Hits++
	}
}

// addUnread notes the unread files of a version that no earlier one has. Their rows name the event at an offset.
func (c *chooser) addUnread(offset event.Offset, room event.RoomID, m *event.ChatMessage) {
	if c.Unread == nil {
		return
	}
	for _, file := range c.Unread(m) {
		if !c.isUnread[file] {
			c.isUnread[file] = true
			file.Offset, file.Room, file.MessageID, file.By, file.At = offset, room, m.ID, m.By, m.At
			c.unread = append(c.unread, file)
		}
	}
}

// setUnread gives a plan the unread files, without the names and ids of the withheld ones.
func (c *chooser) setUnread(plan *culling.Plan) {
	for i := range c.unread {
		if file := &c.unread[i]; plan.Fate(file.Offset) == culling.IsWithheld {
			file.File, file.Name = "", ""
		}
	}
	plan.SearchedFiles, plan.Unread, plan.UnreadFiles = c.Unread != nil, c.unread, len(c.unread)
}

// withholdIfQuoting takes a message of the scope that add has linked.
func (c *chooser) withholdIfQuoting(e *event.Envelope) error {
	m, _ := event.MessageOf(e)
	r := c.room(e.Room)
	if r.reasons[m.ID] != "" {
		return nil
	}
	first := r.versions.first(m.ID)
	if r.quoted[first] == "" {
		how, reason, err := c.withheld.reasonFor(e)
		if reason == "" || err != nil {
			return err
		}
		r.reasons[m.ID], r.quoted[first] = how+reason, reason
		c.Quoting = append(c.Quoting, Ref{e.Room, m.ID})
	}
	return c.withheld.add(e, r.quoted[first]) // a later message can quote the quotation's own words
}

// hasTerms reports whether a message, or the text that has replaced it, is a hit.
func (c *chooser) hasTerms(e *event.Envelope, m *event.ChatMessage) bool {
	if text := c.Replacements[e.Offset]; text != "" {
		replaced := *e
		replaced.Event = &event.Posted{MessageID: m.ID, Text: text}
		return c.IsHit(&replaced)
	}
	return !e.Erased && !m.Replaces.Withdrawn && c.IsHit(e)
}

func (c *chooser) findOutside() {
	var asked []Ref
	if c.Terms != "" {
		asked = slices.Clone(c.Produce)
	}
	for _, w := range c.Withhold {
		asked = append(asked, w.Ref)
	}
	inScope := map[Ref]bool{} // by first versions
	for _, ref := range asked {
		inScope[c.firstVersion(ref)] = false
	}
	for id, r := range c.rooms {
		for i := 0; i < len(r.scope) && len(asked) > 0; i++ {
			first := Ref{id, r.versions.first(r.scope[i].id)}
			if _, isAsked := inScope[first]; isAsked {
				inScope[first] = true
			}
		}
	}
	c.Outside = slices.DeleteFunc(asked, func(ref Ref) bool { return inScope[c.firstVersion(ref)] })
}

func (c *chooser) firstVersion(ref Ref) Ref {
	return Ref{ref.Room, c.room(ref.Room).versions.first(ref.ID)}
}

// followOutside links the messages of the scope that only a message outside the scope joins, such as two replies in a
// thread that began before the period.
func (r *room) followOutside(id event.RoomID, log Log) error {
	read := map[uint64]bool{}
	r.referred = append(r.referred, r.added...) // a message to produce may be named by a version outside the scope
	for i := 0; i < len(r.referred); i++ {      // link appends to it
		other := r.referred[i]
		if r.isInScope(other) || read[other] {
			continue
		}
		read[other] = true
		e, err := log.Message(Ref{id, other})
		if err != nil {
			return err
		}
		if e != nil {
			r.link(e)
		}
	}
	return nil
}

func (r *room) isInScope(id uint64) bool {
	_, found := slices.BinarySearchFunc(r.scope, id, func(v version, id uint64) int { return cmp.Compare(v.id, id) })
	return found
}

// produced returns the offsets of the hits, their threads and neighbours, and the added messages, with all versions.
func (r *room) produced(around int) (offsets []event.Offset) {
	hits := map[uint64]bool{}
	for _, id := range r.hits {
		hits[r.versions.first(id)] = true
	}
	messages := r.inOrderOfPosting()
	threads, neighbours := map[uint64]bool{}, map[uint64]bool{}
	next := 0 // the first of the messages that is not among the neighbours yet
	for i, id := range messages {
		if !hits[id] {
			continue
		}
		threads[r.threads.first(id)] = true
		for next = max(next, i-around); next < len(messages) && next-i <= around; next++ {
			neighbours[messages[next]] = true
		}
	}
	added := map[uint64]bool{}
	for _, id := range r.added {
		added[r.versions.first(id)] = true
	}
	for _, v := range r.scope {
		first := r.versions.first(v.id)
		if added[first] || neighbours[first] || threads[r.threads.first(v.id)] {
			offsets = append(offsets, v.offset)
		}
	}
	return offsets
}

// inOrderOfPosting returns each message of the scope once, by the id of its first version. Imported history can be
// older than the messages before it in the log.
func (r *room) inOrderOfPosting() (ids []uint64) {
	ordered := slices.Clone(r.scope)
	slices.SortStableFunc(ordered, func(a, b version) int { return cmp.Compare(a.posted, b.posted) })
	edited := map[uint64]bool{}
	for _, v := range ordered {
		first := r.versions.first(v.id)
		if !edited[first] {
			ids = append(ids, first)
		}
		if r.versions.hasOthers(first) {
			edited[first] = true
		}
	}
	return ids
}

// withheld returns all versions in the scope of the messages that have a reason. It adds their first versions from
// outside the scope, because reactions and pins refer to these.
func (r *room) withheld(id event.RoomID, log Log) (all []culling.Withheld, err error) {
	reasons := map[uint64]string{}
	for _, version := range slices.Sorted(maps.Keys(r.reasons)) {
		first := r.versions.first(version)
		reasons[first] = cmp.Or(reasons[first], r.reasons[version])
	}
	outside := map[uint64]bool{}
	for i := 0; i < len(r.scope) && len(reasons) > 0; i++ {
		first := r.versions.first(r.scope[i].id)
		if reasons[first] == "" {
			continue
		}
		all = append(all, culling.Withheld{Offset: r.scope[i].offset, Reason: reasons[first]})
		if !r.isInScope(first) {
			outside[first] = true
		}
	}
	for first := range outside {
		e, err := log.Message(Ref{id, first})
		if err != nil {
			return nil, err
		}
		if e != nil {
			all = append(all, culling.Withheld{Offset: e.Offset, Reason: reasons[first]})
		}
	}
	return all, nil
}
