// Package observer serves the observers' page on the reader's computer, as a verifying proxy for one node.
//
// Every verdict, entry, tile, checkpoint and proof that it serves is in a ledger that a quorum cosigned. It rejects a
// ledger that shrinks or forks, and takes the accord's texts from the trusted accord. The state of the network,
// barrages, consultations and replies are passed on unverified. A list of verdicts is known to be complete only after
// ReadAll has read the whole ledger.
package observer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	"filippo.io/torchwood"

	"truceline/internal/postquantum"
	"truceline/node/observe"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// Reader fetches a ledger's tiles and checkpoint from a node.
type Reader interface {
	torchwood.TileReader
	// Get fetches path, and returns at most limit bytes. For a status other than 200, the error has a method Code()
	// int.
	Get(ctx context.Context, path string, limit int) ([]byte, error)
}

// Node is the public API of the node behind the proxy.
type Node interface {
	Reader
	// Open opens a stream of server-sent events, which resumes after the event with the id lastEvent.
	Open(ctx context.Context, path, lastEvent string) (io.ReadCloser, error)
}

// Config holds the arguments of New.
type Config struct {
	Net      *treaty.Network
	Founding []byte // the founding document; if nil, the node's copy is fetched, verified and served
	Node     Node
	Address  string // the node's URL, for messages and redirects
	Memory
}

// Report describes the state of verification. The page receives it in the response to GET /v1/network.
type Report struct {
	Node    string      `json:"node"`
	Size    uint64      `json:"size"` // size of the verified ledger; 0 before the first checkpoint
	Signers int         `json:"signers"`
	Nations int         `json:"nations"`
	Signed  treaty.Time `json:"signed,omitzero"`
	// Refused describes the responses that failed verification and were withheld from the reader, oldest first.
	Refused []string `json:"refused,omitempty"`
	Whole   Whole    `json:"whole"`
}

// maxRefused is the number of recent verification failures that a Report lists.
const maxRefused = 20

// maxAnswer is the maximum size of the node's JSON responses. It fits a page of 500 verdicts of about 2 KiB, or a
// network with a 3,000-vertex line.
const maxAnswer = 8 << 20

// Page is the verifying proxy: an http.Handler with the same routes as a node's public API.
type Page struct {
	cfg    Config
	ledger *ledger
	note   postQuantumNote
	mux    *http.ServeMux

	whole reading

	mu      sync.Mutex
	refused []string
}

// New returns a Page. It fails if the remembered checkpoint belongs to another network.
func New(cfg Config) (*Page, error) {
	l, err := newLedger(cfg.Node, cfg.Net.Policy(), cfg.Memory)
	if err != nil {
		return nil, err
	}
	p := &Page{cfg: cfg, ledger: l, mux: http.NewServeMux()}
	p.note.keys, _ = postquantum.NewLog(cfg.Net) // nil under an accord with too few keys
	p.routes()
	return p, nil
}

// Begin fetches the node's checkpoint, so that a wrong address or an unwritable checkpoint file is reported at
// start-up. It does not return verification failures, which the page shows to the reader.
func (p *Page) Begin(ctx context.Context) error {
	// A 4xx status is not an error: the node has no checkpoint until something is FINAL.
	if err := p.ledger.update(ctx); codeOf(err) == 0 && !isInvalid(err) {
		return err
	}
	return nil
}

