package objects

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// NodeKeys has the keys of a node.
type NodeKeys struct {
	Node event.NodeID `json:"node"`
	Keys []string     `json:"keys" doc:"public keys (C2SP note keys), in the order of its file"`
}

// The states of a key.
const (
	KeySigns    = "signs"
	KeyReady    = "ready" // on a node, and never used
	KeyReplaced = "replaced"
	KeyRevoked  = "revoked"
)

// Key is a key of the pool, a line of `pool key list --json`.
type Key struct {
	Key         string         `json:"key" doc:"public key (C2SP note key)"`
	State       string         `json:"state" doc:"signs, ready (on a node and never used), replaced or revoked"`
	Since       event.Offset   `json:"since" doc:"event that made it the active key; 0: the first key"`
	Until       event.Offset   `json:"until" doc:"event that replaced it; 0: none"`
	RevokedFrom event.Offset   `json:"revoked_from" doc:"its checkpoints of this size or more are not valid; 0: it is not revoked"`
	Reason      string         `json:"reason" doc:"reason why it was replaced"`
	Nodes       []event.NodeID `json:"nodes" doc:"nodes that have it, among those that answered"`

	Fingerprint string `json:"fingerprint,omitempty" doc:"as a verdict shows it"`
	ReplacedAt  string `json:"replaced_at,omitempty" doc:"time of the event that replaced it"`
	SignedNext  bool   `json:"signed_next,omitempty" doc:"it signed its successor, and so checks that key's proofs too"`
}

// SigningKeys returns the keys of a pool in the order of their use. all has the keys of each node.
func SigningKeys(s *chat.State, all []NodeKeys) []Key {
	out := []Key{}
	at := map[string]int{}
	entry := func(key string) *Key {
		if _, ok := at[key]; !ok {
			at[key] = len(out)
			out = append(out, Key{Key: key, State: KeyReady, Nodes: []event.NodeID{}})
		}
		return &out[at[key]]
	}
	rotations := s.SigningKeys().Rotations()
	for _, r := range rotations {
		k := entry(r.Old)
		if k.Until, k.Reason, k.State = r.Offset, r.Reason, KeyReplaced; r.RevokedFrom > 0 {
			k.RevokedFrom, k.State = r.RevokedFrom, KeyRevoked
		}
		k.SignedNext = r.Signatures != ""
		k = entry(r.New)
		k.Since, k.State = r.Offset, KeySigns
	}
	for _, n := range all {
		for i, key := range n.Keys {
			k := entry(key)
			if k.Nodes = append(k.Nodes, n.Node); i == 0 && len(rotations) == 0 {
				k.State = KeySigns
			}
		}
	}
	return out
}

// KeyHash returns the short hash in a public key.
func KeyHash(public string) string {
	parts := strings.SplitN(public, "+", 3)
	if len(parts) < 3 {
		return ""
	}
	return parts[1]
}
