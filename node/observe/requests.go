package observe

import (
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"truceline/treaty"
)

// indexRequest keeps a nation's request for a consultation.
func (s *Server) indexRequest(b *pebble.Batch, i uint64, r *treaty.Record) error {
	party := s.cfg.Net.Accord.Party(r.Request.Party)
	if party < 0 {
		return nil
	}
	return b.Set(s.key(kindRequest, []byte{byte(party)}, []byte(r.Nation), be64(i)), nil, nil)
}

// askedBefore are the nations whose requests began the round at a ledger index: the last f+1 that asked, each with its
// latest words.
func (s *Server) askedBefore(round uint64, about treaty.Party) (out []AskedView, err error) {
	var latest []uint64
	for _, k := range s.cfg.Net.Nations() {
		own, err := s.newest(s.key(kindRequest, []byte{byte(s.cfg.Net.Accord.Party(about))}, []byte(k)), round, 1)
		if err != nil {
			return nil, err
		}
		latest = append(latest, own...)
	}
	slices.Sort(latest)
	for _, i := range latest[max(0, len(latest)-s.cfg.Net.F-1):] {
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		r, err := treaty.PeekRecord(entry)
		if err != nil || r.Request == nil {
			return nil, fmt.Errorf("request at %d: the entry has another type: %w", i, err)
		}
		out = append(out, AskedView{r.Nation, r.Request.Text, r.Time})
	}
	return out, nil
}
