package gmti

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// MediaType marks one packet, with those before it that it needs.
const MediaType = "application/vnd.nato.stanag-4607"

// Decoder makes detections: a pure function of the message and these settings. The sensor is "gmti:" and the platform's
// ID; who may speak for it is the source's business.
type Decoder struct {
	// Mode is that of packets that call themselves real; they can only take REAL away.
	Mode  treaty.Mode
	Trust treaty.Trust
	// TimeSource and TimeSigma are of the platform's clock.
	TimeSource treaty.TimeSource
	TimeSigma  time.Duration
	// Confidence is that something moves there: the standard has no word for it.
	Confidence treaty.PPM
	// PoseSigmaM, SlantSigmaM and CrossSigmaDeg stand in for errors that neither dwell nor job definition states: of
	// the platform's place, and of a target along and across the line of sight.
	PoseSigmaM, SlantSigmaM, CrossSigmaDeg float64
}

// Validate reports all problems.
func (c Decoder) Validate() error {
	d := c.base(&Header{Platform: "X"}, treaty.Hash{})
	d.Time.Value, d.Pose.SigmaMm = 1, 1
	d.Class, d.Status = treaty.ClassOther, &treaty.SensorStatus{System: "OK"}
	errs := []error{d.Check()}
	for _, v := range []struct {
		name string
		v    float64
	}{{"pose_sigma_m", c.PoseSigmaM}, {"slant_sigma_m", c.SlantSigmaM}, {"cross_sigma_deg", c.CrossSigmaDeg}} {
		if !(v.v > 0 && v.v < 100_000) {
			errs = append(errs, fmt.Errorf("%s is %v, must be above 0 and below 100,000", v.name, v.v))
		}
	}
	return errors.Join(errs...)
}

// Name is the decoder's name and version.
func (Decoder) Name() string { return "gmti/1" }

// before is what earlier segments have said.
type before struct {
	platform string
	mission  uint32
	plan     *Mission
	job      *JobDefinition
	pose     *treaty.Pose
	targets  int
}

// PassedOver says why a message brings nothing.
func (Decoder) PassedOver(sensorio.Raw) string {
	return "it has no target that moves on the ground"
}

// Unused names the segments and targets that the decoder skips.
func (Decoder) Unused(r sensorio.Raw) []string {
	var names sensorio.UnusedNames
	for p, rest, err := Parse(r.Bytes); err == nil; p, rest, err = Parse(rest) {
		for _, s := range p.Segments {
			switch s := s.(type) {
			case *FreeText:
				names.Add("free text")
			case *Other:
				names.Add(fmt.Sprintf("segments of type %d", s.Kind))
			case *Dwell:
				for i := range s.Targets {
					if t := &s.Targets[i]; t.class(s.Mask) == 0 {
						names.Add(fmt.Sprintf("targets of class %d (neither vehicle nor person)", t.Class))
					}
				}
			}
		}
	}
	return names
}

// Decode reads a message. What is wrong with one segment or target does not keep the others.
func (c Decoder) Decode(r sensorio.Raw) (out []treaty.Detection, err error) {
	var errs []error
	var was before
	hash := treaty.HashOf(r.Bytes)
	for b := r.Bytes; ; {
		p, rest, err := Parse(b)
		if err != nil {
			return out, errors.Join(append(errs, err)...)
		}
		if was.platform != p.Platform || was.mission != p.Mission {
			was = before{platform: p.Platform, mission: p.Mission, targets: was.targets}
		}
		ds, err := c.packet(&p, &was, hash)
		out, errs = append(out, ds...), append(errs, err)
		if b = rest; len(b) == 0 {
			return out, errors.Join(errs...)
		}
	}
}

func (c Decoder) base(h *Header, hash treaty.Hash) treaty.Detection {
	return treaty.Detection{
		Sensor: treaty.SensorID("gmti:" + h.Platform), Modality: treaty.ModalityRadar, Mode: c.Mode, Trust: c.Trust,
		Raw:        hash,
		TimeSource: c.TimeSource, Time: treaty.TimeQuantity{SigmaNs: c.TimeSigma.Nanoseconds()},
		Confidence: c.Confidence,
	}
}

func (c Decoder) packet(p *Packet, was *before, hash treaty.Hash) (out []treaty.Detection, err error) {
	mode, err := p.Exercise.Mode()
	if err != nil {
		return nil, err
	}
	if p.Platform == "" || strings.ContainsFunc(p.Platform, func(r rune) bool { return r < ' ' || r > '~' }) {
		return nil, bad("the platform's ID %q is empty or not ASCII, so the sensor cannot be identified", p.Platform)
	}
	base := c.base(&p.Header, hash)
	base.Mode = max(base.Mode, mode) // REAL is the smallest
	var errs []error
	for _, s := range p.Segments {
		switch s := s.(type) {
		case *Mission:
			was.plan = s
		case *JobDefinition:
			was.job = s
		case *PlatformLocation:
			was.pose = c.pose(s.Lat, s.Lon, s.AltitudeCm, 0)
		case *Dwell:
			was.pose = c.pose(s.Lat, s.Lon, s.AltitudeCm, max(s.AlongCm, s.CrossCm))
			ds, err := c.dwell(s, p.Job, base, was)
			out, errs = append(out, ds...), append(errs, err)
		case *TestStatus:
			if was.pose == nil {
				continue // a status is of a place
			}
			d := base
			d.Pose, d.Class, d.Confidence = *was.pose, treaty.ClassOther, treaty.Certain
			d.Status = &treaty.SensorStatus{System: s.System()}
			if d.Time.Value, err = was.time(s.TimeMs); err == nil {
				err = d.Check()
			}
			if err != nil {
				errs = append(errs, err)
				continue
			}
			out = append(out, d)
		}
	}
	return out, errors.Join(errs...)
}

