package asterix

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// plot interprets a record of category 048: range and azimuth from one radar. The category has no error estimates for
// them, so the sensor's configured defaults apply.
func (p *report) plot() error {
	typ, ok := p.Get("020/TYP")
	if !ok {
		return errors.New("/020 is missing: without it the report may be a simulation")
	}
	p.downgradeModeIf(p.anySet("020/SIM"), treaty.ModeSimulated)
	p.downgradeModeIf(p.anySet("020/TST", "020/RAB"), treaty.ModeTest) // RAB marks a fixed test transponder
	const none, primary = 0, 1
	switch {
	case typ == none:
		return p.skip("the radar did not detect the target in this turn")
	case p.anySet("170/GHO") || !p.applyWarnings():
		return p.skip("the radar did not detect a real target: it marks the echo as false")
	case !p.Has("040") && !p.Has("042"):
		return p.skip("the plot has no place: let the radar send I048/040 or I048/042")
	}
	// Even if no transponder replied in this antenna turn, the report still carries the transponder's code (item 070)
	// and address (item 220) from earlier turns. So check those items too.
	if (typ != primary || p.Has("070") || p.Has("220")) && !p.acceptCooperative(false) {
		return p.skip(cooperativeTarget)
	}
	rho, polar := p.Get("040/RHO")
	const atLimit = 1<<16 - 1
	if rho == atLimit || p.anySet("020/ERR") {
		return errors.New("/040: the target is beyond the range that fits there: limit the radar to 256 NM")
	}
	theta, _ := p.Get("040/THETA")
	p.setTrackNumber("161/TRN")
	p.capConfidenceIf("170/CNF", "170/DOU")
	if !polar {
		return p.add(p.setCartesianPlot())
	}
	p.d.AddOriginal(treaty.Original{Field: "range_bearing.range_m", Value: fmt.Sprintf("%v NM", float64(rho)/256)})
	err := p.setRangeBearing(float64(rho)*1852/256, 0, float64(theta)*360/65536, 0)
	if err == nil {
		p.setElevation(p.d.RangeBearing)
	}
	return p.add(err)
}

// geoidSigmaM is the error from treating a height above sea level as a height above the ellipsoid.
const geoidSigmaM = 50

// setElevation derives the target's elevation angle from the height that a 3D radar has measured (item 110 of category
// 048).
func (p *report) setElevation(r *treaty.RangeBearing) {
	steps, measured := p.Get("110/3DH")
	slant := float64(r.RangeMm) / 1000
	if !measured || slant <= 0 {
		return
	}
	const earthDiameter = 12_742_000
	above := float64(steps)*25*0.3048 - float64(p.sensor.Pose.Position.HAEmm)/1000 - slant*slant/earthDiameter
	r.Elevation = &treaty.Angle{
		Urad:      int64(math.Round(1e6 * math.Asin(min(max(above/slant, -1), 1)))),
		SigmaUrad: int64(math.Ceil(math.Hypot(float64(r.Azimuth.SigmaUrad), 1e6*min(1, geoidSigmaM/slant)))),
	}
	p.d.AddOriginal(treaty.Original{
		Field: "range_bearing.elevation_deg", Value: fmt.Sprintf("%d ft", steps*25), Datum: "mean sea level",
	})
}

const onSurface = "the target is on the surface"

const cooperativeTarget = "the target identifies itself by radio: set aircraft to accept such targets"

// acceptCooperative classifies a self-identifying target as aircraft or UAV, and reports whether the configuration
// accepts such targets.
func (p *report) acceptCooperative(unmanned bool) bool {
	if p.d.Class = treaty.ClassAircraft; unmanned {
		p.d.Class = treaty.ClassUAV
	}
	return p.sensor.Aircraft
}

// setRangeBearing sets the detection's range, in metres, and azimuth, in degrees. A sigma of 0 selects the sensor's
// default.
func (p *report) setRangeBearing(r, rSigma, deg, sigma float64) error {
	az, err := p.azimuth(deg, sigma)
	if err != nil {
		return err
	}
	p.addAzimuthOriginal("range_bearing.azimuth_deg", deg, "")
	if rSigma == 0 {
		rSigma = p.sensor.RangeSigmaM
	}
	if rSigma == 0 {
		return errors.New(": the range has no error estimate: configure range_sigma_m")
	}
	p.d.RangeBearing = &treaty.RangeBearing{
		Azimuth: az, RangeMm: int64(math.Round((r - p.sensor.RangeBiasM) * 1000)),
		SigmaRangeMm: int64(math.Ceil(rSigma * 1000)),
	}
	return nil
}

