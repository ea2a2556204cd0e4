package accuracy

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"truceline/attribution"
	"truceline/internal/wgs84"
	"truceline/testnet/accuracy/internal/battle"
	"truceline/testnet/feed"
	"truceline/testnet/trial"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// promptly is the time within which a column or a blind sector must raise its alarm.
const promptly = 5 * time.Minute

// groundAccord is an accord for the line of package battle.
type groundAccord struct {
	net   *treaty.Network
	judge *attribution.Judge
}

func newGroundAccord(pack string) (g groundAccord, err error) {
	s := feed.Default()
	t := &s.Terms
	t.Place, t.HeightM, t.LineKm, t.ExerciseZones = feed.Place{Lat: 48, Lon: 38}, 150, nil, nil
	t.Pack, t.Rules = pack, 5
	for m := -battle.HalfFrontM; m <= battle.HalfFrontM; m += 5000 {
		t.LineKm = append(t.LineKm, [2]float64{float64(m) / 1000, 0})
	}
	a, err := s.WatchedBy(battle.Watchers).Accord(treatytest.Accord(battle.Watchers, nil).Members, treatytest.Founded)
	if err != nil {
		return g, err
	}
	if g.net, err = treaty.NewNetwork(a); err != nil {
		return g, err
	}
	g.judge, err = attribution.New(attribution.Config{Net: g.net})
	return g, err
}

// groundResult is the outcome of one scene.
type groundResult struct {
	// `reported` means that the incursion from A's ground, or the blind sector, raised its alarm after `delay`.
	reported, major bool
	delay           time.Duration
	// accused names the act of which a party is wrongly accused first, or is empty.
	accused string
	// checked means that the scene was searched whole, whatever the screening found. overlooked means that only this
	// search found an accusation.
	checked, overlooked bool
}

func (r groundResult) prompt() bool { return r.reported && r.delay <= promptly }

// play measures one scene. The count gets all evidence. A search of it all takes fifty times as long, so the scene is
// first screened: the search gets only excerpts around the acts that contested ground leaves exposed. The whole scene
// is searched if they accuse a party that the rest might clear, if a forbidden tank is exposed, or if `check` is set.
func (g groundAccord) play(ctx context.Context, family battle.Family, s battle.GroundScene, check bool) groundResult {
	r := groundResult{checked: check}
	if family.LosesSensorsOnly() {
		if blind := trial.FirstBlind(g.net, s.Evidence); blind != 0 {
			r.reported, r.delay = true, blind.Sub(s.ThirdMissed)
		}
		return r
	}
	var docket treaty.Docket
	for now, contests := range trial.Contests(g.net, s.Evidence) {
		for _, c := range contests {
			if c.Invaded == "B" && !r.reported {
				r.reported, r.delay = true, now.Sub(s.Crossed)
			}
			r.major = r.major || c.Invaded == "B" && c.Incursion.Major
		}
		docket.Contested = contests
	}
	harmless := family == battle.Harmless
	exposed := slices.DeleteFunc(slices.Clone(s.Acts), func(a battle.Act) bool {
		return !harmless && (a.AtHome || shielded(docket.Contested, a))
	})
	if !check && len(exposed) == 0 {
		return r
	}
	accusedOf := func(ev []attribution.Evidence) string {
		verdicts, _ := trial.Verdicts(g.net, g.judge.WithCancel(ctx), ev, &docket)
		for _, v := range verdicts {
			if v.Outcome == treaty.Breach && (v.Party == "B" || harmless) {
				return nearestAct(s.Acts, &v).What
			}
		}
		return ""
	}
	// No intruder comes near a gun, so no sighting can clear it.
	isGun := func(a battle.Act) bool { return a.Class == treaty.ClassArtillery }
	guns := slices.DeleteFunc(slices.Clone(exposed), func(a battle.Act) bool { return !isGun(a) })
	if r.accused = accusedOf(excerpts(guns, s.Evidence)); !check && strings.HasPrefix(r.accused, battle.Gun) {
		return r
	}
	isTank := func(a battle.Act) bool { return a.Class == treaty.ClassTank }
	suspect := r.accused != "" || g.net.Accord.Forbids(treaty.ActPresence) && slices.ContainsFunc(exposed, isTank) ||
		accusedOf(excerpts(slices.DeleteFunc(exposed, isGun), s.Evidence)) != ""
	if suspect || check {
		docket.Contested = nil // the replay counts for itself
		r.accused = accusedOf(s.Evidence)
		r.overlooked = !suspect && r.accused != ""
	}
	return r
}

// shielded reports whether contested ground protects B from a verdict on an act, even if that is 300 m off.
func shielded(contests treaty.Contests, a battle.Act) bool {
	for _, by := range [][2]int64{{27_000, 0}, {-27_000, 0}, {0, 40_000}, {0, -40_000}} {
		p := treaty.Position{LatE7: a.Position.LatE7 + by[0], LonE7: a.Position.LonE7 + by[1]}
		if !contests.Protect("B", a.Class, a.Time, p) {
			return false
		}
	}
	return true
}

// excerpts returns the evidence of the given shots, and half a minute of sightings from early and late in each movement.
func excerpts(acts []battle.Act, all []attribution.Evidence) (out []attribution.Evidence) {
	var shots, looks []treaty.Time
	movements := map[string][]treaty.Time{}
	for _, a := range acts {
		if attribution.OnGround(&treaty.Detection{Class: a.Class}) {
			movements[a.What] = append(movements[a.What], a.Time)
		} else {
			shots = append(shots, a.Time)
		}
	}
	for _, times := range movements {
		slices.Sort(times)
		looks = append(looks, times[len(times)/4], times[3*len(times)/4])
	}
	for _, e := range all {
		around := func(times []treaty.Time, before, after time.Duration) bool {
			at := e.Detection.Time.Value
			return slices.ContainsFunc(times, func(t treaty.Time) bool {
				return at > t.Add(-before) && at < t.Add(after)
			})
		}
		var wanted bool
		switch {
		case e.Detection.Status != nil:
			wanted = around(shots, 4*time.Minute, 0) || around(looks, 4*time.Minute, 0)
		case attribution.OnGround(e.Detection):
			wanted = around(looks, 15*time.Second, 15*time.Second)
		default:
			wanted = around(shots, time.Minute, 2*time.Minute)
		}
		if wanted {
			out = append(out, e)
		}
	}
	return out
}

// nearestAct returns the act that best explains a verdict. A second counts as much as ten metres.
func nearestAct(acts []battle.Act, v *feed.Judged) battle.Act {
	apart := func(a battle.Act) float64 {
		return wgs84.Apart(a.Position, v.Position) + 10*a.Time.Sub(v.Time).Abs().Seconds()
	}
	return slices.MinFunc(acts, func(a, b battle.Act) int { return cmp.Compare(apart(a), apart(b)) })
}
