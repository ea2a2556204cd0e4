package feed

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"truceline/internal/yamltext"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// Scenario is one made-up night as a person writes it. scenarios/night.yaml explains every field, movement.yaml
// those about what moves, raid.yaml those about what flies, reference.yaml those about weapon radars and recorders,
// peace.yaml those about harmless blasts and clutter.
type Scenario struct {
	Name string `yaml:"name"`
	// Like is a built-in scenario whose land, sensors, sectors, noise and first weather hold where this one says
	// nothing. What happens is taken from it only WithItsEvents: then its events, weather and faults are added.
	Like          string        `yaml:"like"`
	WithItsEvents bool          `yaml:"with_its_events"`
	Seed          uint64        `yaml:"seed"`
	Start         time.Time     `yaml:"start"`
	Duration      time.Duration `yaml:"duration"`
	Terms         Terms         `yaml:"accord"`
	Met           []Met         `yaml:"met"`
	Sensors       Sensors       `yaml:"sensors"`
	Noise         Noise         `yaml:"noise"`
	// Sectors say whose the sensors are. Without them all nations get sensors in turn, and the accord names no watchers.
	Sectors []Sector    `yaml:"sectors"`
	Events  []EventSpec `yaml:"events"`
	// Fire is drawn by chance when the file is read, and then stands among Events.
	Fire    []FireSpec   `yaml:"fire"`
	Movers  []MoverSpec  `yaml:"movers"`
	Flights []FlightSpec `yaml:"flights"`
	Cover   []CoverSpec  `yaml:"cover"`
	Faults  []Fault      `yaml:"faults"`
	Links   []Link       `yaml:"links"`
	// Governments answer in consultations, where the accord has them, and Consultations are the states that must
	// follow, by party.
	Governments   []GovernmentSpec                            `yaml:"governments"`
	Consultations map[treaty.Party][]treaty.ConsultationState `yaml:"consultations"`
}

// GovernmentSpec is what some governments answer about a party, each after the other, by their places in the roster.
type GovernmentSpec struct {
	At     time.Duration `yaml:"at"`
	Who    []int         `yaml:"who"`
	About  treaty.Party  `yaml:"about"`
	Stance treaty.Stance `yaml:"stance"`
}

// Place is a point in degrees.
type Place struct {
	Lat float64 `yaml:"lat"`
	Lon float64 `yaml:"lon"`
}

// PartySpec is a side of the conflict.
type PartySpec struct {
	Code string `yaml:"code"`
	Name string `yaml:"name"`
}

// ZoneSpec is an exercise zone as a box along the line.
type ZoneSpec struct {
	ID      string     `yaml:"id"`
	Name    string     `yaml:"name"`
	Side    string     `yaml:"side"`
	AlongKm [2]float64 `yaml:"along_km"`
	DepthKm [2]float64 `yaml:"depth_km"`
}

// Terms is what the accord says about the land.
type Terms struct {
	Name          string       `yaml:"name"`
	Origin        string       `yaml:"origin"`
	Place         Place        `yaml:"place"`
	HeightM       float64      `yaml:"height_m"`
	Parties       []PartySpec  `yaml:"parties"`
	LineSigmaM    float64      `yaml:"line_sigma_m"`
	LineKm        [][2]float64 `yaml:"line_km"`
	CeasefireKm   float64      `yaml:"ceasefire_km"`
	WithdrawalKm  float64      `yaml:"withdrawal_km"`
	ExerciseZones []ZoneSpec   `yaml:"exercise_zones"`
	// NoCrossing: nobody of one side may be on the other. NoTanks: the withdrawal zones are for tanks too. NoFlightKm:
	// no drone this near to the line; 0: they may fly.
	NoCrossing bool    `yaml:"no_crossing"`
	NoTanks    bool    `yaml:"no_tanks"`
	NoFlightKm float64 `yaml:"no_flight_km"`
	// NoPassage forbids flights over the line and strikes, makes a party answer for strikes from its ground, and excepts
	// air defence.
	NoPassage bool `yaml:"no_passage"`
	// Rules is the accord's set of rules; 0 means treaty.DefaultRules.
	Rules uint32 `yaml:"rules"`
	// OpenFor and OpenWithinKm set the accord's limits of flights, which affect no finding.
	OpenFor      time.Duration `yaml:"open_for"`
	OpenWithinKm float64       `yaml:"open_within_km"`
	// ProtectedZones are on the ground of Side. A strike there weighs most.
	ProtectedZones []ZoneSpec `yaml:"protected_zones"`
	// Pack names a rule pack of truceline accord init, whose zones, weapons and clauses replace the scenario's.
	Pack string `yaml:"pack"`
	// When breaches come to the governments, as an accord says it.
	treaty.GuaranteeTerms `yaml:",inline"`
}