// incs interprets a report of an independent non-cooperative sensor (INCS, category 015), such as a radar or a camera.
// The report holds a position with its covariance, a range and azimuth, or an azimuth alone.
func (p *report) incs() error {
	const end = 5
	if typ, ok := p.Get("000/MT"); !ok || typ == end || p.anySet("170/CSTP") {
		if !ok {
			return errors.New("/000 is missing: the report type is unknown")
		}
		return p.skip("its track has ended, or is extrapolated")
	}
	taxonomy, ok := p.Get("020/TTAX")
	if !ok {
		return errors.New("/020 is missing: without it the report may be a simulation")
	}
	const actual, simulated = 0, 3 // the values 1 and 2 are a system's own test targets
	p.downgradeModeIf(taxonomy == simulated, treaty.ModeSimulated)
	p.downgradeModeIf(taxonomy != actual && taxonomy != simulated, treaty.ModeTest)
	p.classify()
	p.capConfidenceIf("170/CNF")
	p.setTrackNumber("161")

	scaled := func(name string, unit float64) float64 { n, _ := p.Get(name); return float64(n) * unit }
	at, placed := p.position("600/P84/LATITUDE", "600/P84/LONGITUDE", 31)
	az, hasAzimuth := p.Get("627/AZ")
	if placed && (p.Has("600/HPP") || p.sensor.PlaceSigmaM > 0 || !hasAzimuth) {
		gh, _ := p.Get("601/GH")
		at.HAEmm = gh * 10
		correlation := scaled("600/HPP/COSDHPXY", 1./128)
		if correlation == -1 {
			return errors.New("/600/HPP: a correlation of -1 is invalid: the place would be a line")
		}
		return p.add(p.setLocation(at, scaled("600/HPP/SDHPX", 0.25), scaled("600/HPP/SDHPY", 0.25), correlation))
	}
	if mono, _ := p.Get("020/MOMU"); !hasAzimuth || mono != 0 {
		return errors.New(": neither a place (600) nor an azimuth (627) from one place: let the sensor send I015/600")
	}
	deg, sigma := float64(az)*360/65536, scaled("627/SDAZ", 45./65536)
	var elevation *treaty.Angle
	if el, ok := p.Get("628/EL"); ok {
		a, err := p.angle(float64(el)*180/65536, scaled("628/SDEL", 45./65536))
		if err != nil {
			return fmt.Errorf("/628%w", err)
		}
		elevation = &a
	}
	if r, ok := p.Get("625/R"); ok {
		if p.sensor.RangeBiasM != 0 {
			p.d.AddOriginal(treaty.Original{
				Field: "range_bearing.range_m", Value: fmt.Sprintf("%v m", float64(r)/10),
				Datum: "not calibrated",
			})
		}
		err := p.setRangeBearing(float64(r)/10, scaled("625/SDR", 0.1), deg, sigma)
		if err == nil {
			p.d.RangeBearing.Elevation = elevation
		}
		return p.add(err)
	}
	p.addAzimuthOriginal("bearing.azimuth_deg", deg, "")
	a, err := p.azimuth(deg, sigma)
	p.d.Bearing = &treaty.Bearing{Azimuth: a, Elevation: elevation}
	return p.add(err)
}

// classify sets the detection's class from the sensor's class numbers and their percentages (item 300 of category 015).
// If the configuration maps no class numbers, the sensor's default class remains.
func (p *report) classify() {
	item, ok := p.find("300")
	if !ok {
		return
	}
	var candidates []confidence.Candidate
	for v := item.values(nil); len(v) > 1; v = v[2:] { // each pair is a class number and its probability in percent
		c, ok := p.sensor.Classes[v[0].Number]
		if !ok {
			p.unused = append(p.unused, fmt.Sprintf("I015/300 class %d (add it to classes)", v[0].Number))
		}
		candidates = append(candidates, confidence.Candidate{
			Class: cmp.Or(c, treaty.ClassUndetermined), P: min(1, float64(v[1].Number)/100),
		})
	}
	if len(p.sensor.Classes) > 0 {
		confidence.Classify(&p.d, candidates...)
		p.classified = len(candidates) > 0
	}
}

// capConfidenceIf lowers the detection's confidence if any of the flags, which mark an unconfirmed track, is set.
func (p *report) capConfidenceIf(flags ...string) {
	if p.anySet(flags...) {
		p.d.Confidence = min(p.d.Confidence, confidence.Doubtful)
	}
}

