package sapient

import (
	"errors"
	"fmt"
	"math"

	"truceline/sensorio"
	"truceline/sensorio/internal/belief"
	"truceline/treaty"
)

// MediaType marks one SapientMessage without its frame.
const MediaType = "application/x-protobuf; messageType=sapient_msg.bsi_flex_335_v2_0.SapientMessage"

// Node is what a nation knows of one SAPIENT node, from its registration and its survey: reports do not say it.
type Node struct {
	Sensor     treaty.SensorID
	Modality   treaty.Modality
	Mode       treaty.Mode // required: SAPIENT has no exercise flag
	Trust      treaty.Trust
	TimeSource treaty.TimeSource
	// TimeSigmaNs is the 1-sigma error of the node's clock, ns.
	TimeSigmaNs int64
	Pose        treaty.Pose
	// DeclinationDeg is magnetic north east of true north at the node, degrees; nil: not known, and reports from
	// magnetic north are refused.
	DeclinationDeg *float64
	// HeadingDeg is the platform's heading from true north, degrees; nil: not known, and reports from it are refused.
	HeadingDeg *float64
	// GeoidM is the geoid's height above the ellipsoid at the node, metres; nil: not known, and heights above the geoid
	// are refused.
	GeoidM *float64
	// SigmaPerError makes 1 sigma of the errors in reports: 1 where the registration's GeometricError.type says
	// "Standard Deviation". Required: BSI Flex 335 states no statistic.
	SigmaPerError float64
	// AngleSigmaDeg, RangeSigmaM and PlaceSigmaM stand in for errors that a report leaves out; 0: such a report is
	// refused.
	AngleSigmaDeg, RangeSigmaM, PlaceSigmaM float64
	// Confidence stands in for a report without detection_confidence.
	Confidence treaty.PPM
	// Classes maps the node's taxonomy to ours: a classification.type, or one with sub-classes, such as "Air vehicle/UAV
	// fixed wing", in any letter case. A type that is not here is UNDETERMINED.
	Classes map[string]treaty.EventClass

	zone string // of UTM, as its registration names it
}

// Check reports whether reports of the node can become detections at all: it tries a status.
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

// Decoder reads one SapientMessage a message. The keys are node_id in lower case. Messages other than detection and
// status reports have no detections, and those of nodes that are not here are passed over: a middleware brings
// everybody's.
type Decoder struct{ Nodes map[string]Node }

// Name is the decoder's name and version.
func (Decoder) Name() string { return "sapient/2" }

