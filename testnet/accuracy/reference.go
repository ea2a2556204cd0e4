package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"truceline/internal/wgs84"
	"truceline/testnet/feed"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// referenceNights is the number of reference nights played at the default sample size.
const referenceNights = 20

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

func (o *Outcomes) take(row feed.Row) {
	e, v := row.Event, row.Verdict
	switch {
	case row.Result == feed.ResultWrong:
		o.Wrong++
	case row.Result == feed.ResultMisplaced:
		o.Misplaced++
	case v == nil || row.Result == feed.ResultDenied:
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
func kindOf(e *feed.Event) (kind int, ok bool) {
	munition := e.Flyer == feed.FlyerGlideBomb || e.Flyer == feed.FlyerMissile
	switch {
	case e.Flyer == feed.FlyerAircraft || e.Flyer == "" && e.Expect == feed.ExpectNoBreach:
		return harmlessKind, true
	case e.Kind == feed.KindStrike && munition:
		return munitionStrikeKind, true
	case munition:
		return munitionKind, true
	}
	kind, ok = map[feed.Kind]int{
		feed.KindArtillery: gunKind, feed.KindRocket: rocketKind, feed.KindMortar: mortarKind, feed.KindStrike: droneStrikeKind,
		feed.KindPassage: droneKind, feed.KindSmallArms: rifleKind, feed.KindCrossing: assaultKind,
	}[e.Kind]
	return kind, ok
}

// nightCount holds the results of one night.
type nightCount struct {
	kinds     [actKinds]Outcomes
	onNothing part     // verdicts without a true event, out of all verdicts
	missions  part     // batteries and salvoes with a named round, out of all
	singles   part     // single rounds of heavy weapons that are named, out of all
	wrong     []string // seed and time of each wrong verdict
	accused   int      // wrong verdicts, except a surplus one at a weapon of the party that it names
	misplaced int      // breaches of the right party at another of its launches
	farOff    int      // verdicts that lie over farOffM from the event to which they are matched
	dropped   int      // detections that the search dropped because of a limit
}

const farOffM = 500

func countNight(t *feed.Table, s *feed.Scenario) (c nightCount) {
	c.misplaced = t.Count[feed.ResultMisplaced]
	missions := map[string]bool{}
	for _, row := range t.Rows {
		if row.Result == feed.ResultWrong || row.Result == feed.ResultTwice {
			at := row.Verdict.Time.Sub(treaty.TimeOf(s.Start)).Round(time.Second)
			c.wrong = append(c.wrong, fmt.Sprintf("night %d at %s", uint32(s.Seed), at))
		}
		c.accused += one(row.Result == feed.ResultWrong && (row.Event != nil || !firedAt(t, row.Verdict)))
		c.onNothing.n += one(row.Verdict != nil)
		c.farOff += one(row.ErrorM > farOffM)
		if row.Event == nil {
			c.onNothing.k++
		} else if kind, ok := kindOf(row.Event); ok {
			c.kinds[kind].take(row)
			named := row.Result == feed.ResultRight && row.Verdict.Outcome == treaty.Breach
			switch mission, _, several := strings.Cut(row.Event.ID, "."); {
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
func firedAt(t *feed.Table, v *feed.Judged) bool {
	return slices.ContainsFunc(t.Rows, func(row feed.Row) bool {
		e := row.Event
		return e != nil && e.Expect == feed.ExpectBreach && e.Party == v.Party &&
			wgs84.Apart(e.Position, v.Position) < 1000
	})
}

// playNights simulates n scenarios in parallel, with the nations and sensors of the reference night. `draw` returns
// each scenario. In every second scenario some nations lie.
func playNights(ctx context.Context, r *run, n int, draw func(seed uint64) (*feed.Scenario, error)) (nightCounts, error) {
	counts := make(nightCounts, n)
	var done atomic.Int64
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for i := range n {
		workers.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			s, err := draw(r.seed(i))
			if err != nil {
				return err
			}
			played, err := playReference(s, i%2 == 1)
			if err != nil {
				return err
			}
			judge := played.judge.WithCancel(ctx)
			verdicts, dropped := trial.Verdicts(played.net, judge, played.ev, new(treaty.Docket))
			if err := ctx.Err(); err != nil {
				return err
			}
			counts[i] = countNight(feed.Score(played.truth, verdicts), s)
			counts[i].dropped = len(dropped)
			r.progress(int(done.Add(1)), n)
			return nil
		})
	}
	return counts, workers.Wait()
}

// nightCounts holds the results of several simulated nights. In the nights with an odd index, some nations lied.
type nightCounts []nightCount

// outcomes returns one row for each kind of act that occurred. The row's value is the share of acts attributed to the
// right party, by measurement or by presumption.
func (nights nightCounts) outcomes() (rows []Row) {
	for kind, name := range kindNames {
		sum := Outcomes{Kind: name}
		for i := range nights {
			o := &nights[i].kinds[kind]
			sum.Named, sum.Presumed, sum.OriginKnown = sum.Named+o.Named, sum.Presumed+o.Presumed, sum.OriginKnown+o.OriginKnown
			sum.Undecided, sum.Missed, sum.Wrong = sum.Undecided+o.Undecided, sum.Missed+o.Missed, sum.Wrong+o.Wrong
			sum.Misplaced += o.Misplaced
		}
		if row := nights.attributed(name, kind).reported(); row.N > 0 {
			row.Outcomes = &sum
			rows = append(rows, row)
		}
	}
	return rows
}

// attributed returns the share of the acts of the given kinds that were attributed to the right party, by measurement
// or by presumption.
func (nights nightCounts) attributed(what string, kinds ...int) Row {
	return nights.share(what+" named or presumed", func(c *nightCount) (p part) {
		for _, kind := range kinds {
			o := &c.kinds[kind]
			p.k, p.n = p.k+o.Named+o.Presumed, p.n+o.All()
		}
		return p
	})
}

// share returns a proportion over all simulated nights. The row's note gives the counts separately for the nights
// without liars and the nights with liars.
func (nights nightCounts) share(what string, of func(*nightCount) part) Row {
	var parts []part
	var halves [2]part
	for i := range nights {
		p := of(&nights[i])
		parts = append(parts, p)
		halves[i%2].k, halves[i%2].n = halves[i%2].k+p.k, halves[i%2].n+p.n
	}
	row := with(shareOverNights(parts), what)
	row.Note = fmt.Sprintf("%d of %d without liars, %d of %d with them", halves[0].k, halves[0].n, halves[1].k, halves[1].n)
	return row
}

// missions returns the share of the batteries and salvoes of which at least one round is named.
func (nights nightCounts) missions() Row {
	return nights.share("batteries and salvoes with a named round", func(c *nightCount) part { return c.missions })
}

// errors returns the rows for wrong verdicts, verdicts without a true event, and dropped detections.
func (nights nightCounts) errors() (wrong, onNothing, dropped Row) {
	var when []string
	dropped = Row{What: "detections beyond a limit, which a node reports", N: len(nights)}
	for i := range nights {
		when = append(when, nights[i].wrong...)
		dropped.Value += float64(nights[i].dropped)
	}
	wrong = Row{What: "wrong verdicts", Value: float64(len(when)), N: len(nights)}
	if len(when) > 0 {
		wrong.Note = fmt.Sprintf("%q", when[:min(10, len(when))])
	}
	return wrong, nights.share("verdicts on nothing", func(c *nightCount) part { return c.onNothing }), dropped
}

// misplaced returns the row that counts the breaches of the right party at another of its launches.
func (nights nightCounts) misplaced() Row {
	row := Row{What: "breaches placed at another launch of the right party", N: len(nights)}
	for i := range nights {
		row.Value += float64(nights[i].misplaced)
	}
	return row.reported()
}

// reference measures the reference night.
func reference(ctx context.Context, r *run) ([]Row, error) {
	nights, err := playNights(ctx, r, r.scaled(referenceNights), ReferenceNight)
	if err != nil {
		return nil, err
	}
	wrong, onNothing, dropped := nights.errors()
	return append(nights.outcomes(),
		nights.attributed("guns, rockets and mortars", gunKind, rocketKind, mortarKind).atLeast(85),
		nights.share("single rounds named", func(c *nightCount) part { return c.singles }).reported(),
		nights.missions().reported(),
		nights.attributed("drone strikes", droneStrikeKind).atLeast(85),
		nights.attributed("missiles and glide bombs", munitionKind).atLeast(95),
		wrong.atMost(0), nights.misplaced(), onNothing.atMost(1), dropped.reported(),
	), nil
}
