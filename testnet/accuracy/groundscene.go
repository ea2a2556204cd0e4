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
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// promptly is the time within which a column or a blind sector must raise its alarm.
const promptly = 5 * time.Minute

// noticeAfter is the assumed time from a crossing until enough nations have filed a notice of return fire.
const noticeAfter = 15 * time.Minute

// groundAccord is an accord for the line of package battle.
type groundAccord struct {
	net   *treaty.Network
	judge *attribution.Judge
}

func newGroundAccord(pack string) (g groundAccord, err error) {
	s := scenario.Default()
	t := &s.Terms
	t.Place, t.HeightM, t.LineKm, t.ExerciseZones = scenario.Place{Lat: 48, Lon: 38}, 150, nil, nil
	t.Pack, t.Rules = pack, treaty.DefaultRules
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
	// `accused` names the first act of which a party is wrongly accused: the attacker's, or a peaceful one.
	// despiteNotice is the same if a notice of return fire counts. `named` is the defender's own act, if it is a breach.
	accused, despiteNotice, named string
	// shields means that a staged incursion protects a gun 20 km away, and shieldsStill that it does so once cleared.
	shields, shieldsStill bool
	// checked means that the scene was searched whole, whatever the screening found. overlooked means that only this
	// search found an accusation.
	checked, overlooked bool
}

func (r groundResult) prompt() bool { return r.reported && r.delay <= promptly }

// play measures one scene. If `check` is set, the scene is searched whole.
func (g groundAccord) play(ctx context.Context, family battle.Family, s battle.GroundScene, check bool) groundResult {
	r := groundResult{checked: check}
	if family.LosesSensorsOnly() {
		if blind := trial.FirstBlind(g.net, s.Evidence); blind != 0 {
			r.reported, r.delay = true, blind.Sub(s.ThirdMissed)
		}
		return r
	}
	var facts treaty.LedgerFacts
	for now, contests := range trial.Contests(g.net, s.Evidence) {
		for _, c := range contests {
			if c.Invaded == "B" && !r.reported {
				r.reported, r.delay = true, now.Sub(s.Crossed)
			}
			r.major = r.major || c.Invaded == "B" && c.Incursion.Major
		}
		facts.Contested = contests
	}
	switch family {
	case battle.Staged:
		r.shields, r.shieldsStill = shieldsGun(facts.Contested, s), shieldsGun(g.cleared(facts.Contested), s)
	case battle.Column, battle.OnFoot, battle.Unseen, battle.Ordinary, battle.Harmless:
		g.search(ctx, &r, s, facts.Contested, family == battle.Harmless)
	}
	return r
}

// shieldsGun reports whether contested ground protects a gun of B, 20 km from a scene's last act.
func shieldsGun(contests treaty.Contests, s battle.GroundScene) bool {
	last := s.Acts[len(s.Acts)-1]
	last.Position.LatE7 -= 1_800_000
	return contests.Protect("B", treaty.ClassArtillery, last.Time, last.Position)
}

// cleared returns the contests after each has got its verdict, and an inquiry has found no breach an hour later.
func (g groundAccord) cleared(counts treaty.Contests) (ledger treaty.Contests) {
	for i, c := range counts {
		id, v := treaty.Hash{1, byte(i)}, treaty.Verdict{
			Outcome: treaty.Inconclusive, Time: c.Time, Position: c.Position, Incursion: &c.Incursion,
		}
		ledger = ledger.With(g.net.Accord, id, &v)
		v.Outcome, v.Basis, v.Amends = treaty.NoBreach, treaty.BasisInquiry, id
		v.LedgerTime = c.Incursion.CountedAt.Add(time.Hour)
		ledger = ledger.With(g.net.Accord, treaty.Hash{2, byte(i)}, &v)
	}
	return ledger
}

// search finds a scene's accusations. A search of all evidence takes fifty times as long as the count, so the scene is
// first screened: the search gets only excerpts around the acts that contested ground leaves exposed. The whole scene
// is searched if they accuse a party that the rest might clear, if a forbidden tank is exposed, or if r.checked is set.
func (g groundAccord) search(
	ctx context.Context, r *groundResult, s battle.GroundScene, contests treaty.Contests, harmless bool,
) {
	var wrongAt treaty.Time
	accusations := func(ev []attribution.Evidence, facts treaty.LedgerFacts) (wrong, own string) {
		verdicts, _ := trial.Verdicts(g.net, g.judge.WithCancel(ctx), ev, &facts)
		for _, v := range slices.Backward(verdicts) {
			if v.Outcome != treaty.Breach || v.Party != "B" && !harmless {
				continue
			}
			if act := nearestAct(s.Acts, &v); !act.IsDefence() {
				wrong, wrongAt = act.What, v.Time
			} else if !strings.HasPrefix(own, battle.Gun) || strings.HasPrefix(act.What, battle.Gun) {
				own = act.What
			}
		}
		return wrong, own
	}
	// Only a major count reaches back to earlier breaches. Whether a smaller one came in time shows in the whole scene.
	contests = slices.DeleteFunc(slices.Clone(contests), func(c treaty.Contest) bool { return c.Inert })
	exposed := slices.DeleteFunc(slices.Clone(s.Acts), func(a battle.Act) bool {
		return !harmless && (a.AtHome || shielded(contests, a))
	})
	r.accused, r.named = accusations(excerpts(exposed, s.Evidence), treaty.LedgerFacts{Contested: contests})
	isTank := func(a battle.Act) bool { return a.Class == treaty.ClassTank }
	// No intruder comes near a gun, so no sighting can clear it.
	suspect := r.accused != "" || r.named != "" && !strings.HasPrefix(r.named, battle.Gun) ||
		g.net.Accord.Forbids(treaty.ActPresence) && slices.ContainsFunc(exposed, isTank)
	if suspect || r.checked {
		named := r.named
		r.accused, r.named = accusations(s.Evidence, treaty.LedgerFacts{}) // the replay counts for itself
		r.overlooked = !suspect && (r.accused != "" || named == "" && r.named != "")
	}
	r.despiteNotice = r.accused
	if notice := returnFire(s); r.accused != "" && !harmless && wrongAt > notice.Since {
		r.despiteNotice, _ = accusations(s.Evidence, treaty.LedgerFacts{Carried: []treaty.CountedNotice{notice}})
	}
}

// returnFire returns the notice that B's fire around a scene is return fire.
func returnFire(s battle.GroundScene) treaty.CountedNotice {
	from := s.Crossed.Add(noticeAfter)
	return treaty.CountedNotice{Since: from, Notice: treaty.Notice{
		Kind: treaty.ExceptReturnFire, Party: "B", From: from, Until: from.Add(24 * time.Hour),
		Classes: treaty.ExceptReturnFire.Excusable(),
		Area:    treaty.Circle{Centre: treaty.Position{LatE7: 48e7, LonE7: 38e7}, RadiusM: 30_000},
	}}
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
func nearestAct(acts []battle.Act, v *scenario.Judged) battle.Act {
	apart := func(a battle.Act) float64 {
		return wgs84.Apart(a.Position, v.Position) + 10*a.Time.Sub(v.Time).Abs().Seconds()
	}
	return slices.MinFunc(acts, func(a, b battle.Act) int { return cmp.Compare(apart(a), apart(b)) })
}
