package gmti

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/groundradar"
	"truceline/treaty"
)

// MediaType is the media type of a STANAG 4607 packet of ground radar reports. A message may begin with an extra
// packet, which repeats the previously received segments that give the reports' date and accuracy.
const MediaType = "application/vnd.nato.stanag-4607"

// A Decoder converts packets to detections. Its result depends only on the message and these settings. A detection's
// sensor ID is "gmti:" followed by the ID of the platform, the aircraft that carries the radar. The source's policy,
// not the decoder, decides which peers may use that ID.
type Decoder struct {
	// The source of the sensor's clock.
	TimeSource treaty.TimeSource `yaml:"time_source"`
	// The sigma of that clock.
	TimeSigma time.Duration `yaml:"time_sigma"`
	// The sigma of the aircraft's position, if the packets state none.
	PoseSigmaM float64 `yaml:"pose_sigma_m"`
	// Likewise for a target's range.
	SlantSigmaM float64 `yaml:"slant_sigma_m"`
	// Likewise for its direction, in degrees.
	CrossSigmaDeg float64 `yaml:"cross_sigma"`

	// Mode applies to packets that are marked as real. A packet's own marking can override it, but never to REAL.
	Mode       treaty.Mode  `yaml:"-"`
	Trust      treaty.Trust `yaml:"-"`
	Confidence treaty.PPM   `yaml:"-"`
}

// Validate returns all errors in the settings.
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

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "gmti/2" }

// missionState holds the context from the earlier segments of a message.
type missionState struct {
	platform string
	mission  uint32
	plan     *Mission
	job      *JobDefinition
	pose     *treaty.Pose
	targets  int
}

// PassedOver returns the reason why a message yields no detection.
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

