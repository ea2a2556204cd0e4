package observe

import (
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// What the node itself asks the index, for its duty officer.

// FinalVerdict is a verdict that is FINAL, and its place in the ledger.
type FinalVerdict struct {
	ID      treaty.Hash
	Index   uint64
	Verdict *treaty.Verdict
}

// Indexed is how many ledger entries the index has read.
func (s *Server) Indexed() uint64 { return s.indexed.Load() }

// SupersededBy is the verdict that stands in the place of another; zero: there is none.
func (s *Server) SupersededBy(verdict treaty.Hash) (treaty.Hash, error) {
	by, err := s.get(s.key(kindSupersede, verdict[:]))
	if err != nil || len(by) != len(treaty.Hash{}) {
		return s.withdrawnLater(verdict).id, err
	}
	return treaty.Hash(by), nil
}

// StandingEntry returns the ledger entry of a FINAL verdict, nil if this ledger has no such verdict, and an error if
// the verdict is superseded.
func (s *Server) StandingEntry(id treaty.Hash) ([]byte, error) {
	i, final, _ := s.cfg.Ledger.Find(id)
	if !final {
		return nil, nil
	}
	entry, err := s.cfg.Ledger.Entry(i)
	if err != nil || !treaty.IsVerdict(entry) {
		return nil, err
	}
	by, err := s.SupersededBy(id)
	if err == nil && !by.IsZero() {
		err = fmt.Errorf("verdict %s is superseded by %s", id.Short(), by)
	}
	return entry, err
}

// StrikeOn returns the FINAL verdict that is the BREACH of a strike and rests on another verdict, the BREACH of its
// passage; zero if there is none.
func (s *Server) StrikeOn(passage treaty.Hash) (treaty.Hash, error) {
	i, final, _ := s.cfg.Ledger.Find(passage)
	if !final {
		return treaty.Hash{}, nil
	}
	p, err := s.view(i)
	if err != nil || p.Verdict.Outcome != treaty.Breach || p.Verdict.Flight == nil {
		return treaty.Hash{}, err
	}
	flown := s.cfg.Net.Accord.Endurance(p.Verdict.Flight.Kind)
	later := Filter{
		Outcome: treaty.Breach, Party: p.Verdict.Party, From: p.Verdict.Time.Add(-time.Minute), Until: p.Verdict.Time.Add(flown),
	}
	indexes, err := s.matching(&later, math.MaxUint64, math.MaxInt)
	if err != nil {
		return treaty.Hash{}, err
	}
	for _, i := range indexes {
		v, err := s.view(i)
		if err != nil {
			return treaty.Hash{}, err
		}
		if f := v.Verdict.Flight; f != nil && f.Passage == passage && v.SupersededBy.IsZero() {
			return v.ID, nil
		}
	}
	return treaty.Hash{}, nil
}

// Attestations are those to an incident, oldest first.
func (s *Server) Attestations(incident treaty.Hash) (out []*treaty.Record, err error) {
	indexes, err := s.saidAbout([]treaty.Hash{incident}, 0, s.indexed.Load(), maxDossierRecords)
	if err != nil {
		return nil, err
	}
	for _, i := range indexes {
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		r, err := s.cfg.Net.ParseRecord(entry)
		if err != nil {
			return nil, err
		}
		if r.Attestation != nil {
			out = append(out, r)
		}
	}
	return out, nil
}

// Recent lists up to limit verdicts at ledger indexes in [from, to), the latest ones, oldest first, back to the first
// that was decided before a time.
func (s *Server) Recent(from, to uint64, since treaty.Time, limit int) (list []FinalVerdict, err error) {
	indexes, err := s.before(kindVerdict, to, limit)
	if err != nil {
		return nil, err
	}
	for _, i := range indexes {
		if i < from {
			break
		}
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		v, err := s.cfg.Net.ParseVerdict(entry)
		if err != nil {
			return nil, fmt.Errorf("verdict at %d: %w", i, err)
		}
		if v.LedgerTime < since {
			break
		}
		list = append(list, FinalVerdict{treaty.HashOf(entry), i, v})
	}
	slices.Reverse(list)
	return list, nil
}

// Consulting are the consultations that wait for answers or are affirmed, newest first.
func (s *Server) Consulting() (list []ConsultationView, err error) {
	if s.cfg.Net.Accord.Answers == nil {
		return nil, nil
	}
	for _, state := range []treaty.ConsultationState{treaty.ConsultationOpen, treaty.ConsultationAffirmed} {
		opened, err := s.before(kindConsultation, 1<<63, maxConsultations)
		if err != nil {
			return nil, err
		}
		for _, i := range opened {
			v, ok, err := s.consultationIf(i, "", state)
			if err != nil {
				return nil, err
			}
			if ok {
				list = append(list, v)
			}
		}
	}
	return list, nil
}

// LatestConsultation is the last one about a party, whatever became of it.
func (s *Server) LatestConsultation(about treaty.Party) (v ConsultationView, ok bool, err error) {
	opened, err := s.before(kindConsultation, 1<<63, maxConsultations)
	for _, i := range opened {
		if v, ok, err = s.consultationIf(i, about, 0); ok || err != nil {
			return v, ok, err
		}
	}
	return v, false, err
}
