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
	"truceline/sensorio/internal/belief"
	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// Statistic is what a sender means by ce. TAK does not say; ask who runs it.
type Statistic string

// The statistics.
const (
	OneSigma Statistic = "sigma1" // of each coordinate
	CE90     Statistic = "ce90"   // the circle that holds 90 % (MITRE's guide)
	CE50     Statistic = "ce50"
)

// divisor turns a circular error into one sigma of each coordinate, for a round normal distribution:
// sqrt(-2 ln(1-p)), 2.1460 and 1.1774.
func (s Statistic) divisor() float64 {
	switch s {
	case CE90:
		return math.Sqrt(2 * math.Ln10)
	case CE50:
		return math.Sqrt(2 * math.Ln2)
	}
	return 1
}

// Station is a sensor that may report, with what CoT does not tell about it.
type Station struct {
	// UID is the sensor's: that of the event, or of a <link relation="p-p"> in its detail.
	UID string
	// Peer is who may speak for it: Raw.Peer as the transport writes it, for TLS "tls:" and the SHA-256 of the client's
	// certificate. Empty: whoever is connected, which only an operator's own file or wire deserves.
	Peer     string
	Sensor   treaty.SensorID
	Modality treaty.Modality
	Pose     treaty.Pose
	CE       Statistic
	// PlaceSigmaMm is the 1 sigma of places that come without an error. 0: they are refused, but for those that people
	// have set on a map, which are taken for good to 100 m: their programs never write one.
	PlaceSigmaMm int64
	SigmaNs      int64 // of its clock
	TimeSource   treaty.TimeSource
	Trust        treaty.Trust
	// Confidence is that of its detections: CoT has no word for it.
	Confidence treaty.PPM
	// Mode is that of events that say nothing of it.
	Mode treaty.Mode
}

// Decoder reads events: a pure function of the message and the stations.
type Decoder struct{ stations []Station }

// NewDecoder makes one; it reports all problems.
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

// Name is the decoder's name and version.
func (*Decoder) Name() string { return "cot/1" }

// Decode reads one event. One that reports nothing for us is passed over.
func (d *Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	out, passed, err := d.read(r)
	if err != nil || passed != "" {
		return nil, err
	}
	return []treaty.Detection{out}, out.Check()
}

// PassedOver says why an event brings nothing.
func (d *Decoder) PassedOver(r sensorio.Raw) string {
	_, passed, _ := d.read(r)
	return passed
}

