package casefolder

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"truceline/internal/plain"
	"truceline/publish/briefing"
	"truceline/publish/events"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Result holds the facts that the folder of an exported consultation proves, and the checks that could not be made.
type Result struct {
	*offline.Consulted
	// Totals counts both parties' events since PeriodFrom. It is nil if the folder does not prove them.
	Totals     *events.Totals `json:"totals,omitempty"`
	PeriodFrom treaty.Time    `json:"period_from,omitempty"`
	NotChecked []string       `json:"not_checked,omitempty"`
	// HarmProven is false if reports of harm, their retractions or replies may be missing from the folder.
	HarmProven bool `json:"harm_proven"`
	// History leads from the trusted accord to the consultation's, if they differ.
	History []offline.Step `json:"history,omitempty"`
	// Page is the path of the briefing, once it is written.
	Page string `json:"page,omitempty"`

	storedLanguage string // of a stored folder's pages, or "" if there are none
}

// NewResult returns the Result for a verified consultation. It lists in NotChecked the checks for which the export
// lacks proofs.
func NewResult(done *offline.Consulted) *Result {
	v := &Result{Consulted: done, HarmProven: isHarmProven(done)}
	if page := Page(done); page.Period != nil {
		v.Totals = new(events.Measure(done.Net.Accord, page.Events(briefing.Current)))
		v.Totals.Mark(events.ShortUnproven)
		v.PeriodFrom = page.Period.From
	}
	if !done.Complete {
		v.NotChecked = append(v.NotChecked, "whether entries are missing, such as later answers or withdrawals. "+
			"The folder has no proof of completeness: a version before 1.0.0 exported it, or the accord has rules 0. "+
			"Export it again, or compare it with truceline consultation show.")
	}
	switch {
	case isBeforeOutdated(done):
		v.NotChecked = append(v.NotChecked, "verdicts and harm under the previous accord after "+done.Before.Signed+
			". Its ledger reaches the change of accord within an hour: export the consultation again then.")
	case !done.IsExcerpt():
		v.NotChecked = append(v.NotChecked, "the harm. In a folder of version 1.4.0 or earlier, the exporter can "+
			"omit reports and retractions. Export the consultation again with this version.")
	case !v.HarmProven:
		v.NotChecked = append(v.NotChecked, "the harm. The folder does not have the whole log of the period, so the "+
			"exporter could omit reports and retractions. Compare them with your own nation's site.")
	}
	if done.Before != nil && !done.Before.Complete {
		v.NotChecked = append(v.NotChecked, "whether entries of the consultation under the previous accord are missing.")
	}
	if done.Before == nil && done.MayContinue {
		v.NotChecked = append(v.NotChecked, "whether this continues a consultation under the previous accord. "+
			"The folder has no such consultation, and so none of its breaches.")
	}
	if slices.Contains(slices.Collect(maps.Values(done.Unsourced)), false) {
		v.NotChecked = append(v.NotChecked, "whether the breaches in "+unsourcedName+" have lost their sources. "+
			"The node says so, and nobody has signed it. Ask your nation's officer to confirm it with truceline inquiry show.")
	}
	return v
}

// Verify verifies the folder under f.Net, which the caller must trust, and accounts for every file in it.
func (f *Folder) Verify() (*Result, error) {
	done, err := offline.VerifyConsultation(f.Dossier)
	if err != nil {
		return nil, withDamage(err, f.dir)
	}
	v := NewResult(done)
	if err := f.checkFiles(v); err != nil {
		return nil, fmt.Errorf("%w.\nIts signed entries are about %s, and the last says %s", err,
			plain.Text(PartyName(done)), done.State)
	}
	return v, nil
}

// checkFiles checks that the folder holds the files of its verified dossier under their own names, and no others.
func (f *Folder) checkFiles(v *Result) (err error) {
	if err := v.CheckProofs(f.sums == nil); err != nil {
		return err
	}
	files, others := filesOf(f.Dossier, f.lineage, f.periodDir), []string{exportdir.SumsName}
	if f.sums == nil && f.Excerpt != nil {
		return fmt.Errorf("%s is missing: export the consultation again", exportdir.SumsName)
	} else if f.sums == nil {
		if others, err = f.checkStored(v); err != nil {
			return err
		}
	}
	for d, dir := f.Dossier, ""; d != nil; d, dir = d.Before, path.Join(dir, beforeDir) {
		others = append(others, path.Join(dir, offline.PostQuantumFile))
	}
	for _, name := range f.names {
		if _, signed := files[name]; !signed && !slices.Contains(others, name) {
			return exportdir.Unknown(name)
		}
	}
	if f.sums == nil {
		return nil
	}
	return files.CheckSums(f.sums)
}

