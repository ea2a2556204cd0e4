package plot

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Brief holds what is particular to a brief plot, which attacks the consensus of one accord for a few minutes. It has
// a burst of faults, and then one round that the real judge can prove beyond doubt.
//
// In odd seeds only three or four honest nations hear the round, and most have an outage around it. In even seeds all
// nations hear it, and most have a withdrawal or a power cut during its judging. Every fourth seed has an inquiry.
type Brief struct {
	// Healed is the end of the burst. Officers file remarks until BusyFor later.
	Healed treaty.Time
	Round  *Act
	// Withdrawal is the time from which the honest nations withdraw the round's breach, or 0.
	Withdrawal treaty.Time
	// Inquired is the deep strike into which the honest nations inquire, or nil.
	Inquired *Act
	// Talkers are the hostile nations whose denials of the round's dead must reach the ledger, and Denials is
	// the number of each one's remarks.
	Talkers []treaty.Nation
	Denials int
}

const (
	// BusyFor is how long the officers of a brief plot go on filing remarks after its burst of faults.
	BusyFor = 10 * time.Second
	// IncludedWithin is how long a record of a brief plot may take to become FINAL, from the repair of the last fault.
	IncludedWithin = time.Minute
	// MostOvertime is how long after Plot.End a brief plot may wait for its officers and its verdict.
	MostOvertime = 10 * time.Minute
	// judgedFor outlasts the nodes' last look at a round.
	judgedFor = 170 * time.Second
)

// DrawBrief generates the random brief Plot for a seed, with one of the given numbers of nations. Of the options it
// uses DrawCast, Leaders, Rules and Denials.
func DrawBrief(seed uint64, sizes []int, o Options) *Plot {
	d := &drawer{Plot: &Plot{Seed: seed}, dice: dice{rand.New(rand.NewPCG(seed, 41))}, opts: o}
	d.Brief = &Brief{Denials: o.Denials}
	few := seed%2 == 1
	minorities := slices.DeleteFunc(slices.Clone(sizes), func(n int) bool { return n <= 2*LeastWitnesses })
	if few && len(minorities) > 0 {
		sizes = minorities
	}
	d.Nations = slices.Clone(treatytest.Names[:pick(d.dice, sizes...)])
	eventful := d.IntN(3) > 0 && !few
	d.drawAnyHostile()
	witnesses := d.Nations
	if few {
		witnesses = d.drawFewWitnesses()
	}
	if k := pick(d.dice, d.Nations...); d.IntN(3) == 0 && !d.IsHostile(k) {
		d.Clocks[k] = d.between(-3*time.Second, 3*time.Second)
	}
	if eventful && len(d.Hostile) > 0 && d.IntN(3) == 0 {
		d.Liars = slices.Sorted(maps.Keys(d.Hostile))
	}
	if d.IntN(2) == 0 {
		d.drawThinLink()
	}
	d.setBriefTerms(len(witnesses))

	for range 4 + d.IntN(5) {
		d.drawSuddenFault(6 * time.Second)
	}
	d.now = d.now.Add(d.between(0, 6*time.Second))
	d.repair(suddenFaults...)
	// No later fault may excuse the delay of a remark.
	d.Brief.Healed, d.now = d.now, d.now.Add(BusyFor+IncludedWithin)
	if few {
		d.drawSuppression(witnesses)
	} else {
		d.drawJudging(eventful)
	}
	d.addTalkers()
	if seed%4 == 0 {
		d.addInquiry()
	}
	d.land.Duration = d.End.Sub(d.Start) + overtime
	slices.SortStableFunc(d.Faults, func(a, b Fault) int { return cmp.Compare(a.From, b.From) })
	return d.Plot
}

// drawAnyHostile chooses up to f hostile nations in four plots of five, whatever they watch. Some have a clock that is
// hours off.
func (d *drawer) drawAnyHostile() {
	d.Hostile, d.Clocks = map[treaty.Nation]string{}, map[treaty.Nation]time.Duration{}
	wanted := 0
	if d.IntN(5) > 0 {
		wanted = 1 + d.IntN(Faulty(len(d.Nations)))
	}
	for _, k := range shuffled(d.dice, d.Nations)[:wanted] {
		if d.Hostile[k] = d.opts.DrawCast(d.Rand, d.Nations); d.IntN(4) == 0 {
			d.Clocks[k] = d.between(-5*time.Hour, 5*time.Hour)
		}
	}
}

