package operator

import (
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"

	"truceline/consensus/tally"
	"truceline/treaty"
)

var shortID = regexp.MustCompile(`^[0-9a-f]{8,32}$`)

// expandingID redirects a page's address that ends in an abbreviated id, if that id leads to exactly one page. `pages`
// calls `add` with each known id, and the id of the page that shows it.
func expandingID(pages func(add func(id, page treaty.Hash)), h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var found []treaty.Hash
		if short := path.Base(r.URL.Path); shortID.MatchString(short) {
			pages(func(id, page treaty.Hash) {
				if !id.IsZero() && strings.HasPrefix(id.String(), short) && !slices.Contains(found, page) {
					found = append(found, page)
				}
			})
		}
		if len(found) != 1 {
			h.ServeHTTP(w, r)
			return
		}
		// The address is relative, because the path may have lost its prefix /accords/DIGEST.
		w.Header().Set("Location", strings.TrimSuffix(found[0].String()+"?"+r.URL.RawQuery, "?"))
		w.WriteHeader(http.StatusSeeOther)
	})
}

func (s *api) reviewPages(add func(id, page treaty.Hash)) {
	waiting, _ := s.reviewEvents() // the page reports the error
	for _, e := range waiting {
		add(e.ID, e.ID)
	}
	s.Inspector.Tally(func(t *tally.State) {
		for _, v := range t.Kept() {
			add(v.ID, v.ID)
			add(v.Verdict, v.ID)
		}
	})
}

func (s *api) inquiryPages(add func(id, page treaty.Hash)) {
	all, _ := s.Inquiries.List() // the page reports the error
	for _, q := range all {
		add(q.ID, q.ID)
	}
}
