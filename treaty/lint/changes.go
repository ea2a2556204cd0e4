package lint

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"truceline/internal/plain"
	"truceline/treaty"
)

// Change is one difference between an accord and its successor. `Was` is empty for an addition, and `Now` is empty for
// a removal.
type Change struct {
	About string   `json:"about"`
	Was   []string `json:"was,omitempty"`
	Now   []string `json:"now,omitempty"`
}

// Changes lists the differences between an accord and its successor in plain words, for the successor's signers.
func Changes(before, after *treaty.Accord) (out []Change) {
	add := func(about string, was, now []string) {
		if !slices.Equal(was, now) {
			out = append(out, Change{about, was, now})
		}
	}
	add("name", []string{before.Name}, []string{after.Name})
	if len(after.Members) > 0 { // a template has no members yet
		members(before, after, add)
	}
	for i, p := range before.Parties {
		q := after.Parties[i]
		add([]string{"party on the left of the line", "party on its right"}[i],
			[]string{fmt.Sprintf("%s, %s", p.Code, p.Name)}, []string{fmt.Sprintf("%s, %s", q.Code, q.Name)})
	}
	add("line", nil, describeMove(lineAt(before, after.Founded), lineAt(after, after.Founded), before.Parties))
	add("later lines", laterLines(before, after.Founded), laterLines(after, after.Founded))
	byID(before, after, "zone", func(a *treaty.Accord) []treaty.Zone {
		return a.Zones
	}, func(z *treaty.Zone) string { return z.ID }, zoneWords, add)
	byID(before, after, "weapon", func(a *treaty.Accord) []treaty.Weapon {
		return a.Weapons
	}, func(w *treaty.Weapon) string { return w.ID },
		func(_ *treaty.Accord, w *treaty.Weapon) []string {
			return []string{fmt.Sprintf("%s: %v, from %d mm, below %d mm", w.Name, w.Classes, w.FromMm, w.BelowMm)}
		}, add)
	byID(before, after, "clause", func(a *treaty.Accord) []treaty.Clause {
		return a.Clauses
	}, func(c *treaty.Clause) string { return string(c.ID) },
		func(a *treaty.Accord, c *treaty.Clause) []string { return append([]string{c.Text}, a.Describe(c)...) }, add)
	add("borders and coasts", borders(before, after.Founded), borders(after, after.Founded))
	byID(before, after, "stretch", func(a *treaty.Accord) []treaty.Stretch {
		return a.Stretches
	}, func(s *treaty.Stretch) string { return s.ID },
		func(a *treaty.Accord, s *treaty.Stretch) []string {
			where := plain.Metres(s.FromMm) + " to " + plain.Metres(s.ToMm) + " along the line"
			return append([]string{where}, a.StretchWatch(s).Describe()...)
		}, add)
	byID(before, after, "trigger", func(a *treaty.Accord) []treaty.Trigger {
		return a.Triggers
	}, func(t *treaty.Trigger) string { return t.ID },
		func(a *treaty.Accord, t *treaty.Trigger) []string { return a.DescribeTrigger(t)[:1] }, add)
	add("translations", translationsOnlyIn(before, after), translationsOnlyIn(after, before))
	add("guarantee", before.GuaranteeLines(), after.GuaranteeLines())
	add("consultations", answerWords(before), answerWords(after))
	add("inquiries", before.DescribeInquiries(), after.DescribeInquiries())
	for i, p := range policyWords(before.Policy) {
		q := policyWords(after.Policy)[i]
		add(p[0], p[1:], q[1:])
	}
	return out
}

func translationsOnlyIn(a, other *treaty.Accord) (out []string) {
	for _, t := range a.Translations {
		if !slices.Contains(other.Translations, t) {
			out = append(out, fmt.Sprintf("%s, %s, %s: %s", t.Language, t.Of, t.ID, t.Text))
		}
	}
	return out
}

