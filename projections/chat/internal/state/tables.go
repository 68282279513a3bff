package state

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
	"parley/projections/internal/table"
)

// Saver receives the rows that Fold changed. It may store them when it likes, but Load needs all rows of one offset.
type Saver = table.Saver

// Prefixes of the rows in the views store. A change needs a new version of the projection.
const (
	RowHead     byte = 1
	RowUser     byte = 2
	rowCategory byte = 3
	rowRoom     byte = 4
	rowTally    byte = 5
	rowGrant    byte = 6
	rowSession  byte = 7
	rowSetting  byte = 8
	rowNode     byte = 9
	rowFeed     byte = 10
	RowSeen     byte = 11
	rowGroup    byte = 12
	rowUnit     byte = 13
	rowMember   byte = 14

	rowPolicy        byte = 15
	rowConfiguration byte = 16
	rowCompliance    byte = 17
	rowPolicyGrant   byte = 18
	rowAddIn         byte = 19
	rowAdmin         byte = 20
	rowEndpoint      byte = 21
	rowPlace         byte = 22
	rowInvitation    byte = 23
	rowInbox         byte = 24
	rowToken         byte = 25
	rowClock         byte = 28

	rowHold  byte = 30
	rowMove  byte = 31
	rowTrail byte = 32

	rowConversation byte = 33
	rowResolution   byte = 36
	rowReceived     byte = 37
	rowCorrection   byte = 38

	rowPins byte = 35

	rowCommandKeys byte = 39

	rowKey byte = 40

	RowSignIn  byte = 50
	RowEnding  byte = 51
	rowBinding byte = 52
	rowMark    byte = 53
	RowOwner   byte = 54

	rowPreferences byte = 56
	rowEnrolment   byte = 57
	rowFactorRule  byte = 58

	rowSource byte = 60

	rowWall     byte = 61
	rowCrossers byte = 62

	rowPromises byte = 67

	rowNodeSettings byte = 68

	RowApprovalRule byte = 69
	RowApproval     byte = 70
	rowPoolWide     byte = 71
	rowAccountNotes byte = 72

	rowContacts byte = 75

	rowProfile         byte = 76
	rowProfileClearing byte = 77

	rowDeviceRule byte = 78

	rowOwedInvitation byte = 79
	rowMailRecord     byte = 80

	rowClaimNote  byte = 81
	rowPersonMark byte = 82

	rowMonitoringNotice byte = 83
	rowAcceptance       byte = 84

	rowPasswordSetter byte = 73

	rowForward  byte = 63
	rowOriginal byte = 64

	rowAccessHistory byte = 86
	rowMilestones    byte = 87

	rowGroupPolicyGrant byte = 88

	rowContentPolicy byte = 90
	rowSupervision   byte = 91
	rowRecentVerdict byte = 92
	rowUnreadUpload  byte = 93

	rowLastingExpiry byte = 94

	rowLast = rowLastingExpiry
)

var (
	policyRows = policy.Prefixes{
		Policy: rowPolicy, Configuration: rowConfiguration, Compliance: rowCompliance,
		Grant: rowPolicyGrant, GroupGrant: rowGroupPolicyGrant,
	}
	registryRows = registry.Prefixes{AddIn: rowAddIn, Admin: rowAdmin, Endpoint: rowEndpoint, Place: rowPlace, Token: rowToken}
	holdRows     = holds.Prefixes{
		Hold: rowHold, Move: rowMove, Trail: rowTrail, Conversation: rowConversation,
		Resolution: rowResolution, Received: rowReceived, Correction: rowCorrection,
	}
)

const skipScheme = len("sip:") // all users have it

