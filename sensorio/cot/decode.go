package cot

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/groundradar"
	"truceline/sensorio/internal/confidence"
	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// A Statistic is the statistical meaning of the attribute "ce" (circular error) in a sender's positions. The protocol
// does not define it, so ask the sender's operator.
type Statistic string

// The supported meanings of a position's circular error.
const (
	OneSigma Statistic = "sigma1" // the standard deviation of each coordinate
	CE90     Statistic = "ce90"   // the radius that contains 90 % of positions (MITRE's guide)
	CE50     Statistic = "ce50"
)

// divisor returns the ratio of a circular error to the sigma of each coordinate. For a circular normal distribution it
// is sqrt(-2 ln(1-p)): 2.1460 for CE90 and 1.1774 for CE50.
func (s Statistic) divisor() float64 {
	switch s {
	case CE90:
		return math.Sqrt(2 * math.Ln10)
	case CE50:
		return math.Sqrt(2 * math.Ln2)
	}
	return 1
}

// A Station describes a sensor that is allowed to report. It holds the facts that CoT does not transmit.
type Station struct {
	// The `uid` of the station's events or of their parent (docs/integrators/formats.md#cursor-on-target). `*` matches
	// any text.
	UID string `yaml:"uid"`
	// The only sender that may report for it: `tls:` and the SHA-256 of its certificate, or `tcp:` and its address.
	// Default: any.
	Peer string `yaml:"peer"`
	// The meaning of the sender's circular error.
	CE Statistic `yaml:"ce"`
	// The sigma, in degrees, of bearings that are drawn as lines. Without it lines are skipped.
	AngleSigmaDeg float64 `yaml:"angle_sigma"`

	Sensor   treaty.SensorID `yaml:"-"`
	Modality treaty.Modality `yaml:"-"`
	Pose     treaty.Pose     `yaml:"-"`
	// PlaceSigmaMm is the sigma of positions that state no error. If it is 0, they are rejected, except that a person's
	// marker gets 100 m.
	PlaceSigmaMm int64 `yaml:"-"`
	// SigmaNs is the sigma of the station's clock.
	SigmaNs    int64             `yaml:"-"`
	TimeSource treaty.TimeSource `yaml:"-"`
	Confidence treaty.PPM        `yaml:"-"`
	// Mode applies to events that claim no mode of their own.
	Mode  treaty.Mode  `yaml:"-"`
	Trust treaty.Trust `yaml:"-"`
}

// A Decoder converts Cursor on Target (CoT) events to detections. Its result depends only on the message and the
// configured stations.
type Decoder struct{ stations []Station }

// NewDecoder returns a Decoder for the stations, and all errors in their configuration.
func NewDecoder(stations []Station) (*Decoder, error) {
	errs := []error{}
	if len(stations) == 0 {
		errs = append(errs, errors.New("cot: no stations are configured"))
	}
	for i, s := range stations {
		d := s.detection(treaty.Time(1e18), treaty.ClassOther, s.Modality)
		d.Status = &treaty.SensorStatus{System: "OK"}
		if err := d.Check(); err != nil {
			errs = append(errs, fmt.Errorf("cot: station %q: %w", s.UID, err))
		}
		if s.PlaceSigmaMm < 0 || s.PlaceSigmaMm > 100_000_000 {
			errs = append(errs, fmt.Errorf("cot: station %q: place_sigma_m must be 0 to 100,000", s.UID))
		}
		if !(s.AngleSigmaDeg >= 0 && s.AngleSigmaDeg <= 180) {
			errs = append(errs, fmt.Errorf("cot: station %q: angle_sigma must be 0 to 180 degrees", s.UID))
		}
		if s.UID == "" || s.CE != OneSigma && s.CE != CE90 && s.CE != CE50 {
			errs = append(errs, fmt.Errorf("cot: station %q: it needs a uid, and ce must be %s, %s or %s", s.UID,
				OneSigma, CE90, CE50))
		}
		if slices.ContainsFunc(stations[:i], func(o Station) bool { return o.UID == s.UID }) {
			errs = append(errs, fmt.Errorf("cot: station %q comes twice", s.UID))
		}
	}
	return &Decoder{slices.Clone(stations)}, errors.Join(errs...)
}

// Name returns the decoder's name and version.
func (*Decoder) Name() string { return "cot/3" }

// Decode converts one CoT event to a detection. An event that is not evidence, such as a chat message, yields neither a
// detection nor an error.
func (d *Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	out, passed, err := d.read(r)
	if err != nil || passed != "" {
		return nil, err
	}
	return []treaty.Detection{out}, out.Check()
}