// Sensors says how many of what there are.
type Sensors struct {
	Acoustic       int           `yaml:"acoustic"`
	LeastPerNation int           `yaml:"least_per_nation"`
	DepthKm        [2]float64    `yaml:"depth_km"`
	Arrays         int           `yaml:"arrays"`
	Observers      int           `yaml:"observers"`
	Radars         int           `yaml:"radars"`
	Cameras        int           `yaml:"cameras"`
	RF             int           `yaml:"rf"`
	SurveySigmaM   float64       `yaml:"survey_sigma_m"`
	Holdover       int           `yaml:"holdover"`
	StatusEvery    time.Duration `yaml:"status_every"`
	// AirRadars and DroneReceivers sense flights. They stand AirDepthKm from the line, by default 0.3 to 1 km.
	AirRadars      int        `yaml:"air_radars"`
	DroneReceivers int        `yaml:"drone_receivers"`
	AirDepthKm     [2]float64 `yaml:"air_depth_km"`
	// FastRadars makes a third of the air radars report each track ten times a second.
	FastRadars bool `yaml:"fast_radars"`
	// StandardFormats sends the air radars' numbered plots and the weapon radars' rounds through ASTERIX, SAPIENT and
	// CoT, and the node's decoders.
	StandardFormats bool `yaml:"standard_formats"`
	// Each of WeaponRadarOwners, by their indices in the roster, has WeaponRadars along the line.
	WeaponRadars      int   `yaml:"weapon_radars"`
	WeaponRadarOwners []int `yaml:"weapon_radar_owners"`
	// Recorders is the share of the single microphones that have no classifier, and measure neither level nor period.
	Recorders float64 `yaml:"recorders"`
}

// Noise is what the sensors report beside the events.
type Noise struct {
	FalsePerHour float64 `yaml:"false_per_hour"`
	Gusts        int     `yaml:"gusts"`
	Convoys      int     `yaml:"convoys"`
	Clutter      float64 `yaml:"clutter"`
	Echo         float64 `yaml:"echo"`
	Late         float64 `yaml:"late"`
	// Undecided is the share of the arrivals from a heavy weapon that a microphone does not recognize as a launch.
	Undecided float64 `yaml:"undecided"`
	// Misheard is the share of the blasts that 30 to 90 % of the classifiers mishear together: they take a launch for
	// an impact, and anything else but small arms for a launch.
	Misheard float64 `yaml:"misheard"`
	// RecorderFalsePerHour replaces FalsePerHour for the microphones without a classifier.
	RecorderFalsePerHour float64 `yaml:"recorder_false_per_hour"`
	// StrayTracks is how many tracks an hour each of the fast radars has that are not drones. Some last a minute.
	StrayTracks float64 `yaml:"stray_tracks"`
}

// EventSpec is one thing that happens, or several rounds of it.
type EventSpec struct {
	ID      string        `yaml:"id"`
	Kind    Kind          `yaml:"kind"`
	Side    string        `yaml:"side"`
	At      time.Duration `yaml:"at"`
	AlongKm float64       `yaml:"along_km"`
	OffM    float64       `yaml:"off_m"`
	Rounds  int           `yaml:"rounds"`
	Every   time.Duration `yaml:"every"`
	// Charge is how much propellant it takes, as a part of what is usual for its kind: 0.1 to 2; 0 is 1.
	// A demolition takes 0.005 to 5, which is 0.1 to 100 kg.
	Charge float64 `yaml:"charge"`
	// Misheard is the share of the classifiers that mishear it; 0: as the scenario's noise has it.
	Misheard float64 `yaml:"misheard"`
	// Impact is where the rounds land: on the other side, so many metres beyond the line. 0: unheard. Harmless fire
	// can land on its own side, below 0.
	ImpactAlongKm float64 `yaml:"impact_along_km"`
	ImpactOffM    float64 `yaml:"impact_off_m"`
	// Seen: a satellite passes over so long after and sees the heat. 0: none does.
	Seen time.Duration `yaml:"seen"`
	// AirDefence: it is aimed at something that came over the line. Intruder: the other party fires it from Side's ground.
	AirDefence bool `yaml:"air_defence"`
	Intruder   bool `yaml:"intruder"`
	// Harmless fire, such as a salute or a hunter's, is no party's. Side only says on whose ground it is.
	Harmless bool `yaml:"harmless"`
}

// FireSpec is fire by both sides all along the line: so many rounds an hour, so far from it.
type FireSpec struct {
	Kind    Kind       `yaml:"kind"`
	PerHour float64    `yaml:"per_hour"`
	OffM    [2]float64 `yaml:"off_m"`
}

// draw makes events of a scenario's fire.
func (s *Scenario) draw() {
	along := lineLength(s.Terms.LineKm)
	for i, f := range s.Fire {
		rng := s.stream("fire", i)
		for range int(f.PerHour * s.Duration.Hours()) {
			s.Events = append(s.Events, EventSpec{
				ID: fmt.Sprintf("f%d", len(s.Events)+1), Kind: f.Kind, Side: s.Terms.Parties[rng.IntN(2)].Code,
				At: time.Duration(rng.Float64() * float64(s.Duration)), AlongKm: along * rng.Float64(),
				OffM: f.OffM[0] + (f.OffM[1]-f.OffM[0])*rng.Float64(),
			})
		}
	}
	s.Fire = nil
}

