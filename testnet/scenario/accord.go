package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// Accord returns the scenario's exercise accord for the given members. The accord has the invented line, a withdrawal
// zone on each side, the exercise zones, a few clauses with subclauses, and the sectors' watchers. `founded` must not
// be after s.Start.
func (s *Scenario) Accord(members []treaty.Member, founded treaty.Time) (*treaty.Accord, error) {
	t := &s.Terms
	if founded > treaty.TimeOf(s.Start) {
		return nil, fmt.Errorf("accord of scenario %s: founded %s, after the night begins (%s): found it earlier or start later",
			s.Name, founded, s.Start)
	}
	a := &treaty.Accord{
		Name: t.Name, Origin: t.Origin, Epoch: 1, Exercise: true, Founded: founded,
		Members: slices.SortedFunc(slices.Values(members), func(a, b treaty.Member) int {
			return cmp.Compare(a.Nation, b.Nation)
		}),
		Lines:  []treaty.Line{{From: founded, SigmaMm: int64(t.LineSigmaM * 1000), Vertices: t.line()}},
		Policy: treaty.DefaultPolicy(),
	}
	var withdrawal, exercise []string
	for _, q := range t.Parties {
		a.Parties = append(a.Parties, treaty.PartyInfo{Code: treaty.Party(q.Code), Name: q.Name})
		id := "withdrawal-" + strings.ToLower(q.Code)
		withdrawal = append(withdrawal, id)
		length := lineLength(t.LineKm)
		a.Zones = append(a.Zones, treaty.Zone{
			ID: id, Name: q.Name + ": no heavy weapons", Kind: treaty.ZoneWithdrawal, Party: treaty.Party(q.Code),
			From: founded,
			Ring: t.ring(q.Code, [2]float64{0, length}, [2]float64{0, t.WithdrawalKm}),
		})
	}
	for _, z := range t.ExerciseZones {
		exercise = append(exercise, z.ID)
		a.Zones = append(a.Zones, treaty.Zone{
			ID: z.ID, Name: z.Name, Kind: treaty.ZoneExercise, Party: treaty.Party(z.Side), From: founded,
			Ring: t.ring(z.Side, z.AlongKm, z.DepthKm),
		})
	}
	slices.Sort(withdrawal)
	slices.Sort(exercise)
	slices.SortFunc(a.Zones, func(a, b treaty.Zone) int { return cmp.Compare(a.ID, b.ID) })

	near := int64(math.Round(t.CeasefireKm * 1e6))
	guns := []treaty.EventClass{treaty.ClassArtillery, treaty.ClassRocketArtillery}
	fire := func(id treaty.ClauseID, severity uint32, text string, classes ...treaty.EventClass) treaty.Clause {
		return treaty.Clause{
			ID: id, Text: text, Act: treaty.ActFire, Classes: classes, WithinMm: near, ExceptIn: exercise,
			Severity: severity, From: founded,
		}
	}
	a.Clauses = []treaty.Clause{
		fire("1", 1, fmt.Sprintf("No fire of any kind within %g km of the contact line, announced exercises excepted.",
			t.CeasefireKm),
			treaty.ClassExplosion, treaty.ClassLaunch, treaty.ClassBurst, treaty.ClassShot,
			treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery, treaty.ClassSmallArms),
		fire("1.1", 2, "No small-arms fire.", treaty.ClassBurst, treaty.ClassShot, treaty.ClassSmallArms),
		fire("1.2", 3, "No mortar fire.", treaty.ClassMortar),
		fire("1.3", 4, "No artillery or rocket fire.", guns...),
		{
			ID: "2", Text: fmt.Sprintf("No gun or rocket launcher within %g km of the contact line.", t.WithdrawalKm),
			Act: treaty.ActPresence, Classes: guns, Zones: withdrawal, Severity: 3, From: founded,
		},
	}
	a.Clauses = append(a.Clauses, t.movementClauses(withdrawal, founded)...)
	if t.Inquiries != nil {
		(&accordfile.GuaranteeTerms{Inquiries: t.Inquiries}).Fill(a) // inquiries need no government keys
	}
	a.Policy.Rules = cmp.Or(t.Rules, treaty.NewestRules)
	if t.NoPassage {
		t.forbidFlights(a)
	}
	if t.Pack != "" {
		if err := usePack(a, t.Pack); err != nil {
			return nil, fmt.Errorf("accord of scenario %s: %w", s.Name, err)
		}
		if t.NoCrossing && !a.Forbids(treaty.ActCrossing) {
			crossing := t.movementClauses(nil, founded)[0]
			crossing.ID = "X" // it sorts after a pack's clauses
			a.Clauses = append(a.Clauses, crossing)
		}
	}
	t.protectSites(a)
	// Consultations require every member to have a government key with which to answer.
	if !slices.ContainsFunc(a.Members, func(m treaty.Member) bool { return !hasGovernment(m) }) {
		t.GuaranteeTerms.Fill(a)
	}
	if !a.Policy.QuotesGuarantee() {
		a.Guarantee = "" // so that a scenario also plays under older rules
	}
	if a.Policy.JudgesGround() && (t.NoIncursion || t.Pack != "") {
		if err := forbidGroundAttacks(a); err != nil {
			return nil, fmt.Errorf("accord of scenario %s: %w", s.Name, err)
		}
	}
	if err := s.nameWatchers(a); err != nil {
		return nil, err
	}
	if err := a.Check(); err != nil {
		return nil, fmt.Errorf("accord of scenario %s: %w", s.Name, err)
	}
	return a, nil
}

