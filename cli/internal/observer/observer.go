// Package observer serves the observers' page and API on the reader's computer, from the ledger of one untrusted node.
//
// It reads every entry under a checkpoint that a quorum cosigned, and derives each list, status and file from those
// entries and the founding document. It rejects a ledger that shrinks or forks, and follows the links between accords.
// Routes that it cannot derive, such as events and consultations, are passed on and marked as the node's word.
package observer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"truceline/cli/internal/client"
	"truceline/node/observe"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// Config holds the arguments of New.
type Config struct {
	// Accord is the accord to begin with, and Trusted the one that the user named.
	Accord  Accord
	Trusted treaty.Hash
	// Pinned keeps Accord at the root of the routes, even after a successor has taken over.
	Pinned bool
	// Memory returns the memory of an accord's checkpoints.
	Memory func(Accord) (Memory, error)
}

// Page is an http.Handler with the same routes as a node's public API.
type Page struct {
	chain
	cfg   Config
	first *reading
	mux   *http.ServeMux
}

// New returns a Page, which answers once Run has read the ledger. It fails if the remembered checkpoint belongs to
// another network.
func New(cfg Config) (p *Page, err error) {
	p = &Page{cfg: cfg, mux: http.NewServeMux()}
	if p.first, err = p.read(cfg.Accord); err != nil {
		return nil, err
	}
	p.readings = []*reading{p.first}
	p.routes()
	return p, nil
}

func (p *Page) read(a Accord) (*reading, error) {
	memory, err := p.cfg.Memory(a)
	if err != nil {
		return nil, err
	}
	return newReading(a, memory)
}

// Begin fetches the node's checkpoint, so that a wrong address or an unwritable checkpoint file is reported at
// start-up. It does not return verification failures, which the page shows to the reader.
func (p *Page) Begin(ctx context.Context) error {
	// A 4xx status is not an error: the node has no checkpoint until something is FINAL.
	if err := p.first.ledger.update(ctx); codeOf(err) == 0 && !isInvalid(err) {
		return err
	}
	return nil
}

// current returns the reading that the routes without an accord serve.
func (p *Page) current() *reading {
	if all := p.all(); !p.cfg.Pinned {
		return all[len(all)-1]
	}
	return p.first
}

// A handler serves a route for one accord. It returns an error only if it has not written a response.
type handler func(http.ResponseWriter, *http.Request, *reading) error

// accordKey is the key of a request's context under which the reading of the accord in its path is stored.
type accordKey struct{}

func (p *Page) routes() {
	get := func(path string, h handler) {
		p.mux.HandleFunc("GET "+path, func(w http.ResponseWriter, r *http.Request) {
			of, ok := r.Context().Value(accordKey{}).(*reading)
			if !ok {
				of = p.current()
			}
			if err := h(w, r, of); err != nil {
				_ = answer(w, statusOf(err), map[string]any{"error": err.Error(), "exercise": of.Net.Accord.Exercise})
			}
		})
	}
	p.mux.Handle("GET /", observe.PageFiles())
	p.mux.Handle("GET /web/basemap.json", observe.BaseMap(nil, p.first.Net.Accord))
	p.mux.Handle("GET /web/basemap.pmtiles", observe.Tiles(nil))
	get("/accords/{accord}/", p.underAccord)
	get("/v1/network", p.network)
	get("/v1/verdicts", p.list)
	get("/v1/verdicts.csv", p.save)
	get("/v1/verdicts.geojson", p.save)
	get("/v1/verdicts/{id}", p.withVerdict(serveVerdict))
	get("/v1/verdicts/{id}/entry", p.withVerdict(serveEntry))
	get("/v1/verdicts/{id}/proof", p.withVerdict(p.proof))
	get("/verdict/{id}", p.withVerdict(p.dossier))
	get("/v1/incidents/{id}", p.incident)
	get("/v1/stream", p.stream)
	get("/checkpoint", p.checkpoint)
	get("/v1/checkpoint", p.checkpointView)
	get("/v1/consistency/{older}/{newer}", p.consistency)
	get("/tile/{path...}", p.tile)
	get("/v1/policy", func(w http.ResponseWriter, _ *http.Request, of *reading) error {
		return plain(w, textType, of.Net.Policy())
	})
	get("/v1/accord", func(w http.ResponseWriter, _ *http.Request, of *reading) error {
		return plain(w, "application/yaml", treaty.FormatAccordYAML(of.Net.Accord))
	})
	get("/v1/founding", func(w http.ResponseWriter, _ *http.Request, of *reading) error {
		w.Header().Set("Content-Disposition", `attachment; filename="founding.cbor"`)
		return plain(w, "application/cbor", of.Founding)
	})
	get("/v1/post-quantum/policy", postQuantumPolicy)
	get("/v1/post-quantum/proof/{id}", p.postQuantumProof)
	get("/{$}", verifier)
	get("/verify", verifier)
	for path := range strings.FieldsSeq(`report/ day/ week period month month/ events event/ verdicts allegation
		governments consultation/ inquiry/ id/ preview.png v1/verdicts.atom`) {
		get("/"+path, redirectToNode)
	}
	for _, path := range []string{"/v1/", "/metrics", "/healthz"} {
		get(path, passThrough)
	}
}

