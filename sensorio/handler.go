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
	// MaxBodyLines bounds the lines of one POST to the capacity of an empty queue.
	MaxBodyLines = defaultQueueMessages
	// maxReportedProblems bounds the length of Answer.Problems.
	maxReportedProblems = 100
)

// PushID is the reserved id of the source that receives POST /v1/detections on a node's operator listener.
const PushID = "http"

// PushSource returns the configuration of a source whose detections are posted over HTTP to [Intake.Handler]. Such a
// source verifies no sensor signatures, so its detections get at most the trust level TrustChannel.
func PushSource(id string) SourceConfig {
	return SourceConfig{ID: id, Decoder: NDJSON{}, Trust: treaty.TrustChannel}
}

// Answer is the JSON response to a POST of detection lines.
type Answer struct {
	// Lines is the number of lines that were stored durably.
	Lines int `json:"lines"`
	// Accepted counts the lines that decode and pass the intake's checks. It includes duplicates, which are dropped
	// later.
	Accepted int `json:"accepted"`
	// DeadLetters counts the lines that were not accepted. They must be corrected and resent.
	DeadLetters int `json:"dead_letters"`
	// Late counts the accepted lines that arrived so long after their measurement that they have reduced weight as
	// evidence, or none.
	Late     int        `json:"late,omitempty"`
	Problems []LineFate `json:"problems,omitempty"` // describes the first 100 dead letters
	// LetIn is a suggested entry for node.yaml that would admit the sender, if the sender is unidentified.
	LetIn string `json:"let_in,omitempty"`
	Error string `json:"error,omitempty"` // why the request failed
}

// A LineFate gives the reason why one posted line became a dead letter.
type LineFate struct {
	Line   int    `json:"line"` // 1-based
	Reason string `json:"reason"`
}

// Handler returns a handler that accepts detections as NDJSON lines by POST for the source with the given id. That
// source's SourceConfig.Source must be nil. The handler answers 200 only when every line is synced to the raw log, 503
// with Retry-After when the queue is full, and 413 when the body exceeds MaxBody or MaxBodyLines. Serve it only on the
// operator's listener, never on the public one.
func (in *Intake) Handler(id string) (http.Handler, error) {
	for _, p := range in.inputs {
		if _, lines := p.cfg.Decoder.(NDJSON); p.cfg.ID == id && p.cfg.Source == nil && lines {
			return &handler{in, p}, nil
		}
	}
	return nil, fmt.Errorf("intake: no source %q to push lines to: configure PushSource(%q)", id, id)
}

// SourceOf returns the id of the NDJSON push source that accepts the request's credential, or "" if none does.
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

// take queues all lines or none, waits until they are durable, and writes the response.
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
			return // the client has gone; the queued lines are still stored
		}
	}
	a := Answer{Lines: len(lines)}
	var unidentifiedRaws []Raw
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
			unidentifiedRaws = append(unidentifiedRaws, items[i].raw)
		}
		if len(a.Problems) < maxReportedProblems {
			a.Problems = append(a.Problems, LineFate{numbers[i], err.Error()})
		}
	}
	a.LetIn = suggestEntry(unidentifiedRaws)
	answer(w, http.StatusOK, a)
}

// splitLines returns up to `most` non-empty lines of the body, with their 1-based line numbers.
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
