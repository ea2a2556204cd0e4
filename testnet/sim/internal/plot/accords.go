package plot

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/internal/postquantum/pqtest"
	"truceline/testnet/scenario"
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
	// Silence is how long a nation's sensors may be silent before its node raises an alarm.
	Silence time.Duration
	// `shelling` is the trigger for breaches by fire.
	shelling treaty.Trigger
	answers  treaty.Answers
	// inquiriesWithin is the time after which an undecided inquiry lapses, and `quiet` the time without a breach after
	// which an affirmed consultation stands down.
	inquiriesWithin, quiet time.Duration
}

const (
	stretchKm = 25
	// minWatchers is the smallest number of watchers that an accord allows for a stretch with e = 1.
	minWatchers = 4
	// shortHorizon is so short that nodes prune their ledgers, and start from snapshots, within one rehearsal.
	shortHorizon = 5 * time.Minute
	// NoticeAhead is how long a notice must have been in the ledger before the exercise that it announces may begin.
	NoticeAhead = 10 * time.Second
	// draftFor is the least time from a successor's draft until the successor comes into force.
	draftFor = 90 * time.Second
	// handOverEvery is the interval at which the nations hand their sensors over to a successor.
	handOverEvery = 10 * time.Second
)

// Prunes reports whether the horizon is so short that nodes prune their ledgers.
func (t terms) Prunes() bool { return t.Horizon == shortHorizon }

func (d *drawer) drawNetwork() {
	n := d.opts.Nations
	d.Nations = slices.Clone(treatytest.Names[:n])
	d.inForce = &Accord{Nations: slices.Clone(d.Nations), Rules: pick(d.dice, d.opts.Rules...)}
	if d.chance(0.4) || d.theme.long && d.chance(0.9) { // older rules promise little in an outage
		d.inForce.Rules = d.recentRules()
	}
	d.Accords = []*Accord{d.inForce}
	d.drawLand()
	if d.attacks() {
		d.inForce.Rules = max(d.inForce.Rules, GroundRules)
		d.equipForAttack()
	}
	d.drawTerms()
	d.drawHostile()
	d.addHonestWatchers()
	shuffled(d.dice, d.Nations) // without this draw, the seeds that catch the mutants would give other plots
	d.KeepsCopy, d.HasBroker = shuffled(d.dice, d.Nations)[1:], shuffled(d.dice, d.Nations)[:n/2]
	if len(d.Hostile) == 0 && d.chance(0.4) { // the limit of promptness allows each hostile nation one term
		d.Tenure = d.between(10*time.Second, 20*time.Second).Truncate(time.Second)
	}
	// Give a nation an officer who reviews its assessments only if the quorum does not depend on that nation. Otherwise
	// the check for prompt verdicts would measure the officer's pace.
	if k := pick(d.dice, d.Nations...); d.chance(0.6) && (d.IsHostile(k) || d.canLoseOne(d.inForce)) {
		d.Reviewer = k
	}
	if d.chance(0.5) {
		d.drawThinLink()
	}
}

// drawThinLink gives one nation a slow link. Its capacity grows with the number of nations, as a node's traffic does.
func (d *drawer) drawThinLink() {
	sevens := (len(d.Nations) + 6) / 7
	d.ThinLinks = map[treaty.Nation]int{pick(d.dice, d.Nations...): (1 + d.IntN(2)) * 1_000_000 * sevens}
}

// drawTenure lets hostile nations lead again and again, each time for longer than they may delay a record. Before
// rules 4, every such term could make evidence late.
func (d *drawer) drawTenure() {
	if len(d.Hostile) > 0 && d.Modelled && d.Accords[0].Rules >= 4 && d.variants.chance(0.6) {
		d.Tenure = 2*HostileDelay + d.variants.between(0, 10*time.Second).Truncate(time.Second)
	}
}

func (d *drawer) recentRules() uint32 {
	return d.opts.Rules[len(d.opts.Rules)-pick(d.dice, 1, 1, 1, 2)]
}

func (d *drawer) drawTerms() {
	const day = 24 * time.Hour
	n, usual := len(d.Nations), treaty.DefaultPolicy().Horizon()
	d.terms = terms{
		Publish: []treaty.Publish{treaty.PublishEverything, treaty.PublishFindings}[d.Seed%2],
		Horizon: pick(d.dice, usual, usual, shortHorizon), Silence: d.land.Sensors.StatusEvery + 20*time.Second,
		shelling: treaty.Trigger{
			ID: "shelling", Clauses: []treaty.ClauseID{"1"}, Quarters: 1, WithinNs: int64(day),
			Stretches: pick[uint32](d.dice, 0, 0, 0, 2),
		},
		answers:         treaty.Answers{FirstNs: int64(day), FullNs: int64(3 * day)},
		inquiriesWithin: pick(d.dice, day, day, day, 150*time.Second),
	}
	if d.spansQuarters && d.chance(0.7) {
		d.shelling.Quarters = 2
	}
	if d.outlastsTrigger {
		d.shelling.Quarters, d.shelling.WithinNs = 2, int64(pick(d.dice, 2*treaty.Quarter, 3*treaty.Quarter))
		d.Horizon = pick(d.dice, usual, shortHorizon, shortHorizon)
	}
	if d.theme.long {
		d.Horizon = usual
	} else if d.theme.late || d.theme.aftermath {
		d.Horizon = shortHorizon
	}
	if d.chance(0.6) {
		full := d.between(90*time.Second, 150*time.Second).Truncate(time.Second)
		d.answers.FirstNs, d.answers.FullNs = int64(45*time.Second), int64(full)
	}
	d.quiet = pick(d.dice, 7*day, 7*day, 100*time.Second)
	if d.chance(0.3) { // the range also suits a successor with one member more or less
		d.answers.Affirm = uint32(Faulty(n+1) + 1 + d.IntN(n-1-Faulty(n+1)))
	}
}