func members(before, after *treaty.Accord, add func(string, []string, []string)) {
	name := func(a *treaty.Accord, k treaty.Nation) []string {
		for _, m := range a.Members {
			if m.Nation == k {
				return []string{m.Name}
			}
		}
		return nil
	}
	old := map[string]bool{}
	var stay, keep []treaty.Nation
	for _, m := range before.Members {
		now := name(after, m.Nation)
		add("member "+string(m.Nation), []string{m.Name}, now)
		for _, k := range m.Keys {
			old[string(k.Public)] = true
		}
	}
	for _, m := range after.Members {
		if slices.ContainsFunc(m.Keys, func(k treaty.Key) bool { return old[string(k.Public)] }) {
			keep = append(keep, m.Nation)
		} else if name(before, m.Nation) != nil {
			stay = append(stay, m.Nation)
		}
		if name(before, m.Nation) == nil {
			add("member "+string(m.Nation), nil, []string{m.Name})
		}
	}
	if len(stay) > 0 {
		add("keys", nil, []string{"all new for " + plain.List(stay)})
	}
	if len(keep) > 0 {
		add("keys", nil, []string{"an old one is kept by " + plain.List(keep)})
	}
	for _, m := range after.Members {
		var was []treaty.Key
		if i := slices.IndexFunc(before.Members, func(o treaty.Member) bool { return o.Nation == m.Nation }); i >= 0 {
			was = before.Members[i].Keys
		}
		add("keys of "+string(m.Nation), nil, keyChanges(was, m.Keys))
	}
	quorum := func(a *treaty.Accord) []string {
		n := len(a.Members)
		return []string{fmt.Sprintf("%d of %d nations; %d may lie", treaty.Quorum(n), n, treaty.Faulty(n))}
	}
	add("quorum", quorum(before), quorum(after))
}

// keyChanges names each key of a nation that is added, replaced or removed, with the start of its fingerprint.
func keyChanges(before, after []treaty.Key) (out []string) {
	find := func(in []treaty.Key, k treaty.Key) int {
		return slices.IndexFunc(in, func(o treaty.Key) bool { return o.Role == k.Role && o.Kind == k.Kind })
	}
	short := func(k treaty.Key) string { return treaty.HashOf(k.Public).Short() }
	name := func(k treaty.Key) string { return fmt.Sprintf("%s key (%s) %s", k.Role, k.Kind, short(k)) }
	for _, k := range after {
		switch i := find(before, k); {
		case i < 0:
			out = append(out, name(k)+" is added")
		case !slices.Equal(before[i].Public, k.Public):
			out = append(out, name(k)+" replaces "+short(before[i]))
		}
	}
	for _, k := range before {
		if find(after, k) < 0 {
			out = append(out, name(k)+" is removed")
		}
	}
	return out
}

// byID compares one list, such as the zones, between two accords. It matches the items by id, and calls `add` with each
// item's old and new description.
func byID[T any](before, after *treaty.Accord, kind string, list func(*treaty.Accord) []T, id func(*T) string, words func(*treaty.Accord, *T) []string, add func(string, []string, []string)) {
	old, now := list(before), list(after)
	find := func(in []T, of string) *T {
		for i := range in {
			if id(&in[i]) == of {
				return &in[i]
			}
		}
		return nil
	}
	for i := range old {
		was, is := words(before, &old[i]), []string(nil)
		if x := find(now, id(&old[i])); x != nil {
			is = words(after, x)
			both := func(s string) bool { return slices.Contains(was, s) && slices.Contains(is, s) }
			was, is = slices.DeleteFunc(slices.Clone(was), both), slices.DeleteFunc(slices.Clone(is), both)
		}
		add(kind+" "+id(&old[i]), was, is)
	}
	for i := range now {
		if find(old, id(&now[i])) == nil {
			add(kind+" "+id(&now[i]), nil, words(after, &now[i]))
		}
	}
}

func zoneWords(a *treaty.Accord, z *treaty.Zone) []string {
	whom := "both"
	if z.Party != "" {
		whom = string(z.Party)
	}
	out := []string{fmt.Sprintf("%s (%s); binds %s", z.Name, z.Kind, whom), span{z.From, z.Until}.String()}
	out = append(out, a.ZoneWatch(z).Describe()...)
	if z.Band != nil {
		return append(out, plain.Metres(z.Band.FromMm)+" to "+plain.Metres(z.Band.ToMm)+" from the line")
	}
	return append(out, fmt.Sprintf("a ring of %d corners from %s, outline %s", len(z.Ring)-1, place(z.Ring[0]),
		treaty.HashOf(treaty.Encode(z.Ring)).Short()))
}

func answerWords(a *treaty.Accord) []string {
	out := a.DescribeAnswers()
	if w := a.Answers; w != nil {
		out = append(out, fmt.Sprintf("Governments answer within %s, at last within %s.", treaty.SpanWords(w.First()),
			treaty.SpanWords(w.Full())))
	}
	return out
}

// policyWords returns each setting of a policy as a pair of name and value.
func policyWords(p treaty.Policy) [][]string {
	d := func(ns int64) string { return time.Duration(ns).String() }
	pWave, sWave := p.SeismicWaves()
	return [][]string{
		{"window", d(p.WindowNs)},
		{"grace", d(p.GraceNs)},
		{"heartbeat", d(p.HeartbeatNs)},
		{"deadline of an incident", d(p.DeadlineNs)},
		{"horizon", d(p.HorizonNs)},
		{"likelihood of a finding", plain.Percent(p.MinLikelihood)},
		{"likelihood of each factor", plain.Percent(p.MinFactor)},
		{"guard", plain.Percent(p.Guard)},
		{"least resilience", fmt.Sprint(p.Resilience)},
		{"nations where all evidence is of one kind", fmt.Sprint(p.OneModalityNations)},
		{"seismic waves in a second", plain.Metres(pWave) + " and " + plain.Metres(sWave)},
		{"set of rules", fmt.Sprint(p.Rules)},
		{"what is published", p.Publish.String()},
	}
}