// tables returns the tables that are saved and hashed, by prefix.
func (s *State) tables() map[byte]table.Rows {
	users, groups, units, members := s.Dir.Rows()
	all := map[byte]table.Rows{
		RowHead: (*headTable)(s), RowUser: users, rowGroup: groups, rowUnit: units, rowMember: members,
		rowCategory: s.CategoryTable, rowRoom: s.RoomTable, rowTally: s.Tallies,
		rowGrant: s.Grants, rowSession: (*sessionTable)(s), rowSetting: s.SettingTable,
		rowNode: s.NodeTable, rowKey: s.Keys.Rows(),
		RowSeen: &s.Memory, rowCommandKeys: &s.CommandKeys, RowSignIn: s.signIns,
		RowEnding: s.endings, rowBinding: s.Bindings, rowMark: s.MarkTable,
	}
	all[rowAccessHistory], all[rowMilestones] = s.accessHistories, s.milestones
	all[rowPins] = s.pinboards
	all[rowForward], all[rowOriginal] = s.forwardTable.Rows()
	all[rowWall], all[rowCrossers] = s.WallTable, s.crossings
	all[rowPromises], all[rowLastingExpiry] = s.promises, s.lastingExpiries
	all[rowOwedInvitation], all[rowMailRecord] = s.owedInvitations, s.mailRecords
	all[rowPreferences], all[rowContacts] = s.Personal.Rows()
	all[rowProfile], all[rowProfileClearing] = s.Profiles.Rows()
	all[rowEnrolment], all[rowFactorRule] = s.Enrolments, s.factorRule
	all[rowDeviceRule] = s.deviceRule
	all[rowContentPolicy], all[rowSupervision], all[rowRecentVerdict], all[rowUnreadUpload] = s.Oversight.Rows()
	all[RowOwner] = s.PeopleTable.Rows()
	all[RowApprovalRule], all[RowApproval] = s.ApprovalRuleTable, s.ApprovalTable
	all[rowPoolWide], all[rowAccountNotes] = s.ApprovalNotes.Rows()
	all[rowNodeSettings] = s.nodeSettings
	all[rowClaimNote] = s.claimNotes
	all[rowMonitoringNotice], all[rowAcceptance] = s.monitoringNotice, s.acceptances
	all[rowPersonMark], all[rowPasswordSetter] = s.personMarks, s.passwordSetters
	all[rowSource] = s.SourceTable
	all[rowFeed], all[rowClock] = s.FeedTable.Rows()
	all[rowInvitation], all[rowInbox] = s.Box.Rows()
	maps.Copy(all, s.Book.Tables(policyRows))
	maps.Copy(all, s.Reg.Tables(registryRows))
	maps.Copy(all, s.HoldTable.Tables(holdRows))
	return all
}

// RowsToRead returns all rows but the remembered commands and their keys, in key order, to load into a state of NewStateToRead.
func (s *State) RowsToRead() iter.Seq2[[]byte, []byte] {
	return s.content(nil, RowSeen, rowCommandKeys)
}

// ScanRowsToRead is RowsToRead without garbage: the next row may overwrite the key and the value.
func (s *State) ScanRowsToRead() iter.Seq2[[]byte, []byte] {
	return s.content(new(table.Buffer), RowSeen, rowCommandKeys)
}

// Rows returns all rows in key order.
func (s *State) Rows() iter.Seq2[[]byte, []byte] { return s.content(nil) }

// content yields the rows of all tables but some. With a buffer, the next row may overwrite the key and the value.
func (s *State) content(buffer *table.Buffer, without ...byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		tables := s.tables()
		for p := RowHead; p <= rowLast; p++ {
			if t := tables[p]; !slices.Contains(without, p) && t != nil && !table.EachIn(buffer, t, yield) {
				return
			}
		}
	}
}

// Load fills an empty state with saved rows, in any order. Errors about rows that cannot be decoded or belong to no
// table are of class event.ErrCorrupt.
func (s *State) Load(rows iter.Seq2[[]byte, []byte]) error {
	if s.Head.Offset != 0 {
		return fmt.Errorf("internal error: a stored state was to be loaded into a state at event %d, which is not empty", s.Head.Offset)
	}
	tables := s.tables()
	n := 0
	for k, v := range rows {
		if len(k) == 0 || tables[k[0]] == nil {
			return fmt.Errorf("the stored state has the row %x, which belongs to no table: %w", k, event.ErrCorrupt)
		}
		if err := tables[k[0]].Load(k, v); err != nil {
			return fmt.Errorf("the row %x of the stored state cannot be read: %w", k, err)
		}
		n++
	}
	if n > 0 && s.Head.Offset == 0 {
		return fmt.Errorf("the stored state has %d rows, but does not say at which event it is: %w", n, event.ErrCorrupt)
	}
	return s.reindex()
}

