package treaty

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Accord is the signed agreement the network runs under. The SHA-256 of its one encoding is the network's identity and
// is bound into every signature. People write it as YAML with GeoJSON (file_accord.go); these are its signed bytes.
type Accord struct {
	Name string `cbor:"1,keyasint" json:"name"`
	// Origin is the C2SP checkpoint origin, such as "verdicts.example.org/line-1". It starts with "EXERCISE" exactly
	// when the accord is an exercise.
	Origin string `cbor:"2,keyasint" json:"origin"`
	Epoch  uint32 `cbor:"3,keyasint" json:"epoch"` // roster epoch, from 1
	// Exercise accords count detections that are not REAL; everything under them says EXERCISE.
	Exercise bool        `cbor:"4,keyasint,omitempty" json:"exercise,omitempty"`
	Founded  Time        `cbor:"5,keyasint" json:"founded"`
	Members  []Member    `cbor:"6,keyasint" json:"members"` // by nation, ascending
	Parties  []PartyInfo `cbor:"7,keyasint" json:"parties"` // exactly two: [0] holds the left of each line, [1] the right
	Lines    []Line      `cbor:"8,keyasint" json:"lines"`
	Zones    []Zone      `cbor:"9,keyasint,omitempty" json:"zones,omitempty"` // by id, ascending
	Clauses  []Clause    `cbor:"10,keyasint" json:"clauses"`                  // by id, ascending
	Policy   Policy      `cbor:"11,keyasint" json:"policy"`
	// Weapons are the kinds of weapon that clauses name by id: classes narrowed by calibre.
	Weapons []Weapon `cbor:"12,keyasint,omitempty" json:"weapons,omitempty"` // by id, ascending
	// The next four fields say when breaches are put to the governments (consult_terms.go), and need Answers. Under rules 2
	// stretches do not: they also name watchers (accord_watch.go).
	Stretches []Stretch `cbor:"13,keyasint,omitempty" json:"stretches,omitempty"` // along the line
	Triggers  []Trigger `cbor:"14,keyasint,omitempty" json:"triggers,omitempty"`  // by id, ascending
	Answers   *Answers  `cbor:"15,keyasint,omitempty" json:"answers,omitempty"`
	QuietNs   int64     `cbor:"16,keyasint,omitempty" json:"quiet_ns,omitempty"`
	// Follows is the accord whose place this one takes at Founded (accord_successor.go); zero: it is the first of its line.
	Follows Hash `cbor:"17,keyasint,omitzero" json:"follows,omitzero"`
	// Flights, under rules 2, say how long the tally keeps passages (verdict_flight.go). They affect no finding.
	Flights []FlightLimit `cbor:"18,keyasint,omitempty" json:"flights,omitempty"` // by kind, ascending
	// Translations, under rules 2, are names and clauses in other languages (accord_translation.go).
	Translations []Translation `cbor:"19,keyasint,omitempty" json:"translations,omitempty"` // ascending
	// Inquiries, under rules 3, is nil if the accord has none (inquiry.go).
	Inquiries *InquiryTerms `cbor:"20,keyasint,omitempty" json:"inquiries,omitempty"`
	// Guarantee, under rules 4, is the wording of the commitment that a consultation asks about. It affects no count.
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
	// BorderOf, under rules 2, makes the line a border or a coast. That party holds its usual side, and the other side
	// is the sea or a third state. Distances from the contact line ignore it.
	BorderOf Party `cbor:"5,keyasint,omitempty" json:"border_of,omitempty"`
}

// ZoneKind says what a zone is for.
type ZoneKind uint8

