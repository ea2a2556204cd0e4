package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"truceline/internal/httplimit"
	"truceline/internal/messages"
	"truceline/publish/internal/cache"
	"truceline/treaty"
)

const (
	maxCachedBytes = 64 << 20
	// maxAnswerAge bounds the delay of a change that no log records, such as an earlier accord's notices.
	maxAnswerAge = time.Minute
	// maxWork ends a computation while its client can still be told, which is until writeTimeout.
	maxWork = 20 * time.Second
	// A slow client keeps its answer in memory for up to writeTimeout, so only maxLargeAnswers are sent at once.
	largeAnswer     = 256 << 10
	maxLargeAnswers = 128
)

// answerCache holds finished answers. Each is valid only for the revision under which it was computed. A correction is
// an entry of a log and so changes the revision, whichever answers it concerns.
type answerCache struct {
	errs     errorWriter
	finished cache.Cache[answerKey, cachedAnswer]
	running  singleflight.Group
	expiring atomic.Bool // a timer will empty `finished`

	// These queues bound the computations, so that readers leave processors for sealing and voting. The routes whose
	// work is bounded have their own queue, and never wait for a long period or a search.
	quick, costly *fairQueue
	// These queues bound the answers that are being sent.
	small, large *fairQueue
}

// answerKey holds all that a handler may read of a request.
type answerKey struct {
	scheme, host, original, path, query string
	location                            string // see pageRequest
	language                            string
	isGet, wantsPage, isPrivate         bool
}

func keyOf(w http.ResponseWriter, r *http.Request) answerKey {
	original, _, _ := strings.Cut(r.RequestURI, "?")
	return answerKey{
		r.URL.Scheme, r.Host, original, r.URL.EscapedPath(), r.URL.RawQuery, w.Header().Get("Content-Location"),
		messages.For(r.Header.Get("Accept-Language")).Code, r.Method == http.MethodGet, acceptsPage(r), isPrivate(w),
	}
}

type cachedAnswer struct {
	*answer
	revision treaty.Hash
}

func newAnswerCache(errs errorWriter) *answerCache {
	const overhead = 1024 // the headers, and the cache's own data
	processors := runtime.GOMAXPROCS(0)
	return &answerCache{
		errs: errs, quick: newFairQueue(max(1, processors/4)), costly: newFairQueue(max(1, processors/2)),
		small: newFairQueue(httplimit.MaxConns), large: newFairQueue(maxLargeAnswers),
		finished: cache.New(maxCachedBytes, func(k answerKey, a cachedAnswer) uint32 {
			return uint32(overhead + len(k.host) + 3*len(k.original) + len(k.query) + cap(a.body) + len(a.gzipped))
		}),
	}
}

// unchanging is the revision of answers that depend only on the program and its configuration.
func unchanging() (revision treaty.Hash) { return revision }

// serve returns a handler that sends h's answers from the cache. It calls h, with a permit of the queue, only if it
// has no answer of the present revision.
func (c *answerCache) serve(queue *fairQueue, revision func() treaty.Hash, h http.Handler) http.Handler {
	return c.errs.handle(func(w http.ResponseWriter, r *http.Request) error {
		a, err := c.get(r, keyOf(w, r), queue, revision, h)
		if err != nil {
			return err
		}
		sending := c.small
		if body, _ := a.bodyFor(r); len(body) > largeAnswer {
			sending = c.large
		}
		release, err := sending.admit(r)
		if err != nil {
			return err
		}
		defer release()
		a.send(w, r)
		return nil
	})
}

// get returns an answer that is at least as new as the request. Equal requests share one computation. It ends with
// the request that began it, and one of the others then begins anew.
func (c *answerCache) get(
	r *http.Request, key answerKey, queue *fairQueue, revision func() treaty.Hash, h http.Handler,
) (*answer, error) {
	for r.Context().Err() == nil {
		present := revision()
		if a := c.find(key, present); a != nil {
			return a, nil
		}
		result, err, _ := c.running.Do(fmt.Sprintf("%#v %s", key, present), func() (any, error) {
			release, err := queue.admit(r)
			if err != nil {
				return nil, errors.Join(err, r.Context().Err())
			}
			defer release()
			return c.compute(r, key, revision, h)
		})
		if !errors.Is(err, context.Canceled) {
			a, _ := result.(*answer)
			return a, err
		}
	}
	return nil, errBusy
}

func (c *answerCache) find(key answerKey, revision treaty.Hash) *answer {
	if a, ok := c.finished.GetIfPresent(key); ok && a.revision == revision {
		return a.answer
	}
	return nil
}

func (c *answerCache) compute(
	r *http.Request, key answerKey, revision func() treaty.Hash, h http.Handler,
) (*answer, error) {
	before := revision()
	if a := c.find(key, before); a != nil { // it was computed while this request waited
		return a, nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), maxWork)
	defer cancel()
	a := &answer{header: http.Header{}}
	if key.location != "" {
		a.header.Set("Content-Location", key.location)
	}
	h.ServeHTTP(a, r.WithContext(ctx))
	if a.finish(); a.code != http.StatusOK {
		return a, r.Context().Err()
	}
	if revision() == before {
		c.store(key, cachedAnswer{a, before})
	}
	return a, nil
}

// store caches an answer for at most maxAnswerAge. A timer empties the cache, so that a node without readers frees
// that memory too.
func (c *answerCache) store(key answerKey, a cachedAnswer) {
	c.finished.Set(key, a)
	if c.expiring.CompareAndSwap(false, true) {
		time.AfterFunc(maxAnswerAge, func() {
			c.expiring.Store(false) // first, or an answer that is stored meanwhile could get no timer
			c.finished.InvalidateAll()
		})
	}
}