// Hash returns the SHA-256 over all rows in key order, each key and value preceded by its length. It is equal on all
// nodes at the same offset. It reads the whole state.
func (s *State) Hash() [32]byte { return s.HashInSteps(func() {}) }

// HashInSteps is Hash, and calls step before each row.
func (s *State) HashInSteps(step func()) [32]byte {
	h := sha256.New()
	const hashedAtOnce = 16 << 10 // SHA-256 is faster with long inputs
	input, hasOldRows := make([]byte, 0, 2*hashedAtOnce), !s.Uses(event.Format03)
	for k, v := range s.content(new(table.Buffer)) {
		step()
		if hasOldRows { // nodes of version 0.2 must get the same hash
			switch k[0] {
			case RowSignIn, RowEnding, RowOwner, rowMark:
				continue
			case rowSetting: // without its room
				_ = table.Decode(k, v, func(*PublishedSetting) []byte { return k }, (*PublishedSetting).code, func(p *PublishedSetting) {
					p.Room = ""
					v = table.Encode(p, (*PublishedSetting).code)
				}) // it was encoded just now
			}
		}
		input = append(binary.BigEndian.AppendUint64(input, uint64(len(k))), k...)
		input = append(binary.BigEndian.AppendUint64(input, uint64(len(v))), v...)
		if len(input) >= hashedAtOnce {
			h.Write(input)
			input = input[:0]
		}
	}
	h.Write(input)
	return [32]byte(h.Sum(nil))
}

// headTable is the table with the one row of head.
type headTable State

func headKey(*head) []byte { return []byte{RowHead} }

func (t *headTable) save(save Saver) {
	if save != nil {
		buffer := table.BufferOf(save)
		save.Set(buffer.Key(RowHead), table.Value(buffer, t.Head.code))
	}
}

func (t *headTable) Load(key, value []byte) error {
	return table.Decode(key, value, headKey, (*head).code, func(h *head) { t.Head = *h })
}

func (t *headTable) Each(yield func(key, value []byte) bool) bool {
	return t.Head.Offset == 0 || yield(headKey(nil), table.Encode(&t.Head, (*head).code))
}

// reindex builds everything that is derived from the tables, and lets rows share equal strings.
func (s *State) reindex() error {
	if err := s.Dir.Link(); err != nil {
		return fmt.Errorf("the users and groups of the stored state cannot be loaded: %w", err)
	}
	s.RoomTable.Scan(func(r *Room) bool {
		if g := s.CategoryTable.Get(r.Info.Category); g != nil {
			r.Info.Category = g.ID
		}
		r.access.Gate = GateOf(&r.Info)
		s.indexRoom(r.ID, &r.Info)
		return true
	})
	s.CategoryTable.Scan(func(g *CategoryRow) bool {
		*g = *NewCategory(g.ID, g.Info, g.Revision, s.number)
		s.CategoryNames.Set(event.FoldName(g.Info.Name), g.ID)
		return true
	})
	s.PeopleTable.Link(s.userText())
	s.HoldTable.Link(&s.PeopleTable)
	s.HoldTable.SetNarrowed(s.Head.holdsNarrowed)
	s.forwardTable.Reindex()
	s.indexWalls()
	s.timeCrossings()
	s.AccountsChanged, s.lastAccountChange = s.Head.Offset, nil
	s.linkGrants()
	s.linkSessions()
	s.linkMarks()
	s.linkBindings()
	s.Memory.Link()
	s.Book.Place(s.Head.Domain, s.Reg.Site())
	s.Box.Link(s.roomText(), s.userText())
	return nil
}
