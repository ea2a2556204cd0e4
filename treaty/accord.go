package treaty

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Accord is the signed agreement under which a network runs. The SHA-256 of its canonical encoding identifies the
// network, and every signature covers it. People write an accord as YAML with GeoJSON (file_accord.go).
type Accord struct {
	Name string `cbor:"1,keyasint" json:"name"`
	// Origin is the unique name of the accord's log in C2SP checkpoints, such as "verdicts.example.org/line-1". It
	// starts with "EXERCISE" if and only if the accord is an exercise.
	Origin string `cbor:"2,keyasint" json:"origin"`
	Epoch  uint32 `cbor:"3,keyasint" json:"epoch"` // number in the succession of accords, from 1
	// Exercise marks a practice accord: detections count even if their Mode is not REAL, and every result is marked as
	// EXERCISE.
	Exercise bool     `cbor:"4,keyasint,omitempty" json:"exercise,omitempty"`
	Founded  Time     `cbor:"5,keyasint" json:"founded"`
	Members  []Member `cbor:"6,keyasint" json:"members"` // sorted by nation
	// Parties are exactly two. Parties[0] holds the ground to the left of each line, and Parties[1] that to the right.
	Parties []PartyInfo `cbor:"7,keyasint" json:"parties"`
	Lines   []Line      `cbor:"8,keyasint" json:"lines"`
	Zones   []Zone      `cbor:"9,keyasint,omitempty" json:"zones,omitempty"` // sorted by id
	Clauses []Clause    `cbor:"10,keyasint" json:"clauses"`                  // sorted by id
	Policy  Policy      `cbor:"11,keyasint" json:"policy"`
	// Weapons define the kinds of weapon that clauses name by id, each as event classes with a range of calibres.
	Weapons []Weapon `cbor:"12,keyasint,omitempty" json:"weapons,omitempty"` // sorted by id
	// Stretches, Triggers, Answers and QuietNs define when a consultation opens and ends (consult_terms.go). Stretches,
	// Triggers and QuietNs are valid only if Answers is set. From rules 2 on, Stretches are also valid without Answers,
	// because they can name watchers (accord_watch.go).
	Stretches []Stretch `cbor:"13,keyasint,omitempty" json:"stretches,omitempty"` // in order along the line
	Triggers  []Trigger `cbor:"14,keyasint,omitempty" json:"triggers,omitempty"`  // sorted by id
	Answers   *Answers  `cbor:"15,keyasint,omitempty" json:"answers,omitempty"`
	QuietNs   int64     `cbor:"16,keyasint,omitempty" json:"quiet_ns,omitempty"`
	// Follows is the digest of the predecessor, which this accord replaces at the time Founded. It is zero if there is
	// no predecessor.
	Follows Hash `cbor:"17,keyasint,omitzero" json:"follows,omitzero"`
	// Flights, under rules 2, set how long the tally keeps a passage (a flight over the line). They affect no finding.
	Flights []FlightLimit `cbor:"18,keyasint,omitempty" json:"flights,omitempty"` // sorted by kind
	// Translations, under rules 2, are names and clauses in other languages.
	Translations []Translation `cbor:"19,keyasint,omitempty" json:"translations,omitempty"` // in ascending order
	// Inquiries, from rules 3 on, are the terms for inquiries, or nil if the accord allows none.
	Inquiries *InquiryTerms `cbor:"20,keyasint,omitempty" json:"inquiries,omitempty"`
	// Guarantee, under rules 4, is the wording of the commitment that a consultation asks about. It is only quoted, and
	// affects no result.
	Guarantee string `cbor:"21,keyasint,omitempty" json:"guarantee,omitempty"`
}

// PartyInfo is one side of the conflict.
type PartyInfo struct {
	Code Party  `cbor:"1,keyasint" json:"code"`
	Name string `cbor:"2,keyasint" json:"name"`
}

