package gmti

// Mask says which fields a dwell and its target reports have (D1): the highest bit is D2, and D32.1 follows D31.
type Mask uint64

// The fields that the standard sends together or not at all.
const (
	// Mandatory are D2 to D9 and D24 to D27: every dwell has them.
	Mandatory Mask = 0xff<<56 | 0xf<<38

	ScaleFactors        Mask = 0b11 << 54   // D10, D11: with TargetDelta
	SensorUncertainty   Mask = 0b111 << 51  // D12 to D14
	SensorVelocity      Mask = 0b111 << 48  // D15 to D17
	VelocityUncertainty Mask = 0b111 << 45  // D18 to D20
	PlatformOrientation Mask = 0b111 << 42  // D21 to D23
	SensorOrientation   Mask = 0b111 << 35  // D28 to D30
	MinimumVelocity     Mask = 1 << 34      // D31
	TargetIndex         Mask = 1 << 33      // D32.1
	TargetPlace         Mask = 0b11 << 31   // D32.2, D32.3
	TargetDelta         Mask = 0b11 << 29   // D32.4, D32.5
	TargetHeight        Mask = 1 << 28      // D32.6
	TargetVelocity      Mask = 0b11 << 26   // D32.7, D32.8
	TargetSNR           Mask = 1 << 25      // D32.9
	TargetClass         Mask = 1 << 24      // D32.10
	TargetClassPercent  Mask = 1 << 23      // D32.11
	TargetUncertainty   Mask = 0b1111 << 19 // D32.12 to D32.15
	TargetTruthTag      Mask = 0b11 << 17   // D32.16, D32.17
	TargetCrossSection  Mask = 1 << 16      // D32.18
	firstOfDwell             = 63
	firstOfTarget            = 33
)

// Has reports whether all of these fields are there.
func (m Mask) Has(fields Mask) bool { return m&fields == fields }

// Dwell is one look of the radar at an area (D2 to D31).
type Dwell struct {
	Mask           Mask
	Revisit, Index uint16
	Last           uint8  // 1: no more dwells in this revisit
	TimeMs         uint32 // of its middle, since the midnight that begins the mission's day
	Lat            SA32   // of the sensor
	Lon            BA32
	AltitudeCm     int32 // above the ellipsoid
	// LatScale and LonScale are what one step of a target's delta is worth.
	LatScale SA32
	LonScale BA32
	// Standard deviations of the sensor's place.
	AlongCm, CrossCm uint32
	AltitudeSigmaCm  uint16
	Track            BA16
	SpeedMmS         uint32
	VerticalDmS      int8
	TrackSigmaDeg    uint8
	SpeedSigmaMmS    uint16
	VerticalSigmaCmS uint16
	Heading          BA16 // of the platform
	Pitch, Roll      SA16
	// The area: its centre, and half its extent in range (1/128 km) and in angle.
	CentreLat               SA32
	CentreLon               BA32
	RangeHalf               uint16
	AngleHalf               BA16
	SensorHeading           BA16 // to the platform
	SensorPitch, SensorRoll SA16
	MDVDmS                  uint8 // the least speed that it detects, dm/s
	Targets                 []Target
}

// Target is one report of something that moves (D32.1 to D32.18).
type Target struct {
	Index uint16
	// Lat and Lon, or the steps from the area's centre: Mask tells which.
	Lat                SA32
	Lon                BA32
	DeltaLat, DeltaLon int16
	HeightM            int16 // above the ellipsoid
	// VelocityCmS is along the line of sight, away from the sensor; WrapCmS is the speed at which the radar's Doppler
	// begins again, so that it may be off by a multiple of it.
	VelocityCmS  int16
	WrapCmS      uint16
	SNRdB        int8
	Class        uint8 // 128 and up: simulated
	ClassPercent uint8
	// Standard deviations: slant range in cm, across it in dm, height in m, speed in cm/s.
	SlantCm       uint16
	CrossDm       uint16
	HeightSigmaM  uint8
	VelocitySigma uint16
	// TruthApplication and TruthEntity name the simulated object that the report was made from.
	TruthApplication uint8
	TruthEntity      uint32
	CrossSection     int8 // 1/2 dBsm
}

