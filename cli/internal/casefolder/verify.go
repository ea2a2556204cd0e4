package casefolder

import (
	"fmt"
	"maps"
	"slices"

	"truceline/cli/internal/casepage"
	"truceline/cli/offline"
	"truceline/internal/events"
	"truceline/internal/standing"
	"truceline/treaty"
)

// Result holds the facts that the folder of an exported consultation proves, and the checks that could not be made.
type Result struct {
	*offline.Consulted
	// Totals counts both parties' events since PeriodFrom. It is nil if the folder does not prove them.
	Totals     *events.Totals `json:"totals,omitempty"`
	PeriodFrom treaty.Time    `json:"period_from,omitempty"`
	NotChecked []string       `json:"not_checked,omitempty"`
	// UnprovenPage names a page that cannot be compared, because the folder has lost some of its proofs.
	UnprovenPage string `json:"unproven_page,omitempty"`

	laterPages []string // the pages whose format this program does not know
}

// NewResult returns the Result for a verified consultation. It lists in NotChecked the checks for which the export
// lacks proofs.
func NewResult(done *offline.Consulted) *Result {
	v := &Result{Consulted: done}
	if page := Page(done); page.Period != nil {
		v.Totals = new(events.Measure(done.Net.Accord, page.Events(casepage.Current)))
		v.Totals.Mark(events.ShortUnproven)
		v.PeriodFrom = page.Period.From
	}
	if !done.Complete {
		v.NotChecked = append(v.NotChecked, "whether entries are missing, such as later answers or withdrawals. "+
			"The folder has no proof of completeness: an earlier version exported it, the accord has rules 0, or the "+
			"proof was removed. Export it again, or compare it with truceline consultation show.")
	}
	if done.Before != nil && !done.Before.Complete {
		v.NotChecked = append(v.NotChecked, "whether entries of the consultation under the previous accord are missing.")
	}
	if slices.Contains(slices.Collect(maps.Values(done.Unsourced)), false) {
		v.NotChecked = append(v.NotChecked, "whether the breaches in "+unsourcedName+" have lost their sources. "+
			"Only the exporting node says so. Ask your nation's officer to confirm it with truceline inquiry show.")
	}
	return v
}

// Verify verifies the exported consultation d, which was read from dir. It also checks that the HTML pages in dir were
// rendered from d.
func Verify(dir string, d *offline.Dossier) (*Result, error) {
	done, err := offline.VerifyConsultation(d)
	if err != nil {
		return nil, withDamage(err, dir)
	}
	v := NewResult(done)
	if err := v.checkPages(dir); err != nil {
		return nil, err
	}
	return v, nil
}

// PartyName returns the name and code of the party that a consultation is about.
func PartyName(done *offline.Consulted) string {
	accord := done.Net.Accord
	if i := accord.Party(done.Party); i >= 0 {
		return fmt.Sprintf("%s (%s)", accord.Parties[i].Name, done.Party)
	}
	return string(done.Party)
}

// Warnings returns a paragraph for each breach behind a consultation that has lost its sources.
func Warnings(v *offline.Consulted) (paragraphs []string) {
	for _, id := range Page(v).UnsourcedBreaches() {
		paragraphs = append(paragraphs, fmt.Sprintf("WARNING, verdict %s: %s", id.Short(), events.UnsourcedNote))
	}
	return paragraphs
}

// BreachStatus returns a line that counts a consultation's breaches by status: standing, withdrawn, superseded or
// overturned. It returns "" if there are no breaches.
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
	if n := len(all) - len(Page(v).Triggering()); n > 0 {
		counts += fmt.Sprintf("; %d of these met no trigger", n)
	}
	return counts
}
