package finality

import (
	"cmp"
	"slices"
	"time"

	"truceline/treaty"
)

// propose broadcasts a proposal if this nation is the round's proposer. If the round changes that opened the round
// carry prepare certificates, the proposer must propose the checkpoint of the certificate with the highest round.
// Otherwise chooseCheckpoint selects the checkpoint.
func (m *Machine) propose() {
	if m.proposed || m.changingRound() || m.deadline == 0 || m.proposer() != m.cfg.Self {
		return
	}
	p := treaty.Proposal{Height: m.state.Height, Round: m.round}
	var opened []SignedRoundChange
	if m.round > 0 {
		if !m.quorum(len(m.openingRoundChanges)) {
			return // a restart has lost the round changes that opened this round
		}
		opened = m.openingRoundChanges
		for _, w := range opened {
			p.RoundChanges = append(p.RoundChanges, w.Raw)
		}
	}
	if high := highestLock(opened); high != nil {
		p.Checkpoint = high.Checkpoint
	} else if c, ok := m.chooseCheckpoint(); ok {
		p.Checkpoint = c
	} else {
		return
	}
	m.proposed = true
	m.proposal = &Proposal{Proposal: p, Opened: opened}
	if m.round == 0 {
		m.collector = m.cfg.Self
	}
	m.broadcast(Say{Proposal: &p})
}

// chooseCheckpoint returns the checkpoint to propose when no earlier prepare certificate dictates one. Round 0
// optimistically proposes all applied entries, which the other nations also have unless the Raft log has forked. Later
// rounds consider only the checkpoints up to the ledger size that q nations have reported. With each further round the
// proposed checkpoint extends only half as far into that range, because after a fork q nations may agree only on a
// short prefix of the log.
func (m *Machine) chooseCheckpoint() (treaty.Checkpoint, bool) {
	reach := m.cfg.View.Frontier().Size
	if m.round > 0 {
		var ok bool
		if reach, ok = m.reachedByQuorum(); !ok {
			return treaty.Checkpoint{}, false
		}
	}
	bs := m.cfg.View.Boundaries()
	n := 0
	for n < len(bs) && bs[n].Size <= reach {
		n++
	}
	for n > 0 && bs[0].Size <= m.certifiedSize() {
		bs, n = bs[1:], n-1
	}
	if n == 0 {
		return treaty.Checkpoint{}, false
	}
	return bs[(n-1)>>min(m.round, 32)], true
}

// reachedByQuorum returns the largest ledger size that at least q nations report having reached. The second result is
// false if fewer than q nations have reported.
func (m *Machine) reachedByQuorum() (uint64, bool) {
	m.sendStatus(m.cfg.Self)
	var sizes []uint64
	for _, s := range m.statuses {
		sizes = append(sizes, s.Frontier.Size)
	}
	if !m.quorum(len(sizes)) {
		return 0, false
	}
	slices.SortFunc(sizes, func(a, b uint64) int { return cmp.Compare(b, a) })
	return sizes[m.cfg.Net.Q-1], true
}

// prepare votes for the round's proposal if this node has applied exactly the proposed entries and has no objection to
// them.
//
// Both conditions are waived if the proposal encloses a prepare certificate from an earlier round. The certificate
// proves that at least f+1 honest nations hold the entries, and its checkpoint may be the only one that can still be
// certified. Without the waiver, finality would halt for ever if too many other nations refused that checkpoint,
// because their Raft log had forked or because they had since come to object to it.
func (m *Machine) prepare() {
	p := m.proposal
	if p == nil || m.changingRound() {
		return
	}
	if c := m.state.Prepared; c != nil && c.Round >= m.round {
		return
	}
	if highestLock(p.Opened) == nil && (!m.cfg.View.Holds(p.Checkpoint) || m.cfg.View.Objection(p.Checkpoint) != "") {
		return
	}
	m.state.Prepared = &Cast{Round: m.round, Checkpoint: p.Checkpoint}
	m.state.Round = m.round
	m.persist()
	m.sendVote(treaty.StepPrepare, m.state.Prepared)
}

