package member

import (
	"truceline/node/peer"
	"truceline/treaty"
)

// sender sends messages to the other nations, through the Tamper if there is one.
type sender struct {
	net    *treaty.Network
	nation treaty.Nation
	tamper Tamper     // nil on an honest node
	mesh   *peer.Mesh // set when the mesh opens, which is before the first message
}

// send sends to one nation, or to all when `to` is empty.
func (s *sender) send(to treaty.Nation, c peer.Class, msg []byte) {
	switch {
	case s.tamper == nil && to == "":
		s.mesh.Broadcast(c, msg)
	case s.tamper == nil:
		s.mesh.Send(to, c, msg)
	case to == "":
		for _, k := range s.net.Nations() {
			if k != s.nation {
				s.send(k, c, msg)
			}
		}
	default:
		for _, m := range s.tamper.Out(to, c, msg) {
			s.mesh.Send(to, c, m)
		}
	}
}

// sendVote sends a message of class peer.Votes to one nation, or to all when `to` is empty.
func (s *sender) sendVote(to treaty.Nation, msg []byte) { s.send(to, peer.Votes, msg) }
