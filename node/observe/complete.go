package observe

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"truceline/treaty"
)

// CompleteView shows which verdicts there are between two of the ledger's hourly counts, and what else the tally has
// derived there. The counts prove that nothing is missing (treaty.HourlyCount).
type CompleteView struct {
	Exercise bool `json:"exercise"`
	// From is the count from which on all is shown; without it, that is from the ledger's first entry on.
	From     *CountView    `json:"from,omitempty"`
	Until    CountView     `json:"until"`
	Verdicts []treaty.Hash `json:"verdicts"` // their ids, in the ledger's order
	Others   [][]byte      `json:"others"`   // whole entries, in the ledger's order
}

// CountView is an hourly count's entry, with its C2SP tlog-proof.
type CountView struct {
	Index uint64 `json:"index"`
	Entry []byte `json:"entry"`
	Proof string `json:"proof"`
}

// maxComplete bounds the verdicts of one answer: those of a war's busiest day.
const maxComplete = 100_000

var errNoCount = errors.New("the ledger has no hourly count yet, or its accord has rules without them")

// complete answers for the last hours of the ledger, or all of it.
func (s *Server) complete(w http.ResponseWriter, r *http.Request) {
	hours, errHours := number(r.URL.Query(), "hours", 0, 1, 24*366*100)
	withVerdicts, errVerdicts := number(r.URL.Query(), "verdicts", 1, 0, 1)
	if err := errors.Join(errHours, errVerdicts); err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	size, note, _ := s.cfg.Ledger.Cosigned()
	if unchanged(w, r, treaty.HashOf(note).Short()) {
		return
	}
	until, at, err := s.countBefore(1<<62, size, note)
	if err == nil && until == nil {
		s.fail(w, http.StatusNotFound, "%s", errNoCount)
		return
	}
	out := CompleteView{Exercise: s.cfg.Net.Accord.Exercise, Verdicts: []treaty.Hash{}, Others: [][]byte{}}
	first := uint64(0)
	if err == nil && hours > 0 {
		if out.From, _, err = s.countBefore(at-min(at, hours*uint64(time.Hour)), size, note); out.From != nil {
			first = out.From.Index + 1
		}
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	out.Until = *until
	var all []uint64
	if withVerdicts == 1 {
		all, err = s.before(kindVerdict, until.Index, maxComplete+1)
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	if len(all) > maxComplete && all[maxComplete] >= first {
		s.fail(w, http.StatusBadRequest, "there are more than %d verdicts: ask for fewer hours", maxComplete)
		return
	}
	for _, i := range slices.Backward(all) {
		if i < first {
			continue
		}
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			s.internal(w, err)
			return
		}
		out.Verdicts = append(out.Verdicts, treaty.HashOf(entry))
	}
	others, err := s.rising(s.key(kindDerived), first, until.Index, maxComplete)
	for _, i := range others {
		var entry []byte
		if err == nil {
			entry, err = s.cfg.Ledger.Entry(i)
		}
		out.Others = append(out.Others, entry)
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	s.json(w, http.StatusOK, out)
}

// countBefore is the last hourly count of a ledger time up to latest, proven under a checkpoint, and its time; nil:
// there is none.
func (s *Server) countBefore(latest, size uint64, note []byte) (c *CountView, at uint64, err error) {
	times, err := s.newest(s.key(kindHourly), latest+1, 1)
	if err != nil || len(times) == 0 {
		return nil, 0, err
	}
	index, err := s.get(s.key(kindHourly, be64(times[0])))
	if err != nil {
		return nil, 0, err
	}
	c = &CountView{Index: binary.BigEndian.Uint64(index)}
	if c.Entry, err = s.cfg.Ledger.Entry(c.Index); err != nil {
		return nil, 0, err
	}
	p, err := s.cfg.Ledger.ProveRecord(c.Index, size)
	if err != nil {
		return nil, 0, fmt.Errorf("prove the count at %d: %w", c.Index, err)
	}
	c.Proof = string(treaty.FormatProof(c.Index, p, note))
	return c, times[0], nil
}
