package accordfile

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"truceline/treaty"
)

// A Template is an accord file without members, as its drafter writes it.
type Template struct {
	*treaty.Accord
	// StatesSides means that each party has a place, by which the lines were oriented.
	StatesSides bool
	// LostConsultations means that the file's consultations were left out, because no member has a government's keys.
	LostConsultations bool
}

// ParseTemplate parses a template for the given members. Without members the result is only a set of terms. The
// template of a first accord gets safe values for what it omits. It also accepts a file that lists its members.
func ParseTemplate(b []byte, file func(string) ([]byte, error), members []treaty.Member) (t Template, err error) {
	t.Accord, err = parseAccord(b, file, func(a *treaty.Accord, doc *accordDoc) error {
		var found []string
		t.StatesSides = !slices.ContainsFunc(doc.Parties, func(q docParty) bool { return len(q.Holds) == 0 })
		isTemplate := len(a.Members) == 0
		if !isTemplate && members != nil {
			found = append(found, "it has members: remove them, because they are taken from the cards")
		}
		a.Members = append(a.Members, members...)
		a.Sort()
		if isTemplate && a.Follows.IsZero() {
			completePolicy(a, b)
			completeStretches(a, doc.LineWatchers)
			if t.LostConsultations = a.Answers != nil && len(members) > 0 && !hasGovernment(members); t.LostConsultations {
				a.Answers, a.Triggers, a.QuietNs = nil, nil, 0
				if !a.Policy.NamesWatchers() {
					a.Stretches = nil
				}
			}
		} else if len(doc.LineWatchers) > 0 {
			found = append(found, watchersInStretches)
		}
		return a.CheckTemplate(found)
	})
	return t, err
}

const watchersInStretches = "only the template of a first accord has `watchers` at the top: name them in `stretches`"

func hasGovernment(members []treaty.Member) bool {
	return slices.ContainsFunc(members, func(m treaty.Member) bool {
		return slices.ContainsFunc(m.Keys, func(k treaty.Key) bool { return k.Role == treaty.RoleGovernment })
	})
}

// completePolicy sets the newest rules and a public log, unless the file says otherwise. In an accord that has been
// drafted, the absence of these keys means the oldest rules and a public ledger.
func completePolicy(a *treaty.Accord, file []byte) {
	var stated struct {
		Policy struct{ Rules, Publish *string }
	}
	_ = yaml.Unmarshal(file, &stated) // the file has been decoded before
	if stated.Policy.Rules == nil {
		a.Policy.Rules = treaty.DefaultRules
	}
	if stated.Policy.Publish == nil && a.Policy.NamesWatchers() {
		a.Policy.Publish = treaty.PublishFindings
	}
}

// AllWatchUpTo is the number of members up to which all are the watchers of a template that names none. More nations
// may include two liars, and seldom all have sensors everywhere.
const AllWatchUpTo = 6

// completeStretches divides a line without stretches, and gives watchers to the stretches that lack them.
func completeStretches(a *treaty.Accord, watchers []treaty.Nation) {
	const microphonesPerKm = 6
	if !a.Policy.NamesWatchers() {
		return
	}
	if len(a.Stretches) == 0 {
		divideLine(a)
	}
	if len(watchers) == 0 && len(a.Members) <= AllWatchUpTo {
		for _, m := range a.Members {
			watchers = append(watchers, m.Nation)
		}
	}
	for i := range a.Stretches {
		if s := &a.Stretches[i]; s.Watchers == nil && len(watchers) > 0 {
			s.Watchers = treaty.ListOf(slices.Sorted(slices.Values(watchers))...)
			if s.Microphones == 0 {
				s.Microphones = uint32(min(max(0, s.ToMm-s.FromMm)/1e6*microphonesPerKm, treaty.MaxMicrophones))
			}
		}
	}
}

// divideLine makes equal stretches of at most 50 km. There are at least three, which the trigger for an offensive
// needs. The last ends beyond the line, where the places past the line's end are counted.
func divideLine(a *treaty.Accord) {
	if slices.ContainsFunc(a.Lines, func(l treaty.Line) bool { return len(l.Vertices) < 2 }) {
		return // the check of the terms reports it
	}
	km := a.LongestLine()/1e6 + 1
	n := min(max(3, (km+49)/50), km, treaty.MaxStretches)
	for i := range n {
		from, to := km*i/n, km*(i+1)/n
		a.Stretches = append(a.Stretches, treaty.Stretch{ID: fmt.Sprintf("km-%d-%d", from, to), FromMm: from * 1e6, ToMm: to * 1e6})
	}
}
