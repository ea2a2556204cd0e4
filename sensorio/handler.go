package sensorio

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"

	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

const (
	// MaxBody bounds one POST: 1,000 lines of 4 KiB.
	MaxBody = 4 << 20
	// MaxBodyLines bounds its lines: what an empty queue takes.
	MaxBodyLines = defaultQueueMessages
	// maxTold bounds the lines that an answer explains.
	maxTold = 100
)

// PushID is the source that POST /v1/detections on a node's operator listener feeds. No other may have its name.
const PushID = "http"

// PushSource is the configuration of a source that Handler serves. Nobody verifies signatures there.
func PushSource(id string) SourceConfig {
	return SourceConfig{ID: id, Decoder: NDJSON{}, Trust: treaty.TrustChannel}
}

// Answer is what a POST of lines gets back, as JSON.
type Answer struct {
	// Lines were kept: they survive a power cut. Of them, Accepted decode and pass policy (one that came before is
	// dropped later all the same), DeadLetters do not: repair them and send them again.
	Lines       int `json:"lines"`
	Accepted    int `json:"accepted"`
	DeadLetters int `json:"dead_letters"`
	// Late are those of the accepted that hold something measured so long ago that it counts for less, or for nothing.
	Late     int        `json:"late,omitempty"`
	Problems []LineFate `json:"problems,omitempty"` // of the first 100 dead letters
	// LetIn is the entry for node.yaml that would let the sender in, where nobody knows who he is.
	LetIn string `json:"let_in,omitempty"`
	Error string `json:"error,omitempty"` // why nothing was kept
}

// LineFate is what is wrong with one line.
type LineFate struct {
	Line   int    `json:"line"` // from 1
	Reason string `json:"reason"`
}

// Handler takes canonical NDJSON lines by POST for the source id, which must be configured without a Source. It answers
// 200 only when every line is in the raw log, synced; 503 with Retry-After when the queue is full; 413 when the body is
// over MaxBody or MaxBodyLines. It belongs on the operator's listener, never on the public one.
func (in *Intake) Handler(id string) (http.Handler, error) {
	for _, p := range in.inputs {
		if _, lines := p.cfg.Decoder.(NDJSON); p.cfg.ID == id && p.cfg.Source == nil && lines {
			return &handler{in, p}, nil
		}
	}
	return nil, fmt.Errorf("intake: no source %q to push lines to: configure PushSource(%q)", id, id)
}

// SourceOf is the source of lines whose credential a request brings; "": it is none's.
func (in *Intake) SourceOf(r *http.Request) string {
	for _, p := range in.inputs {
		if _, lines := p.cfg.Decoder.(NDJSON); lines && p.cfg.Source == nil && p.cfg.Authenticate != nil {
			if _, err := p.cfg.Authenticate(r); err == nil {
				return p.cfg.ID
			}
		}
	}
	return ""
}

type handler struct {
	in *Intake
	p  *input
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		answer(w, http.StatusMethodNotAllowed, Answer{Error: "use POST"})
		return
	}
	peer, err := h.in.authenticate(h.p, r)
	if err != nil {
		w.Header().Set("WWW-Authenticate", "Bearer")
		answer(w, http.StatusUnauthorized, Answer{Error: err.Error()})
		return
	}
	if t := r.Header.Get("Content-Type"); t != "" {
		if m, _, err := mime.ParseMediaType(t); err != nil || m != MediaNDJSON && m != "application/json" && m != "text/plain" {
			answer(w, http.StatusUnsupportedMediaType,
				Answer{Error: "send " + MediaNDJSON + ": one detection per line"})
			return
		}
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxBody))
	if err != nil {
		var big *http.MaxBytesError
		if errors.As(err, &big) {
			answer(w, http.StatusRequestEntityTooLarge,
				Answer{Error: fmt.Sprintf("a body has at most %d bytes: send several", MaxBody)})
			return
		}
		answer(w, http.StatusBadRequest,
			Answer{Error: "the body did not arrive whole; nothing was kept, send it again"})
		return
	}
	most := min(MaxBodyLines, h.p.cfg.QueueMessages)
	lines, numbers := splitLines(body, most+1)
	switch {
	case len(lines) == 0:
		answer(w, http.StatusBadRequest, Answer{Error: "no lines"})
		return
	case len(lines) > most:
		answer(w, http.StatusRequestEntityTooLarge,
			Answer{Error: fmt.Sprintf("a body has at most %d lines: send several", most)})
		return
	}
	h.take(w, r, peer, lines, numbers)
}

// take queues all lines or none, waits until they are kept, and answers.
func (h *handler) take(w http.ResponseWriter, r *http.Request, peer string, lines [][]byte, numbers []int) {
	kept := make(chan error, len(lines))
	items := make([]queued, len(lines))
	for i, line := range lines {
		raw := Raw{Peer: peer, MediaType: MediaNDJSON, Bytes: line}
		items[i] = queued{h.in.stamp(h.p, raw), func(_ context.Context, err error) error { kept <- err; return nil }}
	}
	if !h.p.queue.offer(items...) {
		w.Header().Set("Retry-After", "1")
		answer(w, http.StatusServiceUnavailable,
			Answer{Error: "the queue is full, or the node is stopping; nothing was kept, send it again"})
		return
	}
	h.in.metrics.inflight.WithLabelValues(h.p.cfg.ID).Set(float64(h.p.queue.len()))
	for range items {
		select {
		case err := <-kept:
			if err != nil {
				w.Header().Set("Retry-After", "5")
				answer(w, http.StatusServiceUnavailable,
					Answer{Error: "not kept: " + err.Error() + "; send all of it again; " +
						"stored lines are not duplicated"})
				return
			}
		case <-r.Context().Done():
			return // nobody listens any more; what was queued is kept all the same
		}
	}
	a := Answer{Lines: len(lines)}
	var strange []Raw
	for i := range items {
		ds, err := h.in.admit(&h.p.cfg, items[i].raw, false)
		if err == nil {
			a.Accepted++
			if slices.ContainsFunc(ds, func(d treaty.Detection) bool { return lateBy(&d, items[i].raw.Recv) > 0 }) {
				a.Late++
			}
			continue
		}
		a.DeadLetters++
		if errors.Is(err, ErrUnidentified) {
			strange = append(strange, items[i].raw)
		}
		if len(a.Problems) < maxTold {
			a.Problems = append(a.Problems, LineFate{numbers[i], err.Error()})
		}
	}
	a.LetIn = letIn(strange)
	answer(w, http.StatusOK, a)
}

// splitLines returns the first most lines that are not empty, and their numbers from 1.
func splitLines(body []byte, most int) (lines [][]byte, numbers []int) {
	n := 0
	for line := range bytes.Lines(body) {
		if len(lines) == most {
			break
		}
		n++
		line = bytes.TrimRight(line, "\r\n")
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		lines = append(lines, line[:min(len(line), ndjson.MaxLine+1)])
		numbers = append(numbers, n)
	}
	return lines, numbers
}

func answer(w http.ResponseWriter, status int, a Answer) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(a) // the client may be gone
}
