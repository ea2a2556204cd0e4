package api

import (
	"fmt"
	"net/http"
	"strings"

	"truceline/publish/index"
	"truceline/publish/view"
)

// subjects maps an element of a URL path to the kinds of id that may follow it.
var subjects = map[string]index.Subject{
	"verdict": index.Verdicts, "verdicts": index.Verdicts, "incidents": index.Incidents,
	"event": index.Verdicts | index.Incidents, "events": index.Verdicts | index.Incidents,
	"consultation": index.Consultations, "consultations": index.Consultations,
	"inquiry": index.Inquiries, "inquiries": index.Inquiries,
	"id": index.Verdicts | index.Incidents | index.Consultations | index.Inquiries,
}

// withShortIDs redirects a URL with an abbreviated id to the URL with the full id. The full URL is the one to cite, and
// package accordmux needs the full id to look in earlier accords. h serves all other requests.
func withShortIDs(views *view.Reader, pattern string, h handler) handler {
	before, after, hasID := strings.Cut(pattern, "/{id}")
	kinds := subjects[before[strings.LastIndex(before, "/")+1:]]
	if !hasID || kinds == 0 {
		return h
	}
	return func(w http.ResponseWriter, r *http.Request) error {
		id, err := views.ExpandID(r.PathValue("id"), kinds)
		if err != nil {
			return err
		}
		if id.IsZero() {
			return h(w, r)
		}
		// The location is relative, so that it keeps the accord's prefix.
		location := strings.Repeat("../", strings.Count(after, "/")) + id.String() + after
		if r.URL.RawQuery != "" {
			location += "?" + r.URL.RawQuery
		}
		w.Header().Set("Location", location)
		writeStatus(w, http.StatusFound, textType, fmt.Appendf(nil, "The whole id is %s.\n", id))
		return nil
	}
}
