// Package observer serves the observers' page on the reader's computer, as a verifying proxy for one node.
//
// Every verdict, entry, tile, checkpoint and proof that it serves is in a ledger that a quorum cosigned. That ledger
// never shrinks or forks, and the accord's texts come from the accord. The state of the network, barrages,
// consultations and replies are passed on unverified. A list is known to be complete only after ReadAll.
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

// Reader is what a ledger is read from.
type Reader interface {
	torchwood.TileReader
	// Get reads an answer of at most limit bytes. An error with a method Code() int is an answer other than 200.
	Get(ctx context.Context, path string, limit int) ([]byte, error)
}

// Node is the public API of the node that is asked.
type Node interface {
	Reader
	// Open reads an answer that does not end, from after the event with an id.
	Open(ctx context.Context, path, lastEvent string) (io.ReadCloser, error)
}

// Config is what a page needs.
type Config struct {
	Net      *treaty.Network
	Founding []byte // the founding document; nil: the node's, if it is of this accord
	Node     Node
	Address  string // the node's, for people
	Memory
}

// Report is what was verified, for the page: it comes with GET /v1/network.
type Report struct {
	Node    string      `json:"node"`
	Size    uint64      `json:"size"` // of the ledger, as far as it was verified; 0: nothing yet
	Signers int         `json:"signers"`
	Nations int         `json:"nations"`
	Signed  treaty.Time `json:"signed,omitzero"`
	// Refused says what did not hold and was not passed on, the latest last.
	Refused []string `json:"refused,omitempty"`
	Whole   Whole    `json:"whole"`
}

// maxRefused is how many of them are told.
const maxRefused = 20

// maxAnswer bounds a JSON answer of the node: a page of 500 verdicts of about 2 KiB, or a network with a 3,000-vertex
// line.
const maxAnswer = 8 << 20

// Page answers the routes of a node.
type Page struct {
	cfg    Config
	ledger *ledger
	note   postQuantumNote
	mux    *http.ServeMux

	whole reading

	mu      sync.Mutex
	refused []string
}

// New makes a page. It fails if the checkpoint that was seen is of another network.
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

// Begin asks the node for its ledger, so that a wrong address or a checkpoint that cannot be kept is known at once.
// What does not hold the page tells.
func (p *Page) Begin(ctx context.Context) error {
	// without anything FINAL there is no checkpoint yet
	if err := p.ledger.update(ctx); codeOf(err) == 0 && !lied(err) {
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
	m.HandleFunc("GET /v1/verdicts.atom", p.elsewhere)
	m.HandleFunc("GET /{$}", p.verifier)
	m.HandleFunc("GET /verify", p.verifier)
	for path := range strings.FieldsSeq(`report/ day/ month month/ events event/ verdicts allegation governments
		consultation/ inquiry/ id/ accords/ preview.png`) {
		m.HandleFunc("GET /"+path, p.elsewhere)
	}
	for _, path := range []string{"/v1/", "/metrics", "/healthz"} {
		m.HandleFunc("GET "+path, p.word)
	}
}

// ServeHTTP answers GET and HEAD.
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

// fail answers what the node said to a request that was at fault, and 502 when the node cannot be asked or proves
// nothing.
func (p *Page) fail(w http.ResponseWriter, err error) {
	answer(w, cmp.Or(codeOf(err), http.StatusBadGateway),
		map[string]any{"error": err.Error(), "exercise": p.cfg.Net.Accord.Exercise})
}

// codeOf is the status by which a node said that the request was at fault; 0: it did not.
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

// refuse remembers what did not hold.
func (p *Page) refuse(what string, err error) error {
	err = fmt.Errorf("%s: %w", what, err)
	if !lied(err) {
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

// lied tells an answer that does not hold from none at all.
func lied(err error) bool {
	return errors.Is(err, errFalse) || errors.Is(err, treaty.ErrMalformed) || errors.Is(err, treaty.ErrNotFinal) ||
		errors.Is(err, treaty.ErrWrongAccord) ||
		errors.Is(err, treaty.ErrBadSignature)
}

// errFalse: what the node shows is not in the ledger that the nations signed, or not what it is said to be.
var errFalse = errors.New("verification failed")

// ask reads a JSON answer.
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

// network has the accord's words from the accord, and the rest from the node.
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

// Report says what was verified so far.
func (p *Page) Report() *Report {
	size, signers, signed := p.ledger.state()
	p.whole.mu.Lock()
	whole := p.whole.said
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

// word passes on what only the node can say.
func (p *Page) word(w http.ResponseWriter, r *http.Request) {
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
