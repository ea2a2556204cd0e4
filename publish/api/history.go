package api

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"truceline/publish/index"
	"truceline/publish/view"
)

// A node that started from a snapshot lacks the log's earlier entries (its history) for a while. Package view refuses
// each query about a period for which entries are missing. This file does the same for the routes that name no period.

// pathsWithoutHistory are served even while the node lacks earlier entries of the log, as is everything below /web/.
var pathsWithoutHistory = []string{
	"/checkpoint", "/healthz", "/metrics", "/openapi.yaml", "/v1/accord", "/v1/founding", "/v1/network", "/v1/policy",
}

// pathsOfWholeLog are the prefixes of the paths whose answers may draw on any entry of the log.
var pathsOfWholeLog = []string{
	"/governments", "/v1/anchors/", "/v1/barrages", "/v1/complete", "/v1/consultations.atom", "/v1/entries/",
	"/v1/successor/",
}

// listsOfWholeLog are the lists that may draw on any entry of the log. Unlike pathsOfWholeLog they match exactly,
// because the paths below them name single items.
var listsOfWholeLog = []string{"/v1/consultations", "/v1/inquiries", "/v1/misbehaviour"}

func needsWholeLog(path string) bool {
	return slices.Contains(listsOfWholeLog, path) || strings.HasSuffix(path, "/records") ||
		slices.ContainsFunc(pathsOfWholeLog, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

// historyHeader is sent while the node lacks earlier entries of the log. It states the time from which the node has all
// verdicts.
const historyHeader = "X-Truceline-History-Since"

// withHistory passes a request to `next`, unless its route needs earlier log entries that the node has not fetched yet.
func withHistory(views *view.Reader, pages pageAPI, errs errorWriter, next http.Handler) http.Handler {
	return errs.handle(func(w http.ResponseWriter, r *http.Request) (err error) {
		path := r.URL.Path
		if slices.Contains(pathsWithoutHistory, path) || strings.HasPrefix(path, "/web/") {
			next.ServeHTTP(w, r)
			return nil
		}
		switch since := views.KnownSince(); since {
		case 0:
		case index.Never:
			err = &view.IncompleteError{Since: since}
		default:
			w.Header().Set(historyHeader, since.Std().Format(time.RFC3339))
			if needsWholeLog(path) {
				err = views.RequireWholeLog()
			}
		}
		if err == nil {
			next.ServeHTTP(w, r)
		} else if wantsPage(w, r) {
			return pages.refuse(err)(w, r)
		}
		return err
	})
}

// explained wraps h so that "not found" becomes "history incomplete" if the item may be among the log entries that the
// node has not fetched yet.
func explained(views *view.Reader, pattern string, h handler) handler {
	if !strings.Contains(pattern, "{id}") && !strings.Contains(pattern, "/report/") {
		return h
	}
	return func(w http.ResponseWriter, r *http.Request) error { return views.Explain(h(w, r)) }
}

// markIncomplete sets the headers of a 503 response to a request that needs log entries which the node still lacks.
func markIncomplete(h http.Header, e *view.IncompleteError) {
	h.Set("Retry-After", "60")
	h.Set("Cache-Control", revalidated)
	if e.Unknown {
		h.Set("X-Truceline-Unknown", "true") // accordmux then tries the other accords
	}
}
