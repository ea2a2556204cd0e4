package scenario

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"truceline/internal/yamltext"
	"truceline/testnet/scenarios"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// Scenario is the content of a scenario file. The files in testnet/scenarios document its fields. See night.yaml for
// the basic fields, movement.yaml for people and vehicles, raid.yaml for flights, reference.yaml for weapon radars and
// microphones without a classifier, and peace.yaml for harmless blasts and clutter.
type Scenario struct {
	Name string `yaml:"name"`
	// Like names a built-in scenario that supplies defaults for the accord, sensors, sectors, noise and initial
	// weather. That scenario's events, faults and later weather are added only if WithItsEvents is set.
	Like          string        `yaml:"like"`
	WithItsEvents bool          `yaml:"with_its_events"`
	Seed          uint64        `yaml:"seed"`
	Start         time.Time     `yaml:"start"`
	Duration      time.Duration `yaml:"duration"`
	Terms         Terms         `yaml:"accord"`
	Met           []Met         `yaml:"met"`
	// Sounding, if not empty, replaces Met: it is a measured profile of the air, which holds for the whole night.
	Sounding  []AirLevel `yaml:"sounding"`
	TreeBelts TreeBelts  `yaml:"tree_belts"`
	Sensors   Sensors    `yaml:"sensors"`
	Noise     Noise      `yaml:"noise"`
	// Sectors assign the sensors to nations. Without sectors, all nations get sensors in turn, and the accord names no
	// watchers.
	Sectors []Sector    `yaml:"sectors"`
	Events  []EventSpec `yaml:"events"`
	// Fire describes random fire. Parse draws its rounds and appends them to Events.
	Fire    []FireSpec   `yaml:"fire"`
	Movers  []MoverSpec  `yaml:"movers"`
	Flights []FlightSpec `yaml:"flights"`
	Cover   []CoverSpec  `yaml:"cover"`
	Faults  []Fault      `yaml:"faults"`
	// Links must be empty. The folders of earlier test networks hold a scenario with that empty list.
	Links []any `yaml:"links"`
	// Destroyed lists the stretches in which sensors are destroyed.
	Destroyed []Destruction `yaml:"destroyed"`
	// Governments lists the answers given in consultations. Consultations lists, for each party, the consultation
	// states that are expected as a result.
	Governments   []GovernmentSpec                            `yaml:"governments"`
	Consultations map[treaty.Party][]treaty.ConsultationState `yaml:"consultations"`
}

// GovernmentSpec is an answer in a consultation about a party. Who lists the governments that give this answer, one
// after another, by their index in the sorted list of nations.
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

// Terms holds the terms of the scenario's accord: the parties, the line, the zones and the prohibitions.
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
	// NoCrossing forbids crossing the line on the ground. NoTanks bans tanks from the withdrawal zones. NoFlightKm, if
	// positive, bans drones within that distance of the line.
	NoCrossing bool    `yaml:"no_crossing"`
	NoTanks    bool    `yaml:"no_tanks"`
	NoFlightKm float64 `yaml:"no_flight_km"`
	// NoPassage forbids flights over the line and strikes, holds a party responsible for strikes from its ground, and
	// excepts air defence.
	NoPassage bool `yaml:"no_passage"`
	// NoIncursion, from rules 5, forbids incursion, occupation and interference with sensors. A pack does so anyway,
	// and so does the accord of a testnet.
	NoIncursion bool `yaml:"no_incursion"`
	// Rules is the accord's set of rules; 0 means treaty.NewestRules.
	Rules uint32 `yaml:"rules"`
	// OpenFor and OpenWithinKm limit how long after a passage, and how far from it, the same flying object may fly back
	// over the line (treaty.FlightLimit). They affect no finding.
	OpenFor      time.Duration `yaml:"open_for"`
	OpenWithinKm float64       `yaml:"open_within_km"`
	// ProtectedZones are sites on which a strike has the highest severity. Under a pack, so has a shell.
	ProtectedZones []ZoneSpec `yaml:"protected_zones"`
	// Pack names a rule pack, one of the templates that `truceline accord init` offers. The pack's zones, weapons and
	// clauses replace the scenario's, but NoCrossing and ProtectedZones still hold.
	Pack string `yaml:"pack"`
	// GuaranteeTerms defines the triggers, consultations and inquiries, in the syntax of an accord file.
	accordfile.GuaranteeTerms `yaml:",inline"`

	inForce *treaty.Accord // set by Scenario.Under
}