// Line is the contact line during a span of time. Going along the vertices, Parties[0] is on the left.
type Line struct {
	From     Time       `cbor:"1,keyasint" json:"from"`
	Until    Time       `cbor:"2,keyasint,omitempty" json:"until,omitempty"` // 0: still in force
	SigmaMm  int64      `cbor:"3,keyasint" json:"sigma_mm"`                  // 1-sigma uncertainty of the drawn line
	Vertices []Position `cbor:"4,keyasint" json:"vertices"`
	// BorderOf, under rules 2, makes the line this party's border or coast. The party holds the same side as on a
	// contact line (left or right), and the other side is the sea or a third state. Distances from the contact line
	// ignore a border.
	BorderOf Party `cbor:"5,keyasint,omitempty" json:"border_of,omitempty"`
}

// ZoneKind is the purpose of a zone.
type ZoneKind uint8

// The kinds of zone.
const (
	ZoneWithdrawal    ZoneKind = iota + 1 // heavy weapons must be withdrawn from the zone
	ZoneExercise                          // a training area, where a clause can allow fire
	ZoneBuffer                            // under neither party's control
	ZoneDisengagement                     // neither party may enter the zone or fire in it
	ZoneProtected                         // under rules 2: a site that must not be struck or shelled, such as a plant
)

var zoneNames = names{"", "withdrawal", "exercise", "buffer", "disengagement", "protected"}

func (z ZoneKind) String() string               { return zoneNames.text(uint8(z)) }
func (z ZoneKind) Valid() bool                  { return zoneNames.valid(uint8(z)) }
func (z ZoneKind) MarshalText() ([]byte, error) { return []byte(z.String()), nil }
func (z *ZoneKind) UnmarshalText(b []byte) error {
	v, err := zoneNames.parse("zone kind", b)
	*z = ZoneKind(v)
	return err
}

// Zone is an area that clauses can name. It is either a polygon (Ring, whose last vertex equals the first), or a strip
// along the contact line (Band) that moves whenever a new line comes into force.
type Zone struct {
	ID    string     `cbor:"1,keyasint" json:"id"`
	Name  string     `cbor:"2,keyasint" json:"name"`
	Kind  ZoneKind   `cbor:"3,keyasint" json:"kind"`
	Party Party      `cbor:"4,keyasint,omitempty" json:"party,omitempty"` // the party it applies to; empty: both
	From  Time       `cbor:"5,keyasint" json:"from"`
	Until Time       `cbor:"6,keyasint,omitempty" json:"until,omitempty"`
	Ring  []Position `cbor:"7,keyasint,omitempty" json:"ring,omitempty"`
	Band  *Band      `cbor:"8,keyasint,omitempty" json:"band,omitempty"`
	// Watchers, Resilience and Microphones have the same meaning as in Stretch. Inside the zone they override the
	// stretch's values.
	Watchers    []Nation `cbor:"9,keyasint,omitempty" json:"watchers,omitempty"`
	Resilience  uint32   `cbor:"10,keyasint,omitempty" json:"resilience,omitempty"`
	Microphones uint32   `cbor:"11,keyasint,omitempty" json:"microphones,omitempty"`
}

// Act is a kind of conduct that a clause can forbid.
type Act uint8

// The acts.
const (
	ActFire     Act = iota + 1 // firing a weapon of one of the clause's classes
	ActPresence                // having a weapon of one of the clause's classes in one of its zones
	ActMovement                // moving a vehicle, weapon or person where the clause applies
	ActFlight                  // flying where the clause applies
	ActCrossing                // being on the other side of the line
	ActPassage                 // under rules 2: flying over a line
	ActStrike                  // under rules 2: the blast in which a flight over the line ends

	// The remaining acts need rules 5.
	ActIncursion    // sending a group of vehicles or people towards the other party's ground
	ActOccupation   // holding the other party's ground
	ActInterference // destroying, blinding or jamming the guarantors' sensors
)

var actNames = names{
	"", "fire", "presence", "movement", "flight", "crossing", "passage", "strike", "incursion", "occupation",
	"interference",
}

func (a Act) String() string               { return actNames.text(uint8(a)) }
func (a Act) Valid() bool                  { return actNames.valid(uint8(a)) }
func (a Act) MarshalText() ([]byte, error) { return []byte(a.String()), nil }
func (a *Act) UnmarshalText(b []byte) error {
	v, err := actNames.parse("act", b)
	*a = Act(v)
	return err
}

