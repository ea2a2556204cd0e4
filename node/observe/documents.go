package observe

import (
	"errors"
	"net/http"
	"strings"

	"filippo.io/torchwood"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

func (s *Server) openapi(w http.ResponseWriter, _ *http.Request) {
	b, err := files.ReadFile("openapi.yaml")
	if err != nil {
		s.internal(w, err)
		return
	}
	s.plain(w, "application/yaml", b)
}

func (s *Server) policy(w http.ResponseWriter, r *http.Request) {
	if !unchanged(w, r, s.cfg.Net.Digest.Short()) {
		s.plain(w, "text/plain; charset=utf-8", s.policyText)
	}
}

func (s *Server) accord(w http.ResponseWriter, r *http.Request) {
	if !unchanged(w, r, s.cfg.Net.Digest.Short()) {
		s.plain(w, "application/yaml", s.accordYAML)
	}
}

func (s *Server) founding(w http.ResponseWriter, r *http.Request) {
	switch {
	case s.cfg.Founding == nil:
		s.fail(w, http.StatusNotFound,
			"this node was started without a founding document's file; /v1/accord has the accord without its signatures")
	case !unchanged(w, r, s.cfg.Net.Digest.Short()):
		w.Header().Set("Content-Disposition", `attachment; filename="founding.cbor"`)
		s.plain(w, "application/cbor", s.cfg.Founding)
	}
}

func (s *Server) network(w http.ResponseWriter, _ *http.Request) {
	b, _, err := s.net.get(s.networkView)
	if err != nil {
		s.internal(w, err)
		return
	}
	s.rawJSON(w, http.StatusOK, b)
}

// checkpoint is C2SP tlog-tiles: the cosigned checkpoint, verbatim.
func (s *Server) checkpoint(w http.ResponseWriter, r *http.Request) {
	_, note, ok := s.cfg.Ledger.Cosigned()
	if !ok {
		s.fail(w, http.StatusNotFound, "nothing is final yet")
		return
	}
	if !unchanged(w, r, treaty.HashOf(note).Short()) {
		s.plain(w, "text/plain; charset=utf-8", note)
	}
}

func (s *Server) checkpointView(w http.ResponseWriter, _ *http.Request) {
	size, note, ok := s.cfg.Ledger.Cosigned()
	if !ok {
		s.fail(w, http.StatusNotFound, "nothing is final yet")
		return
	}
	root, err := s.cfg.Ledger.RootAt(size)
	if err != nil {
		s.internal(w, err)
		return
	}
	v := CheckpointView{
		Origin: s.cfg.Net.Origin(), Exercise: s.cfg.Net.Accord.Exercise, Size: size, Root: root,
		Note:    string(note),
		Signers: []treaty.Nation{},
	}
	for _, k := range s.cfg.Net.Nations() {
		if strings.Contains(string(note), "\u2014 "+s.cfg.Net.CosignerName(k)+" ") {
			v.Signers = append(v.Signers, k)
		}
	}
	v.Missing = s.cfg.Net.Missing(v.Signers)
	s.json(w, http.StatusOK, v)
}

// tile is C2SP tlog-tiles: hash tiles and entry bundles, immutable.
func (s *Server) tile(w http.ResponseWriter, r *http.Request) {
	path := "tile/" + r.PathValue("path")
	t, err := torchwood.ParseTilePath(path)
	if err != nil {
		s.fail(w, http.StatusNotFound, "no such tile: paths are those of c2sp.org/tlog-tiles")
		return
	}
	var b []byte
	if t.L == -1 {
		b, err = s.cfg.Ledger.EntryTile(t)
	} else {
		b, err = s.cfg.Ledger.Tile(t)
	}
	switch {
	case errors.Is(err, ledger.ErrNotFinal), errors.Is(err, ledger.ErrNotFound):
		w.Header().Set("Cache-Control", "no-store") // it may come
		s.fail(w, http.StatusNotFound, "this tile is not final here (yet)")
		return
	case err != nil:
		s.internal(w, err)
		return
	}
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	s.plain(w, "application/octet-stream", b)
}