// drawLand generates a random contact line of two or more stretches. Each stretch has a few watchers, of which the
// first owns the most sensors.
func (d *drawer) drawLand() {
	land, n := builtin("mission"), len(d.Nations)
	land.Name, land.Seed, land.Start = "rehearsal", d.Uint64(), d.Start.Std()
	land.Events, land.Flights, land.Terms.LineKm = nil, nil, [][2]float64{{0, 0}}
	land.Terms.NoIncursion = true
	land.Met[0].WindMS, land.Met[0].WindFromDeg = d.within(0, 4), d.within(0, 360)
	stretches := max(2, n/10)
	for i := range stretches {
		end := float64(i+1) * stretchKm
		land.Terms.LineKm = append(land.Terms.LineKm, [2]float64{end, d.within(-1, 1)})
		watchers := d.Perm(n)[:max(minWatchers, min((n-1)/2, minWatchers+d.IntN(3)))]
		land.Sectors = append(land.Sectors, scenario.Sector{
			ID: fmt.Sprintf("s%d", i+1), ToKm: end, Resilience: 1, Owners: append(watchers, watchers[0]),
		})
	}
	km := stretches * stretchKm
	land.Sensors.Acoustic, land.Sensors.LeastPerNation = 2*km, 0
	land.Sensors.AirRadars, land.Sensors.DroneReceivers = 2*km, km/2
	land.Noise.Gusts, land.Noise.Convoys, land.Noise.Clutter = 2, 0, 1
	if d.Modelled {
		land.Sensors.Acoustic, land.Sensors.AirRadars, land.Sensors.DroneReceivers = km*2/3, 0, 0
		land.Sensors.StatusEvery, land.Noise.Gusts, land.Noise.Clutter = 45*time.Second, 0, 0
	}
	d.land = land
}

// addHonestWatchers gives most stretches with a hostile watcher one more honest watcher. With only three honest
// watchers, every fault at one of them would excuse the stretch's breaches.
func (d *drawer) addHonestWatchers() {
	for i := range d.land.Sectors {
		s := &d.land.Sectors[i]
		others := slices.DeleteFunc(d.Honest(d.inForce), func(k treaty.Nation) bool { return d.watches(k, *s) })
		if len(d.Honest(d.inForce))-len(others) < minWatchers && len(others) > 0 && d.chance(0.8) {
			s.Owners = append(s.Owners, slices.Index(d.Nations, pick(d.dice, others...)))
		}
	}
}

// watches reports whether a nation is a watcher of a stretch.
func (p *Plot) watches(k treaty.Nation, s scenario.Sector) bool {
	return slices.Contains(s.Owners, slices.Index(p.Nations, k))
}

// drawHostile chooses up to f hostile nations at random, with at most e in each stretch. In some rehearsals they are
// the nations that lead Raft first.
func (d *drawer) drawHostile() {
	d.Hostile = map[treaty.Nation]string{}
	wanted := 1 + d.IntN(Faulty(len(d.Nations)))
	if d.theme.hostile {
		wanted = Faulty(len(d.Nations))
	} else if d.chance(0.12) && d.theme.kind != "" || d.theme.aftermath && d.Modelled {
		wanted = 0
	}
	if d.theme.kind == Replacement || d.theme.kind == WrongClock { // these faults need a spare honest nation
		wanted = min(wanted, Faulty(len(d.Nations))-1)
	}
	candidates, leaders := shuffled(d.dice, d.Nations), d.chance(0.55)
	if leaders || d.theme.hostile {
		candidates = d.Nations
	}
	for _, k := range candidates {
		exceedsE := slices.ContainsFunc(d.land.Sectors, func(s scenario.Sector) bool {
			return d.watches(k, s) && slices.ContainsFunc(s.Owners,
				func(i int) bool { return d.IsHostile(d.Nations[i]) })
		})
		if len(d.Hostile) == wanted || exceedsE {
			continue
		}
		switch rng := (dice{d.fork()}); {
		case d.theme.hostile:
			d.Hostile[k] = pick(rng, "withholder", "copycat")
		case leaders:
			leader := d.opts.Leaders[(d.Seed/2+uint64(len(d.Hostile)))%uint64(len(d.opts.Leaders))] // each in turn
			d.Hostile[k] = strings.ReplaceAll(leader, "NATION", string(d.Nations[len(d.Nations)-1]))
		case rng.chance(0.5):
			d.Hostile[k] = pick(rng, d.opts.Witnesses...)
		default:
			d.Hostile[k] = d.opts.DrawCast(rng.Rand, d.Nations)
		}
		if d.chance(0.4) {
			d.Liars = append(d.Liars, k)
		} else if leaders || d.chance(0.6) { // other behaviours need the node's attestations
			d.Shirkers = append(d.Shirkers, k)
		}
	}
}

