package casefolder

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"truceline/cli/internal/casepage"
	"truceline/cli/offline"
	"truceline/cli/term"
	"truceline/internal/events"
	"truceline/internal/standing"
	"truceline/internal/words"
	"truceline/treaty"
)

// maxPage bounds a case page: a row of 500 bytes for each of 100,000 breaches.
const maxPage = 64 << 20

// Result holds the facts that a case folder proves, and the checks that could not be made.
type Result struct {
	*offline.Consulted
	// Totals counts both parties' events since PeriodFrom. It is nil if the folder does not prove them.
	Totals     *events.Totals `json:"totals,omitempty"`
	PeriodFrom treaty.Time    `json:"period_from,omitempty"`
	NotChecked []string       `json:"not_checked,omitempty"`
}

// NewResult returns the result for a verified dossier, with the checks that it has no proofs for.
func NewResult(done *offline.Consulted) *Result {
	v := &Result{Consulted: done}
	if page := Page(done); page.Period != nil {
		v.Totals, v.PeriodFrom = new(events.Measure(done.Net.Accord, page.Events())), page.Period.From
	}
	if !done.Complete {
		v.NotChecked = append(v.NotChecked, "whether entries are missing, such as later answers or withdrawals. "+
			"The folder has no proof of completeness: an earlier version exported it, the accord has rules 0, or the "+
			"proof was removed. Export it again, or compare it with truceline consultation show.")
	}
	if done.Before != nil && !done.Before.Complete {
		v.NotChecked = append(v.NotChecked, "whether entries of the consultation under the previous accord are missing.")
	}
	return v
}

// Page returns the content of the page for a verified dossier.
func Page(done *offline.Consulted) *casepage.Case {
	page := &casepage.Case{
		ID: done.ID, Net: done.Net, Last: done.Last, Size: done.Checkpoint, Signed: done.Signed,
		Complete: done.Complete, Period: periodOf(done),
	}
	if done.Before != nil {
		page.Continues, page.Breaches = done.Before.ID, Page(done.Before).Breaches
		for i := range page.Breaches {
			if page.Breaches[i].Accord == nil {
				page.Breaches[i].Accord = done.Before.Net.Accord
			}
		}
	}
	for _, b := range done.Breaches {
		page.Breaches = append(page.Breaches, casepage.Breach{
			ID: b.ID, Verdict: b.Verdict, Harm: b.Harm, Latest: b.Latest, LatestID: b.SupersededBy,
			Withdrawn: b.Withdrawn,
		})
	}
	for _, a := range done.Said {
		page.Answers = append(page.Answers,
			casepage.Answer{Nation: a.Nation, Answer: a.Answer, Received: a.Received, Late: a.Late, Current: a.Current})
	}
	return page
}

// periodOf returns the period of a consultation together with that of the one it continues. It returns nil unless both
// are proven without a gap, since a part could omit the breaches of either party.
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

// Verify checks the dossier that was read from dir, and that the page in dir is the one that the dossier yields.
func Verify(dir string, d *offline.Dossier) (*Result, error) {
	done, err := offline.VerifyConsultation(d)
	if err != nil {
		return nil, withDamage(err, dir)
	}
	v := NewResult(done)
	stored, err := term.ReadFile(filepath.Join(dir, PageName), maxPage)
	if errors.Is(err, os.ErrNotExist) {
		return v, nil // the first versions wrote none
	}
	if err != nil {
		return nil, err
	}
	page := Page(done)
	format, stated := casepage.StatedFormat(stored)
	if !stated {
		format = casepage.Format2
	}
	switch {
	case format > casepage.Current:
		return nil, fmt.Errorf("%s has format %d, and this program knows formats up to %d: verify it with a newer one",
			PageName, format, casepage.Current)
	case isPage(stored, page, format):
		return v, nil
	case !done.Complete && isPage(stored, page, casepage.Format1):
		v.NotChecked = append(v.NotChecked, "the present status of the breaches on "+PageName+
			". The page is unaltered, but an earlier version wrote it: it shows neither withdrawals nor harm.")
		return v, nil
	}
	return nil, fmt.Errorf("%s is not the page that the proofs in the folder yield (about %s, %s): "+
		"the page was altered, or files were removed. Export the consultation again",
		PageName, term.Printable(PartyName(done)), done.State)
}

// isPage reports whether a case yields the page in some language, apart from line ends and a byte-order mark.
func isPage(page []byte, c *casepage.Case, format casepage.Format) bool {
	if format < casepage.Format3 && c.Net.Accord.Policy.Rules > 2 {
		return false // no release wrote such a page, and format 1 would hide the basis of a breach
	}
	if format < casepage.Format4 && c.Period != nil {
		return false // the page would hide the other party's breaches
	}
	plain := func(b []byte) []byte {
		return bytes.TrimSpace(bytes.ReplaceAll(bytes.TrimPrefix(b, []byte("\uFEFF")), []byte("\r"), nil))
	}
	page = plain(page)
	for _, l := range words.Languages() {
		if made, err := c.HTML(format, l.Code); err == nil && bytes.Equal(plain(made), page) {
			return true
		}
	}
	return false
}

// PartyName returns the name and code of the party that a consultation is about.
func PartyName(done *offline.Consulted) string {
	accord := done.Net.Accord
	if i := accord.Party(done.Party); i >= 0 {
		return fmt.Sprintf("%s (%s)", accord.Parties[i].Name, done.Party)
	}
	return string(done.Party)
}

// BreachStatus counts the breaches behind a consultation by status; it returns "" if there are none.
func BreachStatus(v *offline.Consulted) string {
	all, withdrawn, superseded, overturned := Page(v).Breaches, 0, 0, 0
	for _, b := range all {
		switch {
		case standing.Entry{Verdict: b.Latest}.Overturns(b.Verdict):
			overturned++
		case b.Withdrawn:
			withdrawn++
		case b.Latest != nil:
			superseded++
		}
	}
	if len(all) == 0 {
		return ""
	}
	counts := fmt.Sprintf("%d standing, %d withdrawn, %d superseded",
		len(all)-withdrawn-superseded-overturned, withdrawn, superseded)
	if overturned > 0 {
		counts += fmt.Sprintf(", %d overturned by inquiry", overturned)
	}
	return counts
}
