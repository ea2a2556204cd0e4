package peer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"truceline/treaty"
)

// ProtocolVersion is the version of the wire protocol. It rises with any change that older releases would misread.
// Nations with another version count as disconnected.
const ProtocolVersion = 2

// protocol returns the ID of one kind of stream. It includes the accord's digest, because nodes of two accords may
// share keys but must not exchange messages.
func (m *Mesh) protocol(what string) protocol.ID {
	return protocol.ID(fmt.Sprintf("/truceline/%d/%s/%s", m.version, m.cfg.Net.Digest.Short(), what))
}

// supportsName is the name of a libp2p protocol that carries no messages. A node advertises it last, so it marks
// a complete list of protocols.
const supportsName = "supports"

// rulesName, followed by a number, is a protocol without messages that advertises the newest rules that a node
// supports.
const rulesName = "rules-"

// capabilities summarizes the protocols that a peer advertises for this accord.
type capabilities struct {
	compatible bool   // the peer supports this node's protocol version
	other      int    // the newest protocol version of the peer that differs from this node's
	rules      uint32 // the newest version of the accord's rules that the peer supports
	// otherAccord is set if the peer offers Truceline's protocols only for other accords.
	otherAccord bool
}

// capabilitiesOf returns a peer's capabilities, or the zero value if it has not advertised any yet.
func (m *Mesh) capabilitiesOf(id peer.ID) (t capabilities) {
	offers, _ := m.cfg.Host.Peerstore().GetProtocols(id) // cannot fail: the host's peerstore is in memory
	for _, p := range offers {
		part := strings.Split(string(p), "/") // /truceline/version/accord/name, as Mesh.protocol builds it
		if len(part) != 5 || part[1] != "truceline" {
			continue
		}
		version, err := strconv.Atoi(part[2])
		if err != nil {
			continue
		}
		if part[3] != m.cfg.Net.Digest.Short() {
			t.otherAccord = true
			continue
		}
		if version != m.version {
			t.other = max(t.other, version)
			continue
		}
		t.compatible = true
		if set, err := strconv.ParseUint(strings.TrimPrefix(part[4], rulesName), 10, 32); err == nil {
			t.rules = max(t.rules, uint32(set))
		}
	}
	t.otherAccord = t.otherAccord && !t.compatible && t.other == 0
	return t
}

// Serving returns the connected nations that serve an optional method.
func (m *Mesh) Serving(k Method) []treaty.Nation {
	return slices.DeleteFunc(m.Connected(), func(n treaty.Nation) bool {
		offered, _ := m.cfg.Host.Peerstore().SupportsProtocols(m.links[n].id, m.protocol(k.String()))
		return len(offered) == 0
	})
}

// hasAllProtocols reports whether the peer's list of protocols is known to be complete. libp2p keeps the list that
// arrives last, which may be one that the peer sent while it was starting.
func (m *Mesh) hasAllProtocols(id peer.ID) bool {
	offered, _ := m.cfg.Host.Peerstore().SupportsProtocols(id, m.protocol(supportsName))
	return len(offered) > 0
}

// markerProtocols returns the protocols that only advertise a capability, and carry no messages. supportsName comes
// last, so that a list that has it has all the others.
func (m *Mesh) markerProtocols() []protocol.ID {
	rules := uint32(treaty.NewestRules)
	all := []protocol.ID{m.protocol(rulesName + fmt.Sprint(rules))}
	for k := range m.serve {
		if methods[k].optional {
			all = append(all, m.protocol(k.String()))
		}
	}
	return append(all, m.protocol(supportsName))
}

// followProtocols updates the peers' states when peers advertise their protocols, as they do on each new connection.
func (m *Mesh) followProtocols(events event.Subscription) {
	defer func() { _ = events.Close() }()
	for {
		var id peer.ID
		select {
		case <-m.ctx.Done():
			return
		case e := <-events.Out():
			switch e := e.(type) {
			case event.EvtPeerIdentificationCompleted:
				id = e.Peer
				m.addresses.observed(m.roster.nation[id], e.ObservedAddr)
				m.reconnected.Store(true)
			case event.EvtPeerProtocolsUpdated:
				id = e.Peer
			}
		}
		if l := m.links[m.roster.nation[id]]; l != nil {
			l.connChanged()
		}
	}
}
