package plot

import (
	"fmt"
	"slices"
	"time"

	"truceline/internal/postquantum/pqtest"
	"truceline/testnet/feed"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Accord is the first accord, or the draft of a successor.
type Accord struct {
	// Fixture holds the signed accord and its members' keys. Plot.Stage sets it.
	*treatytest.Fixture
	Nations []treaty.Nation
	Rules   uint32
	// Before is the predecessor, which this accord is to replace at Accord.From. It is nil for the first accord.
	Before *Accord
	// Drafted is the time at which the members join this accord's network, and From the time at which it comes into
	// force. Judged is the time by which all acts around the change must have been judged.
	Drafted, From, Judged treaty.Time
	// Fails is true if the draft falls one supporter short of a quorum.
	Fails bool
	// NorthKm is the northward shift of the line from that of the first accord.
	NorthKm float64
}

// terms holds the terms that all accords of one rehearsal share.
type terms struct {
	Publish treaty.Publish
	Horizon time.Duration
	// `quarters` is the trigger: a consultation opens when this many quarter-hours contain a breach by fire.
	quarters uint32
}

const (
	stretchKm = 25
	// minWatchers is the smallest number of watchers that an accord allows for a stretch with e = 1.
	minWatchers = 4
	// shortHorizon is so short that nodes prune their ledgers, and start from snapshots, within one rehearsal.
	shortHorizon = 5 * time.Minute
	// noticeAhead is how long a notice must have been in effect before the exercise that it announces may begin.
	noticeAhead = 10 * time.Second
	// draftFor is the time from a successor's draft until the successor comes into force. judgeFor is the further time
	// within which the acts around the change of accord must be judged.
	draftFor, judgeFor = 100 * time.Second, 180 * time.Second
	// handOverEvery is the interval at which the nations hand their sensors over to a successor.
	handOverEvery = 10 * time.Second
)

// Prunes reports whether the horizon is so short that nodes prune their ledgers.
func (t terms) Prunes() bool { return t.Horizon == shortHorizon }

func (d *drawer) drawNetwork() {
	n := d.opts.Nations
	d.Nations = slices.Clone(treatytest.Names[:n])
	d.inForce = &Accord{Nations: slices.Clone(d.Nations), Rules: pick(d.dice, d.opts.Rules...)}
	d.Accords = []*Accord{d.inForce}
	usual := treaty.DefaultPolicy()
	d.terms = terms{
		Publish:  pick(d.dice, treaty.PublishEverything, treaty.PublishFindings),
		Horizon:  pick(d.dice, usual.Horizon(), usual.Horizon(), shortHorizon),
		quarters: pick[uint32](d.dice, 1, 2, 2),
	}
	d.drawLand()
	d.drawHostile()
	// Give a nation an officer who reviews its assessments only if the quorum does not depend on that nation. Otherwise
	// the check for prompt verdicts would measure the officer's pace.
	if k := pick(d.dice, d.Nations...); d.chance(0.6) && (d.IsHostile(k) || d.canLoseOne(d.inForce)) {
		d.Reviewer = k
	}
	// In half of the rehearsals one nation has a slow link. Its capacity grows with the number of nations, as a node's
	// traffic does.
	if d.chance(0.5) {
		d.ThinLinks = map[treaty.Nation]int{pick(d.dice, d.Nations...): (1 + d.IntN(2)) * 1_000_000 * ((n + 6) / 7)}
	}
}

// drawLand generates a random contact line of two or more stretches. Each stretch has a few watchers, of which the
// first owns the most sensors.
func (d *drawer) drawLand() {
	land, err := feed.Builtin("mission")
	if err != nil {
		panic(err) // the scenario is built in
	}
	n := len(d.Nations)
	land.Name, land.Seed, land.Start = "rehearsal", d.Uint64(), d.Start.Std()
	land.Events, land.Flights, land.Terms.LineKm = nil, nil, [][2]float64{{0, 0}}
	land.Met[0].WindMS, land.Met[0].WindFromDeg = d.within(0, 4), d.within(0, 360)
	stretches := max(2, n/10)
	for i := range stretches {
		end := float64(i+1) * stretchKm
		land.Terms.LineKm = append(land.Terms.LineKm, [2]float64{end, d.within(-1, 1)})
		watchers := d.Perm(n)[:max(minWatchers, min((n-1)/2, minWatchers+d.IntN(3)))]
		land.Sectors = append(land.Sectors, feed.Sector{
			ID: fmt.Sprintf("s%d", i+1), ToKm: end, Resilience: 1, Owners: append(watchers, watchers[0]),
		})
	}
	km := stretches * stretchKm
	land.Sensors.Acoustic, land.Sensors.LeastPerNation = 2*km, 0
	land.Sensors.AirRadars, land.Sensors.DroneReceivers = 2*km, km/2
	land.Noise.Gusts, land.Noise.Convoys, land.Noise.Clutter = 2, 0, 1
	d.land = land
}

// watches reports whether a nation is a watcher of a stretch.
func (p *Plot) watches(k treaty.Nation, s feed.Sector) bool {
	return slices.Contains(s.Owners, slices.Index(p.Nations, k))
}

// drawHostile chooses up to f hostile nations at random, with at most e in each stretch. In some rehearsals they are
// the nations that lead Raft first.
func (d *drawer) drawHostile() {
	d.Hostile = map[treaty.Nation]string{}
	wanted := 1 + d.IntN(treaty.Faulty(len(d.Nations)))
	if d.chance(0.25) {
		wanted = 0
	}
	candidates, leaders := shuffled(d.dice, d.Nations), d.chance(0.4)
	if leaders {
		candidates = d.Nations
	}
	for _, k := range candidates {
		exceedsE := slices.ContainsFunc(d.land.Sectors, func(s feed.Sector) bool {
			return d.watches(k, s) && slices.ContainsFunc(s.Owners,
				func(i int) bool { return d.IsHostile(d.Nations[i]) })
		})
		if len(d.Hostile) == wanted || exceedsE {
			continue
		}
		if rng := d.fork(); leaders {
			d.Hostile[k] = pick(dice{rng}, d.opts.Laggards...)
		} else {
			d.Hostile[k] = d.opts.DrawCast(rng, d.Nations)
		}
		if d.chance(0.3) {
			d.Liars = append(d.Liars, k)
		}
	}
}

// canLoseOne reports whether an accord still has a quorum without its hostile nations and one honest nation.
func (p *Plot) canLoseOne(a *Accord) bool { return len(p.Hostile) < treaty.Faulty(len(a.Nations)) }

// drawChange generates a random successor accord: a nation may join or leave, the line may move, and guns fire around
// the change.
func (d *drawer) drawChange() {
	old := d.inForce
	next := &Accord{
		Nations: slices.Clone(old.Nations), Rules: d.opts.Rules[len(d.opts.Rules)-1], Before: old,
		Drafted: d.now, From: d.now.Add(draftFor), Fails: d.chance(0.15),
		NorthKm: pick(d.dice, -1, 1, old.NorthKm, old.NorthKm),
	}
	leaver := pick(d.dice, d.Honest(old)...)
	needed := slices.ContainsFunc(d.land.Sectors, func(s feed.Sector) bool { return d.watches(leaver, s) })
	if d.chance(0.5) && !needed && len(d.Hostile) < treaty.Faulty(len(old.Nations)-1) {
		next.Nations = slices.DeleteFunc(next.Nations, func(k treaty.Nation) bool { return k == leaver })
	}
	if d.chance(0.4) {
		joiner := treatytest.Names[len(d.Nations)]
		d.Nations, next.Nations = append(d.Nations, joiner), append(next.Nations, joiner)
	}
	next.Judged = next.From.Add(max(judgeFor, time.Duration(len(next.Nations))*handOverEvery+time.Minute))
	d.Accords, d.now = append(d.Accords, next), next.Judged.Add(faultsBetween)
	if !next.Fails {
		d.inForce = next
	}
	for range 2 + d.IntN(3) {
		d.drawRound(next.From.Add(d.between(-45*time.Second, 45*time.Second)))
	}
	switch d.IntN(3) {
	case 0:
		d.Faults = append(d.Faults, upgrade(next.From.Add(-60*time.Second), shuffled(d.dice, old.Nations)))
	case 1:
		d.Faults = append(d.Faults, Fault{
			Kind: PowerCut, Nations: []treaty.Nation{pick(d.dice, old.Nations...)},
			From: next.From.Add(-15 * time.Second), Until: next.From.Add(time.Minute),
		})
	}
}

// found creates an accord's text and its members' keys.
func (p *Plot) found(a *Accord) (err error) {
	if a.Before == nil {
		a.Fixture = treatytest.NewWith(len(a.Nations), func(text *treaty.Accord) {
			treatytest.Consulting(text) // for the governments' keys
			var first *treaty.Accord
			if first, err = p.text(a, text.Members, treatytest.Founded); err == nil {
				*text = *first
				pqtest.AddKeys(text)
			}
		})
		return err
	}
	// The scenario's sectors name their watchers by index in the first accord's list of members, so use that list.
	roster := p.Accords[0].Net.Accord.Members
	whole, err := p.text(a, roster, treatytest.Founded)
	if err != nil {
		return err
	}
	moved, err := p.text(a, roster, a.From)
	if err != nil {
		return err
	}
	a.Fixture = treatytest.NextOf(a.Before.Fixture, a.From, a.Nations, func(text *treaty.Accord) {
		text.Policy, text.Clauses, text.Inquiries = whole.Policy, whole.Clauses, whole.Inquiries
		pqtest.AddKeys(text)
		if a.NorthKm != a.Before.NorthKm {
			text.Lines, text.Zones = moved.Lines, moved.Zones
		}
	})
	return a.Net.Accord.CheckFollows(a.Before.Net.Accord)
}

// text returns the terms of accord a, written as if it had no predecessor and were founded at the given time.
func (p *Plot) text(a *Accord, members []treaty.Member, founded treaty.Time) (*treaty.Accord, error) {
	land := *p.land
	land.Start, land.Terms.Rules, land.Terms.LineKm = p.End.Std(), a.Rules, slices.Clone(land.Terms.LineKm)
	for i := range land.Terms.LineKm {
		land.Terms.LineKm[i][1] += a.NorthKm
	}
	if policy := (treaty.Policy{Rules: a.Rules}); !policy.AllowsInquiries() {
		land.Terms.Inquiries = nil
	}
	text, err := land.Accord(members, founded)
	if err != nil {
		return nil, err
	}
	text.Policy.Publish, text.Policy.HorizonNs = p.Publish, int64(p.Horizon)
	if text.Policy.QuotesGuarantee() {
		text.Guarantee = "The guarantors restore their sanctions against the party in breach."
	}
	shelling := treaty.Trigger{ID: "shelling", Clauses: []treaty.ClauseID{"1"}, Quarters: p.quarters, WithinNs: int64(24 * time.Hour)}
	text.Triggers = append([]treaty.Trigger{shelling}, text.Triggers...)
	for i := range text.Clauses {
		if c := &text.Clauses[i]; c.ID == "1" || c.ID == "2" {
			exercise := treaty.Exception{Kind: treaty.ExceptExercise, AheadNs: int64(noticeAhead)}
			c.Exceptions = append([]treaty.Exception{exercise}, c.Exceptions...)
		}
	}
	return text, text.Check()
}