// Clause is one prohibition of the accord. Clauses form a tree: "2.1" is a subclause of "2", and applies only where "2"
// does. A clause applies to an event that meets three conditions, which Rules.Weigh evaluates:
//   - the event's class is in `Classes`, or its weapon is in `Weapons`;
//   - the event's place is in one of `Zones` or, if that list is empty, within WithinMm of the line (for fire and a
//     protected zone, the place is where the round lands);
//   - the event's time is in [From, Until).
type Clause struct {
	ID       ClauseID     `cbor:"1,keyasint" json:"id"`
	Text     string       `cbor:"2,keyasint" json:"text"`
	Act      Act          `cbor:"3,keyasint" json:"act"`
	Classes  []EventClass `cbor:"4,keyasint,omitempty" json:"classes,omitempty"`   // forbidden classes, ascending
	Zones    []string     `cbor:"5,keyasint,omitempty" json:"zones,omitempty"`     // zone ids, sorted
	WithinMm int64        `cbor:"6,keyasint,omitempty" json:"within_mm,omitempty"` // 0: anywhere
	// ExceptIn lists exercise zones in which the act is allowed.
	ExceptIn []string `cbor:"7,keyasint,omitempty" json:"except_in,omitempty"`
	Severity uint32   `cbor:"8,keyasint" json:"severity"` // 0 to 5
	From     Time     `cbor:"9,keyasint" json:"from"`
	Until    Time     `cbor:"10,keyasint,omitempty" json:"until,omitempty"`
	// Weapons are the ids of the kinds of weapon (see Accord.Weapons) that the clause forbids, in addition to the event
	// classes in `Classes`.
	Weapons []string `cbor:"11,keyasint,omitempty" json:"weapons,omitempty"` // in ascending order
	// Exceptions allow or excuse the act. They are sorted by kind, with at most one of each.
	Exceptions []Exception `cbor:"12,keyasint,omitempty" json:"exceptions,omitempty"`
	// By, from rules 3 on, is the rule for blaming a party for a strike when the flying object's owner is unknown.
	// Subclauses inherit the rule.
	By Blame `cbor:"13,keyasint,omitempty" json:"by,omitempty"`
}

// IsWithin reports whether c is the clause `above`, or refines it.
func (c ClauseID) IsWithin(above ClauseID) bool {
	return c == above || strings.HasPrefix(string(c), string(above)+".")
}

// Parent returns the id of the clause that c refines, or "" for a top-level clause.
func (c ClauseID) Parent() ClauseID {
	i := strings.LastIndexByte(string(c), '.')
	if i < 0 {
		return ""
	}
	return c[:i]
}

// Policy holds the accord's deadlines and thresholds. Durations are nanoseconds of ledger time.
type Policy struct {
	WindowNs    int64 `cbor:"1,keyasint" json:"window_ns"`    // period whose detections form one batch
	GraceNs     int64 `cbor:"2,keyasint" json:"grace_ns"`     // wait between a window's end and its reveal
	HeartbeatNs int64 `cbor:"3,keyasint" json:"heartbeat_ns"` // longest time between two seals of a nation
	DeadlineNs  int64 `cbor:"4,keyasint" json:"deadline_ns"`  // time until an undecided incident is INCONCLUSIVE
	HorizonNs   int64 `cbor:"5,keyasint" json:"horizon_ns"`   // how long late evidence is still weighed
	// MinLikelihood is the overall probability that a finding needs. MinFactor is the probability that each single
	// factor of the finding needs, such as the weapon or the side. Guard is a safety margin around both thresholds: if
	// a probability lies within that margin, the result is INCONCLUSIVE.
	MinLikelihood PPM `cbor:"6,keyasint" json:"min_likelihood_ppm"`
	MinFactor     PPM `cbor:"7,keyasint" json:"min_factor_ppm"`
	Guard         PPM `cbor:"8,keyasint" json:"guard_ppm"`
	// Resilience is the minimum of e, the number of nations that may lie about an event. If it is 0, e depends only on
	// the number of nations that contribute evidence (quorum.go).
	Resilience uint32 `cbor:"9,keyasint,omitempty" json:"resilience,omitempty"`
	// OneModalityNations is the number of nations with independent evidence that a finding needs if they all used the
	// same kind of sensor. With two kinds of sensor, a finding needs e+1 such nations.
	OneModalityNations uint32 `cbor:"10,keyasint" json:"one_modality_nations"`
	// PWaveMm and SWaveMm are the speeds of seismic P and S waves in mm/s. If both are 0, they are 6.5 and 3.75 km/s.
	// The accord fixes them so that all nations locate an explosion at the same place.
	PWaveMm int64 `cbor:"11,keyasint,omitempty" json:"p_wave_mm,omitempty"`
	SWaveMm int64 `cbor:"12,keyasint,omitempty" json:"s_wave_mm,omitempty"`
	// Rules is the protocol version by which the ledger is counted (accord_ruleset.go).
	Rules uint32 `cbor:"13,keyasint,omitempty" json:"rules,omitempty"`
	// Publish, under rules 2, selects whether the public sees the whole ledger or only the findings.
	Publish Publish `cbor:"14,keyasint,omitempty" json:"publish,omitempty"`
}