// commit stores the round's prepare certificate and votes to commit, once q nations have voted to prepare. It does
// nothing after this nation has asked for a later round. These are rules R2 and R3 in docs/developers/finality.md.
func (m *Machine) commit() {
	if m.changingRound() {
		return
	}
	if c := m.state.Committed; c != nil && c.Round >= m.round {
		return
	}
	cert := m.prepared
	if cert == nil {
		cert = m.certificateOf(voteKey{m.round, treaty.StepPrepare})
	}
	if cert == nil {
		return
	}
	m.forwardCollected(cert)
	m.state.Lock = cert
	m.state.Round = m.round
	m.state.Committed = &Cast{Round: m.round, Checkpoint: cert.Checkpoint, Prepared: cert.Digest()}
	m.persist()
	m.sendVote(treaty.StepCommit, m.state.Committed)
}

// certify builds a commit certificate as soon as q nations have voted to commit the same checkpoint in the same round.
func (m *Machine) certify() {
	var rounds []uint64
	for k := range m.votes {
		if k.step == treaty.StepCommit {
			rounds = append(rounds, k.round)
		}
	}
	slices.Sort(rounds)
	for _, r := range rounds {
		if cert := m.certificateOf(voteKey{r, treaty.StepCommit}); cert != nil {
			m.forwardCollected(cert)
			m.onCertificate(cert)
			return
		}
	}
}

// forwardCollected broadcasts a certificate of round 0 if this nation is that round's proposer. In round 0 the others
// send their votes only to the proposer.
func (m *Machine) forwardCollected(c *treaty.Certificate) {
	if c.Round == 0 && m.round == 0 && m.proposed {
		m.broadcast(Say{Certificate: c})
	}
}

// certificateOf returns a certificate of the votes in the round and step that k identifies. It returns nil unless q of
// these votes name the same checkpoint.
func (m *Machine) certificateOf(k voteKey) *treaty.Certificate {
	byNation := m.votes[k]
	if !m.quorum(len(byNation)) {
		return nil
	}
	counts := map[treaty.Checkpoint]int{}
	for _, v := range byNation {
		counts[v.Checkpoint]++
	}
	// At most one checkpoint can have q votes. Iterating in roster order makes the result deterministic.
	for _, n := range m.cfg.Net.Nations() {
		v, ok := byNation[n]
		if !ok || !m.quorum(counts[v.Checkpoint]) {
			continue
		}
		cert := &treaty.Certificate{Height: m.state.Height, Round: k.round, Step: k.step, Checkpoint: v.Checkpoint}
		for _, o := range m.cfg.Net.Nations() {
			if w, ok := byNation[o]; ok && w.Checkpoint == v.Checkpoint && len(cert.Sigs) < m.cfg.Net.Q {
				cert.Sigs = append(cert.Sigs, w.Sig)
			}
		}
		return cert
	}
	return nil
}

// maxKeptSizes bounds the cosignatures stored per nation, and the number of stored roots of certified checkpoints.
// Several must be kept, because the nations finish each checkpoint at different times.
const maxKeptSizes = 64

// onCosignature stores a cosignature, up to maxKeptSizes per nation, even if this node has not yet certified its
// checkpoint. It drops a cosignature whose root differs from the certified root for the same size.
func (m *Machine) onCosignature(c *treaty.Cosignature) {
	if c.Size <= m.cosigned {
		m.onLateCosignature(c.Nation, c.Size)
		return
	}
	if root, known := m.roots[c.Size]; known && root != c.Root {
		return
	}
	byNation := m.cosigs[c.Size]
	if byNation[c.Nation] == nil {
		m.evictCosignature(c.Nation)
		byNation = m.cosigs[c.Size]
	}
	if byNation == nil {
		byNation = map[treaty.Nation]*treaty.Cosignature{}
		m.cosigs[c.Size] = byNation
	}
	byNation[c.Nation] = c
	m.tryCosigned(c.Size)
}

