package observe

import (
	"cmp"

	"github.com/cockroachdb/pebble/v2"

	"truceline/treaty"
)

// standingVerdict is the verdict that goes on to stand beside an INCONCLUSIVE that superseded nothing, because a
// finding on the same event stood (consensus/tally, decide). Zero for every other verdict.
func (s *Server) standingVerdict(v *treaty.Verdict) (id treaty.Hash, err error) {
	if v.Outcome != treaty.Inconclusive || !v.Amends.IsZero() {
		return id, nil
	}
	first, at, err := s.firstIncident(v.Incident)
	if err != nil || first.IsZero() {
		return id, err
	}
	if first == v.Incident {
		return id, nil
	}
	judged, err := s.rising(s.key(kindJudged, first[:]), at, s.indexed.Load(), 1)
	if err != nil || len(judged) == 0 {
		return id, err
	}
	entry, err := s.cfg.Ledger.Entry(judged[0])
	if err != nil {
		return id, err
	}
	for id = treaty.HashOf(entry); ; { // each is superseded by a later one
		by, err := s.get(s.key(kindSupersede, id[:]))
		if err != nil || len(by) != len(id) {
			return id, err
		}
		id = treaty.Hash(by)
	}
}

// firstIncident is the one that a case began with, and its ledger index; zero where it is not known.
func (s *Server) firstIncident(id treaty.Hash) (first treaty.Hash, at uint64, err error) {
	if s.public() {
		return s.firstIncidentByVerdict(s.cfg.DB, id)
	}
	for { // each incident amends an earlier one
		i, _, ok := s.cfg.Ledger.Find(id)
		if !ok {
			return treaty.Hash{}, 0, nil
		}
		r, err := s.record(i)
		if err != nil {
			return treaty.Hash{}, 0, err
		}
		if r.Incident == nil || r.Incident.Amends.IsZero() {
			return id, i, nil
		}
		id = r.Incident.Amends
	}
}

// firstIncidentByVerdict is firstIncident for a public log, where a verdict names its case. An incident without a
// verdict is taken for the first.
func (s *Server) firstIncidentByVerdict(from pebble.Reader, id treaty.Hash) (first treaty.Hash, at uint64, err error) {
	judged, err := rising(from, s.key(kindJudged, id[:]), 0, 1<<62, 1)
	if err != nil || len(judged) == 0 {
		return id, 0, err
	}
	_, v, err := s.verdictAt(judged[0])
	if err != nil {
		return id, 0, err
	}
	return cmp.Or(v.Case, id), 0, nil
}