// Limit returns the words that follow "VERIFIED" if the folder lacks a proof that current exports have, or "".
func (v *Result) Limit() string {
	switch {
	case v.NotRecounted != "":
		return "signatures only"
	case !v.Complete || v.Before != nil && !v.Before.Complete:
		return "entries may be missing"
	case v.Totals == nil:
		return "the trigger's verdicts only"
	case !v.HarmProven:
		return "harm unproven"
	}
	return ""
}

// CheckAnswerable returns an error if a government must not answer on the strength of this folder at the given time.
func (v *Result) CheckAnswerable(now time.Time) error {
	switch {
	case v.Replaced(treaty.TimeOf(now)):
		return errors.New(successorWarning(v.Consulted, now))
	// Anybody can rebuild a folder in the earlier format, where a long ledger or an early checkpoint of the previous
	// accord excuses the absence of the period.
	case v.Totals == nil && !v.IsExcerpt() && v.Net.Accord.Policy.AllowsInquiries():
		return errors.New("the folder lacks both parties' verdicts: export the consultation again with this version")
	}
	return nil
}

// successorWarning says that another accord replaces the consultation's, or returns "".
func successorWarning(v *offline.Consulted, now time.Time) string {
	next := v.Successor
	if next == nil {
		return ""
	}
	from := next.From.Std().Format("2006-01-02 15:04")
	if v.Replaced(treaty.TimeOf(now)) {
		return fmt.Sprintf("accord %s replaced this consultation's accord on %s UTC, so an answer to it has no effect. "+
			"An open or affirmed consultation continues there under a new id: "+
			"find it with truceline consultation list, and export that", next.Accord.Short(), from)
	}
	return fmt.Sprintf("accord %s replaces this consultation's accord on %s UTC. An answer counts only until then, "+
		"and the governments then answer again", next.Accord.Short(), from)
}

// Age returns the time since the nations signed the folder's checkpoint, in words.
func (v *Result) Age(now time.Time) string {
	n, unit := briefing.Age(signedAt(v.Consulted), treaty.TimeOf(now))
	if n == 1 {
		unit = strings.TrimSuffix(unit, "s")
	}
	return fmt.Sprint(n, " ", unit)
}

// PartyName returns the name and code of the party that a consultation is about.
func PartyName(done *offline.Consulted) string {
	accord := done.Net.Accord
	if i := accord.Party(done.Party); i >= 0 {
		return fmt.Sprintf("%s (%s)", accord.Parties[i].Name, done.Party)
	}
	return string(done.Party)
}

// Warnings returns a paragraph on the accord's successor, and one for each breach behind a consultation that has lost
// its sources.
func Warnings(v *offline.Consulted, now time.Time) (paragraphs []string) {
	if warning := successorWarning(v, now); warning != "" {
		paragraphs = append(paragraphs, "WARNING: "+warning+".")
	}
	for _, id := range Page(v).UnsourcedBreaches() {
		paragraphs = append(paragraphs, fmt.Sprintf("WARNING, verdict %s: %s", id.Short(), events.UnsourcedNote))
	}
	return paragraphs
}

// BreachStatus returns a line that counts a consultation's breaches by status: standing, withdrawn, superseded or
// overturned. A breach that a later verdict confirms stands. It returns "" if there are no breaches.
func BreachStatus(v *offline.Consulted) string {
	all, n := Page(v).Breaches, map[standing.Change]int{}
	for _, b := range all {
		n[b.Change]++
	}
	if len(all) == 0 {
		return ""
	}
	counts := fmt.Sprintf("%d standing, %d withdrawn, %d superseded",
		n[standing.Unchanged]+n[standing.Confirmed], n[standing.Withdrawn], n[standing.SetAside]+n[standing.Replaced])
	if n[standing.Overturned] > 0 {
		counts += fmt.Sprintf(", %d overturned by inquiry", n[standing.Overturned])
	}
	if n := len(all) - len(Page(v).Triggering()); n > 0 {
		counts += fmt.Sprintf("; %d of these met no trigger", n)
	}
	return counts
}