// Decode reads one message.
func (c Decoder) Decode(raw sensorio.Raw) ([]treaty.Detection, error) {
	if raw.MediaType == MediaSilence {
		return c.silence(raw)
	}
	m, err := Parse(raw.Bytes)
	if c.why(&m, raw.Bytes) != "" {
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
	said := saidIn(raw.MediaType)
	for _, mode := range []treaty.Mode{m.Mode(), said.registered} {
		if mode != 0 && d.Mode == treaty.ModeReal {
			d.Mode = mode
		}
	}
	unread := n.heed(&said, m.Status)
	if unread != nil && m.Status == nil {
		return nil, unread
	}
	d.Pose = n.Pose
	if s := m.Status; s != nil {
		d.NativeID, d.Class, d.Confidence = s.ReportID, treaty.ClassOther, treaty.Certain
		d.Status = &treaty.SensorStatus{System: [...]string{1: "OK", 2: "WARNING", 3: "ERROR", 5: "GOODBYE"}[s.System]}
		if s.impaired && s.System == 1 {
			d.Status.System = "WARNING"
		}
		if s.NotDetecting && s.System < 3 {
			d.Status.System = "ERROR" // healthy or not: its silence says nothing
		}
		if err := n.covered(d.Status, s); err != nil { // its health stands all the same
			unread = errors.Join(unread, fmt.Errorf("%w: coverage: %w", treaty.ErrMalformed, err))
		}
	} else if err := n.report(&d, m.Detection); err != nil {
		return nil, fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
	} else if said.latency > 0 { // anything up to it may lie between the event and the report: its root mean square is a third's root of that
		d.Time.SigmaNs = int64(math.Ceil(math.Hypot(float64(d.Time.SigmaNs), float64(said.latency)/math.Sqrt(3))))
	}
	if err := d.Check(); err != nil {
		return nil, err
	}
	return []treaty.Detection{d}, unread
}

// PassedOver says why a message brings nothing.
func (c Decoder) PassedOver(raw sensorio.Raw) string {
	m, _ := Parse(raw.Bytes)
	return c.why(&m, raw.Bytes)
}

// why says what keeps a message from being a report for us; m is empty where it cannot be read.
func (c Decoder) why(m *Message, b []byte) string {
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

// heed takes what the node has said in earlier messages, or says in this status, of where it is and of its grid.
func (n *Node) heed(said *Said, s *StatusReport) (err error) {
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

// base is what is the same in every record of a node.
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

// silence is the status of a sensor that is down. The clock is ours: what it says is good to the sensor's promised
// interval.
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
		at = min(at, raw.Recv) // two clocks of ours: what is older is certainly not of the future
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
	belief.Classify(d, n.candidates(p.taxa)...)
	if belief.StanceOf(p.State) != belief.Plain {
		belief.Doubt(d)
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
	return n.roundEnds(d, p)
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
	north, err := n.north(p.Datum)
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
	mm, err := steps("range", *p.Range*toM*1000)
	if err != nil {
		return err
	}
	sigma, err := n.sigma("range", p.RangeError, toM, n.RangeSigmaM, 1000)
	d.RangeBearing = &treaty.RangeBearing{Azimuth: az, Elevation: el, RangeMm: mm, SigmaRangeMm: sigma}
	return err
}

// north is what to add to an azimuth from the datum's north to have it from true north, degrees.
func (n *Node) north(datum int) (float64, error) {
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

// Convergence is how far UTM grid north lies east of true north, degrees, in the place's own standard zone (the
// exceptions of Norway and Svalbard are not made): atan(tan(lon - lon0) sin(lat)), Snyder 1987, p. 64, on the sphere;
// the ellipsoid adds less than 0.001 degree within a zone.
func Convergence(lat, lon float64) float64 { return zoneOf(lat, lon).convergence(lat, lon) }

func (z zone) convergence(lat, lon float64) float64 {
	return math.Atan(math.Tan((lon-z.middle())*math.Pi/180)*math.Sin(lat*math.Pi/180)) * 180 / math.Pi
}

func (n *Node) angle(name string, deg float64, sent *float64, toDeg float64) (a treaty.Angle, err error) {
	const urad = math.Pi / 180 * 1e6
	if a.Urad, err = steps(name, deg*urad); err != nil {
		return a, err
	}
	a.SigmaUrad, err = n.sigma(name, sent, toDeg, n.AngleSigmaDeg, urad)
	return a, err
}

// sigma is 1 sigma in steps: of the error that was sent, times unit, or else of the node's stand-in.
func (n *Node) sigma(name string, sent *float64, unit, standIn, perUnit float64) (int64, error) {
	s := standIn
	if sent != nil {
		s = *sent * unit * n.SigmaPerError
	}
	v, err := steps(name+"_error", s*perUnit)
	if err == nil && !(s > 0) {
		err = fmt.Errorf("%s_error is missing or not above 0: send it, or configure the node's sigma and sigma per error", name)
	}
	return max(v, 1), err
}

// steps rounds to a whole number that an int64 holds with room.
func steps(name string, v float64) (int64, error) {
	if !(math.Abs(v) < 1e15) {
		return 0, fmt.Errorf("%s is far out of range: correct it", name)
	}
	return int64(math.Round(v)), nil
}