// Decode converts a message to detections. If one target, status or radar observation (dwell) is invalid, Decode still
// returns the detections of the valid ones, together with an error.
func (c Decoder) Decode(r sensorio.Raw) (out []treaty.Detection, err error) {
	var errs []error
	var state missionState
	hash := treaty.HashOf(r.Bytes)
	for b := r.Bytes; ; {
		p, rest, err := Parse(b)
		if err != nil {
			return out, errors.Join(append(errs, err)...)
		}
		if state.platform != p.Platform || state.mission != p.Mission {
			state = missionState{platform: p.Platform, mission: p.Mission, targets: state.targets}
		}
		ds, err := c.packet(&p, &state, hash)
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

func (c Decoder) packet(p *Packet, state *missionState, hash treaty.Hash) (out []treaty.Detection, err error) {
	mode, err := p.Exercise.Mode()
	if err != nil {
		return nil, err
	}
	if p.Platform == "" || strings.ContainsFunc(p.Platform, func(r rune) bool { return r < ' ' || r > '~' }) {
		return nil, malformed("the platform's ID %q is empty or not ASCII, so the sensor cannot be identified",
			p.Platform)
	}
	base := c.base(&p.Header, hash)
	base.Mode = max(base.Mode, mode) // REAL has the smallest value, so max never turns another mode into REAL
	var errs []error
	for _, s := range p.Segments {
		switch s := s.(type) {
		case *Mission:
			state.plan = s
		case *JobDefinition:
			state.job = s
		case *PlatformLocation:
			state.pose = c.pose(s.Lat, s.Lon, s.AltitudeCm, 0)
		case *Dwell:
			state.pose = c.pose(s.Lat, s.Lon, s.AltitudeCm, max(s.AlongCm, s.CrossCm))
			ds, err := c.dwell(s, p.Job, base, state)
			out, errs = append(out, ds...), append(errs, err)
		case *TestStatus:
			if state.pose == nil {
				continue // a status needs the platform's position
			}
			d := base
			d.Pose, d.Class, d.Confidence = *state.pose, treaty.ClassOther, treaty.Certain
			d.Status = &treaty.SensorStatus{System: s.System()}
			if d.Time.Value, err = state.time(s.TimeMs); err == nil {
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

// System returns the value for treaty.SensorStatus.System. It is ERROR if the radar cannot measure.
func (t *TestStatus) System() string {
	switch {
	case t.Hardware&(FaultAntenna|FaultRF|FaultProcessor) != 0:
		return "ERROR"
	case t.Hardware|t.Limits != 0:
		return "WARNING"
	}
	return "OK"
}

func (state *missionState) time(ms uint32) (treaty.Time, error) {
	if state.plan == nil {
		return 0,
			malformed("no mission segment has arrived yet, so the date is unknown: platforms resend it within minutes")
	}
	return state.plan.Time(ms)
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

// dwell returns a detection for each target of a dwell (one radar observation of an area). It leaves NativeID, the key
// for dropping duplicates, empty: a target's index (field D32.1) is optional and restarts in each dwell. The sensor
// intake recognizes duplicates by their content instead.
func (c Decoder) dwell(
	s *Dwell, job uint32, base treaty.Detection, state *missionState,
) (out []treaty.Detection, err error) {
	if len(s.Targets) == 0 {
		return nil, nil
	}
	if state.targets += len(s.Targets); state.targets > treaty.MaxDetections {
		return nil, fmt.Errorf("%w: STANAG 4607: more than %d targets in a packet: let the radar filter them",
			treaty.ErrTooLarge, treaty.MaxDetections)
	}
	if base.Time.Value, err = state.time(s.TimeMs); err != nil {
		return nil, err
	}
	base.Pose = *state.pose
	nominal := state.job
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
		if !t.hasClass(s.Mask) {
			groundradar.AssumeVehicle(&d)
		}
		// Multiply the confidence by the probability that the radar classified the target correctly. Most of the
		// radar's classes map to VEHICLE, so a misclassified VEHICLE is usually still a VEHICLE. Its confidence is
		// therefore lowered only if that probability is under 50 %.
		if s.Mask.Has(TargetClassPercent) && t.hasClass(s.Mask) &&
			(d.Class != treaty.ClassVehicle || t.ClassPercent < 50) {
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

// Simulated reports whether the target is simulated: its class is one of the simulated classes, or the report names the
// simulated object behind it.
func (t *Target) Simulated() bool {
	return t.Class >= 128 || t.TruthApplication != 0 || t.TruthEntity != 0
}

// hasClass reports whether the radar states a specific class for the target.
func (t *Target) hasClass(m Mask) bool {
	return m.Has(TargetClass) && t.Class&0x7f != 0 && t.Class&0x7f != 127
}

// class maps the radar's classification of the target (STANAG 4607 field D32.10) to an event class, or to 0 if the
// target is to be skipped.
//
// An unclassified target becomes VEHICLE, because that class never counts as evidence of fire, whereas OTHER and
// UNDETERMINED could. A target that the radar classifies as anything but a vehicle or a person is skipped, even if the
// radar is unsure. Otherwise a helicopter in flight could appear to be a vehicle that crosses the line.
func (t *Target) class(m Mask) treaty.EventClass {
	if !m.Has(TargetClass) {
		return treaty.ClassVehicle
	}
	unlikely := m.Has(TargetClassPercent) && t.ClassPercent < 50
	switch c := t.Class & 0x7f; {
	// Unstated (0), tracked (1), wheeled (2), amphibious (8), any vehicle (10), several targets (12), unknown (127).
	case c == 0, c == 1, c == 2, c == 8, c == 10, c == 12, c == 127:
		return treaty.ClassVehicle
	case c == 9 && unlikely:
		return treaty.ClassVehicle
	case c == 9:
		return treaty.ClassPerson
	}
	// Skip helicopters and aeroplanes (3, 4), rotating antennas (5), ships (6, 13), beacons (7), animals (11), "other"
	// (126) and reserved values.
	return 0
}