func (p *Page) routes() {
	m := p.mux
	m.Handle("GET /", observe.PageFiles())
	m.Handle("GET /web/basemap.json", observe.BaseMap(nil, p.cfg.Net.Accord))
	m.Handle("GET /web/basemap.pmtiles", observe.Tiles(nil))
	m.HandleFunc("GET /v1/network", p.network)
	m.HandleFunc("GET /v1/verdicts", p.list)
	m.HandleFunc("GET /v1/verdicts/{id}", p.verdict)
	m.HandleFunc("GET /v1/verdicts/{id}/entry", p.entry)
	m.HandleFunc("GET /v1/verdicts/{id}/proof", p.proof)
	m.HandleFunc("GET /v1/incidents/{id}", p.incident)
	m.HandleFunc("GET /v1/stream", p.stream)
	m.HandleFunc("GET /checkpoint", p.checkpoint)
	m.HandleFunc("GET /v1/checkpoint", p.checkpointView)
	m.HandleFunc("GET /v1/consistency/{older}/{newer}", p.consistency)
	m.HandleFunc("GET /tile/{path...}", p.tile)
	m.HandleFunc("GET /v1/policy", func(w http.ResponseWriter, _ *http.Request) {
		plain(w, "text/plain; charset=utf-8", p.cfg.Net.Policy())
	})
	m.HandleFunc("GET /v1/accord", func(w http.ResponseWriter, _ *http.Request) {
		plain(w, "application/yaml", treaty.FormatAccordYAML(p.cfg.Net.Accord))
	})
	m.HandleFunc("GET /v1/post-quantum/policy", p.postQuantumPolicy)
	m.HandleFunc("GET /v1/post-quantum/proof/{id}", p.postQuantumProof)
	m.HandleFunc("GET /v1/founding", p.founding)
	m.HandleFunc("GET /v1/verdicts.csv", p.save)
	m.HandleFunc("GET /v1/verdicts.geojson", p.save)
	m.HandleFunc("GET /verdict/{id}", p.dossier)
	m.HandleFunc("GET /v1/verdicts.atom", p.redirectToNode)
	m.HandleFunc("GET /{$}", p.verifier)
	m.HandleFunc("GET /verify", p.verifier)
	for path := range strings.FieldsSeq(`report/ day/ month month/ events event/ verdicts allegation governments
		consultation/ inquiry/ id/ accords/ preview.png`) {
		m.HandleFunc("GET /"+path, p.redirectToNode)
	}
	for _, path := range []string{"/v1/", "/metrics", "/healthz"} {
		m.HandleFunc("GET "+path, p.passThrough)
	}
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

func plain(w http.ResponseWriter, kind string, b []byte) {
	w.Header().Set("Content-Type", kind)
	_, _ = w.Write(b)
}

func answer(w http.ResponseWriter, code int, v any) {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(v)
}

// fail sends an error response. It passes on the node's 4xx status, and uses 502 if the node is unreachable or its
// response fails verification.
func (p *Page) fail(w http.ResponseWriter, err error) {
	answer(w, cmp.Or(codeOf(err), http.StatusBadGateway),
		map[string]any{"error": err.Error(), "exercise": p.cfg.Net.Accord.Exercise})
}

// codeOf returns the node's 4xx status in err, or 0 if there is none.
func codeOf(err error) int {
	said, ok := errors.AsType[interface {
		error
		Code() int
	}](err)
	if !ok || said.Code() < 400 || said.Code() >= 500 {
		return 0
	}
	return said.Code()
}

// refuse prefixes err with `what`, which names the thing that was being verified. If err is a verification failure,
// refuse also records the error for the Report.
func (p *Page) refuse(what string, err error) error {
	err = fmt.Errorf("%s: %w", what, err)
	if !isInvalid(err) {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if text := err.Error(); !slices.Contains(p.refused, text) {
		p.refused = append(p.refused, text)
		p.refused = p.refused[max(0, len(p.refused)-maxRefused):]
	}
	return err
}

// isInvalid reports whether err is a failed verification, as opposed to a failed request.
func isInvalid(err error) bool {
	return errors.Is(err, errFalse) || errors.Is(err, treaty.ErrMalformed) || errors.Is(err, treaty.ErrNotFinal) ||
		errors.Is(err, treaty.ErrWrongAccord) ||
		errors.Is(err, treaty.ErrBadSignature)
}

// errFalse marks a response of the node that contradicts the signed ledger, or the request.
var errFalse = errors.New("verification failed")

// ask fetches path from the node, and decodes the JSON response into v.
func (p *Page) ask(r *http.Request, path string, v any) error {
	b, err := p.cfg.Node.Get(r.Context(), path, maxAnswer)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%s answered %s with a response that this version cannot read: %w", p.cfg.Address, path, err)
	}
	return nil
}

// network serves the node's description of the network. Every field that the accord defines is overwritten with the
// value from the trusted accord.
func (p *Page) network(w http.ResponseWriter, r *http.Request) {
	var v struct {
		view.Network
		Checked *Report `json:"checked"`
	}
	if err := p.ask(r, "/v1/network", &v.Network); err != nil {
		p.fail(w, err)
		return
	}
	net, a := p.cfg.Net, p.cfg.Net.Accord
	if v.Accord != net.Digest {
		p.fail(w, p.refuse("the network",
			fmt.Errorf("%w: the node belongs to accord %s, not to %s", errFalse, v.Accord.Short(), net.Digest.Short())))
		return
	}
	v.Name, v.Origin, v.Exercise, v.Epoch, v.N, v.F, v.Quorum = a.Name, net.Origin(), a.Exercise, a.Epoch, net.N, net.F,
		net.Q
	v.Parties, v.Lines, v.Zones, v.Clauses, v.Stretches = a.Parties, a.Lines, a.Zones, a.Clauses, a.Stretches
	v.Translations = a.Translations
	said := v.Members
	v.Members = nil
	for _, g := range net.Members() {
		m := view.Member{}
		if i := slices.IndexFunc(said, func(m view.Member) bool { return m.Nation == g.Nation }); i >= 0 {
			m = said[i]
		}
		m.Nation, m.Name = g.Nation, g.Name
		v.Members = append(v.Members, m)
	}
	if err := p.ledger.update(r.Context()); err != nil {
		_ = p.refuse("the ledger", err)
	}
	v.Checked = p.Report()
	answer(w, http.StatusOK, v)
}

// Report returns the current state of verification.
func (p *Page) Report() *Report {
	size, signers, signed := p.ledger.state()
	p.whole.mu.Lock()
	whole := p.whole.progress
	p.whole.mu.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	return &Report{
		Node: p.cfg.Address, Size: size, Signers: signers, Nations: p.cfg.Net.N, Signed: signed,
		Refused: slices.Clone(p.refused), Whole: whole,
	}
}

func (p *Page) founding(w http.ResponseWriter, r *http.Request) {
	b := p.cfg.Founding
	if b == nil {
		var err error
		if b, err = p.cfg.Node.Get(r.Context(), "/v1/founding", treaty.MaxFounding); err != nil {
			p.fail(w, err)
			return
		}
		net, err := treaty.VerifyFounding(b)
		if err == nil && net.Digest != p.cfg.Net.Digest {
			err = fmt.Errorf("%w: it is of accord %s", errFalse, net.Digest.Short())
		}
		if err != nil {
			p.fail(w, p.refuse("the founding document", err))
			return
		}
	}
	w.Header().Set("Content-Disposition", `attachment; filename="founding.cbor"`)
	plain(w, "application/cbor", b)
}

// passThrough serves a response of the node that cannot be verified, and marks it so in a header.
func (p *Page) passThrough(w http.ResponseWriter, r *http.Request) {
	b, err := p.cfg.Node.Get(r.Context(), r.URL.RequestURI(), maxAnswer)
	if err != nil {
		p.fail(w, err)
		return
	}
	kind := "application/json; charset=utf-8"
	if !json.Valid(b) {
		kind = "text/plain; charset=utf-8"
	}
	w.Header().Set("X-Truceline-Verified", "no: the node's word")
	plain(w, kind, b)
}
