package observe

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"

	"truceline/attribution/barrage"
	"truceline/treaty"
)

// maxGrouped is how many verdicts, the newest, are grouped for an answer; truceline verdict list --barrages reads more.
const maxGrouped = 2000

// BarrageList is verdicts grouped for people to read. It is not a finding.
type BarrageList struct {
	Note     string `json:"note"`
	Exercise bool   `json:"exercise"`
	Size     uint64 `json:"size"`
	// Verdicts is how many were read, the newest; superseded ones among them are in no barrage.
	Verdicts int `json:"verdicts"`
	barrage.Reading
}

// barrageCache keeps the answer for one size of the ledger, so that many observers cost as much as one.
type barrageCache struct {
	mu   sync.Mutex
	size uint64
	body []byte
}

func (s *Server) barrages(w http.ResponseWriter, r *http.Request) {
	if s.atSize(w, r) {
		return
	}
	b, err := s.grouped()
	if err != nil {
		s.internal(w, err)
		return
	}
	s.rawJSON(w, http.StatusOK, b)
}

func (s *Server) grouped() ([]byte, error) {
	c := &s.groups
	c.mu.Lock()
	defer c.mu.Unlock()
	revision := s.revision()
	size := s.indexed.Load()
	if c.body != nil && c.size == revision {
		return c.body, nil
	}
	indexes, err := s.before(kindVerdict, size, maxGrouped)
	if err != nil {
		return nil, err
	}
	js := make([]barrage.Judged, 0, len(indexes))
	for _, i := range indexes {
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		v, err := s.cfg.Net.ParseVerdict(entry)
		if err != nil {
			return nil, fmt.Errorf("verdict at %d: %w", i, err)
		}
		if id := treaty.HashOf(entry); s.withdrawnLater(id).verdict == nil {
			js = append(js, barrage.Judged{ID: id, Verdict: v})
		}
	}
	read, err := barrage.Read(barrage.Of(js))
	if err != nil {
		return nil, err
	}
	b, err := json.Marshal(BarrageList{
		Note: barrage.Note, Exercise: s.cfg.Net.Accord.Exercise, Size: size, Verdicts: len(indexes), Reading: *read,
	})
	if err != nil {
		return nil, err
	}
	c.size, c.body = revision, append(b, '\n')
	return c.body, nil
}
