package gunfire

// The decision.
const (
	// breachOdds is the least odds for a breach. It exceeds 1/doubt, so one excuse that explains the blasts equally
	// well prevents a breach.
	breachOdds = 5
	// doubt is the weight of each less usual assumption: air defence that lands, a target that sounds like a weapon, or
	// more impacts than launches.
	doubt = 0.3
	// fireAtHome is the weight of fire that stays on its own side. Its square exceeds 1/breachOdds, so a range of each
	// party passes for a duel only if the times say so. It applies once for every rangeRounds impacts, because the
	// heavier the fire near the line, the less likely it is an unannounced exercise.
	fireAtHome, rangeRounds = 0.5, 8
	// unrelatedSites is the assumed rate, for each second and m², of sites that no heard launch explains. It is about
	// 250 a month within 100 km², far more than in peace, because the impacts of unheard weapons count too.
	unrelatedSites = 1e-12
	// steadyRounds is the number of rounds with one time of flight that prove a weapon even at a shelled place. Two
	// agree by chance too often.
	steadyRounds = 3
	// spareRounds is the number of impacts that must remain for a site without which the blasts are explained as well.
	// Fewer may be those of unheard launches.
	spareRounds = 3
)

// Sites.
const (
	// The shots of one weapon lie about weaponScatterM apart, and its impacts impactScatterM. A share batteryShare of
	// the neighbours of either belongs to other weapons of the battery, which spreads over batteryScatterM.
	weaponScatterM, impactScatterM, batteryScatterM, batteryShare = 30, 150, 500, 0.3
	// Blasts beyond neighbourM say nothing about each other.
	neighbourM = 2400
	// loneBlast is the density, for each m², at which neighbours begin to outweigh a blast's own sound.
	loneBlast = 3e-7
	// soundNats is the log odds that a blast's own sound gives for or against a launch. It is small, because all
	// classifiers can share one mistake.
	soundNats = 1.5
	// misheard is the share of a neighbour's weight that goes to the opposite of its sound.
	misheard = 0.05
	// A launch is named only if it is clearLaunch times likelier a launch than an impact of the fire around it. In that
	// test a lone impact has only loneImpactShare of its density, because the sound has already ruled it out.
	clearLaunch, loneImpactShare = 5, 0.001
	// siteStepM is the greatest gap within a site. Dispersed guns stand up to a kilometre apart.
	siteStepM = 1200
	// Two shots are one weapon's if they lie within sameWeaponM and sameWeaponSigmas standard deviations.
	sameWeaponM, sameWeaponSigmas = 50, 3
	// shortestSpanS is the duration of a site with one blast, or one salvo.
	shortestSpanS = 10
)

// Flights. The bounds admit every flight in the range tables of the package publish/barrage.
const (
	mortarRangeM, mortarSpeedMps, mortarFlightS = 9000, 300, 60
	shellRangeM                                 = 25_000
	// ShellSpeedMps bounds the mean speed over the ground of any round.
	ShellSpeedMps = 600
	// A shell on a high arc flies for at most highArcS, and one more second for each highArcMps metres.
	highArcS, highArcMps = 35, 180
	// A target lies at a distance d with a density of targetDensity/d² for each m², and evenly within evenRangeM.
	targetDensity, evenRangeM = 0.2, 6000
	// soundMps converts the error of a blast's place into that of its time.
	soundMps = 340
	// A site that fired within runningS of the start of the evidence may have fired before that start too.
	runningS = 30
	// An aim that improves the fit of the times by less than leastFit explains no blast.
	leastFit = 1.01
	// An impact fits a launch if it misses the time of flight by at most fitSpreads spreads.
	fitSpreads = 3
)

// spreadsS lists the standard deviations of a site's times of flight: one weapon with one charge, a battery or adjusted
// fire, and changing arcs.
var spreadsS = [...]float64{0.6, 2.5, 9}

// Weights.
const (
	// strayShare is the least share of a target's blasts whose times no heard launch explains. It allows for unheard
	// launches and a change of charge.
	strayShare = 0.2
	// independentBlasts bounds the evidence of the times, because regular fire repeats one coincidence.
	independentBlasts = 12
	// denseBlasts is the least number of blasts that a target near dense fire is taken to have. The search can miss
	// most of them, and fit the leftover arrivals to a place nearby.
	denseBlasts = 8
	// revisions bounds the passes in which the sites revise their aims. More passes hardly ever change an aim.
	revisions = 3
)
