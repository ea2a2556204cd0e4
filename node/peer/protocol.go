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

// ProtocolVersion is that of what nations say to each other. A change that older programs would misread raises it, and
// all nations that do not speak it yet count as away.
const ProtocolVersion = 2

// protocol names streams of one kind. It carries the accord's digest: nodes of two accords may share keys, and
// have nothing to say to each other.
func (m *Mesh) protocol(what string) protocol.ID {
	return protocol.ID(fmt.Sprintf("/truceline/%d/%s/%s", m.version, m.cfg.Net.Digest.Short(), what))
}

// supportsName is a protocol without messages. Nodes of release 2b6a075 support a successor only while a quorum
// offers it.
const supportsName = "supports"

// rulesName and a number is another: who offers it reads accords' rules up to that set. Programs that know none offer
// none.
const rulesName = "rules-"

// program is what a peer has told of its program, as far as it is about this accord.
type program struct {
	speaks bool   // this program's protocol
	other  int    // the newest other version of it
	rules  uint32 // the newest set of rules that it reads
	// otherAccord: it offers Truceline's protocols, but none of this accord.
	otherAccord bool
}

// programOf reads what a peer offers; nothing of one that has not told yet.
func (m *Mesh) programOf(id peer.ID) (t program) {
	offers, _ := m.cfg.Host.Peerstore().GetProtocols(id) // the host's peerstore is in memory
	for _, p := range offers {
		part := strings.Split(string(p), "/") // as protocol makes it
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
		t.speaks = true
		if set, err := strconv.ParseUint(strings.TrimPrefix(part[4], rulesName), 10, 32); err == nil {
			t.rules = max(t.rules, uint32(set))
		}
	}
	t.otherAccord = t.otherAccord && !t.speaks && t.other == 0
	return t
}

// Serving returns the connected nations that serve an optional method.
func (m *Mesh) Serving(k Method) []treaty.Nation {
	return slices.DeleteFunc(m.Connected(), func(n treaty.Nation) bool {
		offered, _ := m.cfg.Host.Peerstore().SupportsProtocols(m.links[n].id, m.protocol(k.String()))
		return len(offered) == 0
	})
}

// silentProtocols tell peers about this program, and carry nothing.
func (m *Mesh) silentProtocols() []protocol.ID {
	rules := uint32(treaty.NewestRules)
	all := []protocol.ID{m.protocol(supportsName), m.protocol(rulesName + fmt.Sprint(rules))}
	for k := range m.serve {
		if methods[k].optional {
			all = append(all, m.protocol(k.String()))
		}
	}
	return all
}

// followProtocols tells the links when peers say what they speak, which they do after each connection.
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
