package mirror

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"truceline/publish/view"
)

// API returns the routes of a node whose accord in force is the newest that is copied. It is for a caller that has
// checked the result of Sync.
func (m *Mirror) API() http.Handler { return m.chain.Handler(m.state().newestCopied().server) }

// problemHeader is sent with every answer that may be out of date, and says why.
const problemHeader = "X-Truceline-Problem"

// progressPaths matches what the verifying page needs to show progress and faults.
var progressPaths = regexp.MustCompile(`^(/accords/\w+)?(/verify$|/v1/network$|/openapi\.yaml$|/web/)`)

// ServeHTTP serves the site and the API while Run updates the copies. The shown accord is at the root.
func (m *Mirror) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !m.open.TryRLock() {
		panic(http.ErrAbortHandler)
	}
	defer m.open.RUnlock()
	var changed chan struct{}
	m.locked(func() { changed = m.changed })
	s := m.state()
	shown, problem := s.list[s.shownAt], errors.Join(s.faults()...)
	if problem != nil {
		w.Header().Set(problemHeader, problem.Error())
	}
	switch {
	case m.Corrupt() != nil:
		refuse(w, http.StatusInternalServerError, m.Corrupt(), shown)
	case s.isComplete() || progressPaths.MatchString(r.URL.Path):
		if r.URL.Path == "/v1/stream" { // as on a node, a client connects again to get the next accord's verdicts
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			go func() {
				select {
				case <-changed:
					cancel()
				case <-ctx.Done():
				}
			}()
			r = r.WithContext(ctx)
		}
		m.chain.Handler(shown.server).ServeHTTP(w, r)
	case strings.Contains(r.Header.Get("Accept"), "text/html"):
		http.Redirect(w, r, "/verify?"+r.URL.RawQuery, http.StatusFound)
	case problem != nil: // never 404, or a node could make a verdict seem unknown
		refuse(w, http.StatusBadGateway, problem, shown)
	default:
		refuse(w, http.StatusServiceUnavailable, errors.New("still reading the ledger"), shown)
	}
}

func refuse(w http.ResponseWriter, status int, err error, l logState) {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{"error": err.Error(), "exercise": l.Net.Accord.Exercise})
}

// isComplete reports whether the shown log is copied, with all later logs, which can supersede its verdicts.
func (s state) isComplete() bool {
	return s.settled && s.missingLater() == nil &&
		!slices.ContainsFunc(s.list[s.shownAt:], func(l logState) bool { return !l.copied })
}

// describe returns the answer to /v1/network. The state of the nodes is unsigned, and therefore left out.
func (m *Mirror) describe(of *log) view.Network {
	s, v := m.state(), view.DescribeLog(of.Net, of.saved)
	l := s.list[slices.IndexFunc(s.list, func(l logState) bool { return l.log == of })]
	c := &view.Checked{
		Node: m.cfg.Address, Nations: l.Net.N, Trusted: m.cfg.Named.Net.Digest, Founded: l.Net.Accord.Founded,
		Follows: l.Net.Accord.Follows, Successor: l.successor, Ended: l.hasEnded(),
	}
	m.locked(func() { c.Whole.Read, c.Whole.Of = m.read, m.total })
	if checkpoint, err := view.NewProver(l.server.Index).Checkpoint(); err == nil && l.copied {
		c.Size, c.Signers, c.Signed = checkpoint.Size, len(checkpoint.Signers), l.signed
	}
	if s.isComplete() {
		c.Whole.Until, c.Whole.Size = l.asOf(), l.server.Index.Indexed()
	}
	for _, each := range s.list {
		c.Revision += uint64(each.verdicts()) + each.server.Index.SourcesRevision()
	}
	for _, err := range s.faults() {
		if errors.Is(err, errFalse) || errors.Is(err, errWithheld) {
			c.Refused = append(c.Refused, err.Error())
		} else if c.Problem == "" {
			c.Problem = err.Error()
		}
	}
	v.Checked = c
	return v
}
