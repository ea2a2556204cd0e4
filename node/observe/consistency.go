package observe

import (
	"errors"
	"net/http"
	"strconv"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

// consistency shows how this node's ledger of one cosigned size begins with that of a smaller one: what tells two
// checkpoints of two sizes that conflict from two that do not (treaty.CheckFork). Nobody needs to believe it.
func (s *Server) consistency(w http.ResponseWriter, r *http.Request) {
	var sizes [2]uint64
	for i, name := range []string{"older", "newer"} {
		n, err := strconv.ParseUint(r.PathValue(name), 10, 62)
		if err != nil || n == 0 || r.PathValue(name) != strconv.FormatUint(n, 10) {
			s.fail(w, http.StatusBadRequest, "%s is not a size of a ledger: want a decimal number above 0", name)
			return
		}
		sizes[i] = n
	}
	if sizes[0] >= sizes[1] {
		s.fail(w, http.StatusBadRequest, "the older size comes first, and is the smaller one")
		return
	}
	p, err := s.cfg.Ledger.ProveTree(sizes[0], sizes[1])
	var root treaty.Hash
	if err == nil {
		root, err = s.cfg.Ledger.RootAt(sizes[0])
	}
	switch {
	case errors.Is(err, ledger.ErrNotFinal):
		s.fail(w, http.StatusNotFound, "size %d is not final here (yet)", sizes[1])
	case err != nil:
		s.internal(w, err)
	default:
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		s.plain(w, "text/plain; charset=utf-8", treaty.FormatConsistency(root, p))
	}
}
