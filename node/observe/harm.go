package observe

import (
	"encoding/binary"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// indexHarm keeps a nation's latest remark on harm from each source with the case that it is about: only those count.
// A remark about nothing known stays a plain remark.
func (s *Server) indexHarm(b *pebble.Batch, i uint64, r *treaty.Record, source treaty.HarmSource) error {
	about := r.Remark.About
	if at, _, ok := s.cfg.Ledger.Find(about); ok {
		entry, err := s.cfg.Ledger.Entry(at)
		if err != nil {
			return err
		}
		if treaty.IsVerdict(entry) {
			v, err := s.cfg.Net.ParseVerdict(entry)
			if err != nil {
				return err
			}
			about = v.Incident
		}
	}
	first, _, err := s.firstIncident(about)
	if s.public() {
		first, _, err = s.firstIncidentByVerdict(b, about) // the verdict may be in this batch
	}
	if err != nil || first.IsZero() {
		return err
	}
	from := byte(slices.Index(treaty.HarmSources, source))
	return b.Set(s.key(kindHarm, first[:], []byte(r.Nation), []byte{from}), be64(i), nil)
}

// harmOf is what nations say of the harm that a verdict's event did; nil: nothing.
func (s *Server) harmOf(v *treaty.Verdict) (*treaty.HarmCount, error) {
	if any, err := s.has(s.key(kindHarm)); err != nil || !any {
		return nil, err
	}
	first, _, err := s.firstIncident(v.Incident)
	if err != nil || first.IsZero() {
		return nil, err
	}
	var said []treaty.SaidHarm
	err = kv.Each(s.cfg.DB, s.key(kindHarm, first[:]), s.key(kindHarm, first[:], []byte{0xff}), func(_, at []byte) error {
		r, err := s.record(binary.BigEndian.Uint64(at))
		if h, ok := treaty.ReadHarm(r.Remark); ok {
			said = append(said, treaty.SaidHarm{Nation: r.Nation, Harm: *h})
		}
		return err
	})
	return s.cfg.Net.CountHarm(said), err
}

// has reports whether the index has anything under a prefix.
func (s *Server) has(under []byte) (bool, error) {
	it, err := s.cfg.DB.NewIter(&pebble.IterOptions{
		LowerBound: under,
		UpperBound: append(under[:len(under)-1:len(under)-1], under[len(under)-1]+1),
	})
	if err != nil {
		return false, err
	}
	some := it.First()
	return some, it.Close()
}