// Type is the segment's number.
func (*Dwell) Type() uint8 { return 2 }

// masked goes over the fields whose bits are set, from the highest on.
func (w *wire) masked(m Mask, first int, fields ...any) {
	for i, f := range fields {
		if m>>(first-i)&1 == 1 {
			w.one(f)
		}
	}
}

func (d *Dwell) fields(w *wire) error {
	w.one(&d.Mask)
	count := uint16(len(d.Targets))
	switch {
	case !d.Mask.Has(Mandatory):
		return bad("a dwell's existence mask %016x leaves out fields that every dwell has (D2 to D9, D24 to D27)",
			uint64(d.Mask))
	case d.Mask&0xffff != 0:
		return bad("a dwell's existence mask %016x has bits for fields that no edition has", uint64(d.Mask))
	case len(d.Targets) > 0xffff:
		return bad("a dwell of %d targets, at most 65535", len(d.Targets))
	}
	w.masked(d.Mask, firstOfDwell, &d.Revisit, &d.Index, &d.Last, &count, &d.TimeMs, &d.Lat, &d.Lon, &d.AltitudeCm,
		&d.LatScale, &d.LonScale,
		&d.AlongCm, &d.CrossCm, &d.AltitudeSigmaCm, &d.Track, &d.SpeedMmS, &d.VerticalDmS, &d.TrackSigmaDeg,
		&d.SpeedSigmaMmS,
		&d.VerticalSigmaCmS, &d.Heading, &d.Pitch, &d.Roll, &d.CentreLat, &d.CentreLon, &d.RangeHalf, &d.AngleHalf,
		&d.SensorHeading, &d.SensorPitch, &d.SensorRoll, &d.MDVDmS)
	if count == 0 {
		return nil // the mask may name fields of targets all the same
	}
	if at, off := d.Mask.Has(TargetPlace), d.Mask.Has(TargetDelta|ScaleFactors); at == off {
		return bad("a dwell's targets have no place, or two (existence mask %016x)", uint64(d.Mask))
	}
	if !w.write {
		// A report has a place, of 4 bytes at least: more than fit are not made room for.
		if int(count) > len(w.b)/4 {
			return bad("a dwell of %d targets in %d bytes", count, len(w.b))
		}
		d.Targets = make([]Target, count)
	}
	for i := range d.Targets {
		d.Targets[i].fields(w, d.Mask)
	}
	return nil
}

func (t *Target) fields(w *wire, m Mask) {
	w.masked(m, firstOfTarget, &t.Index, &t.Lat, &t.Lon, &t.DeltaLat, &t.DeltaLon, &t.HeightM, &t.VelocityCmS,
		&t.WrapCmS, &t.SNRdB,
		&t.Class, &t.ClassPercent, &t.SlantCm, &t.CrossDm, &t.HeightSigmaM, &t.VelocitySigma, &t.TruthApplication,
		&t.TruthEntity,
		&t.CrossSection)
}

// Place is where a target is, in 1e-7 degree.
func (d *Dwell) Place(t *Target) (latE7, lonE7 int64) {
	if d.Mask.Has(TargetPlace) {
		return t.Lat.E7(), t.Lon.E7()
	}
	// Steps of the scale factors from the centre, in the binary angles themselves: longitudes wrap by themselves.
	lat := int64(d.CentreLat) + int64(t.DeltaLat)*int64(d.LatScale)
	lon := uint32(d.CentreLon) + uint32(int32(t.DeltaLon))*uint32(d.LonScale)
	return shift32(min(max(lat, -1<<31), 1<<31) * 180e7), BA32(lon).E7()
}
