package doctor

import (
	"parley/log/event"
	"parley/projections/chat"
)

// askUpgrade returns how far the pool's upgrade is. It returns nil if the node that answers is of an earlier release,
// or cannot answer now; other checks report such a node.
// tooOld names the nodes that run a release before the previous one, or else a pool whose format is that old. The other
// checks cannot rely on the answers of such a pool.
func tooOld(f Facts) (out findings) {
	const cure = "stop all nodes, install version %s on each, and start them all ('parley manual operate/upgrade'). " +
		"Until then only the health of the nodes is checked"
	for _, n := range f.Nodes {
		if n.Version != "" && !event.Knows(n.Version, event.PreviousFormat) {
			out.bad("versions", n.Node, "runs %s, which is too old for a rolling upgrade: back up the pool, "+cure,
				n.Version, chat.NewestFormat())
		}
	}
	if len(out) == 0 && f.Upgrade != nil && !event.Knows(f.Upgrade.Format, event.PreviousFormat) {
		out.bad("upgrade", "", "the pool has data of format %s, which is too old for a rolling upgrade: remove any "+
			"node that is gone with `parley pool remove`, "+cure, f.Upgrade.Format, chat.NewestFormat())
	}
	return out
}

// upgrade reminds of an upgrade that is not finished, and names the accounts whose access it has widened.
func upgrade(f Facts, out *findings) {
	if f.Upgrade == nil {
		return
	}
	for _, x := range f.Upgrade.Findings() {
		*out = append(*out, Finding{Check: x.Check, OK: x.OK, Text: x.Text})
	}
}
