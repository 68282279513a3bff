package raftnode

import (
	"crypto/rand"

	"parley/log/event"
	"parley/raftnode/suffrage"
)

// standing is what a node stores in raft.db about its own vote. Package suffrage explains it.
type standing struct {
	Version int           `json:"version"`
	Node    event.NodeID  `json:"node"`
	Disk    suffrage.Disk `json:"disk"`
	Place   string        `json:"place,omitempty"`  // identifies the file raft.db; a copy has another place
	Ended   bool          `json:"ended,omitempty"`  // the node stopped in order, so a copy of the directory is complete
	Copied  bool          `json:"copied,omitempty"` // see suffrage.View
	Earned  bool          `json:"earned,omitempty"`
	Lost    bool          `json:"lost,omitempty"`
	Out     event.Index   `json:"out,omitempty"`
	Idle    bool          `json:"idle,omitempty"`    // see suffrage.Claim; votes since then are in their own row
	Removed bool          `json:"removed,omitempty"` // a leader says that this node is not a member

	Gone      []event.NodeID          `json:"gone,omitempty"` // see suffrage.View
	Cut       suffrage.Position       `json:"cut"`
	Formation map[event.NodeID]string `json:"formation,omitempty"`
	Dispute   *suffrage.Dispute       `json:"dispute,omitempty"`

	Contradicts map[event.NodeID]string `json:"contradicts,omitempty"` // see suffrage.Claim
	Members     event.Index             `json:"members,omitempty"`     // the newest membership that this node has applied
	Unproven    []event.NodeID          `json:"unproven,omitempty"`    // members whose log was not found to be that of the pool since they were added
	Recovered   suffrage.Position       `json:"recovered,omitzero"`    // see suffrage.Claim
	Joined      bool                    `json:"joined,omitempty"`      // a node was added since that recovery
	LeftOut     *suffrage.LeftOut       `json:"left_out,omitempty"`    // use vouching.leftOut

	OldHistories []OldHistory `json:"old_histories,omitempty"` // never changed in place
}

const standingVersion = 1

// copied reports whether the directory is a copy. place is that of its raft.db. If the node had not ended in order, the copy may lack the
// last entries that the node stored.
func (s *standing) copied(place string) bool {
	return s.Place != "" && place != "" && s.Place != place
}

var (
	standingKey = []byte("parley.standing")
	pastKey     = []byte("parley.witness")
)

func newName() string { return rand.Text() }

// lose records that the disk no longer has everything that the node promised. The node continues like one with an empty disk.
func (s *standing) lose() {
	s.Lost = s.Lost || s.Earned
	s.Earned, s.Copied, s.Out, s.Formation = false, false, 0, nil
	s.Disk = suffrage.Disk{ID: newName(), Generation: s.Disk.Generation + 1, Starts: 1}
}
