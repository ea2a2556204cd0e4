package tally

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/consensus/tally/consult"
	"truceline/consensus/tally/succession"
	"truceline/treaty"
)

// MaxState is the maximum size of an encoded state, in bytes. Under the default policy it is enough for 40 nations that
// seal every window, and 10,000 events that 35 nations attest.
const MaxState = 1 << 30

// storedState is the encoded form of a State. Seals are packed into rows, because they are numerous.
type storedState struct {
	Version uint64         `cbor:"1,keyasint"`
	Accord  treaty.Hash    `cbor:"2,keyasint"`
	Epoch   uint32         `cbor:"3,keyasint"`
	Order   uint64         `cbor:"4,keyasint"`
	Nations []storedNation `cbor:"5,keyasint"` // in roster order
	Closed  uint64         `cbor:"6,keyasint"` // the first window that is not closed
	// Consult is absent under an accord without consultations.
	Consult *consult.State `cbor:"7,keyasint,omitempty"`
	// Succession is absent while no nation supports a successor accord.
	Succession *succession.State `cbor:"8,keyasint,omitempty"`
	// Hourly is absent under rules without hourly counts.
	Hourly *hourlyCounter `cbor:"9,keyasint,omitempty"`
	// Withdrawals is absent while no nation has withdrawn a finding.
	Withdrawals []withdrawal `cbor:"10,keyasint,omitempty"`
	// Passages is absent before rules 2.
	Passages treaty.Passages `cbor:"11,keyasint,omitempty"`
	// Anchors is absent while no nation has filed an anchor.
	Anchors []anchorVotes `cbor:"12,keyasint,omitempty"`
	// Public is absent under an accord without a public log.
	Public *publication `cbor:"13,keyasint,omitempty"`
	// Inquiries and Ended are absent under an accord without inquiries.
	Inquiries []*inquiry     `cbor:"14,keyasint,omitempty"`
	Ended     []endedInquiry `cbor:"15,keyasint,omitempty"`
}

// storedNation is the encoded form of a nation.
type storedNation struct {
	Seq               uint64        `cbor:"1,keyasint"`
	Time              treaty.Time   `cbor:"2,keyasint"`
	LastSeal          treaty.Hash   `cbor:"3,keyasint"`
	LastWindow        treaty.Window `cbor:"4,keyasint"`
	Seals             []byte        `cbor:"5,keyasint"` // rows of sealSize bytes, sorted by window
	Breaches          []byte        `cbor:"6,keyasint"` // rows of breachSize bytes, sorted
	Cases             []*eventCase  `cbor:"7,keyasint"`
	Contradictions    uint64        `cbor:"8,keyasint"`
	LastContradiction Contradiction `cbor:"9,keyasint"`
	// Misbehaviour is absent while none is proven against the nation.
	Misbehaviour    []Misbehaviour `cbor:"10,keyasint,omitempty"`
	LastOrderedSeal treaty.Hash    `cbor:"11,keyasint"`
	// Notices is absent while the nation has none, so states that predate notices still decode.
	Notices []filing `cbor:"12,keyasint,omitempty"`
	// Remarks is absent before rules 2.
	Remarks uint32 `cbor:"13,keyasint,omitempty"`
	// Waited is absent before rules 4.
	Waited treaty.Time `cbor:"14,keyasint,omitempty"`
}

const (
	// stateVersion is the version of the state under rules 0. Versions 1 and 2 are refused: they had other rules for
	// binding and superseding a BREACH, so their state would differ from a replay of the ledger.
	stateVersion = 3
	// sealSize is the size of a packed seal: id (32 bytes), digest (32), window (8), count (4), ledger time (8), late
	// (1).
	sealSize = 85
	// breachSize is the size of a packed BREACH citation: position of the seal in its nation's list (4 bytes), index of
	// the detection (4), Order of the incident (8), set of accusing nations (8).
	breachSize = 24
)

// versionOf returns the version of the stored state under an accord. Each set of rules has its own.
func versionOf(net *treaty.Network) uint64 { return stateVersion + uint64(net.Accord.Policy.Rules) }

