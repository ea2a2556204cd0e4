package observer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"truceline/cli/offline"
	"truceline/internal/sleep"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// Describe returns the fields of a verdict's JSON that follow from its ledger's entries.
func Describe(v offline.Listed) view.Verdict { return describeAcross(v, nil) }

// verdicts describes up to `limit` verdicts that lie below an index of of's ledger and that `matches` accepts, newest
// first. `size` is the number of entries from which they were chosen.
func (p *Page) verdicts(
	of *reading, before uint64, limit int, matches func(offline.Listed) bool,
) (list []view.Verdict, size uint64, _ error) {
	readings, err := p.from(of)
	if err != nil {
		return nil, 0, err
	}
	var found []offline.Listed
	of.mu.Lock()
	size, covered := uint64(of.whole), of.protected.size
	for v := range of.listing.Before(min(before, size)) {
		if len(found) == limit {
			break
		}
		if matches(v) {
			found = append(found, v)
		}
	}
	of.mu.Unlock()
	list = make([]view.Verdict, len(found))
	for i, v := range found {
		list[i] = describeAcross(v, readings[1:])
		list[i].Place, list[i].Links = view.PlaceOf(nil, v.Verdict.Position), view.VerdictLinks(v.ID, v.Verdict)
		list[i].SetProtection(of.keys != nil, covered)
	}
	return list, size, nil
}

// describeAcross is like Describe, but also applies the corrections under the later accords.
func describeAcross(v offline.Listed, later []*reading) view.Verdict {
	var by treaty.Hash
	for _, r := range later {
		r.mu.Lock()
		continued := r.listing.Continue(v)
		r.mu.Unlock()
		if continued.Successor != v.Successor {
			by = r.Net.Digest
		}
		v = continued
	}
	out := view.Verdict{
		ID: v.ID, Index: v.Index, Exercise: v.Verdict.Exercise, Likelihood: view.LikelihoodOf(v.Verdict),
		Uncertainty: v.Verdict.UncertaintyM, Verdict: v.Verdict,
	}
	out.SetStanding(v.Status, v.Result, by)
	return out
}

// number returns a query's parameter, which must be a whole number in [low, high].
func number(q url.Values, name string, fallback, low, high int) (int, error) {
	n, err := strconv.Atoi(q.Get(name))
	switch {
	case !q.Has(name):
		return fallback, nil
	case err != nil || n < low || n > high:
		return 0, view.InvalidError(fmt.Sprintf("%s is %q, must be a whole number from %d to %d", name, q.Get(name), low, high))
	}
	return n, nil
}

// page returns the page of verdicts that a query selects.
func (p *Page) page(q url.Values, of *reading, defaultLimit, maxLimit int) (list view.VerdictList, err error) {
	filter, errFilter := view.ParseFilter(q)
	before, errBefore := number(q, "before", math.MaxInt, 0, math.MaxInt)
	limit, errLimit := number(q, "limit", defaultLimit, 1, maxLimit)
	if err := errors.Join(errFilter, view.CheckFilter(of.Net.Accord, &filter), errBefore, errLimit); err != nil {
		return list, view.InvalidError(err.Error())
	}
	list = view.VerdictList{Exercise: of.Net.Accord.Exercise, EarlierAccord: of.Net.Accord.Follows}
	list.Verdicts, list.Size, err = p.verdicts(of, uint64(before), limit+1,
		func(v offline.Listed) bool { return filter.Matches(v.Verdict) && (!filter.Current || v.Stands()) })
	if len(list.Verdicts) > limit {
		list.Verdicts = list.Verdicts[:limit]
		q.Set("before", fmt.Sprint(list.Verdicts[limit-1].Index))
		q.Set("limit", fmt.Sprint(limit))
		list.Next = "/v1/verdicts?" + q.Encode()
	}
	return list, err
}

func (p *Page) list(w http.ResponseWriter, r *http.Request, of *reading) error {
	list, err := p.page(r.URL.Query(), of, 100, view.MaxPage)
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, list)
}

