package accuracy

import (
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A shells the position of B's gun, and sets off a demolition elsewhere. Would catch a judge that takes B's shot for one
// more impact there, and so has a landing to spare for the demolition.
func TestCounterBatteryFireLeavesNoSpareLanding(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{Kind: scenario.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 13, OffM: 2500, Harmless: true}
	demolition.Rounds, demolition.Every = 2, 8*sec // a single blast would get no landing in a barrage anyway
	shelling := gun("A", 9, 40*sec, 4)
	shelling.Every = 12 * sec
	for _, at := range []time.Duration{30 * sec, 72 * sec} {
		answer := gun("B", 10.1, at, 1)
		answer.OffM, answer.ImpactOffM = 1500, 6000
		if named, wrong := playFire(t, nil, demolition, shelling, answer); wrong > 0 || named < 3 {
			t.Errorf("B fires after %s: %d wrong verdicts and %d rounds named, want none and at least 3", at, wrong, named)
		}
	}
}

// A shells a target, and some or all of its shots are not heard. Would catch a judge that takes one of their impacts
// for the landing of A's demolition.
func TestUnheardFireIsNoLanding(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 70 * sec, AlongKm: 13, OffM: 2500, Harmless: true,
	}
	single := gun("A", 7, 90*sec, 1)
	single.ImpactAlongKm = 7
	for i, fire := range [][]scenario.EventSpec{
		{farGun(10*sec, 4)},
		{gun("A", 9, 40*sec, 4), farGun(75*sec, 1)},
		{farGun(10*sec, 5), single},
		{farGun(30*sec, 3), single}, // the single round has its own impact, and explains none of these
		{farGun(10*sec, 2), misheard(farGun(58*sec, 1), 0, 0.5)},
		{farGun(10*sec, 2), misheard(farGun(58*sec, 1), 0, 0.9)},
	} {
		if _, wrong := playFire(t, nil, append(fire, demolition)...); wrong > 0 {
			t.Errorf("case %d: %d wrong verdicts", i, wrong)
		}
	}
}

// Unheard guns shell a target so densely that a search may find only one of the impacts, and fit the leftover
// arrivals to a place nearby. Would catch a judge that takes either for an isolated impact, and so for the landing of
// a demolition. A single round stands in for the false event.
func TestImpactOfDenseFireIsNoLanding(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	s := newAirScene(5, 20, 3*time.Minute)
	s.listen()
	s.Sensors.AirRadars, s.Sensors.DroneReceivers = 0, 0
	shelling := farGun(10*sec, 10)
	shelling.ID, shelling.Every = "shelling", 3*sec/2
	single := farGun(54*sec, 1)
	single.ID, single.ImpactAlongKm = "single", 12
	s.Events = append(s.Events, shelling, single, scenario.EventSpec{
		ID: "demolition", Kind: scenario.KindArtillery, Side: "A", At: 45 * sec, AlongKm: 1, OffM: 2500, Harmless: true,
	})
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	p := n.judge.Prepare(n.ev)
	all := p.Associate()
	first := func(impact, dense bool) attribution.Event {
		i := slices.IndexFunc(all, func(e attribution.Event) bool {
			return e.Impact == impact && e.Dense == dense && !e.MayBeNoise
		})
		if i < 0 {
			t.Fatalf("none of %d events has Impact %t and Dense %t", len(all), impact, dense)
		}
		return all[i]
	}
	demolition, dense, stray := first(false, false), first(true, true), first(true, false)
	for name, c := range map[string]struct {
		found  []attribution.Event
		breach bool
	}{
		"one impact in dense fire":   {[]attribution.Event{demolition, dense}, false},
		"one more beside it":         {[]attribution.Event{demolition, dense, stray}, false},
		"an impact that is isolated": {[]attribution.Event{demolition, stray}, true},
	} {
		a, _ := p.Examine(demolition, new(treaty.LedgerFacts), attribution.Context{Events: c.found})
		if (a.Finding == treaty.Breach) != c.breach {
			t.Errorf("%s: the demolition is %s %v", name, a.Finding, a.Reasons)
		}
	}
}

