package judging

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"truceline/attribution"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Two nations hear a shot, which is too few for a breach. A third nation's evidence arrives a day later, in one of
// three forms. Would catch late evidence that triggers no search.
func TestLateEvidenceIsLookedAt(t *testing.T) {
	const long, day = 2 * time.Second, 24 * time.Hour
	at := treatytest.Founded.Add(time.Hour)
	heard := shotAt("mic", at)
	crater := shotAt("patrol", at.Add(40*time.Minute)) // the patrol's estimate of the time
	crater.Time.SigmaNs, crater.Arrival, crater.Modality = int64(time.Hour), nil, treaty.ModalityHuman
	crater.Human = &treaty.HumanReport{Means: "DIRECT", Observation: "FOUND", CountMin: 1, CountMax: 1}
	for _, x := range []struct {
		name string
		late func(now treaty.Time) []treaty.Detection
	}{
		{"a crater that is measured the next day", func(treaty.Time) []treaty.Detection {
			return []treaty.Detection{crater}
		}},
		{"a node that was away", func(treaty.Time) []treaty.Detection {
			return []treaty.Detection{shotAt("mic", at.Add(-10*time.Minute)), heard, shotAt("mic", at.Add(time.Hour))}
		}},
		{"a sensor that buffered", func(now treaty.Time) []treaty.Detection {
			return []treaty.Detection{shotAt("near", now.Add(-time.Second)), heard}
		}},
	} {
		t.Run(x.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newBenchOf(t, false, treatytest.NewWith(4, func(a *treaty.Accord) {
					a.Policy.HorizonNs = int64(30 * day)
				}))
				defer func() { _ = r.db.Close() }()
				r.setStagger(0)
				var members []treaty.Ref
				var proposed *treaty.Record
				// Two nations' detections make an event, and three a breach.
				r.p.finder.runJob = func(q judgeJob) judgeResult {
					f := judgeResult{judgeJob: q}
					e := attribution.Event{
						Time: at, ClassGuess: treaty.ClassShot,
						LatestArrival: at.Add(10 * time.Second),
					}
					for _, v := range q.Evidence {
						if slices.Contains(members, v.Ref) {
							e.Members = append(e.Members, v.Ref)
						}
					}
					slices.SortFunc(e.Members, treaty.Ref.Compare)
					switch {
					case q.Event == nil && len(e.Members) > 1 && at >= q.From && (!q.backfill || at < q.Until):
						f.Events = []attribution.Event{e}
					case q.Event != nil:
						f.assessment.Assessment = called(at, e.Members)
						if len(e.Members) < 3 {
							f.assessment.Finding, f.assessment.Party, f.assessment.Clause = treaty.Inconclusive, "", ""
						}
					}
					return f
				}
				// window has some nations seal and reveal detections in a window, and the others seal it empty.
				window := func(w treaty.Window, seen map[treaty.Nation][]treaty.Detection, tells int) {
					for _, k := range r.fix.Net.Nations() {
						if len(seen[k]) == 0 {
							s := r.make(k, w.End(long), &treaty.Seal{Window: w, Prev: r.prev[k]})
							r.prev[k] = s.ID
							r.order(s)
							continue
						}
						b := r.batch(k, w)
						b.Detections = seen[k]
						raw := treaty.Encode(b)
						s := r.sealOf(k, w, treaty.HashOf(raw), uint32(len(seen[k])))
						r.order(s)
						if err := r.p.batches.take(arrivedBatch{from: k, raw: raw}); err != nil {
							t.Fatal(err)
						}
						members = append(members, treaty.Ref{Seal: s.ID, Index: uint32(tells)})
					}
					r.certify()
					sent := len(r.sent)
					r.turn()
					for _, b := range r.sent[sent:] {
						if _, ok := b.(*treaty.Incident); ok {
							proposed = r.last
							r.order(r.last)
						}
					}
				}
				first := treaty.WindowOf(at, long)
				window(first, map[treaty.Nation][]treaty.Detection{"BEL": {heard}, "CZE": {heard}}, 0)
				for w := first + 1; w < first+20; w++ {
					window(w, nil, 0)
				}
				if len(r.sent) == 0 {
					t.Fatal("the shot is not proposed: this tests nothing")
				}
				id := proposed.ID
				r.answer(proposed, nil, "BEL", "CZE", "DNK")
				next := treaty.WindowOf(at.Add(day), long)
				for w := next - 1000; w < next-990; w++ { // the shot leaves the live search, and is searched once more
					window(w, nil, 0)
				}
				sent := len(r.sent)
				late := x.late(next.End(long))
				window(next, map[treaty.Nation][]treaty.Detection{"DNK": late}, slices.IndexFunc(late, func(d treaty.Detection) bool {
					return d.Time == heard.Time || d.Human != nil
				}))
				for w := next + 1; w < next+5; w++ {
					window(w, nil, 0)
				}
				if !slices.ContainsFunc(r.sent[sent:], func(b treaty.Body) bool {
					c, ok := b.(*treaty.Incident)
					return ok && c.Amends == id && c.Cites.Len() == 3
				}) {
					t.Errorf("nobody looks at the shot again: %+v", r.sent[sent:])
				}
			})
		})
	}
}