// SeismicWaves returns the speeds of P and S waves in millimetres per second.
func (p Policy) SeismicWaves() (primary, secondary int64) {
	return cmp.Or(p.PWaveMm, 6_500_000), cmp.Or(p.SWaveMm, 3_750_000)
}

// DefaultPolicy returns the usual policy: windows of 2 s that are revealed at least 2 s after their end, at least one
// seal a minute, and probability thresholds of 95 % and 90 %.
func DefaultPolicy() Policy {
	return Policy{
		WindowNs: int64(2 * time.Second), GraceNs: int64(2 * time.Second), HeartbeatNs: int64(time.Minute),
		DeadlineNs: int64(2 * time.Minute), HorizonNs: int64(2 * time.Hour),
		MinLikelihood: 950_000, MinFactor: 900_000, Guard: 5_000, OneModalityNations: 3, Rules: DefaultRules,
	}
}

// Window returns the length of a window.
func (p Policy) Window() time.Duration { return time.Duration(p.WindowNs) }

// Grace returns the minimum time between a window's end and the reveal of its detections.
func (p Policy) Grace() time.Duration { return time.Duration(p.GraceNs) }

// Heartbeat returns the longest time between two seals of a nation.
func (p Policy) Heartbeat() time.Duration { return time.Duration(p.HeartbeatNs) }

// SealWait returns how long after a window's end the nodes wait for an active nation's seal. After that they reveal the
// window without the seal.
//
// The default is 30 s. That is longer than a leader can delay a record without being replaced (20 s), and it leaves
// most of Policy.Deadline for attesting. Before rules 4 the wait is measured in ledger time, which jumps forward when a
// backlog of records is ordered. Rules 4 measure it with Seal.Waited instead.
func (p Policy) SealWait() time.Duration { return max(p.Grace(), p.Deadline()/4) }

// SealAhead returns how far beyond ledger time a seal's window may end. The margin is needed because ledger time may
// lag by one Policy.Heartbeat on an idle network, and an honest clock may be a minute fast.
//
// SealAhead also bounds how long a nation is ignored after it corrects a fast clock. Such a nation has already sealed
// some future windows. Each window can be sealed only once, so its new seals are refused until those windows are past.
func (p Policy) SealAhead() time.Duration { return p.Heartbeat() + time.Minute }

// Deadline returns how long an incident waits for attestations after it is ordered.
func (p Policy) Deadline() time.Duration { return time.Duration(p.DeadlineNs) }

// Horizon returns how long a seal's detections can be cited as evidence, and how long late evidence can reopen an
// incident.
func (p Policy) Horizon() time.Duration { return time.Duration(p.HorizonNs) }

// Digest returns the SHA-256 of the accord's canonical encoding, which identifies the network.
func (a *Accord) Digest() Hash { return HashOf(Encode(a)) }

// DecodeAccord decodes and validates the canonical bytes of an accord.
func DecodeAccord(b []byte) (*Accord, error) {
	a := new(Accord)
	if err := Decode(b, MaxAccord, a); err != nil {
		return nil, fmt.Errorf("accord: %w", WithUnknownRules(rulesIn(b), err))
	}
	return a, a.Check()
}

