package tally

import (
	"errors"
	"fmt"
	"math/big"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// publication is the state of the public log. That log consists of all entries that the tally derives, such as verdicts
// (see treaty.Publish).
type publication struct {
	Entries uint64 `cbor:"1,keyasint"`
	// Published is the number of entries that were derived before the current minute of ledger time.
	Published uint64 `cbor:"2,keyasint"`
	// Statements counts, for each nation in roster order, the public copies of its records that have entered the public
	// log in the current hour.
	Statements []uint32 `cbor:"3,keyasint"`
}

func newPublication(net *treaty.Network) *publication {
	if !net.Accord.Policy.HasPublicLog() {
		return nil
	}
	return &publication{Statements: make([]uint32, net.N)}
}

func (p *publication) clone() *publication {
	if p == nil {
		return nil
	}
	return &publication{p.Entries, p.Published, slices.Clone(p.Statements)}
}

// check validates a decoded publication, which may be nil, against the accord.
func (p *publication) check(net *treaty.Network) error {
	switch {
	case p == nil && net.Accord.Policy.HasPublicLog():
		return errors.New("the public log is missing")
	case p == nil:
		return nil
	case !net.Accord.Policy.HasPublicLog():
		return errors.New("it has a public log, but the accord has none")
	case p.Published > p.Entries:
		return fmt.Errorf("the public log has published %d of only %d entries", p.Published, p.Entries)
	case len(p.Statements) != net.N:
		return fmt.Errorf("the public log has %d counts of statements for %d nations", len(p.Statements), net.N)
	}
	return nil
}

// Published returns the number of entries of the public log that are released for the nations to cosign. It returns 0
// if the accord has no public log.
func (s *State) Published() uint64 {
	if s.public == nil {
		return 0
	}
	return s.public.Published
}

// deriveStatement adds a statement, which is the public copy of an accepted record, ahead of the other entries that the
// record has caused. Each nation is limited to treaty.MaxRemarks statements an hour, so that it cannot flood the public
// log. Governments' answers and determinations are exempt, because the entries of consultations and inquiries refer to
// them. Under rules 5 so are withdrawals, which have their own quota: a withdrawn barrage must not crowd out reports of
// harm.
func (s *State) deriveStatement(i int, r *treaty.Record, res *Result) {
	p, limited := s.public, r.Delivery == nil && r.Determination == nil
	if r.Remark != nil && r.Remark.Withdraws != nil && s.net.Accord.Policy.CorrectsEvents() {
		limited = false
	}
	if p == nil || res.Rejected != "" || limited && p.Statements[i] >= treaty.MaxRemarks {
		return
	}
	if entry := s.net.StatementEntry(r); entry != nil {
		res.Derived = slices.Insert(res.Derived, 0, entry)
		if limited {
			p.Statements[i]++
		}
	}
}

// publish releases all earlier entries to the public log if ledger time has entered a new minute. It then adds the
// entries in res.Derived to the count of the public log's entries. They are released at a later minute.
func (s *State) publish(before, now treaty.Time, res *Result) {
	p, policy := s.public, &s.net.Accord.Policy
	if p == nil {
		return
	}
	if policy.PublicTime(now) > policy.PublicTime(before) {
		p.Published = p.Entries
	}
	p.Entries += uint64(len(res.Derived))
}

// anonymize prepares a verdict for the public log, if the accord has one. It replaces the list of nations that gave
// independent evidence by their count. It also adds the uncertainty of the position and, for an amendment, the id of
// the original incident. Readers of the public log need both, because they cannot see incidents and attestations.
func (s *State) anonymize(v *treaty.Verdict, c *incident, group []*attestation) {
	if s.public == nil {
		return
	}
	v.Witnesses, v.Independent = uint32(len(v.Independent)), []treaty.Nation{}
	v.UncertaintyM = verdicts.Median(group, func(a *attestation) uint32 { return a.RadiusM })
	if first := c.inCase.Incidents[0].ID; first != c.ID {
		v.Case = first
	}
}

// radiusStepM is the resolution of a published uncertainty. A finer one would reveal more of the sensors' geometry.
const radiusStepM = 10

// radius95 returns the semi-major axis of a covariance's 95 % ellipse, in metres, rounded up to radiusStepM.
func radius95(c treaty.Covariance) uint32 {
	ee, en, nn := big.NewInt(c.EE), big.NewInt(c.EN), big.NewInt(c.NN)
	// The larger eigenvalue of the covariance is the variance along the ellipse's major axis. Twice that eigenvalue is
	// ee + nn + sqrt((ee-nn)^2 + 4 en^2).
	x := new(big.Int).Sub(ee, nn)
	x.Mul(x, x).Add(x, en.Mul(en, en).Lsh(en, 2)).Sqrt(x).Add(x, ee).Add(x, nn)
	// The squared semi-major axis is the eigenvalue times 5.991465, the 95 % quantile of chi squared with two degrees
	// of freedom.
	mm := x.Mul(x, big.NewInt(5_991_465)).Quo(x, big.NewInt(2_000_000)).Sqrt(x).Int64()
	return uint32((mm/(radiusStepM*1000) + 1) * radiusStepM)
}