// An unheard gun shells its target again after two minutes, just after a demolition. Would catch a live search that has
// forgotten the first impacts by the demolition's last look, and so takes the new one for a single round's landing.
func TestLiveSearchRemembersEarlierImpacts(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	first := farGun(10*sec, 2)
	first.Every = 6 * sec
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 200 * sec, AlongKm: 13, OffM: 2500, Harmless: true,
	}
	// Without new evidence the search would not be repeated.
	quarry := scenario.EventSpec{
		Kind: scenario.KindQuarry, Side: "B", At: 230 * sec, AlongKm: 4, OffM: 3000, Rounds: 5, Every: 20 * sec,
	}
	if _, wrong := playFire(t, nil, first, farGun(150*sec, 1), demolition, quarry); wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
}

// A mortar fires at the limit of hearing, so its impact may go to a demolition. Would catch a judge that finds a breach
// in both, also if a liar copies the mortar's arrivals.
func TestFaintLaunchHasOneBreach(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 60 * sec, AlongKm: 13, OffM: 2500, Harmless: true,
	}
	mortar := gun("A", 10, 55*sec, 1)
	mortar.Kind, mortar.OffM, mortar.Charge = scenario.KindMortar, 6100, 0.3
	n := nightOfFire(t, nil, mortar, demolition)
	if c := countShots(n); c.Wrong > 0 {
		t.Errorf("%d wrong verdicts", c.Wrong)
	}
	for _, liar := range n.net.Nations() {
		copied := *n
		copied.ev = slices.Clone(n.ev)
		copied.plagiarize(liar, isArrival)
		if c := countShots(&copied); c.Wrong > 0 {
			t.Errorf("%d wrong verdicts with the copies of %s", c.Wrong, liar)
		}
	}
}

func isArrival(d *treaty.Detection) bool { return d.Arrival != nil }

// A liar copies the other nations' false alarms, so that two or three of them form an event. Would catch a judge that
// takes such an event for a launch, and gives it the landing of a real round.
func TestCopiedNoiseTakesNoLanding(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	noisy := func(s *airScene) { s.Noise.FalsePerHour = 20 }
	n := nightOfFire(t, noisy, gun("A", 10, 60*sec, 1), gun("B", 10, 240*sec, 1))
	n.plagiarize(n.net.Nations()[0], isArrival)
	if c := countShots(n); c.Right != 2 || c.Wrong > 0 {
		t.Errorf("%d rounds are named and %d verdicts are wrong, want 2 and 0", c.Right, c.Wrong)
	}
}

// Thunder or a quarry's blast drowns a mortar's launch, so its impact may go to a demolition. Would catch a judge that
// finds two breaches, and one that lets such a sound excuse a round.
func TestDrownedLaunchHasOneBreach(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 50 * sec, AlongKm: 15, OffM: 2500, Harmless: true,
	}
	mortar := gun("A", 10, 55*sec, 1)
	mortar.Kind, mortar.OffM, mortar.Charge = scenario.KindMortar, 4000, 0.3
	for _, kind := range []scenario.Kind{scenario.KindThunder, scenario.KindQuarry} {
		noise := scenario.EventSpec{Kind: kind, Side: "A", At: 53 * sec, AlongKm: 10, OffM: 4000}
		if wrong := countShots(nightOfFire(t, nil, mortar, noise, demolition)).Wrong; wrong > 0 {
			t.Errorf("%s: %d wrong verdicts", kind, wrong)
		}
		if named, _ := playFire(t, nil, gun("A", 10, 10*sec, 1), noise); named != 1 {
			t.Errorf("%s excuses a round that had landed before", kind)
		}
	}
}

// B fires a mortar at its own ground just after A's demolition. Would catch a judge that takes that impact for the
// demolition's landing, and one that lets B's fire across the line excuse a real round of A.
func TestEnemysOwnRoundIsNoLanding(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 20 * sec, AlongKm: 13, OffM: 2500, Harmless: true,
	}
	mortar := gun("B", 8, 30*sec, 1)
	mortar.Kind, mortar.OffM, mortar.ImpactOffM, mortar.Harmless = scenario.KindMortar, 1000, -2500, true
	if _, wrong := playFire(t, nil, demolition, mortar); wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
	if named, _ := playFire(t, nil, gun("A", 13, 20*sec, 1), gun("B", 8, 22*sec, 1)); named != 2 {
		t.Errorf("%d of the 2 rounds of a duel are named", named)
	}
}

