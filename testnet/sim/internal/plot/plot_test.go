package plot

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

func draw(seed uint64) *Plot {
	o := Options{
		Nations: []int{4, 7, 8, 9, 10, 35}[seed%6], Drafts: 1 + int(seed%5)/2, Rules: []uint32{2, 3, 4, 5},
		DrawCast: func(*rand.Rand, []treaty.Nation) string { return "silent" },
		Leaders:  []string{"censor:NATION"}, Witnesses: []string{"withholder"},
	}
	if seed%7 > 1 {
		o.Modelled, o.Drafts = true, 0
	}
	return Draw(seed, o)
}

// Would catch a seed whose accord or scenario is invalid: its rehearsal would fail without a fault of the program.
func TestPlotsCanBeStaged(t *testing.T) {
	fullset.InCI(t)
	for seed := range uint64(11) {
		if err := draw(seed).Stage(); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

// Would catch a plot outside the limits of docs/governments/trust.md, for which no promise holds. Also catches a
// fault while the rehearsal drafts or ends an accord, a kind of act, fault or cue that is never drawn, and faults that
// hardly ever overlap.
func TestPlotsStayWithinTheLimits(t *testing.T) {
	fullset.InCI(t)
	acts, faults, cues, overlapping := map[ActKind]bool{}, map[FaultKind]bool{}, map[Cue]bool{}, 0
	for seed := range uint64(300) {
		p := draw(seed)
		if again := draw(seed); again.String() != p.String() || again.End != p.End {
			t.Fatalf("seed %d gives %s and %s", seed, p, again)
		}
		for _, a := range p.Accords {
			if hostile := len(a.Nations) - len(p.Honest(a)); hostile > treaty.Faulty(len(a.Nations)) {
				t.Errorf("seed %d: %d of %d nations are hostile", seed, hostile, len(a.Nations))
			}
		}
		for _, s := range p.land.Sectors {
			hostile := slices.DeleteFunc(s.Watchers(), func(i int) bool { return !p.IsHostile(p.Nations[i]) })
			if len(hostile) > int(s.Resilience) {
				t.Errorf("seed %d: stretch %s has %d hostile watchers", seed, s.ID, len(hostile))
			}
		}
		var previous Fault
		for _, f := range p.Faults {
			interferes := slices.ContainsFunc(p.Accords[1:], func(a *Accord) bool {
				return f.From < a.Drafted && f.Until > a.Drafted || f.From < a.Judged && f.Until > a.Judged
			})
			quiet := p.Limit()
			if f.Kind == DriftingClock { // it delays no verdict, but its alert must end
				quiet = 100 * time.Second
			}
			if interferes || f.From < p.QuietUntil || f.Until > p.End.Add(-quiet) {
				t.Errorf("seed %d: the %s overlaps a quiet period, a draft or the end of an accord", seed, f)
			}
			if faults[f.Kind], cues[f.Cue] = true, true; slices.Contains(Defects, f.Kind) || f.Kind == LostExhibit {
				continue
			}
			if f.Cue == "" && previous.Cue == "" && f.From > previous.From && f.From < previous.Until {
				overlapping++
			}
			previous = f
		}
		for _, a := range p.Acts {
			acts[a.Kind] = true
		}
	}
	if len(acts) != 12 || len(faults) != 24 || len(cues) != 7 || overlapping < 50 {
		t.Errorf("the seeds draw only %v, %v and %q, and %d faults overlap", slices.Sorted(maps.Keys(acts)),
			slices.Sorted(maps.Keys(faults)), slices.Sorted(maps.Keys(cues)), overlapping)
	}
}

// Would catch a verdict on a crossing that matches no true event because the line has moved, and a misplaced verdict
// that matches one.
func TestCrossingOfMovedLine(t *testing.T) {
	onFirstLine := treaty.Position{LatE7: 475_000_000, LonE7: 358_000_000}
	for _, c := range []struct {
		event            scenario.Event
		movedKm, northKm float64
		matches          bool
	}{
		{scenario.Event{Kind: scenario.KindPassage}, 1, 1.05, true},
		{scenario.Event{Kind: scenario.KindPassage}, 1, -1.05, false},
		{scenario.Event{Kind: scenario.KindPassage}, 0, 1.05, false},
		{scenario.Event{Kind: scenario.KindStrike}, 1, 1.05, false},
	} {
		c.event.Position = onFirstLine
		p := &Plot{Accords: []*Accord{{}, {NorthKm: c.movedKm}}, Truth: []scenario.Event{c.event}}
		v := &treaty.Verdict{Position: ground.Shifted(onFirstLine, 0, 1000*c.northKm, 0)}
		if got := p.EventOf(v) != nil; got != c.matches {
			t.Errorf("%s, line at %+g km, verdict at %+g km: matches is %t", c.event.Kind, c.movedKm, c.northKm, got)
		}
	}
}

// Would catch a brief plot with more than f hostile nations, a hostile nation among few witnesses, a fault that never
// ends or that excuses the remarks of the burst, and a kind of fault or of plot that is never drawn.
func TestBriefPlots(t *testing.T) {
	o := Options{
		DrawCast: func(*rand.Rand, []treaty.Nation) string { return "talker" }, Leaders: []string{"reorderer"},
		Rules: []uint32{treaty.NewestRules},
	}
	drawn := map[string]bool{}
	for seed := range uint64(100) {
		p := DrawBrief(seed, []int{4, 7, 35}, o)
		b := p.Brief
		if len(p.Hostile) > Faulty(len(p.Nations)) ||
			p.HasFewWitnesses() && slices.ContainsFunc(b.Round.Witnesses, p.IsHostile) {
			t.Errorf("seed %d: %v are hostile, and %v hear the round", seed, p.Hostile, b.Round.Witnesses)
		}
		for _, f := range p.Faults {
			drawn[string(f.Kind)+string(f.Cue)] = true
			if f.Until < f.From || f.Until > b.Healed && f.From < b.Healed.Add(BusyFor+IncludedWithin) {
				t.Errorf("seed %d: the %s lasts from %s to %s; the burst ends at %s", seed, f, f.From, f.Until, b.Healed)
			}
		}
		for name, has := range map[string]bool{
			"liars": len(p.Liars) > 0, "clocks": len(p.Clocks) > 0, "thin link": len(p.ThinLinks) > 0,
			"talkers": len(b.Talkers) > 0, "withdrawal": b.Withdrawal != 0, "inquiry": b.Inquired != nil,
		} {
			if has {
				drawn[name] = true
			}
		}
	}
	if len(drawn) != len(suddenFaults)+2+6 {
		t.Errorf("the seeds draw only %q", slices.Sorted(maps.Keys(drawn)))
	}
}
