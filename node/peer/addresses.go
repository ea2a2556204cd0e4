package peer

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/record"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"truceline/treaty"
)

// Each node signs a list of its addresses (an address record), and nodes fetch each other's collections of these
// records. So a node behind NAT learns from a third nation where to dial a peer that has moved or joined. Only a nation
// itself can change its address record.

const (
	maxAddresses     = 8
	maxAddressRecord = 1 << 10
	maxAddressBook   = treaty.MaxNations * (maxAddressRecord + 8)
	// A node asks one peer at a time for addresses. It uses the short interval while a peer is disconnected or after a
	// change, and the long interval otherwise.
	askAddressesSoon, askAddressesLater = 5 * time.Second, time.Minute
)

// addressRecord is libp2p's signed list of a peer's addresses. Its signature is valid for only one accord, because a
// node may have the same identity, on other ports, under the next accord.
type addressRecord struct {
	peer.PeerRecord
	accord  treaty.Hash
	signed  []byte
	payload []byte // the part of `signed` that the signature covers
}

func (r *addressRecord) Domain() string { return "truceline-addresses/" + r.accord.String() }

// addressBook holds the newest signed addresses of each nation. It is safe for concurrent use.
type addressBook struct {
	net    *treaty.Network
	roster *roster

	mu      sync.Mutex
	records map[treaty.Nation]*addressRecord
	seenAs  map[treaty.Nation]string // the IP address, as a multiaddress, at which each peer sees this node
}

func newAddressBook(net *treaty.Network, r *roster) *addressBook {
	return &addressBook{
		net: net, roster: r, records: map[treaty.Nation]*addressRecord{}, seenAs: map[treaty.Nation]string{},
	}
}

func (b *addressBook) encode() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := [][]byte{}
	for _, k := range slices.Sorted(maps.Keys(b.records)) {
		all = append(all, b.records[k].signed)
	}
	return treaty.Encode(all)
}

// merge adds the address records of an encoded address book that are newer than the known ones, and reports whether
// there were any.
func (b *addressBook) merge(encoded []byte) (changed bool, err error) {
	var all [][]byte
	if err := treaty.Decode(encoded, maxAddressBook, &all); err != nil {
		return false, err
	}
	if len(all) > b.net.N {
		return false, fmt.Errorf("%w: %d address records", treaty.ErrTooLarge, len(all))
	}
	for _, signed := range all {
		newer, err := b.add(signed)
		if err != nil {
			return changed, err
		}
		changed = changed || newer
	}
	return changed, nil
}

func (b *addressBook) add(signed []byte) (newer bool, err error) {
	if len(signed) > maxAddressRecord {
		return false, fmt.Errorf("%w: an address record of %d bytes", treaty.ErrTooLarge, len(signed))
	}
	r := &addressRecord{accord: b.net.Digest}
	envelope, err := record.ConsumeTypedEnvelope(signed, r)
	if err != nil {
		return false, err
	}
	k, member := b.roster.nation[r.PeerID]
	if !member || !r.PeerID.MatchesPublicKey(envelope.PublicKey) || len(r.Addrs) > maxAddresses {
		return false, fmt.Errorf("%w: an address record that is not a member's own, or too long", treaty.ErrMalformed)
	}
	r.signed, err = envelope.Marshal() // encode again to drop unknown fields, which would change the book's digest
	if err != nil {
		return false, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	// If two address records have the same sequence number, prefer the greater payload. libp2p's RFC 0003 has no such
	// rule, but the rule makes all nodes keep the same record even if a nation signs two with one number. Compare only
	// the signed payloads, because any nation that relays a record can alter its unsigned parts.
	r.payload = envelope.RawPayload
	old := b.records[k]
	if old != nil && cmp.Or(cmp.Compare(r.Seq, old.Seq), bytes.Compare(r.payload, old.payload)) <= 0 {
		return false, nil
	}
	b.records[k] = r
	return true, nil
}

func (b *addressBook) of(k treaty.Nation) (addrs []ma.Multiaddr, seq uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if r := b.records[k]; r != nil {
		return r.Addrs, r.Seq
	}
	return nil, 0
}

// observed notes the address at which a peer sees this node.
func (b *addressBook) observed(by treaty.Nation, a ma.Multiaddr) {
	if len(a) > 0 && manet.IsThinWaist(a) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.seenAs[by] = a[:1].String()
	}
}

// outsideIP returns the IP address at which most peers see this node, or nil. Behind NAT, that is the router's address.
func (b *addressBook) outsideIP() ma.Multiaddr {
	b.mu.Lock()
	defer b.mu.Unlock()
	votes, best := map[string]int{}, ""
	for _, ip := range slices.Sorted(maps.Values(b.seenAs)) {
		votes[ip]++
		if votes[ip] > votes[best] {
			best = ip
		}
	}
	a, _ := ma.NewMultiaddr(best)
	return a
}

