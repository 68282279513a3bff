package chat

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
)

// remembered returns the result of a command that took effect before, from the two words that resultWords kept. It
// lacks the refused rooms of a join.
func remembered(c Command, a, b uint64) (r Result) {
	r.Duplicate = true
	switch c := c.(type) {
	case *Post:
		r.Room, r.MessageID = c.Room, a
	case *Correct:
		r.Room, r.MessageID = c.New.Room, a
	case *UploadFile:
		r.Room, r.File = c.Room, event.FileID(state.UnpackID(a, b))
	case *DownloadFile:
		r.Room, r.File = c.Room, c.File
	case *ImportFile:
		r.Room, r.File = c.Room, c.File
	case *RemoveFiles:
		r.Room = c.Room
	case *ReadHistory:
		r.Room, r.First, r.Last = c.Room, a, b
	case *ReadMessages: // only the first run is remembered
		r.Room, r.Last = c.Room, b
	case *PublishSetting:
		r.Version = a
	case *StartNode, *ClaimFeed:
		r.Epoch = a
	case *AskApproval:
		r.First = a
	case *CutFeed:
		r.Epoch, r.First, r.Last = c.Epoch, a, b
	case *ShrinkCut:
		r.First, r.Last = a, b
	case *ReceiptFeed:
		r.Epoch, r.First, r.Last = c.Receipt.Epoch, uint64(c.Receipt.First), uint64(c.Receipt.Last)
	case *CreateRoom, *OpenDirect:
		r.Room = event.RoomID(state.UnpackID(a, b))
	case *ChangeRoom:
		r.Room = c.ID
	case *RemoveRoom:
		r.Room = c.ID
	case *CreateCategory:
		r.Category = event.CategoryID(state.UnpackID(a, b))
	case *ChangeCategory:
		r.Category = c.ID
	case *RemoveCategory:
		r.Category = c.ID
	case *CreateAddIn:
		r.AddIn = event.AddInID(state.UnpackID(a, b))
	case *ChangeAddIn:
		r.AddIn = c.ID
	case *RemoveAddIn:
		r.AddIn = c.ID
	case *HideMessages:
		r.Room = c.Room
	case *RemoveMessages:
		r.Room = c.Room
	case *ClearRoom:
		r.Room = c.Room
	case *PurgeMessages:
		r.Room = c.Room
	case *CreateGroup:
		r.Group = event.GroupID(state.UnpackID(a, b))
	case *ChangeGroup:
		r.Group = c.ID
	case *RemoveGroup:
		r.Group = c.ID
	case *IssueToken, *chatcmd.IssueOwnToken:
		r.Token = event.TokenID(state.UnpackID(a, b))
	case *chatcmd.RevokeOwnToken:
		r.Token = c.Token
	case *RevokeToken:
		r.Token = c.Token
	case *ImportMessages:
		r.Room = c.Room
	case *CreateUnit:
		r.Unit = event.UnitID(state.UnpackID(a, b))
	case *ChangeUnit:
		r.Unit = c.ID
	case *RemoveUnit:
		r.Unit = c.ID
	}
	return r
}

// recall returns the decision of a command that took effect before. It is called before rights are checked.
//
// A join counts only for the incarnation of the node that it opened sessions on: elsewhere the client has no session
// and could not post.
func recall(s *state.State, r *Request) (d Decision, ok bool, err error) {
	if r.ID.IsZero() {
		return d, false, nil
	}
	offset, a, b, ok, err := rules.Earlier(s, &r.Origin)
	if !ok {
		return d, false, err
	}
	d.Offset, d.Result = offset, remembered(r.Command, a, b)
	switch c := r.Command.(type) {
	case *Join:
		if a != state.NodeKey(r.Node) || b != uint64(r.Incarnation) {
			return Decision{}, false, nil
		}
		d.Result.Refused = refusedOf(s, r, c)
	case *SearchMessages:
		now, err := roomRules(s, r).SearchMessages(c)
		if err != nil || r.entitled() != nil || stillProven(s, r) != nil {
			return Decision{}, false, nil // refused like a new command
		}
		d.Result.Refused = now.Result.Refused
	case *ReadHistory:
		now, err := roomRules(s, r).ReadHistory(c)
		if err != nil || r.entitled() != nil || stillProven(s, r) != nil {
			return Decision{}, false, nil // refused like a new command
		}
		if now.Result.Last == 0 { // the category shows no history any more
			d.Result.First, d.Result.Last = 0, 0
		}
	}
	return d, true, nil
}

// Took returns the result of a command if this state knows that it took effect, so that a front need not prepare a retry. c gives
// only the type of the command.
func (s *State) Took(o *Origin, c Command) (r Result, ok bool, err error) {
	_, a, b, ok, err := rules.Earlier(&s.state, o)
	return remembered(c, a, b), ok, err
}

// refusedOf returns the refused rooms of a repeated batch. The log does not have them, so they are decided again: no
// room counts as joined without an open session.
func refusedOf(s *state.State, r *Request, c *Join) (refused []Refusal) {
	if !c.Batch {
		return nil
	}
	d := roomRules(s, r)
	for _, id := range c.Rooms {
		if s.Joined(id, r.By, r.Endpoint, r.Node) {
			continue
		}
		err := d.MayJoin(id)
		if err == nil {
			err = refusal.InRoom(id, CodeNotJoined, "%s is no longer in room %s; join again", r.By, id)
		}
		refused = append(refused, *AsRefusal(err))
	}
	return refused
}

// roomRules returns the rules of rooms for the caller of a repeated request.
func roomRules(s *state.State, r *Request) rooms.Decider {
	return rooms.Decider{Decider: &rules.Decider{State: s, Origin: r.Origin}}
}
