package access

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A Query selects actions and refused requests from the audit log. Its zero value selects all.
type Query struct {
	// Since is inclusive, and Until exclusive.
	Since, Until time.Time
	Officer      string
	OnlyRefusals bool
	// Limit keeps only the newest entries.
	Limit int

	onlyForms bool
}

func (q *Query) matches(e *Entry) bool {
	officer := e.Officer
	if officer == StandingDecision {
		officer = e.Details["officer"]
	}
	return !e.Time.Before(q.Since) && (q.Until.IsZero() || e.Time.Before(q.Until)) &&
		(q.Officer == "" || strings.EqualFold(q.Officer, officer)) && (!q.OnlyRefusals || e.Event == Refusal) &&
		(!q.onlyForms || e.Form != "")
}

// An Extract is the result of a Query.
type Extract struct {
	// Entries holds refused requests, and actions joined with their results, oldest first.
	Entries []Entry `json:"entries"`
	// More means that the limit has left out older entries.
	More bool `json:"more"`
	// Unreadable counts the torn or corrupt lines in the files that were read.
	Unreadable int `json:"unreadable_lines"`
}

// Read returns the entries that q selects.
func (l *Log) Read(q Query) (Extract, error) {
	x := Extract{Entries: []Entry{}}
	names, err := logNames(l.dir)
	if err != nil {
		return x, err
	}
	results := map[string]Entry{}
	for _, name := range slices.Backward(names) {
		month, _ := time.Parse(logNameLayout, name)
		if x.More || month.AddDate(0, 1, 0).Before(q.Since) {
			break
		}
		// Read one day beyond q.Until, because the result of an action may be logged in the next month's file.
		if !q.Until.IsZero() && month.After(q.Until.AddDate(0, 0, 1)) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(l.dir, name))
		if err != nil {
			return x, err
		}
		x.addBackwards(text, &q, results)
	}
	slices.Reverse(x.Entries)
	slices.SortStableFunc(x.Entries, func(a, b Entry) int { return a.Time.Compare(b.Time) })
	return x, nil
}

// addBackwards adds the matching lines of a file, newest first. Reading backwards, it meets an Act's Result and
// Signature entries first, and joins them in the given map until the Act is found.
func (x *Extract) addBackwards(text []byte, q *Query, results map[string]Entry) {
	for _, line := range slices.Backward(slices.Collect(bytes.Lines(text))) {
		var e Entry
		if json.Unmarshal(line, &e) != nil || e.Event == "" {
			x.Unreadable++
			continue
		}
		switch result := results[e.ID]; e.Event {
		case Result:
			results[e.ID] = e
			continue
		case Signature:
			result.Signed = append(e.Signed, result.Signed...)
			results[e.ID] = result
			continue
		}
		if result, ok := results[e.ID]; ok {
			e.Status, e.Details, e.Signed = result.Status, result.Details, result.Signed
			delete(results, e.ID)
		}
		if !q.matches(&e) {
			continue
		}
		if x.More = q.Limit > 0 && len(x.Entries) == q.Limit; x.More {
			return
		}
		x.Entries = append(x.Entries, e)
	}
}

// logNames returns the names of the audit log's files, oldest first.
func logNames(dir string) (names []string, err error) {
	list, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, file := range list {
		if _, err := time.Parse(logNameLayout, file.Name()); err == nil {
			names = append(names, file.Name())
		}
	}
	return names, err
}
