package accuracy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Outcomes counts the acts of one kind by their verdicts.
type Outcomes struct {
	Kind string `json:"kind"`
	// Named counts the acts attributed to the right party by measurement, and Presumed those attributed by presumption.
	Named    int `json:"named"`
	Presumed int `json:"presumed"`
	// OriginKnown counts the acts whose verdict accuses no party, but states correctly from whose territory the act
	// came.
	OriginKnown int `json:"origin_known"`
	Undecided   int `json:"undecided"`
	// Missed counts the acts with no verdict, and the breaches judged NO_BREACH.
	Missed int `json:"missed"`
	// Wrong counts the acts with a false BREACH.
	Wrong int `json:"wrong"`
	// Misplaced counts the harmless launches that have the BREACH of another round of their party.
	Misplaced int `json:"misplaced,omitempty"`
}

// All returns the number of acts.
func (o *Outcomes) All() int {
	return o.Named + o.Presumed + o.OriginKnown + o.Undecided + o.Missed + o.Wrong + o.Misplaced
}

func (o *Outcomes) take(row scenario.Row) {
	e, v := row.Event, row.Verdict
	switch {
	case row.Result == scenario.ResultWrong:
		o.Wrong++
	case row.Result == scenario.ResultMisplaced:
		o.Misplaced++
	case v == nil || row.Result == scenario.ResultDenied:
		o.Missed++
	case v.Outcome == treaty.Breach && v.Basis == treaty.BasisPresumed:
		o.Presumed++
	case v.Outcome == treaty.Breach:
		o.Named++
	case e.Flyer != "" && v.CameFrom != "" && v.CameFrom == cmp.Or(e.CameFrom, e.Party),
		e.Flyer == "" && e.Party != "" && v.Ground == e.Party:
		o.OriginKnown++
	default:
		o.Undecided++
	}
}

// The kinds of acts, in the order in which their results are listed.
const (
	gunKind = iota
	rocketKind
	mortarKind
	droneStrikeKind
	munitionKind
	munitionStrikeKind
	droneKind
	rifleKind
	assaultKind
	harmlessKind
	actKinds
)

var kindNames = [actKinds]string{
	"guns", "rockets", "mortars", "drone strikes", "missiles and glide bombs", "their strikes", "drone crossings", "rifles",
	"assaults", "harmless acts",
}

// kindOf returns the kind of an act, or false for the landing of a round.
func kindOf(e *scenario.Event) (kind int, ok bool) {
	munition := e.Flyer == scenario.FlyerGlideBomb || e.Flyer == scenario.FlyerMissile
	switch {
	case e.Flyer == scenario.FlyerAircraft || e.Flyer == "" && e.Expect == scenario.ExpectNoBreach:
		return harmlessKind, true
	case e.Kind == scenario.KindStrike && munition:
		return munitionStrikeKind, true
	case munition:
		return munitionKind, true
	}
	kind, ok = map[scenario.Kind]int{
		scenario.KindArtillery: gunKind, scenario.KindRocket: rocketKind, scenario.KindMortar: mortarKind, scenario.KindStrike: droneStrikeKind,
		scenario.KindPassage: droneKind, scenario.KindSmallArms: rifleKind, scenario.KindCrossing: assaultKind,
	}[e.Kind]
	return kind, ok
}

// nightCount holds the results of one night.
type nightCount struct {
	kinds     [actKinds]Outcomes
	acts      [actKinds]int // the acts in `kinds`, with all rounds of a battery or salvo as one
	onNothing part          // verdicts without a true event, out of all verdicts
	missions  part          // batteries and salvoes with a named round, out of all
	singles   part          // single rounds of heavy weapons that are named, out of all
	site      siteCount
	wrong     []string // seed and time of each wrong verdict
	accused   int      // wrong verdicts, except a surplus one at a weapon of the party that it names
	misplaced int      // breaches of the right party at another of its launches
	farOff    int      // verdicts that lie over farOffM from the event to which they are matched
	dropped   int      // detections that the search dropped because of a limit
}

const farOffM = 500

func countNight(t *scenario.Table, s *scenario.Scenario) (c nightCount) {
	c.misplaced = t.Count[scenario.ResultMisplaced]
	missions, acts := map[string]bool{}, map[string]bool{}
	for _, row := range t.Rows {
		if row.Result == scenario.ResultWrong || row.Result == scenario.ResultTwice {
			at := row.Verdict.Time.Sub(treaty.TimeOf(s.Start)).Round(time.Second)
			c.wrong = append(c.wrong, fmt.Sprintf("night %d at %s", uint32(s.Seed), at))
		}
		c.accused += one(row.Result == scenario.ResultWrong && (row.Event != nil || !firedAt(t, row.Verdict)))
		c.onNothing.n += one(row.Verdict != nil)
		c.farOff += one(row.ErrorM > farOffM)
		if row.Event == nil {
			c.onNothing.k++
		} else if kind, ok := kindOf(row.Event); ok {
			c.kinds[kind].take(row)
			named := row.Result == scenario.ResultRight && row.Verdict.Outcome == treaty.Breach
			mission, _, several := strings.Cut(row.Event.ID, ".")
			if act := kindNames[kind] + mission; !acts[act] {
				acts[act] = true
				c.acts[kind]++
			}
			switch {
			case kind > mortarKind:
			case several:
				missions[mission] = missions[mission] || named
			default:
				c.singles.k, c.singles.n = c.singles.k+one(named), c.singles.n+1
			}
		}
	}
	for _, named := range missions {
		c.missions.k, c.missions.n = c.missions.k+one(named), c.missions.n+1
	}
	return c
}

// firedAt reports whether the party that a verdict names broke the accord within a kilometre of the verdict's place.
func firedAt(t *scenario.Table, v *scenario.Judged) bool {
	return slices.ContainsFunc(t.Rows, func(row scenario.Row) bool {
		e := row.Event
		return e != nil && e.Expect == scenario.ExpectBreach && e.Party == v.Party &&
			wgs84.Apart(e.Position, v.Position) < 1000
	})
}