func hasGovernment(m treaty.Member) bool {
	return slices.ContainsFunc(m.Keys, func(k treaty.Key) bool { return k.Role == treaty.RoleGovernment })
}

// movementClauses returns the clauses on crossings, drone flights and tanks that the terms enable.
func (t *Terms) movementClauses(withdrawal []string, founded treaty.Time) (out []treaty.Clause) {
	if t.NoCrossing {
		out = append(out, treaty.Clause{
			ID: "3", Text: "Nobody of one side crosses the contact line.", Act: treaty.ActCrossing,
			Classes: []treaty.EventClass{treaty.ClassVehicle, treaty.ClassPerson, treaty.ClassTank}, Severity: 3,
			From: founded,
		})
	}
	if t.NoFlightKm > 0 {
		out = append(out, treaty.Clause{
			ID: "4", Text: fmt.Sprintf("No drone flies within %g km of the contact line.", t.NoFlightKm),
			Act:     treaty.ActFlight,
			Classes: []treaty.EventClass{treaty.ClassUAV}, WithinMm: int64(math.Round(t.NoFlightKm * 1e6)), Severity: 2,
			From: founded,
		})
	}
	if t.NoTanks {
		out = append(out, treaty.Clause{
			ID: "5", Text: fmt.Sprintf("No tank within %g km of the contact line.", t.WithdrawalKm),
			Act:     treaty.ActPresence,
			Classes: []treaty.EventClass{treaty.ClassTank}, Zones: withdrawal, Severity: 3, From: founded,
		})
	}
	return out
}

// Under returns a copy of s whose true events expect only what the accord a can prove. A running network's accord may
// have other rules and exceptions than the scenario's own.
func (s *Scenario) Under(a *treaty.Accord) *Scenario {
	under := *s
	under.Terms.inForce = a
	return &under
}

// exceptsAirDefence reports whether the accord excepts air defence. If so, a party is accused of a shot only if the
// round is tracked or heard to land.
func (t *Terms) exceptsAirDefence() bool {
	if t.inForce != nil {
		return slices.ContainsFunc(t.inForce.Clauses, func(c treaty.Clause) bool {
			return c.Act == treaty.ActFire && c.Excepts(treaty.ExceptAirDefence)
		})
	}
	return t.NoPassage || t.Pack != "" && t.policy().JudgesFlights()
}

// policy returns a policy with the accord's version of the rules.
func (t *Terms) policy() treaty.Policy {
	if t.inForce != nil {
		return t.inForce.Policy
	}
	return treaty.Policy{Rules: cmp.Or(t.Rules, treaty.NewestRules)}
}

// forbidFlights adds the clauses against passages and strikes. It also adds an exception for air defence to the clauses
// against fire and against heavy weapons near the line.
func (t *Terms) forbidFlights(a *treaty.Accord) {
	for i := range a.Clauses {
		if c := &a.Clauses[i]; c.ID == "1" || c.ID == "2" {
			c.Exceptions = []treaty.Exception{{Kind: treaty.ExceptAirDefence}}
		}
	}
	add := func(id treaty.ClauseID, act treaty.Act, severity uint32, text string) *treaty.Clause {
		a.Clauses = append(a.Clauses, treaty.Clause{ID: id, Text: text, Act: act, Severity: severity, From: a.Founded})
		return &a.Clauses[len(a.Clauses)-1]
	}
	add("6", treaty.ActPassage, 2, "Nothing flies over the line.")
	add("6.1", treaty.ActPassage, 5, "No missile or glide bomb flies over the line.").Classes = []treaty.EventClass{
		treaty.ClassProjectile, treaty.ClassMissile, treaty.ClassGlideBomb,
	}
	strikes := add("7", treaty.ActStrike, 4, "No strike on the other side.")
	if a.Policy.PresumesStrikes() {
		strikes.By = treaty.ByOrigin
	}
	if t.OpenFor == 0 && t.OpenWithinKm == 0 {
		return
	}
	for _, l := range a.ReturnLimits(treaty.FlightUnknown) {
		l.OpenForNs = cmp.Or(int64(t.OpenFor), l.OpenForNs)
		l.OpenWithinMm = cmp.Or(round(t.OpenWithinKm*1e6), l.OpenWithinMm)
		a.Flights = append(a.Flights, l)
	}
}

// ring returns the closed outline of a band along the line. `along` is the band's range along the line, and `depth` its
// range of distances from the line, both in km. The outline has a corner at each vertex of the line, so that a band
// that starts at depth 0 touches the line without crossing it.
func (t *Terms) ring(side string, along, depth [2]float64) []treaty.Position {
	stops := []float64{along[0]}
	sum := 0.0
	for i := 1; i < len(t.LineKm); i++ {
		if sum > along[0] && sum < along[1] {
			stops = append(stops, sum)
		}
		sum += math.Hypot(t.LineKm[i][0]-t.LineKm[i-1][0], t.LineKm[i][1]-t.LineKm[i-1][1])
	}
	stops = append(stops, along[1])
	var ring []treaty.Position
	for _, x := range stops {
		ring = append(ring, t.at(t.toPlane(x, t.onSide(side, depth[0]*1000))))
	}
	for _, x := range slices.Backward(stops) {
		ring = append(ring, t.at(t.toPlane(x, t.onSide(side, depth[1]*1000))))
	}
	return append(ring, ring[0])
}
