package doctor

import (
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// tooOld names the nodes that run a release before the previous one, or else a pool whose format is that old. The other
// checks cannot rely on the answers of such a pool.
func tooOld(f Facts) (out findings) {
	const cure = "stop all nodes, and start them with version %s: see " +
		"'parley manual operate/upgrade-from-older-releases'. Until then only the health of the nodes is checked"
	for _, n := range f.Nodes {
		if !event.Knows(n.Version, event.PreviousFormat) {
			out.bad("versions", n.Node, "runs %s, which is too old for a rolling upgrade. Make a backup, "+cure,
				n.Version, chat.NewestFormat())
		}
	}
	switch waits := adminapi.AwaitsUpgrade(f.Nodes); {
	case len(out) > 0 || !f.Pool.Formed || event.Knows(f.Pool.Format, event.PreviousFormat):
	case waits != "":
		out.bad("upgrade", "", "%s", waits)
	default:
		out.bad("upgrade", "", "the pool has data of format %s, which is too old for a rolling upgrade. Run "+
			"`parley pool upgrade finish --server NODE` with a node of release %s. Or make a backup, "+cure,
			f.Pool.Format, event.PreviousFormat[1:], chat.NewestFormat())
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