// track interprets a record of category 062: a target's position, fused from several sensors.
func (p *report) track() error {
	if !p.Has("080") {
		return errors.New("/080 is missing: without it the report may be a simulation")
	}
	p.downgradeModeIf(p.anySet("080/SIM", "340/TYP/SIM"), treaty.ModeSimulated)
	p.downgradeModeIf(p.anySet("340/TYP/TST", "340/TYP/RAB"), treaty.ModeTest)
	at, geodetic := p.position("105/LAT", "105/LON", 25)
	switch {
	case p.anySet("080/CST"):
		return p.skip("the track is extrapolated")
	case p.anySet("080/PFT"):
		return p.skip("the track is doubted by its centre")
	case !geodetic && !p.Has("100"):
		return p.skip("the track has no place: let the tracker send I062/105 or I062/100")
	case !geodetic:
		var near bool
		if at, near = p.cartesianTrack(); !near {
			return errors.New("/100: the track is over 1,000 km from the sensor: let the tracker send I062/105")
		}
	}
	const uav = 13
	emitter, _ := p.Get("380/EMC")
	broadcast := p.broadcastOnly()
	cooperative := broadcast || p.hasTransponder()
	switch {
	case p.anySet("080/FPLT"):
		return p.skip("the track is computed from a flight plan")
	case p.anySet("080/SFC", "380/SAB/GBS") || surfaceEmitter(emitter):
		return p.skip(onSurface)
	case cooperative && !p.acceptCooperative(emitter == uav):
		return p.skip(cooperativeTarget)
	case broadcast:
		p.d.SetSelfReported()
	}
	const fromCoverage, fromSpeed, byDefault = 4, 5, 6
	if p.Has("130") && p.is("080/SRC", fromCoverage, fromSpeed, byDefault) {
		p.unused = append(p.unused, "I062/130 where the tracker assumes the height")
	} else {
		at.HAEmm = p.heightMm("130")
	}
	p.setTrackNumber("040")
	p.capConfidenceIf("080/CNF")

	// X is east and Y is north. COV is the square root of the covariance's magnitude, with the covariance's sign.
	x, _ := p.Get("500/APC/X")
	y, _ := p.Get("500/APC/Y")
	if x > 0 && y > 0 && !geodetic && p.sensor.NorthDeg != 0 { // the axes are turned, so use a circle
		return p.add(p.setLocation(at, float64(max(x, y))/2, float64(max(x, y))/2, 0))
	}
	if x > 0 && y > 0 {
		c, _ := p.Get("500/COV")
		return p.add(p.setLocation(at, float64(x)/2, float64(y)/2, float64(c)*math.Abs(float64(c))/float64(x*y)))
	}
	const metres = 180. / (1 << 25) * 60 * 1852 // metres per unit of the latitude's error in subfield APW
	lat, _ := p.Get("500/APW/LAT")
	lon, _ := p.Get("500/APW/LON")
	return p.add(p.setLocation(at, float64(lon)*metres*math.Cos(float64(at.LatE7)/1e7*math.Pi/180),
		float64(lat)*metres, 0))
}

// nacpRadiiM maps the position accuracy categories of ADS-B (NACp), 1 to 11, to the 95 % error radius in metres
// (standard ED-102A, table 2-71).
var nacpRadiiM = [...]float64{1: 18520, 7408, 3704, 1852, 926, 555.6, 185.2, 92.6, 30, 10, 3}

// adsbTime returns the name of the best item for the time in an ADS-B report (category 021). It prefers the time at
// which the position was valid, then the time at which it was received, and last the time at which the report was sent.
func adsbTime(r *Record) string {
	for _, item := range []string{"071", "073"} {
		if r.Has(item) {
			return item
		}
	}
	return "077"
}