// PassedOver returns the reason why an event yields no detection.
func (d *Decoder) PassedOver(r sensorio.Raw) string {
	_, passed, _ := d.read(r)
	return passed
}

// Unused names the parts of a CoT event's <detail> element that the decoder does not read.
func (*Decoder) Unused(r sensorio.Raw) (names []string) {
	e, _ := Parse(r.Bytes) // Decode reports the errors
	f, _ := parseDetail(e.Detail)
	if k, _ := kindOf(strings.TrimPrefix(e.Type, "x-")); k.class == treaty.ClassLaunch || k.class == treaty.ClassImpact {
		f.unread = slices.DeleteFunc(f.unread, func(name string) bool { return name == "link" })
	}
	if isLine(&e, f) {
		f.unread = slices.DeleteFunc(f.unread, func(name string) bool { return name == "link" || name == "bearing" })
	}
	for _, element := range f.unread {
		names = append(names, "<"+element+">")
	}
	if f.sensor != nil {
		for _, a := range f.sensor.Attr {
			if name := a.Name.Local; name != "azimuth" && name != "fov" {
				names = append(names, "<sensor "+name+">")
			}
		}
	}
	return names
}

// read converts a CoT event to a detection. If it skips the event, `passed` holds the reason.
func (d *Decoder) read(r sensorio.Raw) (out treaty.Detection, passed string, err error) {
	e, err := Parse(r.Bytes)
	if errors.Is(err, ErrControl) {
		return out, "it is a message of the TAK protocol itself", nil
	}
	if err != nil {
		return out, "", err
	}
	f, err := parseDetail(e.Detail)
	if err != nil {
		return out, "", err
	}
	k, ok := kindOf(strings.TrimPrefix(e.Type, "x-"))
	unknown := isUnknownOnGround(strings.TrimPrefix(e.Type, "x-"))
	if isLine(&e, f) {
		k = kind{class: treaty.ClassUndetermined}
	} else if !ok && !unknown {
		return out, whyNoEvidence(e.Type), nil
	}
	if e.Dropped() {
		return out, "a track was dropped (stale is not after start)", nil
	}
	s, err := d.station(&e, f, r.Peer)
	endOfRound := s != nil && s.Modality == treaty.ModalityWeaponRadar &&
		(k.class == treaty.ClassLaunch || k.class == treaty.ClassImpact)
	if why := unobserved(&e, f, endOfRound); why != "" {
		return out, why, nil
	}
	if err != nil {
		return out, "", err
	}
	if s == nil {
		return out, fmt.Sprintf("uid %q and its parents are not among the stations: "+
			"list it if it is a sensor of yours, or a pattern with * if it is a track", e.UID), nil
	}
	if unknown && !s.tracks(&e) {
		return out, whyNoEvidence(e.Type), nil
	}
	if isLine(&e, f) && s.AngleSigmaDeg == 0 {
		return out, fmt.Sprintf("it is a drawn line: if station %q is a direction finder, give it an angle_sigma",
			s.UID), nil
	}
	if k.modality == 0 {
		k.modality = s.Modality
	}
	out = s.detection(e.Start, k.class, k.modality)
	if unknown { // as UNDETERMINED it would be taken for a flying object
		groundradar.AssumeVehicle(&out)
	}
	if endOfRound && e.predicted() {
		out.Time.Value = min(e.Start, e.Time)
	}
	mode, ok := modeOf(&e, f)
	if !ok {
		return out, "", malformed("opex %q: must begin with o, e or s; not treated as real", e.Opex)
	}
	out.Mode = max(out.Mode, mode) // REAL has the smallest value, so max never turns another mode into REAL
	if confidence.StanceOf(f.remarks) != confidence.Plain {
		confidence.Doubt(&out)
	}
	out.NotFiring = out.Class.IsHeavyWeapon() && out.Class != treaty.ClassTank && strings.Contains(e.Type, "-G-")
	out.NativeID = fitName(e.UID + "@" + e.Start.String())
	switch atoms := strings.Split(e.Type, "-"); {
	// A projectile's launch and its impact get the same track ID if one of the two CoT events links to the other, or if
	// both link to a third event.
	case endOfRound:
		out.SetTrack(fitName(cmp.Or(f.linked, e.UID)))
	case len(atoms) > 2 && e.UID != s.UID && (atoms[2] == "A" || atoms[2] == "G" && s.Modality == treaty.ModalityRadar):
		out.SetTrack(fitName(e.UID))
	}
	out.Raw = treaty.HashOf(r.Bytes)
	if f.productionTime != "" && humanEntered(&e) && !widenToProductionTime(&out.Time, f.productionTime) {
		return out, "the marker was set over a day before it was sent: the time of the observation is unknown", nil
	}
	err = s.measure(&out, &e, f)
	if endOfRound && e.predicted() && k.class == treaty.ClassImpact { // the impact was computed, not observed
		if out.Location == nil {
			return out, "a predicted impact has no place", err
		}
		out.Class, out.Location, out.Trajectory = treaty.ClassProjectile, nil, &treaty.Trajectory{Impact: out.Location}
	}
	return out, "", err
}