// exerciseMark is the prefix of Accord.Origin in every accord that is an exercise.
const exerciseMark = "EXERCISE"

// Check validates an accord. The error lists up to 32 problems, not only the first.
func (a *Accord) Check() error {
	var p problems
	a.checkMembers(&p)
	a.checkTerms(&p)
	return WithUnknownRules(a.Policy.Rules, p.err("accord"))
}

// CheckTemplate is Check for an accord that may have no members yet. Its error also lists the problems in `found`.
func (a *Accord) CheckTemplate(found []string) error {
	p := problems(found)
	if len(a.Members) > 0 {
		a.checkMembers(&p)
	}
	a.checkTerms(&p)
	return WithUnknownRules(a.Policy.Rules, p.err("accord"))
}

func (a *Accord) checkMembers(p *problems) {
	p.addIf(len(a.Members) < MinNations || len(a.Members) > MaxNations,
		"%d members, must be %d to %d", len(a.Members), MinNations, MaxNations)
	seen := map[string]string{}
	for i, m := range a.Members {
		p.addIf(!m.Nation.Valid(), "member %q is not an ISO 3166-1 alpha-3 code", m.Nation)
		p.addIf(i > 0 && a.Members[i-1].Nation >= m.Nation, "members are not in ascending order at %s", m.Nation)
		p.checkText("member name", m.Name, 1, MaxName)
		p.checkKeys(m, seen)
	}
}

// checkTerms validates everything except the members.
func (a *Accord) checkTerms(p *problems) {
	p.checkText("name", a.Name, 1, MaxName)
	p.checkText("origin", a.Origin, 1, MaxName)
	p.addIf(strings.ContainsRune(a.Origin, '+') || strings.ContainsFunc(a.Origin, unicode.IsSpace),
		"origin %q: no spaces or '+' (C2SP signed-note key names)", a.Origin)
	p.addIf(strings.HasPrefix(a.Origin, exerciseMark) != a.Exercise,
		"origin %q must begin with %s exactly when exercise is set", a.Origin, exerciseMark)
	p.addIf(a.Epoch == 0, "epoch must be 1 or more")
	p.addIf(a.Founded <= 0, "founded is missing")
	p.addIf(len(a.Parties) != 2, "%d parties, must be 2", len(a.Parties))
	for i, q := range a.Parties {
		p.checkText("party code", string(q.Code), 1, 8)
		p.checkText("party name", q.Name, 1, MaxName)
		p.addIf(i > 0 && a.Parties[0].Code == q.Code, "both parties have the code %q", q.Code)
	}
	p.addIf(len(a.Lines) == 0 || len(a.Lines) > MaxZones, "%d lines, must be 1 to %d", len(a.Lines), MaxZones)
	for i, l := range a.Lines {
		p.addIf(len(l.Vertices) < 2 || len(l.Vertices) > MaxVertices,
			"line %d has %d vertices, must be 2 to %d", i, len(l.Vertices), MaxVertices)
		p.addIf(l.SigmaMm < 1 || l.SigmaMm > maxSigmaMm,
			"line %d: sigma_mm %d is outside 1 mm to 1,000 km", i, l.SigmaMm)
		p.checkPeriod(fmt.Sprintf("line %d", i), l.From, l.Until)
		p.checkVertices(fmt.Sprintf("line %d", i), l.Vertices)
	}
	zones := map[string]ZoneKind{}
	p.addIf(len(a.Zones) > MaxZones, "%d zones, at most %d", len(a.Zones), MaxZones)
	for i, z := range a.Zones {
		p.checkText("zone id", z.ID, 1, MaxName)
		p.checkText("zone name", z.Name, 1, MaxName)
		p.addIf(i > 0 && a.Zones[i-1].ID >= z.ID, "zones are not in ascending order at %q", z.ID)
		p.addIf(!z.Kind.Valid(), "zone %q has no kind", z.ID)
		p.addIf(z.Party != "" && !a.hasParty(z.Party), "zone %q binds unknown party %q", z.ID, z.Party)
		p.checkShape(z)
		p.checkPeriod("zone "+z.ID, z.From, z.Until)
		p.checkVertices("zone "+z.ID, z.Ring)
		zones[z.ID] = z.Kind
	}
	weapons := p.checkWeapons(a.Weapons)
	p.checkClauses(a.Clauses, zones, weapons)
	p.checkPolicy(a.Policy)
	a.checkGuarantee(p)
	a.checkStretches(p)
	a.checkWatchers(p)
	a.checkFlights(p)
	a.checkGround(p)
	a.checkBlame(p)
	a.checkInquiries(p)
	a.checkTranslations(p)
}

