package report

import (
	"slices"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/treaty"
)

// Coverage states where along the line fire would have been detected on a day, and counts the verdicts there. It gives
// only the number of covered hours, never which hours, and never claims that a place was quiet.
type Coverage struct {
	// FoundPercent is a lower bound on the share of simulated single shots from covered places that got the right
	// verdict. FoundDespiteLiars is the same with Byzantine nations nearby.
	FoundPercent      int             `json:"found_percent"`
	FoundDespiteLiars int             `json:"found_percent_despite_liars"`
	Rows              []CoveredPieces `json:"rows"`
}

// CoveredPieces is a run of adjacent 10 km pieces of the line that have the same coverage.
type CoveredPieces struct {
	Class  treaty.EventClass `json:"class"`
	FromKm int               `json:"from_km"`
	ToKm   int               `json:"to_km"`
	// Hours is the number of the day's hours in which fire would have been detected. Zero means only that the nations
	// claim no coverage.
	Hours int `json:"hours"`
	// Verdicts counts the day's verdicts on fire in this part of the line. Each counts under its event's weapon.
	Verdicts int `json:"verdicts"`
	// DenseHours is the number of hours in which fire was too dense to judge. Hours does not include them.
	DenseHours int `json:"too_dense_hours,omitempty"`
}

// CoveredClass holds the hours of coverage for one class of fire, for each 10 km piece of the line.
type CoveredClass struct {
	Class      treaty.EventClass
	Hours      []int
	DenseHours []int // nil if fire was never too dense
}

// Covered combines the nations' coverage of a day with the day's verdicts. It ignores a verdict that another of the
// given verdicts supersedes.
func Covered(a *treaty.Accord, day treaty.Time, said []CoveredClass, judged []events.Judged) (out []CoveredPieces) {
	list := events.Join(slices.DeleteFunc(slices.Clone(judged), func(j events.Judged) bool {
		return j.Verdict.Time < day.Add(-time.Hour) // earlier rounds change no event's weapon
	}))
	const pieceKm = int(treaty.CoveragePieceMm / treaty.CoverageKmMm)
	for _, s := range said {
		verdicts := make([]int, len(s.Hours))
		for _, e := range list {
			if coveredClass(&e) != s.Class {
				continue
			}
			for _, m := range e.Members {
				mm, ok := a.Along(m.Verdict.Position, day.Add(treaty.CoverageDay-1))
				piece := int(mm / treaty.CoveragePieceMm)
				if ok && piece < len(verdicts) && treaty.DayOf(m.Verdict.Time) == day {
					verdicts[piece]++
				}
			}
		}
		for i, hours := range s.Hours {
			next := CoveredPieces{s.Class, i * pieceKm, (i + 1) * pieceKm, hours, verdicts[i], 0}
			if i < len(s.DenseHours) {
				next.DenseHours = s.DenseHours[i]
			}
			if i > 0 && hours == s.Hours[i-1] && next.DenseHours == out[len(out)-1].DenseHours &&
				verdicts[i]+verdicts[i-1] == 0 {
				out[len(out)-1].ToKm = next.ToKm
			} else {
				out = append(out, next)
			}
		}
	}
	return out
}

// coveredClass returns the class of coverage under which an event's verdicts count, or 0 if it was no fire. A blast of
// unknown cause counts under artillery.
func coveredClass(e *events.Event) treaty.EventClass {
	v := e.LeadVerdict()
	unknown := []treaty.EventClass{
		treaty.ClassUndetermined, treaty.ClassExplosion, treaty.ClassImpact, treaty.ClassProjectile, treaty.ClassMuzzleFlash,
	}
	switch kind := EventKind(e); {
	case v.Outcome == treaty.NoBreach && slices.Contains(v.Reasons, treaty.ReasonNotFire):
	case kind == "small_arms":
		return treaty.ClassSmallArms
	case kind == "mortar":
		return treaty.ClassMortar
	case kind == "artillery" || kind == "other" && slices.Contains(unknown, e.Class):
		return treaty.ClassArtillery
	}
	return 0
}

// says describes the row in a reader's language.
func (p *CoveredPieces) says(w *messages.Catalogue) string {
	if p.DenseHours > 0 {
		return p.result(w) + "; " + w.Text("report.coverage.dense", messages.Args{"hours": p.DenseHours})
	}
	return p.result(w)
}

func (p *CoveredPieces) result(w *messages.Catalogue) string {
	switch {
	case p.Verdicts > 0:
		return w.Text("report.coverage.found", messages.Args{"n": p.Verdicts})
	case p.Hours == 0:
		return w.Text("report.coverage.noclaim")
	}
	return w.Text("report.coverage.none", messages.Args{"hours": p.Hours})
}

func (p *CoveredPieces) where(w *messages.Catalogue) string {
	return w.Text("report.coverage.km", messages.Args{"from": p.FromKm, "to": p.ToKm})
}

// coverage returns the report's section on coverage.
func (r *Report) coverage(w *messages.Catalogue) Section {
	s := Section{
		Title: w.Text("report.coverage"), Notes: []string{w.Text("report.coverage.later")},
		Head: heads(w, "line.part", "weapon", "coverage.result"),
	}
	if r.Coverage == nil {
		return s
	}
	s.Notes = []string{w.Text("report.coverage.note",
		messages.Args{"honest": r.Coverage.FoundPercent, "liars": r.Coverage.FoundDespiteLiars})}
	for i := range r.Coverage.Rows {
		p := &r.Coverage.Rows[i]
		s.Rows = append(s.Rows, []string{p.where(w), w.Text("class." + p.Class.String()), p.says(w)})
	}
	return s
}