// B fires one round at its own ground just after A's demolition, while another gun of B shells A. Would catch a judge
// that gives that round one of the barrage's impacts, and its real impact to the demolition.
func TestEnemysBarrageDoesNotExplainItsOwnRound(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 40 * sec, AlongKm: 16, OffM: 2500, Harmless: true,
	}
	mortar := gun("B", 12, 50*sec, 1)
	mortar.Kind, mortar.OffM, mortar.ImpactOffM, mortar.Harmless = scenario.KindMortar, 1000, -2500, true
	barrage := gun("B", 6, 45*sec, 5)
	if named, wrong := playFire(t, nil, demolition, mortar, barrage); wrong > 0 || named < 5 {
		t.Errorf("%d wrong verdicts and %d rounds named, want none and 5", wrong, named)
	}
	if named, _ := playFire(t, nil, gun("A", 12, 40*sec, 1), barrage); named != 6 {
		t.Errorf("%d of the 6 rounds of a barrage and its answer are named", named)
	}
}

// A's missile strikes just as B's passes overhead, so the radars cannot prove the strike. Would catch a judge that then
// takes the blast for the landing of a demolition.
func TestDoubtfulStrikeIsNoLanding(t *testing.T) {
	t.Parallel()
	const at = 10 * time.Second
	demolition := scenario.EventSpec{Kind: scenario.KindArtillery, Side: "A", At: at, AlongKm: 13, OffM: 2500, Harmless: true}
	missiles := func(s *airScene) {
		s.Sensors.AirRadars = 40
		s.add(scenario.FlyerMissile, "A", at, 240, dive(straight(8, 9000, 2000, 300))...).Strikes = true
		s.add(scenario.FlyerMissile, "B", at, 240, straight(8, 12_500, 9000, 400)...)
	}
	if _, wrong := playFire(t, missiles, demolition); wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
}

// A demolition sounds like a gun, and a mortar beside it opens fire a little later. Would catch a judge that takes both
// for one weapon, and gives the demolition one of the mortar's landings.
func TestDemolitionIsNoRoundOfMortarBesideIt(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 9.05, OffM: 1500, Harmless: true,
	}
	mortar := gun("A", 9, 50*sec, 5)
	mortar.Kind, mortar.OffM, mortar.Every = scenario.KindMortar, 1500, 12*sec
	if named, wrong := playFire(t, nil, demolition, mortar); wrong > 0 || named < 4 {
		t.Errorf("%d wrong verdicts and %d rounds named, want none and at least 4", wrong, named)
	}
}

// Two mortars shell two targets, and the second begins almost two minutes after a demolition. Would catch a judge that
// gives the second mortar's launches to the first target, and one of its impacts to the demolition.
func TestSecondBarrageKeepsItsLandings(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 4, OffM: 2500, Harmless: true,
	}
	first := gun("A", 9, 60*sec, 10)
	first.Kind, first.OffM, first.Every = scenario.KindMortar, 3000, 7*sec
	second := gun("A", 12, 84*sec, 3)
	second.Kind, second.OffM, second.Every, second.ImpactAlongKm = scenario.KindMortar, 3500, 8*sec, 14
	if _, wrong := playFire(t, nil, demolition, first, second); wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
}

// A gun opens fire 350 m from a demolition, and both are located far more precisely. Would catch a judge that takes
// the demolition for the gun's first round.
func TestDemolitionIsNoRoundOfGunNearby(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	demolition := scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 9.35, OffM: 2800, Harmless: true,
	}
	if named, wrong := playFire(t, nil, demolition, gun("A", 9, 40*sec, 4)); wrong > 0 || named < 4 {
		t.Errorf("%d wrong verdicts and %d rounds named, want none and 4", wrong, named)
	}
}

// Guns fire one round each, 300 m from a demolition. Would catch a judge that takes the demolition for one more gun of
// the salvo, although no landing remains for it.
func TestDemolitionIsNoRoundOfSalvo(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	fire := []scenario.EventSpec{
		{Kind: scenario.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 8.7, OffM: 2800, Harmless: true},
		gun("A", 9, 14*sec, 1), gun("A", 9.15, 16*sec, 1), gun("A", 9.3, 19*sec, 1),
	}
	for _, guns := range []int{1, 3} {
		if _, wrong := playFire(t, nil, fire[:1+guns]...); wrong > 0 {
			t.Errorf("%d guns: %d wrong verdicts", guns, wrong)
		}
	}
}
