package casefolder

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"time"

	"truceline/cli/internal/casepage"
	"truceline/cli/internal/exportdir"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/internal/words"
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
		page.Breaches = append(page.Breaches, casepage.Breach{Result: b.Result(), Harm: b.Harm, NoTrigger: b.NoTrigger})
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

// briefingSuffix follows a folder's name in the name of its briefing.
const briefingSuffix = ".briefing.html"

var languageTag = regexp.MustCompile(`<html lang="(\w+)"`)

// languageOf returns the language that a page states, or "".
func languageOf(page []byte) string {
	if m := languageTag.FindSubmatch(page); m != nil {
		if _, known := words.In(string(m[1])); known {
			return string(m[1])
		}
	}
	return ""
}

// readBriefing returns the file that stands where the briefing of the folder dir belongs, or nil.
func readBriefing(dir string) []byte {
	file := exportdir.Beside(dir, briefingSuffix)
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	page, _ := term.ReadFile(file, maxPage)
	return append([]byte{}, page...)
}

// WriteBriefing writes the briefing beside the folder dir, and sets v.Page. If `language` is empty, the page keeps the
// language of the briefing that it replaces, or takes that of a stored page.
func (v *Result) WriteBriefing(dir, language string) error {
	language = cmp.Or(language, languageOf(readBriefing(dir)), v.storedLanguage, "en")
	page, err := Page(v.Consulted).HTML(casepage.Current, language)
	if err == nil {
		v.Page, err = exportdir.WriteBeside(dir, briefingSuffix, page, 0o644)
	}
	return err
}

// CheckBriefing returns an error if the briefing beside the folder dir is not the one that v yields. A government may
// have decided on that page.
func (v *Result) CheckBriefing(dir string) error {
	page := readBriefing(dir)
	if page == nil || isRendering(page, Page(v.Consulted), casepage.Current) {
		return nil
	}
	if v.PostQuantum.Protected { // the page may be that of verify --post-quantum
		protected := *v.Consulted
		protected.RestOnPostQuantum()
		if isRendering(page, Page(&protected), casepage.Current) {
			return nil
		}
	}
	return fmt.Errorf("%s is not the page that the folder yields: it was altered, or another version wrote it. "+
		"Delete it, run truceline verify, and read the new page", exportdir.Beside(dir, briefingSuffix))
}

// isRendering reports whether `page` equals c rendered in the page's language, ignoring line endings and a byte-order
// mark.
func isRendering(page []byte, c *casepage.Case, format casepage.Format) bool {
	made, err := c.HTML(format, languageOf(page))
	return err == nil && bytes.Equal(exportdir.PlainText(made), exportdir.PlainText(page))
}
