package tally

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/consensus/tally/consult"
	"truceline/consensus/tally/inquiry"
	"truceline/consensus/tally/succession"
	"truceline/treaty"
)

// storedState is the encoded form of a State. Seals are packed into rows, because they are numerous.
type storedState struct {
	Version uint64         `cbor:"1,keyasint"`
	Accord  treaty.Hash    `cbor:"2,keyasint"`
	Epoch   uint32         `cbor:"3,keyasint"`
	Order   uint64         `cbor:"4,keyasint"`
	Nations []storedNation `cbor:"5,keyasint"` // in roster order
	Closed  uint64         `cbor:"6,keyasint"` // the first window that may not be revealed yet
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
	// Anchors is absent until a nation has stated the size and root of an earlier accord's log.
	Anchors []anchorVotes `cbor:"12,keyasint,omitempty"`
	// Public is absent under an accord without a public log.
	Public *publication `cbor:"13,keyasint,omitempty"`
	// Inquiries and Ended are absent under an accord without inquiries.
	Inquiries []*inquiry.Pending `cbor:"14,keyasint,omitempty"`
	Ended     []inquiry.Ended    `cbor:"15,keyasint,omitempty"`
	// Contests and Accusations are absent before rules 5.
	Contests    treaty.Contests      `cbor:"16,keyasint,omitempty"`
	Accusations []inquiry.Accusation `cbor:"17,keyasint,omitempty"`
	// Hold is absent unless the horizon stands still, under rules 6.
	Hold hold `cbor:"18,keyasint,omitzero"`
	// Kept is absent before rules 6.
	Kept []keptBreach `cbor:"19,keyasint,omitempty"`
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
	// Waited is the time until which the nation reports having waited for other nations' seals. It is absent before
	// rules 4.
	Waited treaty.Time `cbor:"14,keyasint,omitempty"`
	// Spent and PausedUntil are absent before rules 6.
	Spent       uint32      `cbor:"15,keyasint,omitempty"`
	PausedUntil treaty.Time `cbor:"16,keyasint,omitempty"`
}

const (
	// stateVersion is the version of the stored state under rules 0. Versions 1 and 2 are refused, because their state
	// would differ from a replay of the ledger. They had other rules for when a nation may move its BREACH vote, and
	// for when a BREACH is superseded.
	stateVersion = 3
	// sealSize is the size of a packed seal: id (32 bytes), digest (32), window (8), count (4), ledger time (8), late
	// (1).
	sealSize = 85
	// breachSize is the size of a packed BREACH citation: position of the seal in its nation's list (4 bytes), index of
	// the detection (4), incident.Order (8), set of accusing nations (8).
	breachSize = 24
)

// versionOf returns the version of the stored state under an accord. Each set of rules has its own.
func versionOf(net *treaty.Network) uint64 { return stateVersion + uint64(net.Accord.Policy.Rules) }

// Encode returns the canonical encoding of the state. Two states have equal bytes if and only if they are equal.
func (s *State) Encode() []byte {
	w := storedState{
		Version: versionOf(s.net), Accord: s.net.Digest, Epoch: s.net.Accord.Epoch, Order: s.incidentsTaken,
		Closed: uint64(s.closedBefore), Consult: s.consult, Hourly: s.hourly, Withdrawals: s.withdrawals,
		Passages: s.passages, Anchors: s.anchors, Public: s.public,
		Inquiries: s.inquiries.Pending, Ended: s.inquiries.Ended, Contests: s.contests,
		Accusations: s.inquiries.Accusations, Hold: s.hold, Kept: s.kept,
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
			Waited: n.waited, Spent: n.spent, PausedUntil: n.pausedUntil,
		})
	}
	return treaty.Encode(w)
}

// Equal reports whether two states are the same. It encodes both, so it is slow.
func (s *State) Equal(o *State) bool { return bytes.Equal(s.Encode(), o.Encode()) }

// Decode is the inverse of Encode for the same network, and refuses any other bytes. It checks that the state is
// consistent, so that no input can cause a panic. It cannot check that the state belongs to the certified ledger.
func Decode(net *treaty.Network, b []byte) (*State, error) {
	var w storedState
	if err := treaty.DecodeStored(b, &w); err != nil {
		return nil, fmt.Errorf("tally state: %w", err)
	}
	if err := w.checkHeader(net); err != nil {
		return nil, err
	}
	s := &State{
		net: net, nations: make([]nation, net.N), incidentsTaken: w.Order, closedBefore: treaty.Window(w.Closed),
		seals: map[treaty.Hash]*seal{}, hourly: w.Hourly, withdrawals: w.Withdrawals, passages: w.Passages,
		anchors: w.Anchors, public: w.Public, contests: w.Contests, stretches: stretchMapOf(net.Accord),
		hold: w.Hold, kept: w.Kept,
	}
	if err := s.restoreSubstates(&w); err != nil {
		return nil, err
	}
	if err := cmp.Or(s.checkSharedFields(), s.restoreKept(), s.restoreNations(w.Nations)); err != nil {
		return nil, fmt.Errorf("%w: tally state: %w", treaty.ErrMalformed, err)
	}
	s.indexWithdrawals()
	return s, nil
}

