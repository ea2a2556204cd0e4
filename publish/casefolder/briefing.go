package casefolder

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"time"

	"truceline/internal/messages"
	"truceline/publish/briefing"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/treaty"
)

// maxPage bounds a case page: a row of 500 bytes for each of 100,000 breaches.
const maxPage = 64 << 20

// Page returns the content of the HTML page for a verified consultation.
func Page(done *offline.Consulted) *briefing.Case { return pageOf(done, false) }

// pageOf is like Page. If byID is true, it sorts each trigger's breaches by id, as program versions up to 1.1.0 do when
// they verify a page.
func pageOf(done *offline.Consulted, byID bool) *briefing.Case {
	page := &briefing.Case{
		ID: done.ID, Net: done.Net, Last: done.Last, Size: done.Checkpoint, Signed: done.Signed,
		Complete: done.Complete, Period: periodOf(done), Grounds: done.Grounds, Unsourced: done.Unsourced,
		HarmProven: isHarmProven(done), Earlier: briefing.EarlierRounds(done.Earlier), Idle: done.Idle,
		LacksPredecessor: done.MayContinue && done.Before == nil,
	}
	if o := done.Other; o != nil {
		page.Other = new(briefing.OtherConsultation(*o))
	}
	if done.Before != nil {
		before := pageOf(done.Before, byID)
		page.Continues, page.Breaches, page.Decided = done.Before.ID, before.Breaches, before.Decided
		page.Predecessor = &briefing.Predecessor{
			State: done.Before.State, Signed: signedAt(done.Before), Outdated: isBeforeOutdated(done),
		}
		page.Idle += before.Idle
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
		page.Breaches = append(page.Breaches, briefing.Breach{Result: b.Result(), Harm: b.Harm, NoTrigger: b.NoTrigger})
	}
	for _, a := range done.Said {
		page.Answers = append(page.Answers,
			briefing.Answer{Nation: a.Nation, Answer: a.Answer, Received: a.Received, Late: a.Late, Current: a.Current})
	}
	for _, q := range done.Inquiries {
		decided := briefing.Decided{ID: q.ID, Question: q.Question, Verdict: q.Verdict}
		for _, d := range q.Determinations {
			decided.Determinations = append(decided.Determinations, briefing.Determination(d))
		}
		page.Decided = append(page.Decided, decided)
	}
	return page
}

// periodOf returns the verdicts of a consultation's period. If the consultation continues one from the previous accord,
// the two periods are joined. If there is a gap between them, an excerpt's briefing says so. The result is then nil for
// other folders, whose pages cannot.
func periodOf(done *offline.Consulted) *briefing.Period {
	if done.Period == nil {
		return nil
	}
	p := briefing.Period(*done.Period)
	if done.Before != nil {
		earlier := periodOf(done.Before)
		if earlier == nil || !done.IsExcerpt() && signedAt(done.Before) < done.Net.Accord.Founded {
			return nil
		}
		p.From = earlier.From
		p.Verdicts, p.Replies = slices.Concat(earlier.Verdicts, p.Verdicts), slices.Concat(earlier.Replies, p.Replies)
	}
	return &p
}

func signedAt(done *offline.Consulted) treaty.Time {
	signed, _ := time.Parse(time.RFC3339, done.Signed) // package offline has formatted it
	return treaty.TimeOf(signed)
}

// isBeforeOutdated reports whether the previous accord's checkpoint is from before the change of accord, or older than
// an honest exporter's would be. That ledger takes late evidence and reports, and has a new checkpoint every hour.
func isBeforeOutdated(done *offline.Consulted) bool {
	if done.Before == nil || !done.IsExcerpt() {
		return false
	}
	founded, until := done.Net.Accord.Founded, max(signedAt(done.Before), done.Before.LedgerTime)
	return until < max(founded, min(signedAt(done), founded.Add(treaty.LateEvidence)).Add(-2*time.Hour))
}

// isHarmProven reports whether the folder has every report of harm in the period, under all of its accords.
func isHarmProven(done *offline.Consulted) bool {
	if done.Before == nil {
		return done.HasAllRecords && !done.MayContinue
	}
	return done.HasAllRecords && isHarmProven(done.Before) && !isBeforeOutdated(done)
}

// briefingAt returns the content of the briefing that is written at the given time.
func briefingAt(done *offline.Consulted, now treaty.Time) *briefing.Case {
	page := Page(done)
	page.Written = now
	if next := done.Successor; next != nil {
		page.Successor = &briefing.Successor{Accord: next.Accord, From: next.From, InForce: done.Replaced(now)}
	}
	return page
}

// briefingSuffix follows a folder's name in the name of its briefing.
const briefingSuffix = ".briefing.html"

var languageTag = regexp.MustCompile(`<html lang="(\w+)"`)

// languageOf returns the language that a page states, or "".
func languageOf(page []byte) string {
	if m := languageTag.FindSubmatch(page); m != nil {
		if _, known := messages.In(string(m[1])); known {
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
	page, _ := readFile(file, maxPage)
	return append([]byte{}, page...)
}

// WriteBriefing writes the briefing beside the folder dir, and sets v.Page. If `language` is empty, the page keeps the
// language of the briefing that it replaces, or takes that of a stored page.
func (v *Result) WriteBriefing(dir, language string) error {
	language = cmp.Or(language, languageOf(readBriefing(dir)), v.storedLanguage, "en")
	page, err := briefingAt(v.Consulted, treaty.TimeOf(time.Now())).HTML(briefing.Current, language)
	if err == nil {
		v.Page, err = exportdir.WriteBeside(dir, briefingSuffix, page, 0o644)
	}
	return err
}

// CheckBriefing returns an error if the briefing beside the folder dir is not the one that v yields. A government may
// have decided on that page.
func (v *Result) CheckBriefing(dir string) error {
	page := readBriefing(dir)
	written := briefing.WrittenAt(page)
	if page == nil || isRendering(page, briefingAt(v.Consulted, written), briefing.Current) {
		return nil
	}
	if v.PostQuantum.Protected { // the page may be that of verify --post-quantum
		protected := *v.Consulted
		protected.RestOnPostQuantum()
		if isRendering(page, briefingAt(&protected, written), briefing.Current) {
			return nil
		}
	}
	return fmt.Errorf("%s is not the page that the folder yields: it was altered, or another version wrote it. "+
		"Delete it, run truceline verify, and read the new page", exportdir.Beside(dir, briefingSuffix))
}

// isRendering reports whether `page` equals c rendered in the page's language, ignoring line endings and a byte-order
// mark.
func isRendering(page []byte, c *briefing.Case, format briefing.Format) bool {
	made, err := c.HTML(format, languageOf(page))
	return err == nil && bytes.Equal(exportdir.PlainText(made), exportdir.PlainText(page))
}
