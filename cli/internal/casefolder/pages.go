package casefolder

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"truceline/cli/internal/casepage"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/treaty"
)

// maxPage bounds a case page: a row of 500 bytes for each of 100,000 breaches.
const maxPage = 64 << 20

// Page returns the content of the HTML page for a verified consultation.
func Page(done *offline.Consulted) *casepage.Case { return pageOf(done, false) }

// pageOf is like Page. If byID is true, it sorts each trigger's breaches by id, as program versions up to 1.1.0 do when
// they verify a page.
func pageOf(done *offline.Consulted, byID bool) *casepage.Case {
	page := &casepage.Case{
		ID: done.ID, Net: done.Net, Last: done.Last, Size: done.Checkpoint, Signed: done.Signed,
		Complete: done.Complete, Period: periodOf(done), Grounds: done.Grounds, Unsourced: done.Unsourced,
	}
	if o := done.Other; o != nil {
		page.Other = new(casepage.OtherConsultation(*o))
	}
	if done.Before != nil {
		before := pageOf(done.Before, byID)
		page.Continues, page.Breaches, page.Decided = done.Before.ID, before.Breaches, before.Decided
		for i := range page.Breaches {
			page.Breaches[i].Accord = cmp.Or(page.Breaches[i].Accord, done.Before.Net.Accord)
		}
	}
	breaches := slices.Clone(done.Breaches)
	if byID {
		slices.SortFunc(breaches, func(a, b offline.Breach) int {
			return cmp.Or(cmp.Compare(a.Group, b.Group), treaty.CompareHash(a.ID, b.ID))
		})
	}
	for _, b := range breaches {
		page.Breaches = append(page.Breaches, casepage.Breach{
			ID: b.ID, Verdict: b.Verdict, Harm: b.Harm, Latest: b.Latest, LatestID: b.SupersededBy,
			Withdrawn: b.Withdrawn, NoTrigger: b.NoTrigger,
		})
	}
	for _, a := range done.Said {
		page.Answers = append(page.Answers,
			casepage.Answer{Nation: a.Nation, Answer: a.Answer, Received: a.Received, Late: a.Late, Current: a.Current})
	}
	for _, q := range done.Inquiries {
		decided := casepage.Decided{ID: q.ID, Question: q.Question, Verdict: q.Verdict}
		for _, d := range q.Determinations {
			decided.Determinations = append(decided.Determinations, casepage.Determination(d))
		}
		page.Decided = append(page.Decided, decided)
	}
	return page
}

// periodOf returns the verdicts of a consultation's period. If the consultation continues one from the previous accord,
// the two periods are joined. The result is nil unless the whole time is proven without a gap, because a partial period
// could omit either party's breaches.
func periodOf(done *offline.Consulted) *casepage.Period {
	if done.Period == nil {
		return nil
	}
	p := casepage.Period(*done.Period)
	if done.Before != nil {
		earlier := periodOf(done.Before)
		signed, err := time.Parse(time.RFC3339, done.Before.Signed)
		if earlier == nil || err != nil || treaty.TimeOf(signed) < done.Net.Accord.Founded {
			return nil
		}
		p.From = earlier.From
		p.Verdicts, p.Replies = slices.Concat(earlier.Verdicts, p.Verdicts), slices.Concat(earlier.Replies, p.Replies)
	}
	return &p
}

// checkPages compares the pages in dir with pages rendered from the verified dossier. It adds the pages that it cannot
// check to v.NotChecked.
func (v *Result) checkPages(dir string) error {
	hadPage := false
	for _, name := range []string{PageName, BriefingName} {
		stored, err := term.ReadFile(filepath.Join(dir, name), maxPage)
		if errors.Is(err, os.ErrNotExist) {
			continue // a page is optional: the first releases wrote none, and a user may have deleted it
		}
		if err != nil {
			return err
		}
		format, stated := casepage.StatedFormat(stored)
		if !stated {
			format = casepage.Format2
		}
		switch {
		case format > casepage.Current:
			v.laterPages = append(v.laterPages, name)
			v.NotChecked = append(v.NotChecked, fmt.Sprintf("%s is not verified by this version: it has format %d, "+
				"and this program knows formats up to %d. Compare its question and counts with those above, which "+
				"come from the signed files.", name, format, casepage.Current))
		case len(v.laterPages) > 0:
			return fmt.Errorf("%s states a later format than %s, which no known version writes: export the "+
				"consultation again or, if this program is outdated, verify it with a newer one", PageName, name)
		case (name == PageName || format >= casepage.Format5) && v.matchesRendering(stored, format, dir):
		case name == PageName && !v.Complete && v.matchesRendering(stored, casepage.Format1, dir):
			v.NotChecked = append(v.NotChecked, "the present status of the breaches on "+name+
				". The page is unaltered, but an earlier version wrote it: it shows neither withdrawals nor harm.")
		case name == BriefingName && !hadPage && !v.Complete && v.Net.Accord.Policy.CountsHourly():
			v.UnprovenPage = name
			v.NotChecked = append(v.NotChecked, name+", because the folder has lost proofs from which it was made. "+
				"Do not rely on that page: export the consultation again.")
		default:
			return fmt.Errorf("%s is not the page that the proofs in the folder yield (about %s, %s): "+
				"the page was altered, or files were removed. Export the consultation again",
				name, term.Printable(PartyName(v.Consulted)), v.State)
		}
		hadPage = true
	}
	return nil
}

// CheckFormats returns an error if a page states a later format than this program knows. Anybody can put that statement
// into a forged page.
func (v *Result) CheckFormats() error {
	if len(v.laterPages) == 0 {
		return nil
	}
	return fmt.Errorf("%s is not verified by this version, because it states a later format. The signed files hold: "+
		"they are about %s, %s. Do not rely on the page until a newer version has verified it",
		v.laterPages[0], term.Printable(PartyName(v.Consulted)), v.State)
}

// matchesRendering reports whether the stored page equals the page that the exported consultation in dir yields in the
// given format.
func (v *Result) matchesRendering(stored []byte, format casepage.Format, dir string) bool {
	if format >= casepage.Format5 {
		return isPage(stored, Page(v.Consulted), format)
	}
	periodApart := (&folderReader{dir: dir}).has(eventsDir)
	return slices.ContainsFunc([]bool{true, false}, func(byID bool) bool {
		c := pageOf(v.Consulted, byID)
		if periodApart {
			c.Period = nil
		}
		return isPage(stored, c, format)
	})
}

var languageTag = regexp.MustCompile(`<html lang="(\w+)"`)

// isPage reports whether `page` equals c rendered in the page's language, ignoring line endings and a byte-order mark.
func isPage(page []byte, c *casepage.Case, format casepage.Format) bool {
	if format < casepage.Format3 && c.Net.Accord.Policy.Rules > 2 {
		// No release wrote so old a format under these rules, and format 1 would hide the basis of a breach.
		return false
	}
	if format < casepage.Format4 && c.Period != nil {
		return false // the page would hide the other party's breaches
	}
	plain := func(b []byte) []byte {
		return bytes.TrimSpace(bytes.ReplaceAll(bytes.TrimPrefix(b, []byte("\uFEFF")), []byte("\r"), nil))
	}
	language := languageTag.FindSubmatch(page)
	if language == nil {
		return false
	}
	made, err := c.HTML(format, string(language[1]))
	return err == nil && bytes.Equal(plain(made), plain(page))
}