// underAccord serves a route for the accord that its path names.
func (p *Page) underAccord(w http.ResponseWriter, r *http.Request, _ *reading) error {
	digest, _ := treaty.ParseHash(r.PathValue("accord"))
	of := p.of(digest)
	if of == nil {
		return errors.New("no verified link leads to this accord, or the node does not provide it")
	}
	r = r.WithContext(context.WithValue(r.Context(), accordKey{}, of))
	http.StripPrefix("/accords/"+r.PathValue("accord"), p.mux).ServeHTTP(w, r)
	return nil
}

// candidates returns the readings in which to look for an id: that of the accord in the path, or else all, newest first.
func (p *Page) candidates(r *http.Request) []*reading {
	if of, ok := r.Context().Value(accordKey{}).(*reading); ok {
		return []*reading{of}
	}
	all := p.all()
	slices.Reverse(all)
	return all
}

// ServeHTTP serves GET and HEAD requests.
func (p *Page) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", observe.PagePolicy)
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-cache")
	p.mux.ServeHTTP(w, r)
}

const (
	binaryType = "application/octet-stream"
	jsonType   = "application/json; charset=utf-8"
	textType   = "text/plain; charset=utf-8"
)

// plain and answer write a response. They return nil, since a write fails only if the client has gone.
func plain(w http.ResponseWriter, kind string, b []byte) error {
	w.Header().Set("Content-Type", kind)
	_, _ = w.Write(b)
	return nil
}

func answer(w http.ResponseWriter, code int, v any) error {
	w.Header().Set("Content-Type", jsonType)
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(v)
	return nil
}

// statusOf returns the HTTP status for an error. It is 502 if the node has failed to answer or to pass verification,
// so that no node can make a verdict seem unknown.
func statusOf(err error) int {
	switch {
	case errors.As(err, new(view.InvalidError)):
		return http.StatusBadRequest
	case errors.As(err, new(view.NotFoundError)):
		return http.StatusNotFound
	case errors.Is(err, errReading):
		return http.StatusServiceUnavailable
	}
	return http.StatusBadGateway
}

// codeOf returns the node's 4xx status in err, or 0 if there is none.
func codeOf(err error) int {
	said, ok := errors.AsType[*client.Status](err)
	if !ok || said.StatusCode < 400 || said.StatusCode >= 500 {
		return 0
	}
	return said.StatusCode
}

// isInvalid reports whether err is a failed verification, as opposed to a failed request.
func isInvalid(err error) bool {
	return errors.Is(err, errFalse) || errors.Is(err, treaty.ErrMalformed) || errors.Is(err, treaty.ErrNotFinal) ||
		errors.Is(err, treaty.ErrWrongAccord) || errors.Is(err, treaty.ErrBadSignature)
}

// errFalse marks a response of the node that contradicts the signed ledger, or the request.
var errFalse = errors.New("verification failed")

// passThrough serves a response of the node that cannot be verified, and marks it so in a header.
func passThrough(w http.ResponseWriter, r *http.Request, of *reading) error {
	w.Header().Set("X-Truceline-Verified", "no: the node's word")
	b, err := of.Client.GetWithRetry(r.Context(), r.URL.RequestURI(), client.MaxAnswer)
	switch code := codeOf(err); {
	case code != 0:
		return answer(w, code, map[string]any{"error": err.Error(), "exercise": of.Net.Accord.Exercise})
	case err != nil:
		return fmt.Errorf("%s: %w", r.URL.Path, err)
	case json.Valid(b):
		return plain(w, jsonType, b)
	}
	return plain(w, textType, b)
}