// fitName hashes a name that is too long for a detection. Cutting it could merge tracks that differ only at the end.
func fitName(name string) string {
	if len(name) > treaty.MaxName {
		return treaty.HashOf([]byte(name)).String()
	}
	return name
}

func (s *Station) detection(at treaty.Time, c treaty.EventClass, m treaty.Modality) treaty.Detection {
	return treaty.Detection{
		Sensor: s.Sensor, Modality: m, Mode: s.Mode, Time: treaty.TimeQuantity{Value: at, SigmaNs: s.SigmaNs},
		TimeSource: s.TimeSource, Pose: s.Pose, Class: c, Confidence: s.Confidence, Trust: s.Trust,
	}
}

// nearM is the distance in metres within which a CoT event counts as located at the station that sent it. The check
// also allows for the uncertainty of the station's own position, by adding four times its sigma.
const nearM = 50

func (s *Station) isAt(p treaty.Position) bool {
	return inventory.Apart(p, s.Pose.Position) <= nearM+4*float64(s.Pose.SigmaMm)/1000
}

// measure sets the detection's bearing or its location. If the CoT event is located at its station and has a <sensor>
// element with an azimuth, that azimuth is the station's bearing to the target. Otherwise the event's position is the
// target's location. A <sensor> far from the station belongs to the detected object, such as a drone's camera.
func (s *Station) measure(out *treaty.Detection, e *Event, f detailFields) error {
	at := treaty.Position{LatE7: e.Point.LatE7, LonE7: e.Point.LonE7, HAEmm: e.Point.HAEmm}
	if isLine(e, f) {
		return s.measureLine(out, at, f)
	}
	if f.sensor != nil {
		apart := inventory.Apart(at, s.Pose.Position)
		if s.isAt(at) {
			return setBearing(out, *f.sensor)
		}
		if e.UID == s.UID {
			return malformed("station %q is %.0f m from where the configuration has it: correct its place, "+
				"because its bearings start there", s.UID, apart)
		}
	}
	var sigma float64
	switch {
	case e.Point.CEmm > 0:
		sigma = math.Ceil(float64(e.Point.CEmm) / s.CE.divisor())
		if statistic := map[Statistic]string{CE90: "CE 90 %", CE50: "CE 50 %"}[s.CE]; statistic != "" {
			out.AddOriginal(treaty.Original{
				Field: "location.cov_ee_m2",
				Value: fmt.Sprintf("%v m", float64(e.Point.CEmm)/1000), Statistic: statistic,
			})
		}
	case s.PlaceSigmaMm > 0:
		sigma = float64(s.PlaceSigmaMm)
	case humanEntered(e):
		sigma = manualSigmaMm
	default:
		return malformed("the place has no error (ce is unknown): " +
			"let the sensor send it, or give the station a place_sigma_m")
	}
	variance := int64(sigma) * int64(sigma)
	out.Location = &treaty.Location{Position: at, Covariance: treaty.Covariance{EE: variance, NN: variance}}
	return nil
}

// setBearing sets the detection's bearing from a <sensor> element.
func setBearing(out *treaty.Detection, x xml.StartElement) error {
	sensor, err := parseSensorView(x)
	if err != nil {
		return err
	}
	// Treat the field of view as a uniform distribution, whose sigma is width/sqrt(12).
	out.Bearing = &treaty.Bearing{Azimuth: treaty.Angle{
		Urad:      urad(sensor.azimuth),
		SigmaUrad: max(1, urad(sensor.fov/math.Sqrt(12))),
	}}
	out.AddOriginal(treaty.Original{
		Field: "bearing.azimuth_sigma_deg", Value: fmt.Sprintf("%v deg", sensor.fov),
		Statistic: "full width",
	})
	return nil
}
