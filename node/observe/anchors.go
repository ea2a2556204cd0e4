package observe

import (
	"encoding/binary"
	"fmt"
	"net/http"

	"github.com/cockroachdb/pebble/v2"

	"truceline/treaty"
)

// Anchor returns the anchor of this server's log, for a later accord: its tree up to the last verdict or other derived
// entry. Hourly counts and statements are left out, since they go on until each node stops. ok is false while the index
// is behind, or if there is no such entry.
func (s *Server) Anchor() (a treaty.Anchor, ok bool, err error) {
	size := s.cfg.Ledger.CosignedSize()
	if s.indexed.Load() < size {
		return a, false, nil
	}
	for _, kind := range []byte{kindVerdict, kindDerived} {
		last, err := s.before(kind, size, 1)
		if err != nil {
			return a, false, err
		}
		if len(last) > 0 {
			a.Size = max(a.Size, last[0]+1)
		}
	}
	if a.Size == 0 {
		return a, false, nil
	}
	a.Earlier = treaty.EarlierAccord{Digest: s.cfg.Net.Digest, Epoch: s.cfg.Net.Accord.Epoch}
	a.Root, err = s.cfg.Ledger.RootAt(a.Size)
	return a, err == nil, err
}

// indexAnchor keeps the latest anchor of an earlier accord, which covers the most.
func (s *Server) indexAnchor(b *pebble.Batch, i uint64, e []byte) error {
	a, _, _, err := treaty.PeekAnchored(e)
	if err != nil {
		return fmt.Errorf("ledger entry %d: %w", i, err)
	}
	return b.Set(s.key(kindAnchor, a.Anchor.Earlier.Digest[:]), be64(i), nil)
}

// AnchorView is this accord's anchor of an earlier accord's log.
type AnchorView struct {
	Exercise bool             `json:"exercise"`
	Accord   treaty.Hash      `json:"accord"` // whose log has the entry
	Anchored *treaty.Anchored `json:"anchored"`
	Entry    []byte           `json:"entry"`
	Proof    string           `json:"proof"` // C2SP tlog-proof
}

func (s *Server) anchor(w http.ResponseWriter, r *http.Request) {
	earlier, err := treaty.ParseHash(r.PathValue("id"))
	if err != nil {
		s.fail(w, http.StatusBadRequest, "%q is not an accord's digest: 64 hexadecimal characters", r.PathValue("id"))
		return
	}
	at, err := s.get(s.key(kindAnchor, earlier[:]))
	if err == nil && len(at) != 8 {
		s.fail(w, http.StatusNotFound, "accord %s is not anchored here: that follows once it has ended, under rules 2",
			earlier.Short())
		return
	}
	var v *AnchorView
	if err == nil {
		v, err = s.anchorView(binary.BigEndian.Uint64(at))
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	s.json(w, http.StatusOK, v)
}

func (s *Server) anchorView(index uint64) (v *AnchorView, err error) {
	v = &AnchorView{Exercise: s.cfg.Net.Accord.Exercise, Accord: s.cfg.Net.Digest}
	if v.Entry, err = s.cfg.Ledger.Entry(index); err != nil {
		return nil, err
	}
	if v.Anchored, _, _, err = treaty.PeekAnchored(v.Entry); err != nil {
		return nil, err
	}
	size, note, _ := s.cfg.Ledger.Cosigned()
	path, err := s.cfg.Ledger.ProveRecord(index, size)
	v.Proof = string(treaty.FormatProof(index, path, note))
	return v, err
}
