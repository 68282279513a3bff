package sipfront

// cutOffText is the reason that clients show.
const cutOffText = "This chat server is cut off from the other servers"

func (f *Front) cutOff() bool {
	isolation, ok := f.backend.(Isolation)
	return ok && isolation.CutOff()
}

// sweepCutOff sends the clients away when the node becomes cut off. They would look connected and receive nothing. It
// does so once, because proxies connect again to probe the node.
func (f *Front) sweepCutOff() {
	isCutOff := f.cutOff()
	if isCutOff && !f.wasCutOff {
		f.log.Warn("this node is cut off from the leader: closing all SIP connections, so that clients move")
		f.disconnectAll()
	}
	f.wasCutOff = isCutOff
}