// lineAt returns the first line in force at a time, or nil.
func lineAt(a *treaty.Accord, at treaty.Time) *treaty.Line {
	for i := range a.Lines {
		if l := &a.Lines[i]; l.From <= at && (l.Until == 0 || at < l.Until) {
			return l
		}
	}
	return nil
}

// laterLines describes the lines that begin or end after the given time.
func laterLines(a *treaty.Accord, at treaty.Time) (out []string) {
	for i := range a.Lines {
		if l := &a.Lines[i]; l.Until != 0 && l.Until <= at {
			continue
		} else if l.From > at || l.Until != 0 {
			out = append(out, fmt.Sprintf("%s: from %s to %s, outline %s", span{max(l.From, at), l.Until},
				place(l.Vertices[0]), place(l.Vertices[len(l.Vertices)-1]),
				treaty.HashOf(treaty.Encode(l.Vertices)).Short()))
		}
	}
	return out
}

// describeMove describes how a line has moved: over what length, how far, and into which party's ground.
func describeMove(before, after *treaty.Line, parties []treaty.PartyInfo) []string {
	switch {
	case before == nil && after == nil:
		return nil
	case before == nil:
		return []string{"there is one in force, and there was none"}
	case after == nil:
		return []string{"there is none in force any more"}
	}
	var out []string
	if before.SigmaMm != after.SigmaMm {
		out = append(out, fmt.Sprintf("drawn to %s, not to %s", plain.Metres(after.SigmaMm),
			plain.Metres(before.SigmaMm)))
	}
	if slices.Equal(before.Vertices, after.Vertices) {
		return out
	}
	if isReversed(before.Vertices, after.Vertices) {
		out = append(out, "its direction is reversed, so that each party holds what was the other's")
	}
	all, off := 0.0, 0.0
	var far [2]float64 // greatest shift to the left and to the right of the old line, in metres
	var at [2]treaty.Position
	for p, step := range samples(after.Vertices) {
		d, side := signedDistanceM(before.Vertices, p), 0
		if d < 0 {
			d, side = -d, 1
		}
		all += step
		if d > movedM {
			off += step
		}
		if d > far[side] {
			far[side], at[side] = d, p
		}
	}
	left := 0.0
	for p, step := range samples(before.Vertices) {
		if math.Abs(signedDistanceM(after.Vertices, p)) > movedM {
			left += step
		}
	}
	if off == 0 && left == 0 {
		return append(out, fmt.Sprintf("redrawn, nowhere by more than %d m", movedM))
	}
	out = append(out, fmt.Sprintf("%.1f km of its %.1f km lie where it was not, and it leaves %.1f km of where it was",
		off/1000, all/1000, left/1000))
	for side, p := range parties {
		if far[side] > movedM {
			out = append(out, fmt.Sprintf("it runs up to %.1f km into the ground that %s (%s) held, at %s",
				far[side]/1000, p.Code, p.Name, place(at[side])))
		}
	}
	return out
}

// movedM is the distance in metres above which a line counts as moved, and not merely redrawn.
const movedM = 50

// isReversed reports whether line b runs in the opposite direction to line a, judging by their ends.
func isReversed(a, b []treaty.Position) bool {
	aEnd, bEnd := a[len(a)-1], b[len(b)-1]
	return distanceM(a[0], bEnd)+distanceM(aEnd, b[0]) < distanceM(a[0], b[0])+distanceM(aEnd, bEnd)
}

// samples yields points along a line, at most a kilometre apart, each with the length in metres that it represents.
func samples(vs []treaty.Position) iter.Seq2[treaty.Position, float64] {
	return func(yield func(treaty.Position, float64) bool) {
		for i := 1; i < len(vs); i++ {
			a, b := vs[i-1], vs[i]
			length := distanceM(a, b)
			n := int64(math.Ceil(length / 1000))
			for k := range n {
				p := treaty.Position{
					LatE7: a.LatE7 + (b.LatE7-a.LatE7)*(2*k+1)/(2*n),
					LonE7: a.LonE7 + (b.LonE7-a.LonE7)*(2*k+1)/(2*n),
				}
				if !yield(p, length/float64(n)) {
					return
				}
			}
		}
	}
}