// Unused names the parts of an event's detail that the decoder does not read.
func (*Decoder) Unused(r sensorio.Raw) (names []string) {
	e, _ := Parse(r.Bytes) // Decode reports the errors
	f, _ := scan(e.Detail)
	if k, _ := kindOf(strings.TrimPrefix(e.Type, "x-")); k.class == treaty.ClassLaunch || k.class == treaty.ClassImpact {
		f.others = slices.DeleteFunc(f.others, func(name string) bool { return name == "link" })
	}
	for _, element := range f.others {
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

// read makes a detection of an event, or says why it is passed over.
func (d *Decoder) read(r sensorio.Raw) (out treaty.Detection, passed string, err error) {
	e, err := Parse(r.Bytes)
	if errors.Is(err, ErrControl) {
		return out, "it is a message of the TAK protocol itself", nil
	}
	if err != nil {
		return out, "", err
	}
	f, err := scan(e.Detail)
	if err != nil {
		return out, "", err
	}
	k, ok := kindOf(strings.TrimPrefix(e.Type, "x-"))
	if !ok {
		return out, e.Type + " reports nothing that happened", nil
	}
	if e.Dropped() {
		return out, "a track was dropped (stale is not after start)", nil
	}
	s, err := d.station(&e, f, r.Peer)
	ofRound := s != nil && s.Modality == treaty.ModalityWeaponRadar &&
		(k.class == treaty.ClassLaunch || k.class == treaty.ClassImpact)
	if why := unobserved(&e, f, ofRound); why != "" {
		return out, why, nil
	}
	if err != nil {
		return out, "", err
	}
	if s == nil {
		return out, fmt.Sprintf("uid %q and its parents are not among the stations: list it if it is a sensor of yours",
			e.UID), nil
	}
	if k.modality == 0 {
		k.modality = s.Modality
	}
	out = s.detection(e.Start, k.class, k.modality)
	if ofRound && e.predicted() {
		out.Time.Value = min(e.Start, e.Time)
	}
	mode, ok := modeOf(&e, f)
	if !ok {
		return out, "", bad("opex %q: must begin with o, e or s; not treated as real", e.Opex)
	}
	out.Mode = max(out.Mode, mode) // REAL is the smallest
	if belief.StanceOf(f.remarks) != belief.Plain {
		belief.Doubt(&out)
	}
	out.NotFiring = out.Class.IsHeavyWeapon() && out.Class != treaty.ClassTank && strings.Contains(e.Type, "-G-")
	out.NativeID = e.UID + "@" + e.Start.String()
	if len(out.NativeID) > treaty.MaxName {
		out.NativeID = treaty.HashOf([]byte(out.NativeID)).String()
	}
	switch atoms := strings.Split(e.Type, "-"); {
	case ofRound: // an origin and its impact get one name if either links to the other, or both to a third
		out.SetTrack(cmp.Or(f.linked, e.UID))
	case len(atoms) > 2 && e.UID != s.UID && (atoms[2] == "A" || atoms[2] == "G" && s.Modality == treaty.ModalityRadar):
		out.SetTrack(e.UID)
	}
	out.Raw = treaty.HashOf(r.Bytes)
	if f.made != "" && byHand(&e) && !between(&out.Time, f.made) {
		return out, "the marker was set over a day before it was sent: the time of the observation is unknown", nil
	}
	err = s.measure(&out, &e, f)
	if ofRound && e.predicted() && k.class == treaty.ClassImpact { // nobody has seen it land
		if out.Location == nil {
			return out, "a predicted impact has no place", err
		}
		out.Class, out.Location, out.Trajectory = treaty.ClassProjectile, nil, &treaty.Trajectory{Impact: out.Location}
	}
	return out, "", err
}

// station finds who reports, and whether this peer may speak for it; nil: nobody that is listed.
func (d *Decoder) station(e *Event, f facts, peer string) (*Station, error) {
	for _, uid := range append(slices.Clone(f.parents), e.UID) {
		for i := range d.stations {
			if s := &d.stations[i]; s.UID == uid {
				if s.Peer != "" && s.Peer != peer {
					return nil, fmt.Errorf("%w: %q does not speak for %q", sensorio.ErrIdentity, peer, uid)
				}
				return s, nil
			}
		}
	}
	return nil, nil
}

func (s *Station) detection(at treaty.Time, c treaty.EventClass, m treaty.Modality) treaty.Detection {
	return treaty.Detection{
		Sensor: s.Sensor, Modality: m, Mode: s.Mode, Time: treaty.TimeQuantity{Value: at, SigmaNs: s.SigmaNs},
		TimeSource: s.TimeSource, Pose: s.Pose, Class: c, Confidence: s.Confidence, Trust: s.Trust,
	}
}

// nearM is how far an event may lie from its station, beside the error of the station's place, to be the station
// itself.
const nearM = 50

// measure reads a bearing where the event lies at its station and its detail says where that looks, else a location:
// the <sensor> of a thing that was found is that thing's own, such as a drone's camera.
func (s *Station) measure(out *treaty.Detection, e *Event, f facts) error {
	at := treaty.Position{LatE7: e.Point.LatE7, LonE7: e.Point.LonE7, HAEmm: e.Point.HAEmm}
	if f.sensor != nil {
		apart := inventory.Apart(at, s.Pose.Position)
		if apart <= nearM+4*float64(s.Pose.SigmaMm)/1000 {
			return bearing(out, *f.sensor)
		}
		if e.UID == s.UID {
			return bad("station %q is %.0f m from where the configuration has it: correct its place, "+
				"because its bearings start there", s.UID, apart)
		}
	}
	var sigma float64
	switch {
	case e.Point.CEmm > 0:
		sigma = math.Ceil(float64(e.Point.CEmm) / s.CE.divisor())
		if said := map[Statistic]string{CE90: "CE 90 %", CE50: "CE 50 %"}[s.CE]; said != "" {
			out.AddOriginal(treaty.Original{
				Field: "location.cov_ee_m2",
				Value: fmt.Sprintf("%v m", float64(e.Point.CEmm)/1000), Statistic: said,
			})
		}
	case s.PlaceSigmaMm > 0:
		sigma = float64(s.PlaceSigmaMm)
	case byHand(e):
		sigma = handSigmaMm
	default:
		return bad("the place has no error (ce is unknown): let the sensor send it, or give the station a place_sigma_m")
	}
	variance := int64(sigma) * int64(sigma)
	out.Location = &treaty.Location{Position: at, Covariance: treaty.Covariance{EE: variance, NN: variance}}
	return nil
}

// bearing reads where a station looks.
func bearing(out *treaty.Detection, x xml.StartElement) error {
	sensor, err := shape(x)
	if err != nil {
		return err
	}
	// A field of view is a uniform distribution of its width: sigma is width/sqrt(12).
	urad := func(deg float64) int64 { return int64(math.Round(deg * math.Pi / 180 * 1e6)) }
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