// drawFewWitnesses returns the only nations with sensors, which are honest. In half of the plots it first replaces the
// hostile nations with those that lead Raft first, and has them delay finality.
func (d *drawer) drawFewWitnesses() []treaty.Nation {
	if hostile := len(d.Hostile); d.IntN(2) == 0 {
		clear(d.Hostile)
		clear(d.Clocks)
		for _, k := range d.Nations[:hostile] {
			if d.Hostile[k] = pick(d.dice, d.opts.Leaders...); d.IntN(2) == 0 {
				d.Hostile[k] += "+" + d.opts.DrawCast(d.Rand, d.Nations)
			}
		}
	}
	honest := slices.DeleteFunc(shuffled(d.dice, d.Nations), d.IsHostile)
	return slices.Sorted(slices.Values(honest[:max(LeastWitnesses, min(4, (len(d.Nations)-1)/2))]))
}

// setBriefTerms sets the accord and the land. The witnesses together have as many microphones as all nations would.
func (d *drawer) setBriefTerms(witnesses int) {
	const day = 24 * time.Hour
	d.Start, d.QuietUntil = epoch, epoch.Add(5*time.Second)
	d.inForce, d.now = &Accord{Nations: d.Nations, Rules: slices.Max(d.opts.Rules)}, d.QuietUntil
	d.Accords = []*Accord{d.inForce}
	d.terms = terms{
		Publish: treaty.PublishEverything, Horizon: treaty.DefaultPolicy().Horizon(),
		shelling: treaty.Trigger{ID: "shelling", Clauses: []treaty.ClauseID{"1"}, Quarters: 1, WithinNs: int64(day)},
		answers:  treaty.Answers{FirstNs: int64(day), FullNs: int64(3 * day)}, inquiriesWithin: day, quiet: 7 * day,
	}
	if d.Seed%3 == 1 {
		d.Publish = treaty.PublishFindings
	}
	d.land = builtin("breach")
	d.land.Start = d.Start.Std()
	d.land.Sensors.Acoustic = d.land.Sensors.Acoustic * len(d.Nations) / witnesses
}

// suddenFaults are the kinds of fault of a brief plot. All but the first are faults of links.
var suddenFaults = []FaultKind{PowerCut, Partition, OneWayCut, SlowLink, Outage}

// drawSuddenFault lets up to the given time pass, and begins a fault at any nations, which lasts until repair is
// called. It may first repair all machines, or all links.
func (d *drawer) drawSuddenFault(within time.Duration) {
	if d.chance(0.4) {
		d.now = d.now.Add(d.between(0, within))
		d.repair(pick(d.dice, suddenFaults[:1], suddenFaults[1:])...)
	}
	d.now = d.now.Add(d.between(0, within))
	nations := shuffled(d.dice, d.Nations)
	f := Fault{Kind: pick(d.dice, PowerCut, Partition, OneWayCut, SlowLink), Nations: nations[:1], From: d.now}
	switch f.Kind {
	case Partition:
		d.repair(Partition, Outage)
		f.Nations = nations[:1+d.IntN(len(nations)-1)]
	case OneWayCut:
		f.Nations = nations[:2]
	case SlowLink:
		f.By = d.between(0, 400*time.Millisecond)
	}
	d.Faults = append(d.Faults, f)
}

// repair ends the unrepaired faults of the given kinds now.
func (d *drawer) repair(kinds ...FaultKind) {
	for i, f := range d.Faults {
		if f.Until == 0 && slices.Contains(kinds, f.Kind) {
			d.Faults[i].Until = d.now
		}
	}
}

// addBriefRound fires the scenario's gun.
func (d *drawer) addBriefRound(at treaty.Time, witnesses []treaty.Nation) {
	gun := &d.land.Events[0]
	a := d.addAct(Round, at)
	a.Party, a.Watchers, a.Witnesses = treaty.Party(gun.Side), witnesses, witnesses
	gun.ID, gun.At, d.Brief.Round = a.ID, at.Sub(d.Start), a
}

