package treaty

import (
	"crypto/ed25519"
	"fmt"
	"slices"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"

	"truceline/treaty/internal/sigcache"
)

// Network is a validated accord with its quorum and parsed keys. It is immutable and safe for concurrent use.
//
// It verifies Ed25519 signatures by the rules of ZIP-215, under which single and batch verification always agree. So
// every node gets the same result.
type Network struct {
	Accord *Accord
	Digest Hash
	N      int // number of nations
	F      int // number of Byzantine nations tolerated
	Q      int // size of a quorum
	// Watches maps each place to the nations whose evidence counts there.
	Watches *WatchMap

	members []*Guarantor
	index   map[Nation]int
	headers map[Nation]map[ContentType][]byte
	// knownHeaders caches the decoded protected headers of the members' frequent message types. Their KeyID slices are
	// shared, and must not be modified.
	knownHeaders map[string]Header
	// origin is the C2SP name of the log that checkpoints describe, which is the public log if there is one. The field
	// `ledger` is a variant of this Network whose checkpoints describe the members' ledger (see Network.Ledger).
	origin string
	ledger *Network
	// logKey and logKeyID are derived once, because every cosigned checkpoint needs them.
	logKey   ed25519.PrivateKey
	logKeyID uint32

	verified *sigcache.Cache // signatures known to be valid; affects only speed
}

// Guarantor is a member of the accord with its public keys parsed.
type Guarantor struct {
	Nation Nation
	Name   string
	// Node is the Ed25519 public key of the nation's libp2p identity, Cosign that of its checkpoint cosignatures.
	Node   ed25519.PublicKey
	Cosign ed25519.PublicKey

	treaty     ed25519.PublicKey
	government []ed25519.PublicKey // the keys that sign the government's answers
	expanded   *voi.ExpandedPublicKey
	cosign     *voi.ExpandedPublicKey
	// cosigner and cosignerID are the C2SP name and key id in the nation's cosignatures.
	cosigner   string
	cosignerID uint32
}

// NewNetwork validates an accord and returns its Network.
func NewNetwork(a *Accord) (*Network, error) {
	if err := a.Check(); err != nil {
		return nil, err
	}
	n := len(a.Members)
	net := &Network{
		Accord: a, Digest: a.Digest(), N: n, F: Faulty(n), Q: Quorum(n), Watches: NewWatchMap(a),
		index: make(map[Nation]int, n), headers: make(map[Nation]map[ContentType][]byte, n),
		knownHeaders: map[string]Header{}, verified: new(sigcache.Cache),
	}
	for i, m := range a.Members {
		g := &Guarantor{
			Nation: m.Nation, Name: m.Name, Node: m.key(RoleNode), Cosign: m.key(RoleCosign), treaty: m.key(RoleTreaty),
		}
		for _, r := range []KeyRole{RoleGovernment, RoleSpare} {
			if k := m.key(r); k != nil {
				g.government = append(g.government, k)
			}
		}
		var err error
		if g.expanded, err = voi.NewExpandedPublicKey(voi.PublicKey(g.treaty)); err != nil {
			return nil, fmt.Errorf("%w: accord: treaty key of %s: %v", ErrMalformed, m.Nation, err)
		}
		if g.cosign, err = voi.NewExpandedPublicKey(voi.PublicKey(g.Cosign)); err != nil {
			return nil, fmt.Errorf("%w: accord: cosign key of %s: %v", ErrMalformed, m.Nation, err)
		}
		net.members = append(net.members, g)
		net.index[m.Nation] = i
		hs := map[ContentType][]byte{}
		for _, t := range []ContentType{TypeVote} {
			hs[t] = header(t, m.Nation, net.Digest, a.Epoch, g.treaty)
		}
		net.headers[m.Nation] = hs
		for _, t := range []ContentType{
			TypeSeal, TypeIncident, TypeAttestation, TypeRemark, TypeStatus, TypeProposal,
			TypeVote, TypeRoundChange,
		} {
			raw := header(t, m.Nation, net.Digest, a.Epoch, g.treaty)
			var h Header
			if err := Decode(raw, maxHeader, &h); err != nil {
				return nil, fmt.Errorf("header of %s: %w", m.Nation, err)
			}
			net.knownHeaders[string(raw)] = h
		}
	}
	origin := a.Origin
	if a.Policy.KeepsKeys() {
		origin += "/" + net.Digest.String()
	}
	if err := net.prepareC2SP(origin); err != nil {
		return nil, err
	}
	net.ledger = net
	if !a.Policy.HasPublicLog() {
		return net, nil
	}
	ledger := *net
	net.ledger, ledger.ledger, ledger.members = &ledger, &ledger, nil
	for _, g := range net.members {
		ledger.members = append(ledger.members, new(*g))
	}
	if err := ledger.prepareC2SP(net.origin + ledgerSuffix); err != nil {
		return nil, err
	}
	return net, nil
}