// System is the word of a sensor's status: ERROR when it cannot measure.
func (t *TestStatus) System() string {
	switch {
	case t.Hardware&(FaultAntenna|FaultRF|FaultProcessor) != 0:
		return "ERROR"
	case t.Hardware|t.Limits != 0:
		return "WARNING"
	}
	return "OK"
}

func (was *before) time(ms uint32) (treaty.Time, error) {
	if was.plan == nil {
		return 0, bad("no mission segment came before this: times are counted from its day. It comes again within minutes")
	}
	return was.plan.Time(ms)
}

func (c Decoder) pose(lat SA32, lon BA32, altitudeCm int32, sigmaCm uint32) *treaty.Pose {
	sigma := int64(sigmaCm) * 10
	if sigma == 0 {
		sigma = max(1, int64(c.PoseSigmaM*1000))
	}
	return &treaty.Pose{
		Position: treaty.Position{LatE7: lat.E7(), LonE7: lon.E7(), HAEmm: int64(altitudeCm) * 10},
		SigmaMm:  sigma,
	}
}

// dwell makes a detection of each target. They have no native ID: the intake tells what comes twice by its content, and
// their own numbers (D32.1) may be left out, and begin again in each dwell.
func (c Decoder) dwell(s *Dwell, job uint32, base treaty.Detection, was *before) (out []treaty.Detection, err error) {
	if len(s.Targets) == 0 {
		return nil, nil
	}
	if was.targets += len(s.Targets); was.targets > treaty.MaxDetections {
		return nil, fmt.Errorf("%w: STANAG 4607: more than %d targets in a packet: let the radar filter them",
			treaty.ErrTooLarge, treaty.MaxDetections)
	}
	if base.Time.Value, err = was.time(s.TimeMs); err != nil {
		return nil, err
	}
	base.Pose = *was.pose
	nominal := was.job
	if nominal != nil && nominal.Job != job {
		nominal = nil
	}
	var errs []error
	for i := range s.Targets {
		t, d := &s.Targets[i], base
		if t.Simulated() {
			d.Mode = max(d.Mode, treaty.ModeSimulated)
		}
		if d.Class = t.class(s.Mask); d.Class == 0 {
			continue
		}
		// VEHICLE covers most classes, so it is likelier than the one that the radar names, unless that is a guess.
		if s.Mask.Has(TargetClassPercent) && t.named(s.Mask) && (d.Class != treaty.ClassVehicle || t.ClassPercent < 50) {
			d.Confidence = treaty.PPM(int64(d.Confidence) * int64(min(t.ClassPercent, 100)) / 100)
		}
		if d.Location, err = c.locate(s, t, nominal, &d.Pose); err == nil {
			err = d.Check()
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("target %d of dwell %d: %w", i+1, s.Index, err))
			continue
		}
		out = append(out, d)
	}
	return out, errors.Join(errs...)
}

// Simulated reports whether a report was made from a simulated object: its class says so, or it names the object.
func (t *Target) Simulated() bool {
	return t.Class >= 128 || t.TruthApplication != 0 || t.TruthEntity != 0
}

// named reports whether the radar names a class at all.
func (t *Target) named(m Mask) bool {
	return m.Has(TargetClass) && t.Class&0x7f != 0 && t.Class&0x7f != 127
}

// class is ours of D32.10; 0: nothing that matters here. What moves and is not known better is a vehicle: that is the
// word for what is there and has not fired, and one that says less (OTHER, UNDETERMINED) could be taken for a witness
// of fire. A class that is none on the ground holds however little the radar trusts it: a helicopter that passes for a
// vehicle has crossed the line.
func (t *Target) class(m Mask) treaty.EventClass {
	if !m.Has(TargetClass) {
		return treaty.ClassVehicle
	}
	doubted := m.Has(TargetClassPercent) && t.ClassPercent < 50
	switch c := t.Class & 0x7f; {
	case c == 0, c == 1, c == 2, c == 8, c == 10, c == 12, c == 127: // not said, tracked, wheeled, amphibious, any, several, not known
		return treaty.ClassVehicle
	case c == 9 && doubted:
		return treaty.ClassVehicle
	case c == 9:
		return treaty.ClassPerson
	}
	// Helicopters and aeroplanes (3, 4), antennas that turn (5), ships (6, 13), beacons (7), animals (11), what is none
	// of all these (126), and numbers that the standard keeps for later.
	return 0
}