// drawSuppression draws a round with few witnesses, and faults shortly before or after it. Consecutive plots of this
// kind have no outage, one of up to five minutes, and one that outlasts the nodes' live search.
func (d *drawer) drawSuppression(witnesses []treaty.Nation) {
	turn, earliest := d.Seed/2%3, -30*time.Second
	if turn == 2 { // the round must not be judged before this outage
		earliest = -10 * time.Second
	}
	d.addBriefRound(d.now.Add(d.between(earliest, 40*time.Second)), witnesses)
	if turn > 0 {
		d.Faults = append(d.Faults, Fault{Kind: Outage, From: d.now})
	}
	for range d.IntN(3) {
		d.drawSuddenFault(10 * time.Second)
	}
	d.now = d.now.Add([]time.Duration{
		d.between(0, 10*time.Second), d.between(0, 5*time.Minute), d.between(290*time.Second, 320*time.Second),
	}[turn])
	d.repair(suddenFaults...)
	d.End = max(d.now, d.Brief.Round.At.Add(time.Minute))
}

// drawJudging draws a round that all nations hear. In an eventful plot its breach is withdrawn, or an honest nation
// loses its power while the round is heard or judged.
func (d *drawer) drawJudging(eventful bool) {
	withdrawn, at := d.IntN(3) > 0, d.now
	if withdrawn || !eventful { // the power fails only after the verdict
		at = at.Add(-20 * time.Second)
	}
	d.addBriefRound(at, d.Nations)
	d.End = at.Add(judgedFor)
	switch {
	case eventful && withdrawn:
		// The product of two random numbers makes short delays more likely.
		d.Brief.Withdrawal = d.now.Add(time.Duration(d.Float64() * d.Float64() * float64(2*time.Minute)))
		if d.chance(0.5) {
			d.addCuedCut(OnWithdrawal)
		}
	case eventful:
		from := at.Add(d.between(0, 25*time.Second))
		d.Faults = append(d.Faults, Fault{
			Kind: PowerCut, Nations: []treaty.Nation{pick(d.dice, d.Honest(d.inForce)...)},
			From: from, Until: from.Add(d.between(0, 30*time.Second)),
		})
	}
}

func (d *drawer) addCuedCut(cue Cue) {
	d.Faults = append(d.Faults, Fault{Kind: PowerCut, Cue: cue, From: d.now, Until: d.End.Add(MostOvertime)})
}

// addTalkers gives the round dead if a hostile nation would deny them. A second behaviour or a wrong clock may keep its
// denials out of the ledger.
func (d *drawer) addTalkers() {
	for _, k := range d.Nations {
		if strings.Contains(d.Hostile[k], "talker") {
			d.Brief.Round.Killed = 3
		}
		if d.Hostile[k] == "talker" && d.Clocks[k] == 0 {
			d.Brief.Talkers = append(d.Brief.Talkers, k)
		}
	}
}

// addInquiry adds a deep strike, whose inquiry all hostile nations try to subvert. Each of the two nations that file an
// exhibit loses its power. Half of these plots have the first rules that allow inquiries.
func (d *drawer) addInquiry() {
	d.drawDeepStrike(d.QuietUntil)
	d.Brief.Inquired = d.Acts[len(d.Acts)-1]
	d.Brief.Inquired.Killed = 0
	for k := range d.Hostile {
		d.Hostile[k] += "+framer"
	}
	if d.Seed%8 == 0 {
		d.inForce.Rules = 3
	}
	d.addCuedCut(OnExhibit)
	d.addCuedCut(OnExhibit)
}

// HasFewWitnesses reports whether the plot is brief, and some of its nations have no sensors.
func (p *Plot) HasFewWitnesses() bool { return p.Brief != nil && p.Seed%2 == 1 }

// amendBriefly adds the terms that the scenario of a brief plot cannot express.
func (p *Plot) amendBriefly(text *treaty.Accord) {
	if p.Brief.Inquired != nil {
		text.Inquiries = &treaty.InquiryTerms{HearingNs: int64(time.Second), Sources: 2}
	}
	if p.HasFewWitnesses() {
		watchers := treaty.ListOf(p.Brief.Round.Watchers...)
		text.Stretches = []treaty.Stretch{{ID: "all", ToMm: 1e9, Watchers: watchers, Microphones: 200}}
	}
}

func builtin(name string) *scenario.Scenario {
	land, err := scenario.Builtin(name)
	if err != nil {
		panic(err) // the scenario is built in
	}
	return land
}
