package sapient

import (
	"errors"
	"fmt"
	"math"

	"truceline/sensorio"
	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// MediaType is the media type of a SapientMessage without its length prefix.
const MediaType = "application/x-protobuf; messageType=sapient_msg.bsi_flex_335_v2_0.SapientMessage"

// A Node describes a sensor, which SAPIENT calls a node. It holds the facts that the sensor's reports lack. The
// operator takes those facts from the sensor's registration message and from measurements at its site.
type Node struct {
	// Magnetic north, in degrees clockwise from true north. Azimuths from magnetic north need it.
	DeclinationDeg *float64 `yaml:"declination"`
	// The platform's heading, likewise. Azimuths relative to the platform need it.
	HeadingDeg *float64 `yaml:"heading"`
	// Sea level above the ellipsoid. Heights above the sea need it.
	GeoidM *float64 `yaml:"geoid_m"`
	// The factor from a stated error, which SAPIENT leaves undefined, to a sigma.
	SigmaPerError float64 `yaml:"sigma_per_error"`
	// The sigma of angles, in degrees, for reports that state none. Without it they are refused.
	AngleSigmaDeg float64 `yaml:"angle_sigma"`
	// Likewise for ranges.
	RangeSigmaM float64 `yaml:"range_sigma_m"`
	// Likewise for positions.
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
	// The class for each of the sensor's own, such as `"Air vehicle/UAV fixed wing": UAV`. Letter case is ignored.
	Classes map[string]treaty.EventClass `yaml:"classes"`

	Sensor   treaty.SensorID `yaml:"-"`
	Modality treaty.Modality `yaml:"-"`
	// Mode is required, because SAPIENT has no flag for exercises.
	Mode        treaty.Mode       `yaml:"-"`
	Trust       treaty.Trust      `yaml:"-"`
	TimeSource  treaty.TimeSource `yaml:"-"`
	TimeSigmaNs int64             `yaml:"-"`
	Pose        treaty.Pose       `yaml:"-"`
	// Confidence is the default for reports without detection_confidence.
	Confidence treaty.PPM `yaml:"-"`

	// zone is that of the UTM map grid, from the sensor's registration.
	zone string
}

// Check returns the errors in the sensor's configuration. To check the fields that are copied into every detection, it
// builds a dummy status detection and validates that.
func (n *Node) Check() error {
	_, d, err := Decoder{map[string]Node{"": *n}}.base("", sensorio.Raw{})
	if err != nil {
		return err
	}
	d.Time = treaty.TimeQuantity{Value: 1, SigmaNs: n.TimeSigmaNs}
	d.Class, d.Confidence, d.Status = treaty.ClassOther, n.Confidence, &treaty.SensorStatus{System: "OK"}
	errs := []error{d.Check()}
	bad := func(ok bool, name string, v float64, want string) {
		if !ok {
			errs = append(errs, fmt.Errorf("%s is %v, must be %s", name, v, want))
		}
	}
	for i, v := range [...]float64{n.SigmaPerError, n.AngleSigmaDeg, n.RangeSigmaM, n.PlaceSigmaM} {
		bad(v >= 0 && v < 1e6, [...]string{"sigma_per_error", "angle_sigma", "range_sigma_m", "place_sigma_m"}[i], v,
			"0 or more")
	}
	for i, v := range [...]*float64{n.DeclinationDeg, n.HeadingDeg, n.GeoidM} {
		if v != nil {
			bad(math.Abs(*v) <= 360, [...]string{"declination", "heading", "geoid_m"}[i], *v, "-360 to 360")
		}
	}
	return errors.Join(errs...)
}

// A Decoder converts SAPIENT messages to detections. Nodes holds the configured sensors, keyed by node_id in lower
// case. Only detection and status reports yield detections. Messages of other sensors are skipped without an error,
// because a middleware (a SAPIENT message broker) forwards the messages of all its sensors.
type Decoder struct{ Nodes map[string]Node }

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "sapient/2" }