// The kinds of zone.
const (
	ZoneWithdrawal    ZoneKind = iota + 1 // heavy weapons must be out
	ZoneExercise                          // announced training: fire within it is an exception
	ZoneBuffer                            // under neither party's control
	ZoneDisengagement                     // nobody may be or fire here
	ZoneProtected                         // under rules 2: something that must not be struck, such as a power plant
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

// Zone is an area with a rule: either a ring, which is closed (the last vertex equals the first), or a band along the
// line in force, which moves with it.
type Zone struct {
	ID    string     `cbor:"1,keyasint" json:"id"`
	Name  string     `cbor:"2,keyasint" json:"name"`
	Kind  ZoneKind   `cbor:"3,keyasint" json:"kind"`
	Party Party      `cbor:"4,keyasint,omitempty" json:"party,omitempty"` // whom it binds; empty: both
	From  Time       `cbor:"5,keyasint" json:"from"`
	Until Time       `cbor:"6,keyasint,omitempty" json:"until,omitempty"`
	Ring  []Position `cbor:"7,keyasint,omitempty" json:"ring,omitempty"`
	Band  *Band      `cbor:"8,keyasint,omitempty" json:"band,omitempty"`
	// Watchers, Resilience and Microphones are as in Stretch, and go before the stretch's inside the zone.
	Watchers    []Nation `cbor:"9,keyasint,omitempty" json:"watchers,omitempty"`
	Resilience  uint32   `cbor:"10,keyasint,omitempty" json:"resilience,omitempty"`
	Microphones uint32   `cbor:"11,keyasint,omitempty" json:"microphones,omitempty"`
}

// Act is what a clause forbids.
type Act uint8

// The acts.
const (
	ActFire     Act = iota + 1 // fire of one of Classes
	ActPresence                // a weapon of one of Classes within one of Zones
	ActMovement                // a vehicle, weapon or person that moves there
	ActFlight                  // anything that flies there
	ActCrossing                // being on the other side of the line
	ActPassage                 // under rules 2: flying over a line
	ActStrike                  // under rules 2: the blast in which a passage ends
)

var actNames = names{"", "fire", "presence", "movement", "flight", "crossing", "passage", "strike"}

func (a Act) String() string               { return actNames.text(uint8(a)) }
func (a Act) Valid() bool                  { return actNames.valid(uint8(a)) }
func (a Act) MarshalText() ([]byte, error) { return []byte(a.String()), nil }
func (a *Act) UnmarshalText(b []byte) error {
	v, err := actNames.parse("act", b)
	*a = Act(v)
	return err
}

// Clause is a node of the clause tree: "2.1" refines "2" and cannot hold where "2" does not. A clause holds for an
// event when the class is one of Classes or the weapon one of Weapons, the place is in one of Zones or, without zones,
// within WithinMm of the line, and the time lies in [From, Until). Rules (verdict_charge.go) is where that is computed.
type Clause struct {
	ID       ClauseID     `cbor:"1,keyasint" json:"id"`
	Text     string       `cbor:"2,keyasint" json:"text"`
	Act      Act          `cbor:"3,keyasint" json:"act"`
	Classes  []EventClass `cbor:"4,keyasint,omitempty" json:"classes,omitempty"`   // rising; what counts as breaking it
	Zones    []string     `cbor:"5,keyasint,omitempty" json:"zones,omitempty"`     // rising zone ids
	WithinMm int64        `cbor:"6,keyasint,omitempty" json:"within_mm,omitempty"` // 0: anywhere
	// ExceptIn lists exercise zones in which the act is allowed.
	ExceptIn []string `cbor:"7,keyasint,omitempty" json:"except_in,omitempty"`
	Severity uint32   `cbor:"8,keyasint" json:"severity"` // 0 to 5
	From     Time     `cbor:"9,keyasint" json:"from"`
	Until    Time     `cbor:"10,keyasint,omitempty" json:"until,omitempty"`
	// Weapons are ids of the accord's weapons that count as breaking it, beside Classes.
	Weapons []string `cbor:"11,keyasint,omitempty" json:"weapons,omitempty"` // rising
	// Exceptions are what allows or excuses the act, by kind, at most one of each.
	Exceptions []Exception `cbor:"12,keyasint,omitempty" json:"exceptions,omitempty"`
	// By, under rules 3, says who answers for a strike that may be anybody's. Clauses below this one inherit it.
	By Blame `cbor:"13,keyasint,omitempty" json:"by,omitempty"`
}

// Parent is the clause above, "" at the top.
func (c ClauseID) Parent() ClauseID {
	i := strings.LastIndexByte(string(c), '.')
	if i < 0 {
		return ""
	}
	return c[:i]
}

// Policy is the accord's numbers. Durations are nanoseconds of ledger time.
type Policy struct {
	WindowNs    int64 `cbor:"1,keyasint" json:"window_ns"`    // one batch per nation and window
	GraceNs     int64 `cbor:"2,keyasint" json:"grace_ns"`     // after the window's end, before anything is revealed
	HeartbeatNs int64 `cbor:"3,keyasint" json:"heartbeat_ns"` // an empty seal at least this often
	DeadlineNs  int64 `cbor:"4,keyasint" json:"deadline_ns"`  // from an incident's order to INCONCLUSIVE
	HorizonNs   int64 `cbor:"5,keyasint" json:"horizon_ns"`   // how long seals can be cited and incidents amended
	// MinLikelihood is needed for a finding, MinFactor of each of its factors, Guard is the band around both in which
	// a finding is INCONCLUSIVE.
	MinLikelihood PPM `cbor:"6,keyasint" json:"min_likelihood_ppm"`
	MinFactor     PPM `cbor:"7,keyasint" json:"min_factor_ppm"`
	Guard         PPM `cbor:"8,keyasint" json:"guard_ppm"`
	// Resilience is the least e, whatever the number of contributors; 0 means the formula alone (quorum.go).
	Resilience uint32 `cbor:"9,keyasint,omitempty" json:"resilience,omitempty"`
	// OneModalityNations is how many independent nations one modality alone needs; two modalities need e+1.
	OneModalityNations uint32 `cbor:"10,keyasint" json:"one_modality_nations"`
	// PWaveMm and SWaveMm are how far P and S waves go below the region in a second; both 0: 6.5 and 3.75 km. All
	// nations must place an explosion alike, so it is the accord that says it.
	PWaveMm int64 `cbor:"11,keyasint,omitempty" json:"p_wave_mm,omitempty"`
	SWaveMm int64 `cbor:"12,keyasint,omitempty" json:"s_wave_mm,omitempty"`
	// Rules is the set of rules that the ledger keeps (accord_ruleset.go).
	Rules uint32 `cbor:"13,keyasint,omitempty" json:"rules,omitempty"`
	// Publish, under rules 2, is what the public is shown.
	Publish Publish `cbor:"14,keyasint,omitempty" json:"publish,omitempty"`
}

// SeismicWaves is how far P and S waves go in a second, millimetres.
func (p Policy) SeismicWaves() (primary, secondary int64) {
	return cmp.Or(p.PWaveMm, 6_500_000), cmp.Or(p.SWaveMm, 3_750_000)
}

// DefaultPolicy is what the design names: 2 s windows, 2 s grace, a heartbeat a minute, thresholds 95 % and 90 %.
func DefaultPolicy() Policy {
	return Policy{
		WindowNs: int64(2 * time.Second), GraceNs: int64(2 * time.Second), HeartbeatNs: int64(time.Minute),
		DeadlineNs: int64(2 * time.Minute), HorizonNs: int64(2 * time.Hour),
		MinLikelihood: 950_000, MinFactor: 900_000, Guard: 5_000, OneModalityNations: 3, Rules: DefaultRules,
	}
}

// Window is the length of a window.
func (p Policy) Window() time.Duration { return time.Duration(p.WindowNs) }

// Grace is how long after a window's end nothing of it is revealed.
func (p Policy) Grace() time.Duration { return time.Duration(p.GraceNs) }

// Heartbeat is the longest time between two seals of a nation.
func (p Policy) Heartbeat() time.Duration { return time.Duration(p.HeartbeatNs) }

// SealWait is how long after a window's end a nation that listens, and whose seal of it is not ordered, is waited for
// before the window is revealed without it: 30 s. It is longer than a leader can leave a record out unpunished (20 s,
// the inclusion deadline), and leaves most of the deadline to attest. Before rules 4 it is measured in ledger time,
// which jumps when a backlog is ordered; see Seal.Waited.
func (p Policy) SealWait() time.Duration { return max(p.Grace(), p.Deadline()/4) }

// SealAhead is how far beyond ledger time the window of a seal may end: ledger time may be a heartbeat old when nothing
// happens, and an honest clock a minute ahead. A nation whose clock was wrong is heard again after as long at most.
func (p Policy) SealAhead() time.Duration { return p.Heartbeat() + time.Minute }

// Deadline is how long after its order an incident waits for attestations.
func (p Policy) Deadline() time.Duration { return time.Duration(p.DeadlineNs) }

// Horizon is how long seals can be cited and incidents amended.
func (p Policy) Horizon() time.Duration { return time.Duration(p.HorizonNs) }

// Digest is the network's identity.
func (a *Accord) Digest() Hash { return HashOf(Encode(a)) }

// DecodeAccord reads canonical bytes and checks them.
func DecodeAccord(b []byte) (*Accord, error) {
	a := new(Accord)
	if err := Decode(b, MaxAccord, a); err != nil {
		return nil, fmt.Errorf("accord: %w", whyUnreadable(rulesIn(b), err))
	}
	return a, a.Check()
}

// exerciseMark begins the origin of every exercise.
const exerciseMark = "EXERCISE"

// Check reports everything that is wrong with an accord, not only the first thing.
func (a *Accord) Check() error {
	var p problems
	a.checkMembers(&p)
	a.checkTerms(&p)
	return whyUnreadable(a.Policy.Rules, p.err("accord"))
}

func (a *Accord) checkMembers(p *problems) {
	p.bad(len(a.Members) < MinNations || len(a.Members) > MaxNations,
		"%d members, must be %d to %d", len(a.Members), MinNations, MaxNations)
	seen := map[string]string{}
	for i, m := range a.Members {
		p.bad(!m.Nation.Valid(), "member %q is not an ISO 3166-1 alpha-3 code", m.Nation)
		p.bad(i > 0 && a.Members[i-1].Nation >= m.Nation, "members are not in ascending order at %s", m.Nation)
		p.text("member name", m.Name, 1, MaxName)
		p.keys(m, seen)
	}
}

// checkTerms looks at all but the members.
func (a *Accord) checkTerms(p *problems) {
	p.text("name", a.Name, 1, MaxName)
	p.text("origin", a.Origin, 1, MaxName)
	p.bad(strings.ContainsRune(a.Origin, '+') || strings.ContainsFunc(a.Origin, unicode.IsSpace),
		"origin %q: no spaces or '+' (C2SP signed-note key names)", a.Origin)
	p.bad(strings.HasPrefix(a.Origin, exerciseMark) != a.Exercise,
		"origin %q must begin with %s exactly when exercise is set", a.Origin, exerciseMark)
	p.bad(a.Epoch == 0, "epoch must be 1 or more")
	p.bad(a.Founded <= 0, "founded is missing")
	p.bad(len(a.Parties) != 2, "%d parties, must be 2", len(a.Parties))
	for i, q := range a.Parties {
		p.text("party code", string(q.Code), 1, 8)
		p.text("party name", q.Name, 1, MaxName)
		p.bad(i > 0 && a.Parties[0].Code == q.Code, "both parties have the code %q", q.Code)
	}
	p.bad(len(a.Lines) == 0 || len(a.Lines) > MaxZones, "%d lines, must be 1 to %d", len(a.Lines), MaxZones)
	for i, l := range a.Lines {
		p.bad(len(l.Vertices) < 2 || len(l.Vertices) > MaxVertices, "line %d has %d vertices", i, len(l.Vertices))
		p.bad(l.SigmaMm < 1 || l.SigmaMm > maxSigmaMm, "line %d: sigma_mm %d", i, l.SigmaMm)
		p.span(fmt.Sprintf("line %d", i), l.From, l.Until)
		p.places(fmt.Sprintf("line %d", i), l.Vertices)
	}
	zones := map[string]ZoneKind{}
	p.bad(len(a.Zones) > MaxZones, "%d zones, at most %d", len(a.Zones), MaxZones)
	for i, z := range a.Zones {
		p.text("zone id", z.ID, 1, MaxName)
		p.text("zone name", z.Name, 1, MaxName)
		p.bad(i > 0 && a.Zones[i-1].ID >= z.ID, "zones are not in ascending order at %q", z.ID)
		p.bad(!z.Kind.Valid(), "zone %q has no kind", z.ID)
		p.bad(z.Party != "" && !a.hasParty(z.Party), "zone %q binds unknown party %q", z.ID, z.Party)
		p.shape(z)
		p.span("zone "+z.ID, z.From, z.Until)
		p.places("zone "+z.ID, z.Ring)
		zones[z.ID] = z.Kind
	}
	weapons := p.weapons(a.Weapons)
	p.clauses(a.Clauses, zones, weapons)
	p.policy(a.Policy)
	a.checkGuarantee(p)
	a.checkStretches(p)
	a.checkWatchers(p)
	a.checkFlights(p)
	a.checkBlame(p)
	a.checkInquiries(p)
	a.checkTranslations(p)
}

// Party is the place of a party in the accord, -1 if it has none.
func (a *Accord) Party(c Party) int {
	return slices.IndexFunc(a.Parties, func(p PartyInfo) bool { return p.Code == c })
}

func (a *Accord) hasParty(c Party) bool { return a.Party(c) >= 0 }

// problems collects what is wrong, so that a person repairs a file once.
type problems []string

func (p *problems) bad(is bool, format string, args ...any) {
	if is && len(*p) < 32 {
		*p = append(*p, fmt.Sprintf(format, args...))
	}
}

func (p *problems) text(name, s string, low, high int) {
	p.bad(len(s) < low || len(s) > high, "%s has %d bytes, must be %d to %d", name, len(s), low, high)
	// A name is one line: names are written into line-oriented files, such as the observers' policy.
	p.bad(high <= MaxName && strings.ContainsAny(s, "\n\u0085\u2028\u2029"), "%s %q has more than one line", name, s)
	if err := checkText(name, s, high); err != nil {
		p.bad(len(s) <= high, "%v", err)
	}
}

func (p *problems) span(name string, from, until Time) {
	p.bad(from <= 0 || until != 0 && until <= from, "%s: from must be set and come before until", name)
}

func (p *problems) places(name string, ps []Position) {
	for i, q := range ps {
		if err := q.Check(); err != nil {
			p.bad(true, "%s, vertex %d: %v", name, i, err)
			return
		}
	}
}

func (p *problems) policy(y Policy) {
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
		p.bad(b.v < b.low || b.v > b.high, "policy: %s is %d, must be %d to %d", b.name, b.v, b.low, b.high)
	}
	p.bad(y.Publish > PublishFindings, "policy: publish is %s, must be findings or everything", y.Publish)
	p.bad(y.HasPublicLog() && y.Rules < 2, "policy: `publish: findings` needs `rules: 2`")
	if y.PWaveMm != 0 || y.SWaveMm != 0 {
		p.bad(y.PWaveMm < 2_000_000 || y.PWaveMm > 9_000_000 || 10*y.SWaveMm < 4*y.PWaveMm ||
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