// Encode returns the canonical encoding of the state. Two states have equal bytes if and only if they are equal.
func (s *State) Encode() []byte {
	w := storedState{
		Version: versionOf(s.net), Accord: s.net.Digest, Epoch: s.net.Accord.Epoch, Order: s.incidentsTaken,
		Closed: uint64(s.closedBefore), Consult: s.consult, Hourly: s.hourly, Withdrawals: s.withdrawals,
		Passages: s.passages, Anchors: s.anchors, Public: s.public, Inquiries: s.inquiries, Ended: s.ended,
	}
	if !s.succession.Empty() {
		w.Succession = s.succession
	}
	for i := range s.nations {
		n := &s.nations[i]
		rows := make([]byte, 0, len(n.seals)*sealSize)
		var breaches []byte
		for j, e := range n.seals {
			for _, x := range e.citedIndexes() {
				for _, cit := range e.citations[x] {
					if cit.breachBy == 0 || cit.incident.pruned {
						continue
					}
					breaches = binary.BigEndian.AppendUint32(breaches, uint32(j))
					breaches = binary.BigEndian.AppendUint32(breaches, x)
					breaches = binary.BigEndian.AppendUint64(breaches, cit.incident.Order)
					breaches = binary.BigEndian.AppendUint64(breaches, uint64(cit.breachBy))
				}
			}
			rows = append(rows, e.id[:]...)
			rows = append(rows, e.digest[:]...)
			rows = binary.BigEndian.AppendUint64(rows, uint64(e.window))
			rows = binary.BigEndian.AppendUint32(rows, e.count)
			rows = binary.BigEndian.AppendUint64(rows, uint64(e.at))
			late := byte(0)
			if e.late {
				late = 1
			}
			rows = append(rows, late)
		}
		w.Nations = append(w.Nations, storedNation{
			Seq: n.lastSeq, Time: n.lastTime, LastSeal: n.lastSeal, LastWindow: n.lastWindow, Seals: rows,
			Breaches: breaches,
			Cases:    n.cases, Contradictions: n.contradictions, LastContradiction: n.lastContradiction,
			Misbehaviour: n.misbehaviour, LastOrderedSeal: n.lastOrderedSeal, Notices: n.notices, Remarks: n.remarks,
			Waited: n.waited,
		})
	}
	return treaty.Encode(w)
}

// Equal reports whether two states are the same. It encodes both, so it is slow.
func (s *State) Equal(o *State) bool { return bytes.Equal(s.Encode(), o.Encode()) }

