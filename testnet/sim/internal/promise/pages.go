package promise

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"truceline/treaty"
)

// figures holds a day's counts for the parties A and B. Dead is -1 if the page does not state it.
type figures struct {
	Breaches, Acts [2]int
	Dead           int
}

// agrees reports whether f equals the given figures in every count that f states.
func (f figures) agrees(all figures) bool {
	return f.Breaches == all.Breaches && f.Acts == all.Acts && (f.Dead == -1 || f.Dead == all.Dead)
}

func side(party treaty.Party) int { return slices.Index([]treaty.Party{"A", "B"}, party) }

type harm struct{ Confirmed, Reported struct{ Killed int } }

// totals are the sums in a JSON answer.
type totals struct {
	Parties [2]struct {
		Measured, Presumed, Inquiry, Rounds, Strikes int
		Other                                        int `json:"other_acts"`
	}
	Harm harm
}

func (t totals) figures() figures {
	f := figures{Dead: t.Harm.Confirmed.Killed}
	for i, p := range t.Parties {
		f.Breaches[i], f.Acts[i] = p.Measured+p.Presumed+p.Inquiry, p.Rounds+p.Strikes+p.Other
	}
	return f
}

// eventList is the answer of /v1/events.
type eventList struct {
	Events []listedEvent
	Totals totals
}

type listedEvent struct {
	ID, Lead treaty.Hash
	Time     treaty.Time
	Status   string
	Party    treaty.Party
	Harm     harm
	Verdicts []struct {
		verdict
		Role     string
		Replaces []treaty.Hash
	}
}

// on returns the events that began on a day, or all if it is "".
func (l eventList) on(day string) eventList {
	return eventList{Events: slices.DeleteFunc(slices.Clone(l.Events), func(e listedEvent) bool {
		return day != "" && e.Time.Date() != day
	})}
}

// dayOf returns the day of the event in which a verdict counts, or "".
func (l eventList) dayOf(id treaty.Hash) string {
	for i, e := range l.Events {
		if (eventList{Events: l.Events[i : i+1]}).shown()[id] {
			return e.Time.Date()
		}
	}
	return ""
}

// figures counts the breaches, acts and dead in the listed events. One round may have two BREACH verdicts, one for its
// launch and one for its impact, and is still one act. So an event's verdicts are counted separately for each role,
// such as launch or impact, and the highest count is the event's number of acts.
func (l eventList) figures() (f figures) {
	for _, e := range l.Events {
		f.Dead += e.Harm.Confirmed.Killed
		if e.Status != "breach" {
			continue
		}
		f.Breaches[side(e.Party)]++
		byRole, acts := map[string]int{}, 0
		for _, v := range e.Verdicts {
			if v.Outcome == treaty.Breach {
				byRole[v.Role]++
				acts = max(acts, byRole[v.Role])
			}
		}
		f.Acts[side(e.Party)] += acts
	}
	return f
}

// page is a public route that shows counts of breaches, with the function that extracts those counts.
type page struct {
	path string
	read func([]byte) (figures, error)
	day  string // the only day that it counts, or ""
}

// pagesOf returns the pages that a reader compares during the rehearsal. The audit reads all routes.
func pagesOf(first, today string) []page {
	pages := []page{{"/", readHTML, today}, {"/month", readHTML, ""}, {"/v1/events.csv?from=" + first, readEventTable, ""}}
	for _, day := range slices.Compact([]string{first, today}) {
		pages = append(pages, page{"/day/" + day, readHTML, day}, page{"/report/" + day + "?format=json", readReport, day})
	}
	return pages
}

func readTotals(b []byte) (figures, error) {
	var answer struct{ Totals totals }
	err := json.Unmarshal(b, &answer)
	return answer.Totals.figures(), err
}

func readReport(b []byte) (figures, error) {
	var report struct{ Front json.RawMessage }
	if err := json.Unmarshal(b, &report); err != nil {
		return figures{}, err
	}
	return readTotals(report.Front)
}

var (
	partyTotal = regexp.MustCompile(`class="total side-([01])"[^>]*>(\d+)<`)
	partySize  = regexp.MustCompile(
		`class="total (?:rounds|strikes|other) side-([01])"[^>]*>(?:<small>at least </small>)?(\d+)<`)
)

func readHTML(b []byte) (figures, error) {
	f := figures{Dead: -1}
	matches := partyTotal.FindAllSubmatch(b, -1)
	if len(matches) != len(f.Breaches) {
		return f, fmt.Errorf("the page has %d totals", len(matches))
	}
	for _, m := range matches {
		f.Breaches[m[1][0]-'0'], _ = strconv.Atoi(string(m[2]))
	}
	for _, m := range partySize.FindAllSubmatch(b, -1) {
		n, _ := strconv.Atoi(string(m[2]))
		f.Acts[m[1][0]-'0'] += n
	}
	return f, nil
}

// row is a row of a CSV file, or the properties of a GeoJSON feature, by column.
type row map[string]string

func (r row) number(column string) int {
	n, _ := strconv.Atoi(r[column]) // an empty cell is 0
	return n
}

// readTable reads a download in CSV or GeoJSON.
func readTable(b []byte) (rows []row, _ error) {
	var collection struct {
		Features []struct{ Properties map[string]any }
	}
	if json.Unmarshal(b, &collection) == nil {
		for _, f := range collection.Features {
			rows = append(rows, row{})
			for column, value := range f.Properties {
				if value != nil {
					rows[len(rows)-1][column] = fmt.Sprint(value)
				}
			}
		}
		return rows, nil
	}
	lines, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(b, []byte("\ufeff")))).ReadAll()
	if err != nil || len(lines) == 0 {
		return nil, errors.Join(errors.New("the download is unreadable"), err)
	}
	for _, line := range lines[1:] {
		rows = append(rows, row{})
		for i, column := range lines[0] {
			rows[len(rows)-1][column] = line[i]
		}
	}
	return rows, nil
}

func readEventTable(b []byte) (f figures, _ error) {
	rows, err := readTable(b)
	for _, r := range rows {
		f.Dead += r.number("killed_confirmed")
		if party := side(treaty.Party(r["party"])); r["status"] == "breach" && party >= 0 {
			f.Breaches[party]++
			f.Acts[party] += r.number("rounds") + r.number("strikes") + r.number("other_acts")
		}
	}
	return f, err
}
