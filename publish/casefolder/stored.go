package casefolder

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"truceline/publish/briefing"
	"truceline/publish/events"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
)

// The pages that releases up to 1.3.0 wrote into the folder.
const (
	StoredPage     = "case.html"
	StoredBriefing = "briefing.html"
)

const noteName = "README.txt"

// storedNotes are all the texts that a release wrote into noteName.
var storedNotes = []string{
	"Read briefing.html. It also says how to answer.\n" +
		"case.html is the page for signing machines with version 1.0 or 1.1, and may show less.",
	"Both parties' verdicts. briefing.html shows them.",
	"Both parties' verdicts. case.html shows them.",
}

// checkStored checks the pages and notes of a stored folder, and returns their names. The pages do the work of
// exportdir.SumsName too, because they change if a record is removed.
func (f *Folder) checkStored(v *Result) (checked []string, err error) {
	d := *f.Dossier
	d.AsExported = true
	exported, err := offline.VerifyConsultation(&d)
	if err != nil {
		return nil, err
	}
	for _, name := range f.names {
		isPage := name == StoredPage || name == StoredBriefing
		if !isPage && path.Base(name) != noteName {
			continue
		}
		b, err := readFile(filepath.Join(f.dir, name), maxPage)
		switch {
		case err != nil:
		case isPage:
			err = f.checkPage(v, exported, name, b)
		case !slices.Contains(storedNotes, string(exportdir.PlainText(b))):
			err = fmt.Errorf("%s is not the note that the export wrote: do not rely on it, and delete it", name)
		}
		if err != nil {
			return nil, err
		}
		checked = append(checked, name)
	}
	if v.storedLanguage == "" && v.Net.Accord.Policy.CountsHourly() { // the releases of rules 0 wrote no page
		return nil, fmt.Errorf("the folder has neither %s nor a page, so other files may have been removed too: "+
			"export the consultation again", exportdir.SumsName)
	}
	return checked, nil
}

// checkPage compares a stored page with the page that `exported` yields. It adds the page's known faults to v.
func (f *Folder) checkPage(v *Result, exported *offline.Consulted, name string, page []byte) error {
	format, stated := briefing.StatedFormat(page)
	if !stated {
		format = briefing.Format2
	}
	mayHaveFormat := format <= briefing.Format6 && (name == StoredPage || format >= briefing.Format5)
	switch {
	case mayHaveFormat && f.yields(exported, page, format):
		if stored, now := harmOf(exported, format), harmOf(v.Consulted, briefing.Current); stored != now {
			v.NotChecked = append(v.NotChecked, fmt.Sprintf("the victims on %s in the folder. That page is unaltered, "+
				"but counts victims twice or omits some: it has %d confirmed dead, and there are %d. Read the new briefing.",
				name, stored.Confirmed.Killed, now.Confirmed.Killed))
		}
	case name == StoredPage && !v.Complete && f.yields(exported, page, briefing.Format1):
		v.NotChecked = append(v.NotChecked, "the present status of the breaches on "+name+
			". The page is unaltered, but an earlier version wrote it: it shows neither withdrawals nor harm.")
	default:
		return fmt.Errorf("%s is not the page that the proofs in the folder yield: "+
			"the page was altered, or files were removed. Export the consultation again", name)
	}
	if v.storedLanguage == "" {
		v.storedLanguage = languageOf(page)
	}
	return nil
}

// harmOf returns the harm of the whole period, as a page of the given format counts it. Formats before 4 have no such
// total, and get the current one.
func harmOf(done *offline.Consulted, format briefing.Format) events.Harm {
	page := Page(done)
	if page.Period == nil {
		return events.Harm{}
	}
	if format < briefing.Format4 {
		format = briefing.Current
	}
	return events.Measure(done.Net.Accord, page.Events(format)).Harm
}

// yields reports whether a release rendered `page` from the verified consultation in the given format.
func (f *Folder) yields(done *offline.Consulted, page []byte, format briefing.Format) bool {
	if format >= briefing.Format5 {
		return isRendering(page, Page(done), format)
	}
	if format < briefing.Format3 && done.Net.Accord.Policy.Rules > 2 {
		// No release wrote so old a format under these rules, and format 1 would hide the basis of a breach.
		return false
	}
	return slices.ContainsFunc([]bool{true, false}, func(byID bool) bool {
		c := pageOf(done, byID)
		if f.periodDir("") == eventsDir {
			c.Period = nil
		}
		hidesOtherParty := format < briefing.Format4 && c.Period != nil
		return !hidesOtherParty && isRendering(page, c, format)
	})
}