// Decode converts one message to at most one detection. For a status with an invalid position or coverage, it returns
// both the status and an error.
func (c Decoder) Decode(raw sensorio.Raw) ([]treaty.Detection, error) {
	if raw.MediaType == MediaSilence {
		return c.silence(raw)
	}
	m, err := Parse(raw.Bytes)
	if c.skipReason(&m, raw.Bytes) != "" {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	n, d, err := c.base(m.Node, raw)
	if err != nil {
		return nil, err
	}
	d.Time = treaty.TimeQuantity{Value: m.Time, SigmaNs: n.TimeSigmaNs}
	said := parseMediaType(raw.MediaType)
	for _, mode := range []treaty.Mode{m.Mode(), said.registered} {
		if mode != 0 && d.Mode == treaty.ModeReal {
			d.Mode = mode
		}
	}
	partialErr := n.applyDeclarations(&said, m.Status)
	if partialErr != nil && m.Status == nil {
		return nil, partialErr
	}
	d.Pose = n.Pose
	if s := m.Status; s != nil {
		d.NativeID, d.Class, d.Confidence = s.ReportID, treaty.ClassOther, treaty.Certain
		d.Status = &treaty.SensorStatus{System: [...]string{1: "OK", 2: "WARNING", 3: "ERROR", 5: "GOODBYE"}[s.System]}
		if s.impaired && s.System == 1 {
			d.Status.System = "WARNING"
		}
		if s.NotDetecting && s.System < 3 {
			// The sensor may be healthy, but it is not detecting, so its lack of detections is no evidence of quiet.
			d.Status.System = "ERROR"
		}
		if err := n.setCoverage(d.Status, s); err != nil { // the rest of the status is still valid
			partialErr = errors.Join(partialErr, fmt.Errorf("%w: coverage: %w", treaty.ErrMalformed, err))
		}
	} else if err := n.report(&d, m.Detection); err != nil {
		return nil, fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
		// If the report is valid, add the sensor's latency to the error of its time. The delay is uniform between 0 and
		// the latency, so its root mean square is latency/sqrt(3).
	} else if said.latency > 0 {
		d.Time.SigmaNs = int64(math.Ceil(math.Hypot(float64(d.Time.SigmaNs), float64(said.latency)/math.Sqrt(3))))
	}
	if err := d.Check(); err != nil {
		return nil, err
	}
	return []treaty.Detection{d}, partialErr
}

// PassedOver returns the reason why a message yields no detection.
func (c Decoder) PassedOver(raw sensorio.Raw) string {
	m, _ := Parse(raw.Bytes)
	return c.skipReason(&m, raw.Bytes)
}

// skipReason returns the reason for skipping the message b, or "" if it must be decoded. m is the parsed form of b, and
// is zero if b is malformed.
func (c Decoder) skipReason(m *Message, b []byte) string {
	id := Sender(b)
	n, ours := c.Nodes[id]
	switch {
	case !ours && id != "":
		return fmt.Sprintf("node_id %s is not one of the nodes: add it with its place and mode if it is a sensor of yours",
			id)
	case m.Kind == 0 || m.Status != nil:
		return ""
	case m.Detection == nil:
		return "it is not a report: a registration, a task, an alert, or an answer"
	case m.Detection.lost():
		return "an object was lost: its place is an old one"
	case m.Detection.unobserved() && !n.predictsImpact(m.Detection):
		return "the state of the report says that it is predicted or taken back"
	}
	return ""
}

// applyDeclarations updates the sensor's UTM map zone and position from the values that it declared in earlier
// messages. If the current status report s is not nil and has a position, that position takes precedence.
func (n *Node) applyDeclarations(said *Said, s *StatusReport) (err error) {
	n.zone = said.zone
	var at *Location
	if s != nil && s.Place != nil {
		at = s.Place
	} else if said.place != nil {
		at, err = parseLocation(said.place)
	}
	if err == nil && at != nil {
		err = n.move(at)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
	}
	return nil
}

// base returns a copy of a sensor's configuration, and a detection with the fields that all detections of that sensor
// share.
func (c Decoder) base(node string, raw sensorio.Raw) (*Node, treaty.Detection, error) {
	n, ok := c.Nodes[node]
	if !ok {
		return nil, treaty.Detection{}, fmt.Errorf(
			"%w: node_id %s is not configured: add it with its place and mode", sensorio.ErrIdentity, node,
		)
	}
	return &n, treaty.Detection{
		Sensor: n.Sensor, Modality: n.Modality, Mode: n.Mode, TimeSource: n.TimeSource, Pose: n.Pose, Trust: n.Trust,
		Raw: treaty.HashOf(raw.Bytes),
	}, nil
}

// silence converts a timeout message (a Silence) to an ERROR status. The status is dated by this process's clock, and
// the sigma of that time is the interval between the sensor's status reports.
func (c Decoder) silence(raw sensorio.Raw) ([]treaty.Detection, error) {
	s, err := ParseSilence(raw.Bytes)
	if err != nil {
		return nil, err
	}
	_, d, err := c.base(s.Node, raw)
	if err != nil {
		return nil, err
	}
	at := s.At
	if raw.Recv != 0 {
		at = min(at, raw.Recv) // never date the status after its reception
	}
	d.Time = treaty.TimeQuantity{Value: at, SigmaNs: max(1, s.Interval.Nanoseconds())}
	d.TimeSource, d.Class, d.Confidence = treaty.TimeUnknown, treaty.ClassOther, treaty.Certain
	d.Status = &treaty.SensorStatus{System: "ERROR"}
	if err := d.Check(); err != nil {
		return nil, err
	}
	return []treaty.Detection{d}, nil
}

func (n *Node) report(d *treaty.Detection, p *DetectionReport) error {
	d.NativeID, d.Confidence, d.Class = p.ReportID, n.Confidence, treaty.ClassUndetermined
	if p.Confidence != nil {
		d.Confidence = treaty.PPM(math.Round(*p.Confidence * float64(treaty.Certain)))
	}
	confidence.Classify(d, n.candidates(p.taxa)...)
	if confidence.StanceOf(p.State) != confidence.Plain {
		confidence.Doubt(d)
	}
	n.originals(d, p)
	if d.Modality == treaty.ModalityRadar || d.Modality == treaty.ModalityWeaponRadar || d.Class == treaty.ClassUAV {
		d.SetTrack(p.ObjectID)
	}
	if p.Location == nil {
		return n.rangeBearing(d, p.RangeBearing)
	}
	if err := n.location(d, p.Location); err != nil {
		return err
	}
	return n.setTrajectory(d, p)
}

func (n *Node) rangeBearing(d *treaty.Detection, p *RangeBearing) error {
	if p.Azimuth == nil {
		return errors.New("range_bearing.azimuth is missing: a range without a direction is not used, send both")
	}
	toDeg, toM := 1.0, 1.0
	if p.System == 2 || p.System == 4 {
		toDeg = 180 / math.Pi
	}
	if p.System >= 3 {
		toM = 1000
	}
	north, err := n.northOffsetDeg(p.Datum)
	if err != nil {
		return err
	}
	az, err := n.angle("azimuth", math.Mod(*p.Azimuth*toDeg+north, 360), p.AzimuthError, toDeg)
	if err != nil {
		return err
	}
	if az.Urad < 0 {
		az.Urad += 6_283_185
	}
	var el *treaty.Angle
	if p.Elevation != nil {
		a, err := n.angle("elevation", *p.Elevation*toDeg, p.ElevationError, toDeg)
		if err != nil {
			return err
		}
		el = &a
	}
	if p.Range == nil {
		d.Bearing = &treaty.Bearing{Azimuth: az, Elevation: el}
		return nil
	}
	mm, err := roundToInt("range", *p.Range*toM*1000)
	if err != nil {
		return err
	}
	sigma, err := n.sigma("range", p.RangeError, toM, n.RangeSigmaM, 1000)
	d.RangeBearing = &treaty.RangeBearing{Azimuth: az, Elevation: el, RangeMm: mm, SigmaRangeMm: sigma}
	return err
}

// northOffsetDeg returns the angle to add to an azimuth so that it is measured from true north. datum is the azimuth's
// reference: 1 true north, 2 magnetic north, 3 grid north, 4 the platform's heading.
func (n *Node) northOffsetDeg(datum int) (float64, error) {
	switch {
	case datum == 1:
		return 0, nil
	case datum == 2 && n.DeclinationDeg != nil:
		return *n.DeclinationDeg, nil
	case datum == 3:
		lat, lon := n.Pose.Position.Degrees()
		if z, err := parseZone(n.zone); err == nil {
			return z.convergence(lat, lon), nil
		}
		return Convergence(lat, lon), nil
	case datum == 4 && n.HeadingDeg != nil:
		return *n.HeadingDeg, nil
	}
	return 0, fmt.Errorf("range_bearing.datum %d cannot be converted to true north: configure the node's declination (2) or "+
		"heading (4), or let it send TRUE", datum)
}

// Convergence returns the angle by which the north of the UTM map grid lies east of true north, in degrees. It uses the
// position's standard zone, ignoring the exceptions for Norway and Svalbard.
//
// The formula, atan(tan(lon - lon0) sin(lat)), assumes a sphere (Snyder 1987, p. 64). Inside a zone it differs from the
// exact value for the ellipsoid by at most 0.001 degree.
func Convergence(lat, lon float64) float64 { return zoneOf(lat, lon).convergence(lat, lon) }

func (z zone) convergence(lat, lon float64) float64 {
	return math.Atan(math.Tan((lon-z.centralMeridian())*math.Pi/180)*math.Sin(lat*math.Pi/180)) * 180 / math.Pi
}

func (n *Node) angle(name string, deg float64, sent *float64, toDeg float64) (a treaty.Angle, err error) {
	const urad = math.Pi / 180 * 1e6
	if a.Urad, err = roundToInt(name, deg*urad); err != nil {
		return a, err
	}
	a.SigmaUrad, err = n.sigma(name, sent, toDeg, n.AngleSigmaDeg, urad)
	return a, err
}

// sigma returns the standard deviation of the named measurement as an integer. If the sensor stated an error (`sent`),
// that error is multiplied by `unit` to get degrees or metres, and by SigmaPerError to get one sigma. Otherwise the
// default, `standIn`, is used. Either value is then multiplied by `perUnit` to get the result's unit, such as
// millimetres.
func (n *Node) sigma(name string, sent *float64, unit, standIn, perUnit float64) (int64, error) {
	s := standIn
	if sent != nil {
		s = *sent * unit * n.SigmaPerError
	}
	v, err := roundToInt(name+"_error", s*perUnit)
	if err == nil && !(s > 0) {
		err = fmt.Errorf("%s_error is missing or not above 0: send it, or configure the node's sigma and sigma per error", name)
	}
	return max(v, 1), err
}

// roundToInt rounds v to an integer. It rejects NaN, and magnitudes that could overflow later arithmetic.
func roundToInt(name string, v float64) (int64, error) {
	if !(math.Abs(v) < 1e15) {
		return 0, fmt.Errorf("%s is far out of range: correct it", name)
	}
	return int64(math.Round(v)), nil
}