// Party returns the index of a party in a.Parties, or -1.
func (a *Accord) Party(c Party) int {
	return slices.IndexFunc(a.Parties, func(p PartyInfo) bool { return p.Code == c })
}

func (a *Accord) hasParty(c Party) bool { return a.Party(c) >= 0 }

// problems collects validation failures, so that a person can correct all of them at once.
type problems []string

// addIf records a problem if the condition holds. It keeps at most 32.
func (p *problems) addIf(failed bool, format string, args ...any) {
	if failed && len(*p) < 32 {
		*p = append(*p, fmt.Sprintf(format, args...))
	}
}

func (p *problems) checkText(name, s string, low, high int) {
	p.addIf(len(s) < low || len(s) > high, "%s has %d bytes, must be %d to %d", name, len(s), low, high)
	// A name must be a single line, because names are written into line-oriented files such as the C2SP policy file.
	p.addIf(high <= MaxName && strings.ContainsAny(s, "\n\u0085\u2028\u2029"), "%s %q has more than one line", name, s)
	if err := checkText(name, s, high); err != nil {
		p.addIf(len(s) <= high, "%v", err)
	}
}

func (p *problems) checkPeriod(name string, from, until Time) {
	p.addIf(from <= 0 || until != 0 && until <= from, "%s: from must be set and come before until", name)
}

func (p *problems) checkVertices(name string, ps []Position) {
	for i, q := range ps {
		if err := q.Check(); err != nil {
			p.addIf(true, "%s, vertex %d: %v", name, i, err)
			return
		}
	}
}

func (p *problems) checkPolicy(y Policy) {
	hour := int64(time.Hour)
	for _, b := range []bound{
		{"window_ns", y.WindowNs, int64(100 * time.Millisecond), int64(time.Minute)},
		{"grace_ns", y.GraceNs, int64(100 * time.Millisecond), int64(time.Minute)},
		{"heartbeat_ns", y.HeartbeatNs, y.WindowNs, hour},
		{"deadline_ns", y.DeadlineNs, y.WindowNs, 24 * hour},
		{"horizon_ns", y.HorizonNs, y.DeadlineNs, 30 * 24 * hour},
		{"min_likelihood_ppm", int64(y.MinLikelihood), 500_001, int64(Certain)},
		{"min_factor_ppm", int64(y.MinFactor), 500_001, int64(Certain)},
		{"guard_ppm", int64(y.Guard), 0, 100_000},
		{"resilience", int64(y.Resilience), 0, MaxNations},
		{"one_modality_nations", int64(y.OneModalityNations), 2, MaxNations},
	} {
		p.addIf(b.v < b.low || b.v > b.high, "policy: %s is %d, must be %d to %d", b.name, b.v, b.low, b.high)
	}
	p.addIf(y.Publish > PublishFindings, "policy: publish is %s, must be findings or everything", y.Publish)
	p.addIf(y.HasPublicLog() && y.Rules < 2, "policy: `publish: findings` needs `rules: 2`")
	if y.PWaveMm != 0 || y.SWaveMm != 0 {
		p.addIf(y.PWaveMm < 2_000_000 || y.PWaveMm > 9_000_000 || 10*y.SWaveMm < 4*y.PWaveMm ||
			10*y.SWaveMm > 7*y.PWaveMm,
			"policy: p_wave and s_wave are how far seismic waves go in a second: 2 to 9 km, and 0.4 to 0.7 of that; give both, or neither for 6.5km and 3.75km")
	}
}

func (p problems) err(what string) error {
	if len(p) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s: %s", ErrMalformed, what, strings.Join(p, "; "))
}
