package pool

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// maxSettingsBytes limits the keys and values that a node records.
const maxSettingsBytes = 256 << 10

func (d Decider) RecordSettings(c *chatcmd.RecordSettings) (rules.Decision, error) {
	const what = "cannot record the settings of node %q: "
	if d.State.NodeTable.Get(d.Node) == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, what+"it has never started", d.Node)
	}
	old, now, size := d.State.NodeSettings(d.Node), map[string]string{}, 0
	for key := range old {
		now[key] = ""
	}
	for _, s := range c.Settings {
		if s.Key == "" || !utf8.ValidString(s.Key) || !utf8.ValidString(s.New) {
			return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, what+"the key %q is empty, or it or its "+
				"value is not UTF-8", d.Node, s.Key)
		}
		now[s.Key] = s.New
		size += len(s.Key) + len(s.New)
	}
	if size > maxSettingsBytes {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, what+"they have %d bytes; the maximum is %d",
			d.Node, size, maxSettingsBytes)
	}
	e := &event.NodeSettingsChanged{First: old == nil}
	for _, key := range slices.Sorted(maps.Keys(now)) {
		if now[key] != old[key] {
			e.Changes = append(e.Changes, event.SettingChange{Key: key, Old: old[key], New: now[key]})
		}
	}
	if len(e.Changes) == 0 {
		return rules.Decision{}, nil
	}
	return d.One("", e, rules.Result{})
}

// checkGoneFromFiles refuses the removal of a feed of the configuration files, unless the running nodes have recorded
// that they lack it.
func (d Decider) checkGoneFromFiles(f *state.Feed) error {
	var having []string
	for n := range d.State.Nodes() {
		settings := d.State.NodeSettings(n.ID)
		if n.Alive && (settings == nil || settings["feeds["+f.Name+"].name"] != "") {
			having = append(having, string(n.ID))
		}
	}
	if len(having) > 0 {
		const text = "cannot remove feed %s: the nodes' configuration files define it; " +
			"remove it there, restart %s, and repeat this command"
		return refusal.Refuse(refusal.CodeConflict, text, f.Name, strings.Join(having, ", "))
	}
	return nil
}