// Sensors holds the number, placement and quality of each kind of sensor.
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
	// PanoramicCameras makes each camera report all targets in its view, instead of following one at a time.
	PanoramicCameras bool `yaml:"panoramic_cameras"`
	// AirRadars and DroneReceivers sense flights. They stand AirDepthKm from the line, by default 0.3 to 1 km.
	AirRadars      int        `yaml:"air_radars"`
	DroneReceivers int        `yaml:"drone_receivers"`
	AirDepthKm     [2]float64 `yaml:"air_depth_km"`
	// AirMastM is the air sensors' height above the ground. It decides what they see over Scenario.TreeBelts.
	AirMastM float64 `yaml:"air_mast_m"`
	// Rear adds sensors behind those at the line.
	Rear RearSensors `yaml:"rear"`
	// FastRadars makes a third of the air radars report each track ten times a second.
	FastRadars bool `yaml:"fast_radars"`
	// StandardFormats encodes radar reports in ASTERIX, SAPIENT or CoT, and reads them back with the node's decoders.
	// It applies to air radars that number their tracks, and to weapon radars.
	StandardFormats bool `yaml:"standard_formats"`
	// WeaponRadars is the number of weapon radars that each owner has. WeaponRadarOwners lists the owners by their
	// index in the sorted list of nations.
	WeaponRadars      int   `yaml:"weapon_radars"`
	WeaponRadarOwners []int `yaml:"weapon_radar_owners"`
	// WeaponRadarDuty is the share of all two-minute periods in which each weapon radar transmits; 0 means 1.
	WeaponRadarDuty float64 `yaml:"weapon_radar_duty"`
	// Recorders is the share of the single microphones that have no classifier, and measure neither level nor period.
	Recorders float64 `yaml:"recorders"`
}

// RearSensors are microphones and air radars that are spread evenly over a band on both sides of the line.
type RearSensors struct {
	Acoustic  int        `yaml:"acoustic"`
	AirRadars int        `yaml:"air_radars"`
	DepthKm   [2]float64 `yaml:"depth_km"`
}

// Noise holds the rates of the sensors' false and degraded detections.
type Noise struct {
	FalsePerHour float64 `yaml:"false_per_hour"`
	Gusts        int     `yaml:"gusts"`
	Convoys      int     `yaml:"convoys"`
	Clutter      float64 `yaml:"clutter"`
	Echo         float64 `yaml:"echo"`
	Late         float64 `yaml:"late"`
	// Undecided is the share of the arrivals from a heavy weapon that a microphone does not recognize as a launch.
	Undecided float64 `yaml:"undecided"`
	// Misheard is the share of blasts that 30 to 90 % of the microphones misclassify together. Those microphones take a
	// launch for an impact, and any other blast for a launch. Small arms are not affected.
	Misheard float64 `yaml:"misheard"`
	// RecorderFalsePerHour replaces FalsePerHour for the microphones without a classifier.
	RecorderFalsePerHour float64 `yaml:"recorder_false_per_hour"`
	// StrayTracks is the number of false tracks per hour of each radar that reports ten times a second (see
	// Sensors.FastRadars). Some of these tracks last a minute.
	StrayTracks float64 `yaml:"stray_tracks"`
	// ShockWaves, if not empty, gives a shock wave to each supersonic round whose flight is simulated.
	ShockWaves ShockWaves `yaml:"shock_waves"`
}

// EventSpec describes one shot or blast, or a series of them if Rounds is above 1.
type EventSpec struct {
	ID      string        `yaml:"id"`
	Kind    Kind          `yaml:"kind"`
	Side    string        `yaml:"side"`
	At      time.Duration `yaml:"at"`
	AlongKm float64       `yaml:"along_km"`
	OffM    float64       `yaml:"off_m"`
	Rounds  int           `yaml:"rounds"`
	Every   time.Duration `yaml:"every"`
	// Charge scales the usual propellant charge of the weapon, from 0.1 to 2; 0 means 1. For a demolition it is 0.005
	// to 5, which is 0.1 to 100 kg.
	Charge float64 `yaml:"charge"`
	// Misheard is the share of classifiers that misclassify the event. If it is 0, Noise.Misheard applies.
	Misheard float64 `yaml:"misheard"`
	// ImpactMisheard is like Misheard, for the impact of each round.
	ImpactMisheard float64 `yaml:"impact_misheard"`
	// ImpactAlongKm and ImpactOffM locate the impact. ImpactOffM is the impact's distance beyond the line; if it is 0,
	// no impact is simulated. Only harmless fire may land on its own side, at a negative distance.
	ImpactAlongKm float64 `yaml:"impact_along_km"`
	ImpactOffM    float64 `yaml:"impact_off_m"`
	// ElevationDeg, if not 0, is the firing elevation, from which the time of flight follows. Otherwise all rounds fly at
	// one speed, or each on a random arc if the scenario has weapon radars or shock waves.
	ElevationDeg float64 `yaml:"elevation_deg"`
	// Seen, if not 0, is the delay after which a satellite detects the heat.
	Seen time.Duration `yaml:"seen"`
	// AirDefence marks fire at an intruding drone or missile. Intruder marks fire by an intruder: a soldier who stands
	// on the territory of the party in Side, but belongs to the other party.
	AirDefence bool `yaml:"air_defence"`
	Intruder   bool `yaml:"intruder"`
	// Harmless marks fire for which no party is responsible, such as a salute or a hunter's shot. Side then only says
	// where it happens.
	Harmless bool `yaml:"harmless"`
}