// adsb interprets a record of category 021: a position that an aircraft reports itself and no sensor has measured.
func (p *report) adsb() error {
	if !p.Has("040") {
		return errors.New("/040 is missing: without it the report may be a simulation")
	}
	p.downgradeModeIf(p.anySet("040/SIM"), treaty.ModeSimulated)
	p.downgradeModeIf(p.anySet("040/TST", "040/RAB"), treaty.ModeTest)
	at, ok := p.position("131/LAT", "131/LON", 30)
	if !ok {
		at, ok = p.position("130/LAT", "130/LON", 23)
	}
	const uav = 13
	emitter, _ := p.Get("020")
	if !p.acceptCooperative(emitter == uav) {
		return p.skip(cooperativeTarget)
	}
	if !ok {
		return p.skip("the aircraft has no place: let the station send I021/130 or I021/131")
	}
	if p.failedValidation() {
		return p.skip("the aircraft is suspected by its station")
	}
	const vehicleAddress = 2
	if p.anySet("040/GBS") || p.is("040/ATP", vehicleAddress) || surfaceEmitter(emitter) {
		return p.skip(onSurface)
	}
	at.HAEmm = p.heightMm("140")
	sigma := 0.0
	if n, _ := p.Get("090/NACP"); n > 0 && int(n) < len(nacpRadiiM) {
		sigma = nacpRadiiM[n] / math.Sqrt(-2*math.Log(0.05))
		p.addRadiusOriginal(nacpRadiiM[n], "CE 95 %")
	}
	p.setTrackNumber("161/TRNUM")
	p.d.SetSelfReported()
	return p.add(p.setLocation(at, sigma, sigma, 0))
}

// drone interprets a record of category 129: a position that an unmanned aircraft reports itself. The category has no
// simulation flag.
func (p *report) drone() error {
	at, ok := p.position("080/LAT", "080/LON", 30)
	if !ok {
		return errors.New("/080 is missing: without it the report has no place")
	}
	if !p.acceptCooperative(true) {
		return p.skip(cooperativeTarget)
	}
	ce50M, _ := p.Get("110")
	sigma := float64(ce50M) / math.Sqrt(2*math.Ln2)
	p.addRadiusOriginal(float64(ce50M), "CE 50 %")
	p.d.SetSelfReported()
	return p.add(p.setLocation(at, sigma, sigma, 0))
}

// directionFinder interprets a record of category 205: the bearing of a radio transmitter, or its position from crossed
// bearings.
func (p *report) directionFinder() error {
	const position, bearing, conflict, end, sensor = 1, 2, 3, 4, 5
	typ, ok := p.Get("000")
	at, placed := p.position("050/LAT", "050/LON", 25)
	p.setTrackNumber("160")
	switch {
	case !ok || typ > sensor || typ < position:
		return errors.New("/000: the report type must be 1 to 5")
	case typ == end:
		return p.skip("its track has ended")
	case typ == bearing || typ == sensor:
		return p.add(p.setBearing(at, placed))
	case !placed:
		return errors.New("/050 is missing: without it a position report has no place")
	}
	// The specification gives no probability for the uncertainty radius. Treating it as one sigma errs towards a larger
	// error.
	const unsure = "radius, of no stated probability"
	radius, _ := p.Get("110")
	p.addRadiusOriginal(float64(radius)*100, unsure)
	err := p.add(p.setLocation(at, float64(radius)*100, float64(radius)*100, 0))
	if second, ok := p.position("130/LAT", "130/LON", 25); ok && typ == conflict && err == nil {
		radius, _ = p.Get("150")
		p.d.NativeID, p.d.Originals = "", nil
		p.addRadiusOriginal(float64(radius)*100, unsure)
		return p.add(p.setLocation(second, float64(radius)*100, float64(radius)*100, 0))
	}
	return err
}

// setBearing sets the detection's bearing. If `placed` is true, the bearing was taken at the position `from`. Otherwise
// it was taken at the sensor's configured position.
func (p *report) setBearing(from treaty.Position, placed bool) error {
	if placed {
		from.HAEmm = p.d.Pose.Position.HAEmm
		p.d.Pose.Position = from
	}
	n, ok := p.Get("070")
	deg, datum := float64(n)/100, ""
	if !ok {
		if n, ok = p.Get("080"); !ok {
			return errors.New("/070 is missing, and so is 080: a bearing report needs one of them")
		}
		// The bearing in item 080 is measured from the north of the sending system's flat map. Map north equals true
		// north only at the map's centre, the configured position. So add the angle between the meridians at that
		// centre and at the place where the bearing was taken.
		here, centre := p.d.Pose.Position, p.sensor.Pose.Position
		datum = "north of the system's plane"
		deg = float64(n)/100 + float64(here.LonE7-centre.LonE7)/1e7*math.Sin(float64(here.LatE7)/1e7*math.Pi/180)
	}
	p.addAzimuthOriginal("bearing.azimuth_deg", float64(n)/100, datum)
	az, err := p.azimuth(deg, 0)
	if err != nil {
		return err
	}
	p.d.Bearing = &treaty.Bearing{Azimuth: az}
	if el, ok := p.Get("200"); ok {
		a, err := p.angle(float64(el)/100, 0)
		if err != nil {
			return err
		}
		p.d.Bearing.Elevation = &a
	}
	return nil
}