// evictCosignature drops nation n's cosignature of the smallest checkpoint, if maxKeptSizes of n's cosignatures are
// stored. The limit is per nation, so that a nation that cosigns many invented checkpoints cannot evict the
// cosignatures of others.
func (m *Machine) evictCosignature(n treaty.Nation) {
	held := map[uint64]bool{}
	for size, byNation := range m.cosigs {
		if byNation[n] != nil {
			held[size] = true
		}
	}
	if len(held) < maxKeptSizes {
		return
	}
	size := lowestKey(held)
	if delete(m.cosigs[size], n); len(m.cosigs[size]) == 0 {
		delete(m.cosigs, size)
	}
}

// Late notifies the machine of an unverified cosignature for which [Machine.WantsCosignature] returned false. The
// sender may need help to catch up.
func (m *Machine) Late(now time.Duration, from treaty.Nation, size uint64) []Effect {
	m.now = now
	m.onLateCosignature(from, size)
	return m.takeEffects()
}

// onLateCosignature handles a cosignature that this node no longer needs. A nation resends a cosignature only while it
// lacks a quorum of them. So on a repetition this node replies with the cosignatures that it has collected.
func (m *Machine) onLateCosignature(from treaty.Nation, size uint64) {
	if from == m.cfg.Self || m.ownCosignature == nil {
		return
	}
	repeated := size <= m.lateCosignature[from]
	m.lateCosignature[from] = max(m.lateCosignature[from], size)
	switch {
	case !repeated:
	case m.ownCosignature.Size <= m.cosigned:
		m.sendCertificate(from)
	// This node's own latest cosignature has no quorum yet, and a hostile proposer can prevent a quorum indefinitely.
	// So do not wait: send the cosignatures of the last checkpoint that did get a quorum.
	case len(m.latestCosigned) > 0 && m.allowCatchUpReply(from):
		m.send(Say{To: from, Cosigned: m.latestCosigned})
	}
}

// tryCosigned emits Effect.Cosigned if this node has certified the checkpoint of the given size and holds q
// cosignatures of that checkpoint.
func (m *Machine) tryCosigned(size uint64) {
	root, known := m.roots[size]
	if !known || size <= m.cosigned {
		return
	}
	var list []*treaty.Cosignature
	for _, n := range m.cfg.Net.Nations() {
		if c, ok := m.cosigs[size][n]; ok && c.Root == root {
			list = append(list, c)
		}
	}
	if !m.quorum(len(list)) {
		return
	}
	m.cosigned, m.latestCosigned = size, list
	m.updateUnanswered()
	if size == m.collectingSize {
		m.broadcast(Say{Cosigned: list})
	}
	m.out = append(m.out, Effect{Cosigned: list})
	m.pruneCosignatures()
}

// Cosigned returns the largest checkpoint size for which this node has seen q cosignatures.
func (m *Machine) Cosigned() uint64 { return m.cosigned }

// RestoreCosigned sets, at startup, the size of the stored FINAL checkpoint and this nation's latest cosignature.
func (m *Machine) RestoreCosigned(size uint64, mine *treaty.Cosignature) {
	m.cosigned = max(m.cosigned, size)
	m.noteOwnCosignature(mine)
}

func (m *Machine) pruneCosignatures() {
	for size := range m.cosigs {
		if size <= m.cosigned {
			delete(m.cosigs, size)
		}
	}
	for len(m.roots) > maxKeptSizes {
		delete(m.roots, lowestKey(m.roots))
	}
	if m.last != nil {
		m.tryCosignedLatest()
	}
}

// tryCosignedLatest checks again whether the latest certified checkpoint has q cosignatures, because they may have
// arrived before the certificate.
func (m *Machine) tryCosignedLatest() {
	if s := m.last.Checkpoint.Size; s > m.cosigned && len(m.cosigs[s]) > 0 {
		m.tryCosigned(s)
	}
}

func lowestKey[V any](byNumber map[uint64]V) uint64 {
	first := true
	var low uint64
	for k := range byNumber {
		if first || k < low {
			low, first = k, false
		}
	}
	return low
}
