// Package liar gives tests a proxy that changes the answers of an honest node, at random or as a test prescribes.
package liar

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Marker is part of every text that the proxy invents.
const Marker = "FORGED"

// Seeds returns the seeds that a generated test plays: 1 to `sample`, unless TRUCELINE_LIES is FIRST-LAST.
func Seeds(sample uint64) (first, last uint64) {
	if _, err := fmt.Sscanf(os.Getenv("TRUCELINE_LIES"), "%d-%d", &first, &last); err != nil {
		return 1, sample
	}
	return first, last
}

// Answer is an HTTP response.
type Answer struct {
	Code int
	Body []byte
}

// A Lie changes the answer to a request's path and query.
type Lie func(uri string, honest Answer) Answer

// A Proxy serves a node's answers, changed by its current Lie. It is safe for concurrent use.
type Proxy struct {
	Node http.Handler

	mu    sync.Mutex
	lie   Lie
	told  bool
	asked map[string]bool // since the last call of Asked
	stock stock
}

func (p *Proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	uri, honest := r.URL.RequestURI(), httptest.NewRecorder()
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	if strings.HasSuffix(r.URL.Path, "/v1/stream") {
		cancel() // so that the answer ends
	}
	r = r.Clone(ctx)
	r.Header.Del("Accept-Encoding")
	p.Node.ServeHTTP(honest, r)
	a := p.change(uri, Answer{honest.Code, honest.Body.Bytes()})
	w.Header().Set("Content-Type", honest.Header().Get("Content-Type"))
	w.Header().Set("Access-Control-Allow-Origin", "*")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(a.Code)
	_, _ = w.Write(a.Body)
}

func (p *Proxy) change(uri string, honest Answer) Answer {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lie == nil {
		if p.asked == nil {
			p.asked = map[string]bool{}
		}
		p.asked[uri] = true
		p.stock.add(uri, honest)
		return honest
	}
	a := p.lie(uri, Answer{honest.Code, bytes.Clone(honest.Body)})
	p.told = p.told || a.Code != honest.Code || !bytes.Equal(a.Body, honest.Body)
	return a
}

// Tell sets the lie. With nil the proxy is honest, and keeps the answers as material for Random.
func (p *Proxy) Tell(lie Lie) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lie, p.told = lie, false
}

// Told reports whether the current lie has changed an answer.
func (p *Proxy) Told() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.told
}

// Asked returns and forgets the requests that were answered honestly.
func (p *Proxy) Asked() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	defer clear(p.asked)
	return slices.Sorted(maps.Keys(p.asked))
}

// Random returns a lie about one to three of the given requests, and names them. It drops, adds, repeats, reorders or
// replaces keys, items, lines or bytes, or a whole answer. Replacements come from the honest answers that the proxy has
// seen, so a test should first show it earlier states of the node. The lie depends only on these and the seed.
func (p *Proxy) Random(seed uint64, requests []string) (lie Lie, about []string) {
	r := rand.New(rand.NewPCG(seed, 0))
	for range 1 + r.IntN(4)/2 + r.IntN(4)/3 {
		about = append(about, pick(r, requests))
	}
	return func(uri string, a Answer) Answer {
		for i, chosen := range about {
			if chosen == uri {
				a = forger{rand.New(rand.NewPCG(seed, uint64(i+1))), &p.stock}.answer(uri, a)
			}
		}
		return a
	}, about
}

var variable = regexp.MustCompile(`^/accords/\w+|\?.*|[0-9a-f]{64}|\b\d+`)

// route returns a request without its accord, query, ids and numbers.
func route(uri string) string { return variable.ReplaceAllString(uri, "") }

// stock holds honest answers, and their parts.
type stock struct {
	seen    map[string]bool
	answers map[string][]Answer // by route
	values  map[string][]string // JSON texts, by the key under which they stood
}

func (s *stock) add(uri string, a Answer) {
	name := strconv.Itoa(a.Code) + route(uri) + string(a.Body)
	if s.seen == nil {
		s.seen, s.answers, s.values = map[string]bool{}, map[string][]Answer{}, map[string][]string{}
	}
	if s.seen[name] {
		return
	}
	// The lists are sorted, because concurrent requests arrive in any order.
	s.seen[name], s.answers[route(uri)] = true, append(s.answers[route(uri)], a)
	slices.SortFunc(s.answers[route(uri)], func(a, b Answer) int { return bytes.Compare(a.Body, b.Body) })
	for _, at := range placesIn(decode(a.Body)) {
		text := string(encode(at.get()))
		if i, found := slices.BinarySearch(s.values[at.key], text); !found {
			s.values[at.key] = slices.Insert(s.values[at.key], i, text)
		}
	}
}