// canLoseOne reports whether an accord still has a quorum without its hostile nations and one honest nation.
func (p *Plot) canLoseOne(a *Accord) bool { return len(p.Hostile) < Faulty(len(a.Nations)) }

// drawChange generates a random successor accord: a nation may join or leave, the line may move, and guns fire around
// the change.
func (d *drawer) drawChange() {
	old := d.inForce
	if d.Modelled { // verdicts, and perhaps a consultation, that the successor inherits
		d.drawRound(d.now.Add(10 * time.Second))
		if d.chance(0.7) {
			d.drawDeepStrike(d.now)
			d.now = d.now.Add(90 * time.Second)
		}
	}
	// A hostile leader may delay the nations' support, which must be FINAL a minute before the change.
	lead := draftFor + time.Duration(len(d.Hostile))*HostileDelay
	next := &Accord{
		Nations: slices.Clone(old.Nations), Rules: max(old.Rules, d.recentRules()), Before: old,
		Drafted: d.now, From: d.now.Add(lead), Fails: d.chance(0.15),
		NorthKm: pick(d.dice, -1, 1, old.NorthKm, old.NorthKm),
	}
	if d.attacks() { // the column crosses the first accord's line
		next.NorthKm = old.NorthKm
	}
	leaver := pick(d.dice, d.Honest(old)...)
	needed := slices.ContainsFunc(d.land.Sectors, func(s scenario.Sector) bool { return d.watches(leaver, s) })
	// The terms, which all accords share, suit one member fewer than at first.
	if d.chance(0.5) && !needed && len(d.Hostile) < Faulty(len(old.Nations)-1) &&
		len(old.Nations) >= d.opts.Nations {
		next.Nations = slices.DeleteFunc(next.Nations, func(k treaty.Nation) bool { return k == leaver })
	}
	if d.chance(0.4) && len(next.Nations) <= d.opts.Nations {
		joiner := treatytest.Names[len(d.Nations)]
		d.Nations, next.Nations = append(d.Nations, joiner), append(next.Nations, joiner)
	}
	d.Accords = append(d.Accords, next)
	if !next.Fails {
		d.inForce = next
	}
	for range 2 + d.IntN(2) {
		d.drawRound(next.From.Add(d.between(-45*time.Second, 45*time.Second)))
	}
	if d.chance(0.5) { // the notice is filed under the predecessor, and is needed under the successor
		d.drawExercise(next.From.Add(d.between(0, 15*time.Second)))
	}
	if d.chance(0.6) { // its inquiry is under way at the change
		d.drawDeepStrike(next.From.Add(-d.between(45*time.Second, 75*time.Second)))
	}
	d.drawAttack(d.now.Add(pick(d.dice, 0, d.between(0, lead+20*time.Second))))
	healed := next.From
	if d.theme.kind != "" {
		healed = max(healed, d.drawFaultsAround(next))
	}
	// The predecessor runs until its last act must have been judged, and every nation has had its turn to hand over.
	next.Judged = healed.Add(max(d.Limit()+10*time.Second, time.Duration(len(next.Nations))*handOverEvery+time.Minute))
	d.now = next.Judged.Add(faultsBetween)
	if d.attackNow && d.Modelled && d.chance(0.5) { // the ground stays contested when the predecessor has ended
		d.fireAtColumn(Other(d.Attack.Party), d.now)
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
		text.Triggers = whole.Triggers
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
	if p.Brief != nil {
		p.amendBriefly(text)
	}
	text.Policy.Publish, text.Policy.HorizonNs = p.Publish, int64(p.Horizon)
	if text.Policy.QuotesGuarantee() {
		text.Guarantee = "The guarantors restore their sanctions against the party in breach."
	}
	text.Triggers, text.Answers = append(text.Triggers, p.shelling), new(p.answers)
	slices.SortFunc(text.Triggers, func(a, b treaty.Trigger) int { return strings.Compare(a.ID, b.ID) })
	if text.QuietNs = int64(p.quiet); text.Inquiries != nil {
		text.Inquiries.WithinNs = int64(p.inquiriesWithin)
	}
	for i := range text.Clauses {
		if c := &text.Clauses[i]; c.ID == "1" || c.ID == "2" {
			exercise := treaty.Exception{Kind: treaty.ExceptExercise, AheadNs: int64(NoticeAhead)}
			c.Exceptions = append([]treaty.Exception{exercise}, c.Exceptions...)
		}
	}
	if a.Rules >= GroundRules && land.Terms.NoIncursion {
		text.Inquiries.UrgentHearingNs = int64(UrgentHearing)
	}
	return text, text.Check()
}