// Decode reads what Encode wrote under the same network, and nothing else. It checks that the parts fit each other, so
// that no bytes make a State that could panic; whether it is the right state is for the certificate to say.
func Decode(net *treaty.Network, b []byte) (*State, error) {
	var w storedState
	if err := treaty.Decode(b, MaxState, &w); err != nil {
		return nil, fmt.Errorf("tally state: %w", err)
	}
	if w.Version != versionOf(net) {
		return nil, fmt.Errorf("%w: tally state of version %d, this program reads %d", treaty.ErrMalformed, w.Version,
			versionOf(net))
	}
	if w.Accord != net.Digest || w.Epoch != net.Accord.Epoch {
		return nil, fmt.Errorf("%w: tally state of accord %s epoch %d", treaty.ErrWrongAccord, w.Accord.Short(),
			w.Epoch)
	}
	if len(w.Nations) != net.N {
		return nil, fmt.Errorf("%w: tally state of %d nations, the accord has %d", treaty.ErrMalformed, len(w.Nations),
			net.N)
	}
	s := &State{
		net: net, nations: make([]nation, net.N), incidentsTaken: w.Order,
		closedBefore: treaty.Window(w.Closed), seals: map[treaty.Hash]*seal{}, succession: succession.New(net),
	}
	if s.closedBefore > treaty.WindowOf(maxTime, net.Accord.Policy.Window()) {
		return nil, fmt.Errorf("%w: tally state: closed up to window %d", treaty.ErrMalformed, s.closedBefore)
	}
	if (w.Consult != nil) != (net.Accord.Answers != nil) {
		return nil, fmt.Errorf("%w: tally state: consultations, or none, against the accord", treaty.ErrMalformed)
	}
	if s.consult = w.Consult; s.consult != nil {
		if err := s.consult.Restore(net); err != nil {
			return nil, err
		}
	}
	if w.Succession != nil {
		if err := w.Succession.Restore(net); err != nil {
			return nil, err
		}
		s.succession = w.Succession
	}
	if err := w.Hourly.check(net.Accord.Policy); err != nil {
		return nil, err
	}
	s.hourly = w.Hourly
	if err := s.checkWithdrawals(w.Withdrawals); err != nil {
		return nil, err
	}
	if err := s.checkPassages(w.Passages); err != nil {
		return nil, err
	}
	if err := errors.Join(s.checkAnchors(w.Anchors), w.Public.check(net)); err != nil {
		return nil, err
	}
	s.withdrawals, s.passages, s.anchors, s.public = w.Withdrawals, w.Passages, w.Anchors, w.Public
	if err := s.restoreInquiries(w.Inquiries, w.Ended); err != nil {
		return nil, err
	}
	for i, m := range w.Nations {
		if m.LastWindow > treaty.WindowOf(maxTime, net.Accord.Policy.Window()) ||
			m.LastOrderedSeal.IsZero() && !m.LastSeal.IsZero() {
			return nil, fmt.Errorf("%w: tally state: last seals of nation %d", treaty.ErrMalformed, i)
		}
		if m.Time < 0 || m.Time > maxTime {
			return nil, fmt.Errorf("%w: tally state: time of nation %d", treaty.ErrMalformed, i)
		}
		s.nations[i] = nation{
			lastSeq: m.Seq, lastTime: m.Time, lastSeal: m.LastSeal, lastWindow: m.LastWindow, cases: m.Cases,
			contradictions: m.Contradictions, lastContradiction: m.LastContradiction,
			misbehaviour: m.Misbehaviour, lastOrderedSeal: m.LastOrderedSeal, notices: m.Notices, remarks: m.Remarks,
			waited: m.Waited,
		}
		if m.Waited < 0 || m.Waited > maxTime || m.Waited > 0 && !net.Accord.Policy.SealsReportWait() {
			return nil, fmt.Errorf("%w: tally state: waiting time of nation %d", treaty.ErrMalformed, i)
		}
		if m.Remarks > treaty.MaxRemarks || m.Remarks > 0 && !net.Accord.Policy.LimitsRemarks() {
			return nil, fmt.Errorf("%w: tally state: remarks of nation %d", treaty.ErrMalformed, i)
		}
		if err := checkNotices(m.Notices); err != nil {
			return nil, err
		}
		if err := s.checkMisbehaviour(m.Misbehaviour); err != nil {
			return nil, err
		}
		if err := s.readSeals(i, m.Seals); err != nil {
			return nil, err
		}
	}
	if err := s.checkCases(); err != nil {
		return nil, err
	}
	s.rebuildIndexes()
	byOrder := map[uint64]*incident{}
	for _, c := range s.incidents {
		byOrder[c.Order] = c
	}
	for i, m := range w.Nations {
		if err := s.readBreaches(i, m.Breaches, byOrder); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// readBreaches unpacks which nations' BREACH cites which detections of one nation's seals.
func (s *State) readBreaches(i int, rows []byte, byOrder map[uint64]*incident) error {
	bad := fmt.Errorf("%w: tally state: citations of the seals of %s", treaty.ErrMalformed, s.net.Members()[i].Nation)
	if len(rows)%breachSize != 0 {
		return bad
	}
	for k := 0; k < len(rows); k += breachSize {
		row := rows[k : k+breachSize]
		if k > 0 && bytes.Compare(rows[k-breachSize:k-8], row[:16]) >= 0 { // big-endian: bytes sort as numbers do
			return bad
		}
		at, index := binary.BigEndian.Uint32(row), binary.BigEndian.Uint32(row[4:])
		c, by := byOrder[binary.BigEndian.Uint64(row[8:])], set(binary.BigEndian.Uint64(row[16:]))
		if int64(at) >= int64(len(s.nations[i].seals)) || c == nil || by == 0 {
			return bad
		}
		e := s.nations[i].seals[at]
		var accusers set
		for _, a := range c.Attestations {
			if a.Finding == treaty.Breach {
				accusers.add(s.net.Index(a.Nation))
			}
		}
		if index >= e.count || by&^accusers != 0 {
			return bad
		}
		e.citationBy(index, c).breachBy = by
	}
	return nil
}

// readSeals unpacks a nation's seals.
func (s *State) readSeals(i int, rows []byte) error {
	n, p := &s.nations[i], &s.net.Accord.Policy
	bad := func(what string) error {
		return fmt.Errorf("%w: tally state: seals of %s: %s", treaty.ErrMalformed, s.net.Members()[i].Nation, what)
	}
	if len(rows)%sealSize != 0 || len(rows)/sealSize > s.maxSeals() {
		return bad("length")
	}
	for ; len(rows) > 0; rows = rows[sealSize:] {
		e := &seal{nation: i, late: rows[84] == 1}
		copy(e.id[:], rows)
		copy(e.digest[:], rows[32:])
		e.window = treaty.Window(binary.BigEndian.Uint64(rows[64:]))
		e.count = binary.BigEndian.Uint32(rows[72:])
		e.at = treaty.Time(binary.BigEndian.Uint64(rows[76:]))
		k := len(n.seals)
		switch {
		case e.id.IsZero() || e.digest.IsZero() || e.count == 0 || e.count > treaty.MaxDetections || rows[84] > 1:
			return bad("a row")
		case e.window >= treaty.Window(int64(maxTime)/p.WindowNs) || e.window > n.lastWindow || n.lastSeal.IsZero(),
			k > 0 && n.seals[k-1].window >= e.window:
			return bad("windows")
		case e.at < 0 || e.at > maxTime || s.seals[e.id] != nil:
			return bad("a time or a repeated id")
		}
		n.seals = append(n.seals, e)
		s.seals[e.id] = e
	}
	return nil
}
