package lint

import (
	"fmt"
	"math"
	"slices"

	"truceline/internal/plain"
	"truceline/treaty"
)

// Exposure gives the number of nations that can falsify the findings in one stretch, or in one zone with watchers.
type Exposure struct {
	Kind     string          `json:"kind"` // "stretch" or "zone"
	ID       string          `json:"id"`
	Watchers []treaty.Nation `json:"watchers"` // if empty, every nation's evidence counts
	// Neighbours are the other nations whose evidence may count in a part of the area.
	Neighbours []treaty.Nation `json:"neighbours"`
	// Resilience is e, the number of nations that may lie in this area. If the area has no watchers, it is the lowest
	// value that e can take there.
	Resilience  int `json:"resilience"`
	Microphones int `json:"microphones"`
	// Invent is the smallest number of nations that can fabricate a breach, and Hide the smallest that can suppress a
	// real one. Hide is 0 if the watchers are too few for any verdict.
	Invent int      `json:"invent"`
	Hide   int      `json:"hide"`
	Words  []string `json:"words"`
}

// area is a stretch or a zone, with its extent along the line.
type area struct {
	kind, id     string
	watch        treaty.WatcherSet
	fromMm, toMm int64
}

func (x *area) String() string { return x.kind + " " + x.id }

func (x *area) borders(y *area) bool {
	return x != y && max(x.fromMm-y.toMm, y.fromMm-x.toMm) <= treaty.NeighbourReachMm
}

// watchedAreas returns all stretches, and the zones that have watchers.
func watchedAreas(a *treaty.Accord) (out []*area) {
	for i := range a.Stretches {
		s := &a.Stretches[i]
		out = append(out, &area{"stretch", s.ID, a.StretchWatch(s), s.FromMm, s.ToMm})
	}
	for i := range a.Zones {
		z := &a.Zones[i]
		if len(z.Watchers) == 0 {
			continue
		}
		x := &area{"zone", z.ID, a.ZoneWatch(z), 0, math.MaxInt64}
		var along []int64
		for k := 0; k < len(z.Ring); k += 1 + len(z.Ring)/256 {
			mm, _ := a.Along(z.Ring[k], max(z.From, a.Founded))
			along = append(along, mm)
		}
		if len(along) > 0 {
			x.fromMm, x.toMm = slices.Min(along), slices.Max(along)
		}
		out = append(out, x)
	}
	return out
}

// witnessesNeeded returns the number of nations that must detect a shot for a finding. At least two of them must remain
// after any e nations are left out.
func witnessesNeeded(a *treaty.Accord, e int) int { return max(e+2, int(a.Policy.OneModalityNations)) }

// Exposures returns the exposure of every stretch, and of every zone with watchers.
func Exposures(a *treaty.Accord) []Exposure {
	out, all := []Exposure{}, watchedAreas(a)
	for _, x := range all {
		w := x.watch
		e := w.ResilienceOr(max(1, int(a.Policy.Resilience)))
		p := Exposure{
			Kind: x.kind, ID: x.id, Watchers: append([]treaty.Nation{}, w.Watchers...), Neighbours: []treaty.Nation{},
			Resilience: e, Microphones: w.Microphones, Invent: e + 2, Hide: 1,
		}
		if w.Named() {
			for _, y := range all {
				if x.borders(y) {
					p.Neighbours = append(p.Neighbours, y.watch.Watchers...)
				}
			}
			slices.Sort(p.Neighbours)
			p.Neighbours = slices.DeleteFunc(slices.Compact(p.Neighbours), w.Counts)
			p.Hide = max(0, min(e+1, len(w.Watchers)-witnessesNeeded(a, e)+1))
		}
		p.Words = p.words(w)
		out = append(out, p)
	}
	return out
}

func (p *Exposure) words(w treaty.WatcherSet) []string {
	if !w.Named() {
		return []string{
			"no watchers: the evidence of every nation that claims a sensor here counts",
			fmt.Sprintf("where few have sensors, any %d nations can invent a breach, and 1 can hide one", p.Invent),
		}
	}
	out := w.Describe()
	if w.Microphones > 0 {
		out = append(out, "the number of microphones only sets the watchers' quotas: none need be deployed")
	}
	if len(p.Neighbours) > 0 {
		out = append(out, fmt.Sprintf("within %s of their own areas also by %s", plain.Metres(treaty.NeighbourReachMm),
			plain.List(p.Neighbours)))
	}
	if p.Hide == 0 {
		return append(out, "its watchers are too few to find any breach")
	}
	return append(out, fmt.Sprintf("%d of these nations together can invent a breach, and %d can hide one", p.Invent,
		p.Hide))
}

// watchers reports areas in which e lying nations could silence or outvote the honest watchers. It also reports parts
// of the line without watchers.
func (l *linter) watchers() {
	// A template gets its watchers with its members.
	if !l.a.HasWatchers() && (l.a.Exercise || len(l.a.Members) == 0) {
		return
	}
	all := watchedAreas(l.a)
	for _, x := range all {
		w := x.watch
		if !w.Named() {
			continue
		}
		witnesses := witnessesNeeded(l.a, w.Resilience)
		if need := witnesses + w.Resilience; len(w.Watchers) < need {
			do := fmt.Sprintf("name at least %d watchers", need)
			if w.Resilience > 1 {
				do += ", or lower resilience"
			}
			l.add(Error, "watchers-few", x.String(), do,
				"it can be silenced: a finding takes %d of its %d watchers, and %d may be silent", witnesses,
				len(w.Watchers), w.Resilience)
		}
		for _, y := range all {
			if x.borders(y) && y.watch.Resilience > w.Resilience {
				l.add(Warning, "watchers-neighbour", x.String(), "give both the same resilience, unless this is meant",
					"it withstands %d lying, but the watchers of %s count near it, of whom %d may lie", w.Resilience, y,
					y.watch.Resilience)
			}
		}
	}
	l.unwatched()
}

// unwatched reports the parts of the line that lie in no stretch with watchers. If the line changes over time, it uses
// the greatest length.
func (l *linter) unwatched() {
	length, at := l.a.LongestLine(), int64(0)
	warn := func(to int64) {
		l.add(l.unsound(), "watchers-gap", "stretches", "name the nations that have sensors there as `watchers`, in "+
			"stretches that reach beyond both ends of the line",
			"the line has no watchers from km %.1f to km %.1f: there any three nations can invent a breach", float64(at)/1e6,
			float64(to)/1e6)
	}
	for _, s := range l.a.Stretches {
		if s.Watchers == nil || s.FromMm > length {
			continue
		}
		if s.FromMm > at {
			warn(s.FromMm)
		}
		at = s.ToMm
	}
	// The last stretch must extend beyond the line's end, and not just up to it. Every place beyond the end is assigned
	// a distance along the line that equals the line's length, and that distance must lie within a stretch.
	if at <= length {
		warn(length)
	}
}
