package gmti

// A Mask states which fields are present in a Dwell and in its target reports, with one bit for each field. STANAG 4607
// calls it the existence mask, and numbers the dwell's fields D2 to D31 and a target's fields D32.1 to D32.18. The bits
// follow that order, starting with the highest.
type Mask uint64

// The bits of a Mask, in groups of fields that are sent together or not at all.
const (
	// Mandatory has the bits of the fields that every Dwell must have: D2 to D9 and D24 to D27 in STANAG 4607.
	Mandatory Mask = 0xff<<56 | 0xf<<38

	ScaleFactors        Mask = 0b11 << 54   // STANAG 4607 fields D10 and D11, the units of TargetDelta
	SensorUncertainty   Mask = 0b111 << 51  // STANAG 4607 fields D12 to D14
	SensorVelocity      Mask = 0b111 << 48  // STANAG 4607 fields D15 to D17
	VelocityUncertainty Mask = 0b111 << 45  // STANAG 4607 fields D18 to D20
	PlatformOrientation Mask = 0b111 << 42  // STANAG 4607 fields D21 to D23
	SensorOrientation   Mask = 0b111 << 35  // STANAG 4607 fields D28 to D30
	MinimumVelocity     Mask = 1 << 34      // STANAG 4607 field D31
	TargetIndex         Mask = 1 << 33      // STANAG 4607 field D32.1
	TargetPlace         Mask = 0b11 << 31   // STANAG 4607 fields D32.2 and D32.3
	TargetDelta         Mask = 0b11 << 29   // STANAG 4607 fields D32.4 and D32.5
	TargetHeight        Mask = 1 << 28      // STANAG 4607 field D32.6
	TargetVelocity      Mask = 0b11 << 26   // STANAG 4607 fields D32.7 and D32.8
	TargetSNR           Mask = 1 << 25      // STANAG 4607 field D32.9
	TargetClass         Mask = 1 << 24      // STANAG 4607 field D32.10
	TargetClassPercent  Mask = 1 << 23      // STANAG 4607 field D32.11
	TargetUncertainty   Mask = 0b1111 << 19 // STANAG 4607 fields D32.12 to D32.15
	TargetTruthTag      Mask = 0b11 << 17   // STANAG 4607 fields D32.16 and D32.17
	TargetCrossSection  Mask = 1 << 16      // STANAG 4607 field D32.18
	firstOfDwell             = 63
	firstOfTarget            = 33
)

// Has reports whether all the given fields are present.
func (m Mask) Has(fields Mask) bool { return m&fields == fields }

// A Dwell is the result of one radar observation of an area, with its target reports (STANAG 4607 fields D2 to D31).
type Dwell struct {
	Mask           Mask
	Revisit, Index uint16
	Last           uint8  // 1 if this dwell completes a revisit: one scan of the radar's whole area
	TimeMs         uint32 // the middle of the observation, in ms since midnight of the date in Mission
	Lat            SA32   // the sensor's position
	Lon            BA32
	AltitudeCm     int32 // above the ellipsoid
	// LatScale and LonScale are the units of a target's DeltaLat and DeltaLon.
	LatScale SA32
	LonScale BA32
	// Standard deviations of the sensor's position: along track, across track and in altitude.
	AlongCm, CrossCm uint32
	AltitudeSigmaCm  uint16
	Track            BA16
	SpeedMmS         uint32
	VerticalDmS      int8
	TrackSigmaDeg    uint8
	SpeedSigmaMmS    uint16
	VerticalSigmaCmS uint16
	Heading          BA16 // the platform's heading
	Pitch, Roll      SA16
	// The observed area: its centre, and half its extent in range (in units of 1/128 km) and in angle.
	CentreLat               SA32
	CentreLon               BA32
	RangeHalf               uint16
	AngleHalf               BA16
	SensorHeading           BA16 // relative to the platform
	SensorPitch, SensorRoll SA16
	MDVDmS                  uint8 // minimum detectable velocity, dm/s
	Targets                 []Target
}