// checkHeader returns an error unless the state has this program's version, and belongs to the accord of the given
// network.
func (w *storedState) checkHeader(net *treaty.Network) error {
	switch {
	case w.Version != versionOf(net):
		return fmt.Errorf("%w: tally state of version %d, this program reads %d", treaty.ErrMalformed, w.Version,
			versionOf(net))
	case w.Accord != net.Digest || w.Epoch != net.Accord.Epoch:
		return fmt.Errorf("%w: tally state of accord %s epoch %d", treaty.ErrWrongAccord, w.Accord.Short(), w.Epoch)
	case len(w.Nations) != net.N:
		return fmt.Errorf("%w: tally state of %d nations, the accord has %d", treaty.ErrMalformed, len(w.Nations),
			net.N)
	case w.Consult != nil && net.Accord.Answers == nil:
		return fmt.Errorf("%w: tally state has consultations, but the accord has none", treaty.ErrMalformed)
	case w.Consult == nil && net.Accord.Answers != nil:
		return fmt.Errorf("%w: tally state lacks the accord's consultations", treaty.ErrMalformed)
	}
	return nil
}

// restoreSubstates validates and adopts the state of the consultations, the succession and the inquiries.
func (s *State) restoreSubstates(w *storedState) error {
	if s.consult = w.Consult; s.consult != nil {
		if err := s.consult.Restore(s.net); err != nil {
			return err
		}
	}
	if s.succession = w.Succession; s.succession == nil {
		s.succession = succession.New(s.net)
	} else if err := s.succession.Restore(s.net); err != nil {
		return err
	}
	s.inquiries = &inquiry.State{Pending: w.Inquiries, Ended: w.Ended, Accusations: w.Accusations}
	return s.inquiries.Restore(s.net)
}

// checkSharedFields validates the decoded fields that belong to no single nation.
func (s *State) checkSharedFields() error {
	if s.closedBefore > s.maxWindow() {
		return fmt.Errorf("first open window %d is out of range", s.closedBefore)
	}
	return cmp.Or(s.hourly.check(s.net.Accord.Policy), s.checkWithdrawals(s.withdrawals), s.checkPassages(s.passages),
		s.checkAnchors(s.anchors), s.public.check(s.net), s.checkContests(), s.checkHold())
}

// maxWindow returns the window that contains maxTime.
func (s *State) maxWindow() treaty.Window {
	return treaty.WindowOf(maxTime, s.net.Accord.Policy.Window())
}

// restoreNations validates and adopts the nations' state, and rebuilds the indexes.
func (s *State) restoreNations(stored []storedNation) error {
	for i := range stored {
		if err := s.restoreNation(i, &stored[i]); err != nil {
			return fmt.Errorf("nation %s: %w", s.net.Members()[i].Nation, err)
		}
	}
	if err := s.checkCases(); err != nil {
		return err
	}
	s.rebuildIndexes()
	byOrder := map[uint64]*incident{}
	for _, c := range s.incidents {
		byOrder[c.Order] = c
	}
	for i := range stored {
		if err := s.readBreaches(i, stored[i].Breaches, byOrder); err != nil {
			return fmt.Errorf("citations of the seals of %s: %w", s.net.Members()[i].Nation, err)
		}
	}
	return nil
}

// restoreNation validates and adopts the decoded state of nation i. It skips the nation's incidents, and the lists of
// BREACH attestations that cite its seals. Those refer to other nations, so restoreNations validates them later.
func (s *State) restoreNation(i int, m *storedNation) error {
	p := &s.net.Accord.Policy
	switch {
	case m.LastWindow > s.maxWindow():
		return fmt.Errorf("last sealed window %d is out of range", m.LastWindow)
	case m.LastOrderedSeal.IsZero() && !m.LastSeal.IsZero():
		return errors.New("it has an accepted seal, but no ordered one")
	case !validTime(m.Time):
		return fmt.Errorf("signed time %d is out of range", m.Time)
	case !validTime(m.Waited):
		return fmt.Errorf("waiting time %d is out of range", m.Waited)
	case m.Waited > 0 && !p.SealsReportWait():
		return errors.New("it has a waiting time, but the accord's rules have none")
	case m.Remarks > treaty.MaxRemarks:
		return fmt.Errorf("%d remarks exceed the quota of %d", m.Remarks, treaty.MaxRemarks)
	case m.Remarks > 0 && !p.LimitsRemarks():
		return errors.New("it has a count of remarks, but the accord's rules do not limit them")
	}
	s.nations[i] = nation{
		lastSeq: m.Seq, lastTime: m.Time, lastSeal: m.LastSeal, lastWindow: m.LastWindow, cases: m.Cases,
		contradictions: m.Contradictions, lastContradiction: m.LastContradiction, misbehaviour: m.Misbehaviour,
		lastOrderedSeal: m.LastOrderedSeal, notices: m.Notices, remarks: m.Remarks, waited: m.Waited,
		spent: m.Spent, pausedUntil: m.PausedUntil,
	}
	return cmp.Or(m.checkAllowance(p), checkNotices(m.Notices), s.checkMisbehaviour(m.Misbehaviour), s.readSeals(i, m.Seals))
}