// Members returns the members, sorted by nation.
func (n *Network) Members() []*Guarantor { return n.members }

// Member returns the member with the given nation code, and whether there is one.
func (n *Network) Member(k Nation) (*Guarantor, bool) {
	i, ok := n.index[k]
	if !ok {
		return nil, false
	}
	return n.members[i], true
}

// SharesKeys reports whether two accords list the same treaty, cosign or node key for a nation.
func (n *Network) SharesKeys(other *Network, k Nation) bool {
	a, okA := n.Member(k)
	b, okB := other.Member(k)
	return okA && okB && (a.treaty.Equal(b.treaty) || a.Cosign.Equal(b.Cosign) || a.Node.Equal(b.Node))
}

// Index returns a nation's index in Members, or -1 if it is not a member.
func (n *Network) Index(k Nation) int {
	i, ok := n.index[k]
	if !ok {
		return -1
	}
	return i
}

// Nations returns the members' codes in ascending order.
func (n *Network) Nations() []Nation {
	ns := make([]Nation, len(n.members))
	for i, m := range n.members {
		ns[i] = m.Nation
	}
	return ns
}

// Missing returns the members that are not in the given list, in ascending order.
func (n *Network) Missing(have []Nation) []Nation {
	return slices.DeleteFunc(n.Nations(), func(k Nation) bool { return slices.Contains(have, k) })
}

// checkHeader checks everything about a signed message but its signature.
func (n *Network) checkHeader(s *Signed) (*Guarantor, error) {
	h := s.Header
	if h.Accord != n.Digest || h.Epoch != n.Accord.Epoch {
		return nil, fmt.Errorf("%w: signed under accord %s epoch %d, this is %s epoch %d", ErrWrongAccord,
			h.Accord.Short(), h.Epoch, n.Digest.Short(), n.Accord.Epoch)
	}
	m, ok := n.Member(h.Claims.Issuer)
	if !ok {
		return nil, fmt.Errorf("%w: %s", ErrUnknownNation, h.Claims.Issuer)
	}
	if string(h.KeyID) != string(KeyID(m.treaty)) {
		return nil, fmt.Errorf("%w: %s signed with a key that is not its treaty key", ErrBadSignature, m.Nation)
	}
	return m, nil
}

// Verify checks one signed message. The message must name this accord and epoch, and have a valid signature by a
// member's key of RoleTreaty.
func (n *Network) Verify(s *Signed) error { return n.VerifyAll([]*Signed{s})[0] }

// VerifyAll is like Verify for many messages, and faster. errs[i] is the result for msgs[i].
func (n *Network) VerifyAll(msgs []*Signed) (errs []error) {
	errs = make([]error, len(msgs))
	sigs := make([]treatySignature, 0, len(msgs))
	at := make([]int, 0, len(msgs))
	for i, s := range msgs {
		m, err := n.checkHeader(s)
		if err != nil {
			errs[i] = err
			continue
		}
		sigs = append(sigs, treatySignature{m, toBeSigned(s.protected, s.Payload), s.sig})
		at = append(at, i)
	}
	for j, valid := range n.verifySignatures(sigs...) {
		if !valid {
			errs[at[j]] = fmt.Errorf("%w: %s by %s", ErrBadSignature, msgs[at[j]].Header.Type, sigs[j].by.Nation)
		}
	}
	return errs
}