// A Target is a report of one moving target (STANAG 4607 fields D32.1 to D32.18).
type Target struct {
	Index uint16
	// A target's position is either absolute (Lat and Lon) or an offset from the centre of the observed area (DeltaLat
	// and DeltaLon). Dwell.Mask states which pair is present.
	Lat                SA32
	Lon                BA32
	DeltaLat, DeltaLon int16
	HeightM            int16 // above the ellipsoid
	// VelocityCmS is the radial velocity, positive away from the sensor. A Doppler radar measures it only modulo
	// WrapCmS, so the true velocity may differ by a multiple of WrapCmS.
	VelocityCmS  int16
	WrapCmS      uint16
	SNRdB        int8
	Class        uint8 // values from 128 mark simulated targets
	ClassPercent uint8
	// Standard deviations: slant range in cm, cross range in dm, height in m, radial velocity in cm/s.
	SlantCm       uint16
	CrossDm       uint16
	HeightSigmaM  uint8
	VelocitySigma uint16
	// TruthApplication and TruthEntity identify the simulated object behind the report, if any.
	TruthApplication uint8
	TruthEntity      uint32
	CrossSection     int8 // radar cross section in units of 0.5 dBsm
}

// Type returns the segment type number.
func (*Dwell) Type() uint8 { return 2 }

// masked reads or writes each of the given fields whose bit is set in m. `first` is the number of the bit for
// fields[0], and each later field has the next lower bit.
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
		return malformed("a dwell's existence mask %016x leaves out fields that every dwell has (D2 to D9, D24 to D27)",
			uint64(d.Mask))
	case d.Mask&0xffff != 0:
		return malformed("a dwell's existence mask %016x has bits for fields that no edition has", uint64(d.Mask))
	case len(d.Targets) > 0xffff:
		return malformed("a dwell of %d targets, at most 65535", len(d.Targets))
	}
	w.masked(d.Mask, firstOfDwell, &d.Revisit, &d.Index, &d.Last, &count, &d.TimeMs, &d.Lat, &d.Lon, &d.AltitudeCm,
		&d.LatScale, &d.LonScale,
		&d.AlongCm, &d.CrossCm, &d.AltitudeSigmaCm, &d.Track, &d.SpeedMmS, &d.VerticalDmS, &d.TrackSigmaDeg,
		&d.SpeedSigmaMmS,
		&d.VerticalSigmaCmS, &d.Heading, &d.Pitch, &d.Roll, &d.CentreLat, &d.CentreLon, &d.RangeHalf, &d.AngleHalf,
		&d.SensorHeading, &d.SensorPitch, &d.SensorRoll, &d.MDVDmS)
	if count == 0 {
		return nil // there are no targets, so it does not matter which target fields the mask lists
	}
	if at, off := d.Mask.Has(TargetPlace), d.Mask.Has(TargetDelta|ScaleFactors); at == off {
		return malformed("a dwell's targets have no place, or two (existence mask %016x)", uint64(d.Mask))
	}
	if !w.write {
		// Each target report takes at least 4 bytes, for its position. Before allocating, check that the remaining
		// bytes can hold that many reports.
		if int(count) > len(w.b)/4 {
			return malformed("a dwell of %d targets in %d bytes", count, len(w.b))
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

// Place returns the position of a target of d, in 1e-7 degree.
func (d *Dwell) Place(t *Target) (latE7, lonE7 int64) {
	if d.Mask.Has(TargetPlace) {
		return t.Lat.E7(), t.Lon.E7()
	}
	// Add the scaled deltas to the centre in the format's integer angles, in which 2^32 is a full turn of longitude.
	// Longitudes then wrap around by integer overflow.
	lat := int64(d.CentreLat) + int64(t.DeltaLat)*int64(d.LatScale)
	lon := uint32(d.CentreLon) + uint32(int32(t.DeltaLon))*uint32(d.LonScale)
	return shift32(min(max(lat, -1<<31), 1<<31) * 180e7), BA32(lon).E7()
}