// FaultKind is what goes wrong with a nation's sensors.
type FaultKind string

// The faults.
const (
	FaultSilent  FaultKind = "silent"  // nothing is taken in; a gap is reported afterwards
	FaultBacklog FaultKind = "backlog" // everything is taken in at the end, with its own times
	FaultClock   FaultKind = "clock"   // one sensor's clock is off by By, and does not know it
	FaultDog     FaultKind = "dog"     // one sensor picks at nothing, twice a minute
)

// Fault is something that goes wrong from From to To.
type Fault struct {
	Kind   FaultKind     `yaml:"kind"`
	Nation int           `yaml:"nation"`
	Sensor int           `yaml:"sensor"`
	From   time.Duration `yaml:"from"`
	To     time.Duration `yaml:"to"`
	By     time.Duration `yaml:"by"`
}

// Link is a note to whoever runs the network: the feed does nothing about it.
type Link struct {
	At     time.Duration `yaml:"at"`
	Until  time.Duration `yaml:"until"`
	Nation int           `yaml:"nation"`
	Do     string        `yaml:"do"` // cut, kill, stop
}

// maxScenario bounds a scenario file: 1,000 events of 200 bytes.
const maxScenario = 256 << 10

// Parse reads a scenario strictly: an unknown field is a problem, and all problems are listed.
func Parse(b []byte) (*Scenario, error) {
	if len(b) > maxScenario {
		return nil, fmt.Errorf("scenario: %d bytes, at most %d", len(b), maxScenario)
	}
	s, err := modelOf(b)
	if err != nil {
		return nil, err
	}
	var p problems
	var types *yaml.TypeError
	switch err := yamltext.Decode(b, s); {
	case errors.As(err, &types):
		p = append(p, types.Errors...)
	case errors.Is(err, yamltext.ErrSeveral):
		p.bad(true, "one document a file, there are more")
	case errors.Is(err, io.EOF):
		return nil, errors.New("scenario: the file is empty")
	case err != nil:
		return nil, fmt.Errorf("scenario: %w", err)
	}
	if s.WithItsEvents {
		s.addEventsOfModel(&p)
	}
	if s.checkFire(&p); len(p) == 0 {
		s.draw()
	}
	s.check(&p)
	if err := p.err(); err != nil {
		return nil, err
	}
	return s, nil
}

// modelOf is what a scenario begins with: nothing, or what it takes from the one that it is like.
func modelOf(b []byte) (*Scenario, error) {
	var file struct {
		Like string `yaml:"like"`
	}
	// what is wrong with the file is said when all of it is read
	if yaml.Unmarshal(b, &file) != nil || file.Like == "" {
		return new(Scenario), nil
	}
	m, err := Builtin(file.Like)
	if err != nil {
		return nil, fmt.Errorf("scenario: like: %w", err)
	}
	return &Scenario{
		Seed: m.Seed, Start: m.Start, Duration: m.Duration, Terms: m.Terms, Met: m.Met[:1],
		Sensors: m.Sensors, Sectors: m.Sectors, Noise: m.Noise,
	}, nil
}

// addEventsOfModel adds the events, faults and later weather of the scenario that s is like. Where s excepts air
// defence, the forbidden shells of that scenario land beyond the line, so that they remain breaches.
func (s *Scenario) addEventsOfModel(p *problems) {
	m, err := Builtin(s.Like)
	if err != nil {
		p.bad(true, "with_its_events needs like, the name of a built-in scenario")
		return
	}
	const landingM = 1500
	for i, e := range m.Events {
		_, shell := projectiles[e.Kind]
		forbidden := !e.Harmless && !e.AirDefence && e.OffM < 1000*s.Terms.CeasefireKm
		if shell && forbidden && e.ImpactOffM == 0 && s.Terms.exceptsAirDefence() && !m.Terms.exceptsAirDefence() {
			m.Events[i].ImpactAlongKm, m.Events[i].ImpactOffM = e.AlongKm, landingM
		}
	}
	s.Events, s.Faults = append(m.Events, s.Events...), append(m.Faults, s.Faults...)
	if slices.Equal(s.Met, m.Met[:1]) {
		s.Met = m.Met
	}
}

// Builtin reads a scenario of package scenarios.
func Builtin(name string) (*Scenario, error) {
	b, err := scenarios.Get(name)
	if err != nil {
		return nil, err
	}
	return Parse(b)
}

// Default is the night that a testnet plays unless it is given another.
func Default() *Scenario {
	s, err := Builtin(scenarios.Default)
	if err != nil {
		panic(err) // the file is built in and a test reads it
	}
	return s
}

// problems collects what is wrong, so that a person repairs a file once.
type problems []string

func (p *problems) bad(is bool, format string, args ...any) {
	if is {
		*p = append(*p, fmt.Sprintf(format, args...))
	}
}

func (p problems) err() error {
	if len(p) == 0 {
		return nil
	}
	return fmt.Errorf("scenario: correct these mistakes:\n  %s", strings.Join(p, "\n  "))
}