// FireSpec describes random fire by both sides along the whole line. OffM is the range of distances from the line.
type FireSpec struct {
	Kind    Kind       `yaml:"kind"`
	PerHour float64    `yaml:"per_hour"`
	OffM    [2]float64 `yaml:"off_m"`
}

// drawFire replaces s.Fire with randomly drawn events.
func (s *Scenario) drawFire() {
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

// FaultKind is a kind of failure of a nation's sensors.
type FaultKind string

// The faults.
const (
	FaultSilent  FaultKind = "silent"  // all reports are lost; a gap is reported afterwards
	FaultBacklog FaultKind = "backlog" // reports are delayed until the fault ends, but keep their timestamps
	FaultClock   FaultKind = "clock"   // one sensor's clock has an unreported offset of Fault.By
	FaultDog     FaultKind = "dog"     // one microphone has two false detections a minute, as near a barking dog
)

// Fault is a failure of a nation's sensors that lasts from From until To.
type Fault struct {
	Kind   FaultKind     `yaml:"kind"`
	Nation int           `yaml:"nation"`
	Sensor int           `yaml:"sensor"`
	From   time.Duration `yaml:"from"`
	To     time.Duration `yaml:"to"`
	By     time.Duration `yaml:"by"`
}

// maxScenario is the size limit of a scenario file in bytes: enough for 1,000 events of 200 bytes.
const maxScenario = 256 << 10

// Parse decodes and validates a scenario file. It rejects unknown fields, and lists all problems in one error.
func Parse(b []byte) (*Scenario, error) {
	if len(b) > maxScenario {
		return nil, fmt.Errorf("scenario: %d bytes, at most %d", len(b), maxScenario)
	}
	s, err := baseOf(b)
	if err != nil {
		return nil, err
	}
	var p problems
	var types *yaml.TypeError
	switch err := yamltext.Decode(b, s); {
	case errors.As(err, &types):
		p = append(p, types.Errors...)
	case errors.Is(err, yamltext.ErrSeveral):
		p.bad(true, "the file has several YAML documents: keep one document per file")
	case errors.Is(err, io.EOF):
		return nil, errors.New("scenario: the file is empty")
	case err != nil:
		return nil, fmt.Errorf("scenario: %w", err)
	}
	if s.WithItsEvents {
		s.addEventsOfBase(&p)
	}
	if s.checkFire(&p); len(p) == 0 {
		s.drawFire()
	}
	s.check(&p)
	if err := p.err(); err != nil {
		return nil, err
	}
	return s, nil
}

// baseOf returns the defaults that the scenario file b inherits through its field "like", or an empty scenario.
func baseOf(b []byte) (*Scenario, error) {
	var file struct {
		Like string `yaml:"like"`
	}
	// Parse reports any syntax error when it decodes the whole file.
	if yaml.Unmarshal(b, &file) != nil || file.Like == "" {
		return new(Scenario), nil
	}
	m, err := Builtin(file.Like)
	if err != nil {
		return nil, fmt.Errorf("scenario: like: %w", err)
	}
	return &Scenario{
		Seed: m.Seed, Start: m.Start, Duration: m.Duration, Terms: m.Terms, Met: m.Met[:1],
		Sounding: m.Sounding, TreeBelts: m.TreeBelts, Sensors: m.Sensors, Sectors: m.Sectors, Noise: m.Noise,
	}, nil
}

// addEventsOfBase adds the events, faults and later weather of the base scenario, which s.Like names. If s excepts air
// defence, a shot is a breach only if its round lands. So if the base scenario has no such exception, each inherited
// shot that was a breach gets an impact beyond the line, and remains a breach.
func (s *Scenario) addEventsOfBase(p *problems) {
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
	s.Destroyed = append(m.Destroyed, s.Destroyed...)
	if slices.Equal(s.Met, m.Met[:1]) {
		s.Met = m.Met
	}
}

// Builtin returns the built-in scenario of the given name.
func Builtin(name string) (*Scenario, error) {
	b, err := scenarios.Get(name)
	if err != nil {
		return nil, err
	}
	return Parse(b)
}

// Default returns the scenario that a testnet plays unless it is given another.
func Default() *Scenario {
	s, err := Builtin(scenarios.Default)
	if err != nil {
		panic(err) // the file is built in and a test reads it
	}
	return s
}

// problems collects validation messages, so that a user can fix all mistakes at once.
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