// isTransportAddress reports whether an address is an IP address with a TCP or QUIC port, and nothing else.
func isTransportAddress(a ma.Multiaddr) bool {
	_, err := manet.ToIP(a)
	return err == nil && (len(a) == 2 && a[1].Code() == ma.P_TCP ||
		len(a) == 3 && a[1].Code() == ma.P_UDP && a[2].Code() == ma.P_QUIC_V1)
}

// scope ranks an address: 0 for the public internet, 1 for a private network, and 2 for loopback.
func scope(a ma.Multiaddr) int {
	switch {
	case manet.IsIPLoopback(a) || manet.IsIPUnspecified(a):
		return 2
	case manet.IsPublicAddr(a):
		return 0
	}
	return 1
}

// learned returns those of a nation's signed addresses that may be dialled. A hostile member must not be able to direct
// this node into the node's own private network. So a private or loopback address counts only if some configured peer
// address is at least as private.
func (m *Mesh) learned(k treaty.Nation) []ma.Multiaddr {
	addrs, _ := m.addresses.of(k)
	return slices.DeleteFunc(slices.Clone(addrs), func(a ma.Multiaddr) bool {
		return !isTransportAddress(a) || scope(a) > m.maxScope
	})
}

// signAddresses signs this node's addresses again if they have changed, and reports whether it did.
func (m *Mesh) signAddresses() (changed bool, err error) {
	own := slices.Clone(m.cfg.Host.Addrs())
	own = slices.DeleteFunc(own, func(a ma.Multiaddr) bool { return !isTransportAddress(a) })
	if ip := m.addresses.outsideIP(); ip != nil {
		for _, a := range own {
			if a[0].Code() == ip[0].Code() && scope(ip) < scope(a) {
				own = append(own, ip.Encapsulate(a[1:]))
			}
		}
	}
	slices.SortFunc(own, func(a, b ma.Multiaddr) int { return cmp.Or(cmp.Compare(scope(a), scope(b)), a.Compare(b)) })
	own = slices.CompactFunc(own, ma.Multiaddr.Equal)
	own = own[:min(len(own), maxAddresses)]
	before, seq := m.addresses.of(m.cfg.Nation)
	if slices.EqualFunc(own, before, ma.Multiaddr.Equal) {
		return false, nil
	}
	id := m.cfg.Host.ID()
	r := &addressRecord{accord: m.cfg.Net.Digest}
	r.PeerRecord = peer.PeerRecord{PeerID: id, Addrs: own, Seq: max(seq+1, uint64(time.Now().Unix()))}
	envelope, err := record.Seal(r, m.cfg.Host.Peerstore().PrivKey(id))
	if err != nil {
		return false, err
	}
	signed, err := envelope.Marshal()
	if err != nil {
		return false, err
	}
	return m.addresses.add(signed)
}

// serveAddresses replies with this node's address book. The request is the digest of the caller's book, and the reply
// is empty if the two books are equal.
func (m *Mesh) serveAddresses(_ context.Context, _ treaty.Nation, req []byte) ([]byte, error) {
	book := m.addresses.encode()
	if digest := treaty.HashOf(book); bytes.Equal(req, digest[:]) {
		return nil, nil
	}
	return book, nil
}

// exchangeAddresses asks the connected peers in turn for their address books, until the mesh closes.
func (m *Mesh) exchangeAddresses() {
	for turn := m.cfg.Net.Index(m.cfg.Nation); m.ctx.Err() == nil; turn++ {
		changed, err := m.signAddresses()
		if err != nil {
			m.cfg.Log.Warn("this node's addresses cannot be signed", "error", err)
		}
		if peers := m.Serving(MethodAddresses); len(peers) > 0 {
			changed = m.askAddresses(peers[turn%len(peers)]) || changed
		}
		if changed && m.cfg.SaveAddresses != nil {
			m.cfg.SaveAddresses(m.addresses.encode())
		}
		for waited := time.Duration(0); waited < askAddressesLater; waited += askAddressesSoon {
			select {
			case <-m.ctx.Done():
				return
			case <-time.After(askAddressesSoon):
			}
			if changed || m.reconnected.Swap(false) || len(m.Connected()) < len(m.order) {
				break
			}
		}
	}
}

func (m *Mesh) askAddresses(k treaty.Nation) (changed bool) {
	digest := treaty.HashOf(m.addresses.encode())
	book, err := m.Call(m.ctx, k, MethodAddresses, digest[:])
	if err != nil || len(book) == 0 {
		return false
	}
	if changed, err = m.addresses.merge(book); err != nil {
		m.Violation(k, "addresses: "+err.Error())
	}
	return changed
}
