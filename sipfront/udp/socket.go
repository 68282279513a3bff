package udp

import (
	"net"

	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"
)

// socket answers from the address that a peer has called. If it listens on all addresses, the system would choose the
// sender by its routes, and a NAT or firewall drops an answer that comes from another address.
type socket struct {
	conn     net.PacketConn
	wildcard *net.UDPConn // conn, if it listens on all addresses and the system says which one was called
	control  []byte       // the buffer of read
}

func newSocket(conn net.PacketConn) *socket {
	s := &socket{conn: conn}
	udp, ok := conn.(*net.UDPConn)
	if !ok || !udp.LocalAddr().(*net.UDPAddr).IP.IsUnspecified() {
		return s
	}
	// A socket may serve only one of the two protocols.
	err4 := ipv4.NewPacketConn(udp).SetControlMessage(ipv4.FlagDst, true)
	err6 := ipv6.NewPacketConn(udp).SetControlMessage(ipv6.FlagDst, true)
	if err4 == nil || err6 == nil {
		s.wildcard = udp
		s.control = append(ipv4.NewControlMessage(ipv4.FlagDst), ipv6.NewControlMessage(ipv6.FlagDst)...)
	}
	return s
}

// read receives a datagram. Only one goroutine may call it.
func (s *socket) read(b []byte) (n int, local, remote net.Addr, err error) {
	local = s.conn.LocalAddr()
	if s.wildcard == nil {
		n, remote, err = s.conn.ReadFrom(b)
		return n, local, remote, err
	}
	n, controlBytes, _, from, err := s.wildcard.ReadMsgUDP(b, s.control)
	if called := calledAddress(s.control[:max(controlBytes, 0)]); called != nil {
		local = &net.UDPAddr{IP: called, Port: local.(*net.UDPAddr).Port}
	}
	return n, local, from, err
}

// calledAddress returns the destination in the control messages of a datagram, or nil.
func calledAddress(control []byte) net.IP {
	var v4 ipv4.ControlMessage
	if v4.Parse(control) == nil && v4.Dst != nil {
		return v4.Dst
	}
	var v6 ipv6.ControlMessage
	if v6.Parse(control) == nil {
		return v6.Dst
	}
	return nil
}

// write sends a datagram from a local address. If that cannot be a sender, as after a broadcast, the system chooses.
func (s *socket) write(local, remote net.Addr, raw []byte) error {
	if s.wildcard != nil {
		sender := senderControl(local.(*net.UDPAddr).IP)
		if _, _, err := s.wildcard.WriteMsgUDP(raw, sender, remote.(*net.UDPAddr)); err == nil {
			return nil
		}
	}
	_, err := s.conn.WriteTo(raw, remote)
	return err
}

func senderControl(sender net.IP) []byte {
	if sender.To4() != nil {
		return (&ipv4.ControlMessage{Src: sender}).Marshal()
	}
	return (&ipv6.ControlMessage{Src: sender}).Marshal()
}