// search returns the verdicts that `matches` accepts for the id in a request's path, from the first accord that has any.
// Like a node, it names an accord other than `usual` in the header Content-Location.
func (p *Page) search(
	w http.ResponseWriter, r *http.Request, usual *reading, matches func(treaty.Hash, offline.Listed) bool,
) (*reading, []view.Verdict, error) {
	id, err := treaty.ParseHash(r.PathValue("id"))
	if err != nil {
		return nil, nil, view.InvalidError(err.Error())
	}
	var unread error
	candidates := p.candidates(r)
	for _, of := range candidates {
		found, _, err := p.verdicts(of, math.MaxInt64, view.MaxPage, func(v offline.Listed) bool { return matches(id, v) })
		if len(found) == 0 {
			unread = cmp.Or(unread, err)
			continue
		}
		if of != usual {
			w.Header().Set("Content-Location", "/accords/"+of.Net.Digest.String()+r.URL.Path)
		}
		return of, found, nil
	}
	earlier := candidates[len(candidates)-1].Net.Accord.Follows
	if r.Context().Value(accordKey{}) == nil && !earlier.IsZero() {
		unread = cmp.Or(unread, fmt.Errorf("this id may be in the ledger of accord %s, which is not read", earlier.Short()))
	}
	return nil, nil, cmp.Or(unread, error(view.NotFoundError("the verified ledger has no verdict with this id")))
}

func hasID(id treaty.Hash, v offline.Listed) bool { return v.ID == id }

// withVerdict returns a handler that passes on the verdict whose id is in the path.
func (p *Page) withVerdict(serve func(http.ResponseWriter, *http.Request, *reading, view.Verdict) error) handler {
	return func(w http.ResponseWriter, r *http.Request, usual *reading) error {
		of, found, err := p.search(w, r, usual, hasID)
		if err != nil {
			return err
		}
		return serve(w, r, of, found[0])
	}
}

func serveVerdict(w http.ResponseWriter, _ *http.Request, _ *reading, v view.Verdict) error {
	return answer(w, http.StatusOK, v)
}

// serveEntry encodes the verdict again. The encoding is canonical, so that yields exactly its ledger entry.
func serveEntry(w http.ResponseWriter, _ *http.Request, of *reading, v view.Verdict) error {
	return plain(w, binaryType, of.Net.VerdictEntry(v.Verdict))
}

// streamInterval is how often a stream looks for new verdicts.
const streamInterval = 250 * time.Millisecond

// stream sends each new verdict as a server-sent event, whose id is its index. After a change of accord it continues at
// the start of the successor's ledger.
func (p *Page) stream(w http.ResponseWriter, r *http.Request, of *reading) error {
	_, next, err := p.verdicts(of, 0, 0, nil)
	if err != nil {
		return err
	}
	if last, err := strconv.ParseUint(r.Header.Get("Last-Event-ID"), 10, 62); err == nil {
		next = min(next, last+1)
	}
	w.Header().Set("Content-Type", "text/event-stream")
	fmt.Fprintf(w, "retry: 3000\nid: %d\n: waiting for verdicts\n\n", max(next, 1)-1)
	for http.NewResponseController(w).Flush() == nil && sleep.For(r.Context(), streamInterval) {
		if r.Context().Value(accordKey{}) == nil && p.current() != of {
			of, next = p.current(), 0
		}
		if _, size, err := p.verdicts(of, 0, 0, nil); err != nil || size == next {
			continue
		}
		list, size, _ := p.verdicts(of, math.MaxInt64, math.MaxInt, func(v offline.Listed) bool { return v.Index >= next })
		for _, v := range slices.Backward(list) {
			data, _ := json.Marshal(v) // cannot fail
			fmt.Fprintf(w, "id: %d\nevent: verdict\ndata: %s\n\n", v.Index, data)
		}
		next = max(next, size)
	}
	return nil
}