// readBreaches unpacks and validates the rows that list which nations' BREACH attestations cite each detection of
// nation i. byOrder maps the value of incident.Order to the incident.
func (s *State) readBreaches(i int, rows []byte, byOrder map[uint64]*incident) error {
	if len(rows)%breachSize != 0 {
		return fmt.Errorf("%d bytes are not a multiple of %d", len(rows), breachSize)
	}
	for k := 0; k < len(rows); k += breachSize {
		row := rows[k : k+breachSize]
		// The first 16 bytes of a row are its sort key. They hold big-endian numbers, so byte order equals numeric
		// order.
		if k > 0 && bytes.Compare(rows[k-breachSize:k-8], row[:16]) >= 0 {
			return fmt.Errorf("row %d is repeated or out of order", k/breachSize)
		}
		if err := s.readBreach(i, row, byOrder); err != nil {
			return fmt.Errorf("row %d: %w", k/breachSize, err)
		}
	}
	return nil
}

func (s *State) readBreach(i int, row []byte, byOrder map[uint64]*incident) error {
	at, index := binary.BigEndian.Uint32(row), binary.BigEndian.Uint32(row[4:])
	order, by := binary.BigEndian.Uint64(row[8:]), set(binary.BigEndian.Uint64(row[16:]))
	seals, c := s.nations[i].seals, byOrder[order]
	switch {
	case int64(at) >= int64(len(seals)):
		return fmt.Errorf("it cites seal %d of %d", at, len(seals))
	case index >= seals[at].count:
		return fmt.Errorf("it cites detection %d of %d", index, seals[at].count)
	case c == nil:
		return fmt.Errorf("incident number %d is unknown", order)
	case by == 0:
		return errors.New("it names no accusing nation")
	}
	var accusers set
	for _, a := range c.Attestations {
		if a.Finding == treaty.Breach {
			accusers.add(s.net.Index(a.Nation))
		}
	}
	if extra := by &^ accusers; extra != 0 {
		return fmt.Errorf("nations %v have attested no BREACH to incident number %d", extra.members(), order)
	}
	seals[at].citationBy(index, c).breachBy = by
	return nil
}

// readSeals unpacks and validates nation i's seals.
func (s *State) readSeals(i int, rows []byte) error {
	n := &s.nations[i]
	switch {
	case len(rows)%sealSize != 0:
		return fmt.Errorf("%d bytes of seals are not a multiple of %d", len(rows), sealSize)
	case len(rows)/sealSize > s.maxSeals():
		return fmt.Errorf("%d seals exceed the limit of %d", len(rows)/sealSize, s.maxSeals())
	}
	for ; len(rows) > 0; rows = rows[sealSize:] {
		late := rows[84]
		if late > 1 {
			return fmt.Errorf("seal %d: late flag %d is neither 0 nor 1", len(n.seals), late)
		}
		e := &seal{nation: i, late: late == 1}
		copy(e.id[:], rows)
		copy(e.digest[:], rows[32:])
		e.window = treaty.Window(binary.BigEndian.Uint64(rows[64:]))
		e.count = binary.BigEndian.Uint32(rows[72:])
		e.at = treaty.Time(binary.BigEndian.Uint64(rows[76:]))
		if err := s.checkNextSeal(n, e); err != nil {
			return fmt.Errorf("seal %d: %w", len(n.seals), err)
		}
		n.seals = append(n.seals, e)
		s.seals[e.id] = e
	}
	return nil
}

// checkNextSeal returns an error unless the decoded seal e may be appended to n.seals.
func (s *State) checkNextSeal(n *nation, e *seal) error {
	switch {
	case e.id.IsZero() || e.digest.IsZero():
		return errors.New("the id or digest is missing")
	case s.seals[e.id] != nil:
		return fmt.Errorf("id %s is repeated", e.id.Short())
	case e.count == 0 || e.count > treaty.MaxDetections:
		return fmt.Errorf("it has %d detections, want 1 to %d", e.count, treaty.MaxDetections)
	case e.window >= treaty.Window(int64(maxTime)/s.net.Accord.Policy.WindowNs):
		return fmt.Errorf("window %d is out of range", e.window)
	case n.lastSeal.IsZero() || e.window > n.lastWindow:
		return fmt.Errorf("window %d is after the nation's last accepted seal", e.window)
	case len(n.seals) > 0 && n.seals[len(n.seals)-1].window >= e.window:
		return fmt.Errorf("window %d is repeated or out of order", e.window)
	case !validTime(e.at):
		return fmt.Errorf("ledger time %d is out of range", e.at)
	}
	return nil
}
