package observe

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"time"

	"truceline/internal/httplimit"
	"truceline/internal/words"
	"truceline/treaty"
)

// verdictFile is a form that the list of verdicts can be saved in. Each writes into a buffer; first says whether a
// verdict is the first.
type verdictFile struct {
	kind       string // media type
	begin, end func(b *bytes.Buffer, in *words.Words)
	add        func(b *bytes.Buffer, in *words.Words, v *VerdictView, first bool) error
}

// perWrite is how many verdicts are made at once. Others get their turn between.
const perWrite = 100

// save answers with all verdicts that a filter takes, newest first, and none is left out unless a limit is asked for.
// It writes them as it makes them, like a stream, and counts as one. When something fails on the way the connection is
// cut, so that nobody takes a part for the whole.
func (s *Server) save(f verdictFile) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ask, ok := s.listAsked(w, r, 1<<62, 1<<62)
		if !ok {
			return
		}
		in := ask.in
		indexes, err := s.matching(&ask.filter, ask.before, ask.limit)
		if err != nil {
			s.internal(w, err)
			return
		}
		w.Header().Set("Content-Type", f.kind)
		if r.Method == http.MethodHead {
			return
		}
		address := httplimit.AddressOf(r.RemoteAddr)
		if !s.streams.add(address) {
			w.Header().Set("Retry-After", "30")
			s.fail(w, http.StatusServiceUnavailable,
				"too many streams are open; try again, or ask another nation's node")
			return
		}
		defer s.streams.remove(address)
		out := events{w, http.NewResponseController(w)}
		// The server's ReadTimeout is for requests; here it would pass for the reader's going away.
		if err := out.rc.SetReadDeadline(time.Time{}); err != nil && !errors.Is(err, http.ErrNotSupported) {
			panic(http.ErrAbortHandler)
		}
		var b bytes.Buffer
		f.begin(&b, in)
		for at := 0; at < len(indexes); at += perWrite {
			err := s.addTo(r, &b, in, f, indexes[at:min(at+perWrite, len(indexes))], at == 0)
			if err == nil {
				err = out.send("%s", b.Bytes())
			}
			if err != nil {
				s.cfg.Log.Debug("a list of verdicts was not read to its end", slog.Any("error", err))
				panic(http.ErrAbortHandler)
			}
			b.Reset()
		}
		f.end(&b, in)
		_ = out.send("%s", b.Bytes())
	}
}

// addTo adds some verdicts when it is their turn.
func (s *Server) addTo(
	r *http.Request, b *bytes.Buffer, in *words.Words, f verdictFile, indexes []uint64, first bool,
) error {
	made := take(r.Context(), s.turns.work)
	if made == nil {
		return r.Context().Err()
	}
	defer made()
	for _, i := range indexes {
		v, err := s.view(i)
		if err == nil {
			err = f.add(b, in, &v, first)
		}
		if err != nil {
			return fmt.Errorf("verdict at %d: %w", i, err)
		}
		first = false
	}
	return nil
}

// listAsk is what a list of verdicts is asked for with.
type listAsk struct {
	q      url.Values
	filter Filter
	before uint64
	limit  int
	in     *words.Words
}

// listAsked reads that. It answers the request itself when something is wrong, or nothing is new.
func (s *Server) listAsked(w http.ResponseWriter, r *http.Request, usual, most uint64) (ask listAsk, ok bool) {
	size := s.indexed.Load()
	q, err := only(r, append([]string{"before", "limit", "lang"}, FilterNames...)...)
	f, errFilter := s.filterOf(q)
	before, errBefore := number(q, "before", size, 0, 1<<62)
	limit, errLimit := number(q, "limit", usual, 1, most)
	in, errLanguage := languageOf(r, q)
	if err := errors.Join(err, errFilter, errBefore, errLimit, errLanguage); err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return ask, false
	}
	w.Header().Set("Vary", "Accept-Language")
	if unchanged(w, r, fmt.Sprintf("%s-%d-%s", s.cfg.Net.Digest.Short(), size, in.Code)) {
		return ask, false
	}
	return listAsk{q, f, min(before, size), int(limit), in}, true
}

// languageOf is the language that a request asks for by name, or else the browser's.
func languageOf(r *http.Request, q url.Values) (*words.Words, error) {
	if !q.Has("lang") {
		return words.For(r.Header.Get("Accept-Language")), nil
	}
	in, ok := words.In(q.Get("lang"))
	if !ok {
		return nil, fmt.Errorf("there is no language %q here: /web/words/ lists them", q.Get("lang"))
	}
	return in, nil
}

// findingWords is a finding in words.
func findingWords(in *words.Words, a *treaty.Accord, f treaty.Finding, p treaty.Party) string {
	if f == treaty.Breach && a.Party(p) >= 0 {
		return in.Text("outcome.by", words.Args{"party": a.PartyName(in.Code, p)})
	}
	return in.Text("outcome." + f.String())
}

// verdictWords is what a verdict says in a few words.
func verdictWords(in *words.Words, a *treaty.Accord, v *treaty.Verdict) string {
	if v.Withdrawn {
		return in.Text("outcome." + v.Word())
	}
	if v.Basis == treaty.BasisPresumed {
		return in.Text("outcome.presumed", words.Args{"party": a.PartyName(in.Code, v.Party)})
	}
	return findingWords(in, a, v.Outcome, v.Party)
}

// marked is a text that is read alone, as a row or a title is: under an exercise accord it says so.
func marked(in *words.Words, a *treaty.Accord, text string) string {
	if a.Exercise {
		return in.Text("exercise") + ": " + text
	}
	return text
}
