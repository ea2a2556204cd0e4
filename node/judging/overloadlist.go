package judging

import (
	"maps"
	"slices"
	"time"

	"truceline/attribution/cover"
	"truceline/treaty"
)

// Overload is a time and a part of the line in which evidence was not judged.
type Overload struct {
	// TooDense means that several nations are affected at one place, so shots there may have no verdict. Otherwise
	// Nations is a single nation, whose evidence was dropped somewhere between FromKm and ToKm.
	TooDense bool        `json:"too_dense"`
	Quarter  treaty.Time `json:"quarter"`
	// From and Until are the times of the first and the last detection.
	From   treaty.Time `json:"from"`
	Until  treaty.Time `json:"until"`
	FromKm int         `json:"from_km"`
	ToKm   int         `json:"to_km"`
	// Nations lists the nations whose detections were not judged.
	Nations []treaty.Nation `json:"nations"`
	Causes  []OverloadCause `json:"causes"`
}

func (v *Overload) add(nation treaty.Nation, m mark) {
	if len(v.Nations) == 0 {
		v.From, v.Until = m.from, m.until
	}
	v.From, v.Until = min(v.From, m.from), max(v.Until, m.until)
	v.Nations, v.Causes = append(v.Nations, nation), append(v.Causes, m.causes...)
	slices.Sort(v.Nations)
	slices.Sort(v.Causes)
	v.Nations, v.Causes = slices.Compact(v.Nations), slices.Compact(v.Causes)
}

// countWithin is how long a column may be in sight before it has crossed the line, and is counted.
const countWithin = 5 * time.Minute

// listOverloads returns the overloads of the quarter-hours that ended within overloadShownFor, the oldest first.
func (p *Pipeline) listOverloads(now treaty.Time) (out []Overload) {
	o, searched := p.finder.overloads, p.Progress().Searched
	for q := quarterOf(max(0, now.Add(-overloadShownFor))); q <= now; q = q.Add(cover.Quarter) {
		marks := o.of(q)
		// Drop the marks (summaries of unjudged detections) whose detections all lie in the next quarter-hour. They are
		// listed under that quarter-hour.
		maps.DeleteFunc(marks, func(_ markKey, m mark) bool { return m.from >= q.Add(cover.Quarter) })
		// A column's sightings exceed the shares of honest nations, but its count uses all of them. The count can come
		// long after the marks, so they are tested only here.
		maps.DeleteFunc(marks, func(k markKey, m mark) bool {
			return k.sightings && (searched < m.from.Add(countWithin) || p.finder.incursions.covers(m.until, m.first))
		})
		out = append(out, marks.list(o.net, q)...)
	}
	return out
}

// list returns one Overload for each run of consecutive kilometres in which fire was too dense to judge. It adds one
// Overload for each nation whose detections were dropped outside those runs. Unexplained sounds at only one nation's
// microphones are not listed, because the search has examined all of them.
func (q quarterMarks) list(net *treaty.Network, quarter treaty.Time) (out []Overload) {
	dense := q.dense(net, quarter)
	runNear := map[int]int{} // maps a kilometre to the index in `out` of a nearby Overload that is TooDense
	for km, is := range dense {
		if !is {
			continue
		}
		if km == 0 || !dense[km-1] {
			out = append(out, Overload{TooDense: true, Quarter: quarter, FromKm: km})
		}
		out[len(out)-1].ToKm = km + 1
	}
	runs := len(out)
	for i := range runs {
		for km := out[i].FromKm - denseWithinKm; km < out[i].ToKm+denseWithinKm; km++ {
			runNear[km] = i
		}
	}
	nations := net.Nations()
	for _, k := range q.keys() {
		m, nation := q[k], nations[k.nation]
		if last, ok := runNear[k.km]; ok && m.microphones {
			for i := last; i >= 0 && k.km < out[i].ToKm+denseWithinKm; i-- {
				out[i].add(nation, m)
			}
			continue
		}
		if slices.Equal(m.causes, []OverloadCause{Crowded}) {
			continue
		}
		if len(out) == runs || out[len(out)-1].Nations[0] != nation {
			out = append(out, Overload{Quarter: quarter, FromKm: k.km})
		}
		out[len(out)-1].ToKm = k.km + 1
		out[len(out)-1].add(nation, m)
	}
	return out
}

// Overloads returns where and when evidence was not judged within the last hour.
func (p *Pipeline) Overloads() []Overload {
	return p.listOverloads(p.cfg.Ledger.FinalLedgerTime())
}
