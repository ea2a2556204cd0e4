package asterix

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"truceline/sensorio/internal/belief"
	"truceline/treaty"
)

// plot reads category 048: range and azimuth from one radar. Its errors are the radar's, for the category has none.
func (p *report) plot() error {
	typ, ok := p.Get("020/TYP")
	if !ok {
		return errors.New("/020 is missing: it may be a simulation")
	}
	p.pretends(p.flag("020/SIM"), treaty.ModeSimulated)
	p.pretends(p.flag("020/TST", "020/RAB"), treaty.ModeTest) // RAB is a transponder on a mast, to test with
	const none, primary = 0, 1
	rho, measured := p.Get("040/RHO")
	if !measured || typ == none || p.flag("170/GHO") || !p.applyWarnings() {
		return p.pass("the radar did not detect the target in this turn, or marks it as false")
	}
	// A turn without an answer still has the code of the turns before.
	if (typ != primary || p.Has("070") || p.Has("220")) && !p.aircraft(false) {
		return p.pass(byRadio)
	}
	const atLimit = 1<<16 - 1
	if rho == atLimit || p.flag("020/ERR") {
		return errors.New("/040: the target is beyond the range that fits there: limit the radar to 256 NM")
	}
	theta, _ := p.Get("040/THETA")
	p.numbered("161/TRN")
	p.tentative("170/CNF", "170/DOU")
	p.d.AddOriginal(treaty.Original{Field: "range_bearing.range_m", Value: fmt.Sprintf("%v NM", float64(rho)/256)})
	err := p.polar(float64(rho)*1852/256, 0, float64(theta)*360/65536, 0)
	if err == nil {
		p.raise(p.d.RangeBearing)
	}
	return p.add(err)
}

// geoidSigmaM is the error of a height above the sea that is taken for one above the ellipsoid.
const geoidSigmaM = 50

// raise gives a plot the elevation of the height that a 3D radar has measured, I048/110.
func (p *report) raise(r *treaty.RangeBearing) {
	steps, measured := p.Get("110/3DH")
	slant := float64(r.RangeMm) / 1000
	if !measured || slant <= 0 {
		return
	}
	const earthDiameter = 12_742_000
	above := float64(steps)*25*0.3048 - float64(p.s.Pose.Position.HAEmm)/1000 - slant*slant/earthDiameter
	r.Elevation = &treaty.Angle{
		Urad:      int64(math.Round(1e6 * math.Asin(min(max(above/slant, -1), 1)))),
		SigmaUrad: int64(math.Ceil(math.Hypot(float64(r.Azimuth.SigmaUrad), 1e6*min(1, geoidSigmaM/slant)))),
	}
	p.d.AddOriginal(treaty.Original{
		Field: "range_bearing.elevation_deg", Value: fmt.Sprintf("%d ft", steps*25), Datum: "mean sea level",
	})
}

const onSurface = "the target is on the surface"

const byRadio = "the target identifies itself by radio: set aircraft to accept such targets"

// aircraft reports whether a target that tells who it is shall be reported.
func (p *report) aircraft(unmanned bool) bool {
	if p.d.Class = treaty.ClassAircraft; unmanned {
		p.d.Class = treaty.ClassUAV
	}
	return p.s.Aircraft
}

// polar is a range in metres and an azimuth in degrees, each with its error; 0: the sensor's own.
func (p *report) polar(r, rSigma, deg, sigma float64) error {
	az, err := p.azimuth(deg, sigma)
	if err != nil {
		return err
	}
	p.north("range_bearing.azimuth_deg", deg, "")
	if rSigma == 0 {
		rSigma = p.s.RangeSigmaM
	}
	if rSigma == 0 {
		return errors.New(": the range has no error: configure range_sigma_m")
	}
	p.d.RangeBearing = &treaty.RangeBearing{
		Azimuth: az, RangeMm: int64(math.Round((r - p.s.RangeBiasM) * 1000)),
		SigmaRangeMm: int64(math.Ceil(rSigma * 1000)),
	}
	return nil
}

// incs reads category 015: a place with its covariance, or range and azimuth, or an azimuth alone.
func (p *report) incs() error {
	const end = 5
	if typ, ok := p.Get("000/MT"); !ok || typ == end || p.flag("170/CSTP") {
		if !ok {
			return errors.New("/000 is missing: it says what kind of report this is")
		}
		return p.pass("its track has ended, or is extrapolated")
	}
	taxonomy, ok := p.Get("020/TTAX")
	if !ok {
		return errors.New("/020 is missing: it may be a simulation")
	}
	const actual, simulated = 0, 3 // 1 and 2 are what a system looks at to test itself
	p.pretends(taxonomy == simulated, treaty.ModeSimulated)
	p.pretends(taxonomy != actual && taxonomy != simulated, treaty.ModeTest)
	p.classify()
	p.tentative("170/CNF")
	p.numbered("161")

	metres := func(name string, unit float64) float64 { n, _ := p.Get(name); return float64(n) * unit }
	at, placed := p.position("600/P84/LATITUDE", "600/P84/LONGITUDE", 31)
	az, turned := p.Get("627/AZ")
	if placed && (p.Has("600/HPP") || p.s.PlaceSigmaM > 0 || !turned) {
		gh, _ := p.Get("601/GH")
		at.HAEmm = gh * 10
		correlation := metres("600/HPP/COSDHPXY", 1./128)
		if correlation == -1 {
			return errors.New("/600/HPP: a correlation of -1 is invalid: the place would be a line")
		}
		return p.add(p.place(at, metres("600/HPP/SDHPX", 0.25), metres("600/HPP/SDHPY", 0.25), correlation))
	}
	if mono, _ := p.Get("020/MOMU"); !turned || mono != 0 {
		return errors.New(": neither a place (600) nor an azimuth (627) from one place: let the sensor send I015/600")
	}
	deg, sigma := float64(az)*360/65536, metres("627/SDAZ", 45./65536)
	var elevation *treaty.Angle
	if el, ok := p.Get("628/EL"); ok {
		a, err := p.angle(float64(el)*180/65536, metres("628/SDEL", 45./65536))
		if err != nil {
			return fmt.Errorf("/628%w", err)
		}
		elevation = &a
	}
	if r, ok := p.Get("625/R"); ok {
		if p.s.RangeBiasM != 0 {
			p.d.AddOriginal(treaty.Original{
				Field: "range_bearing.range_m", Value: fmt.Sprintf("%v m", float64(r)/10),
				Datum: "not calibrated",
			})
		}
		err := p.polar(float64(r)/10, metres("625/SDR", 0.1), deg, sigma)
		if err == nil {
			p.d.RangeBearing.Elevation = elevation
		}
		return p.add(err)
	}
	p.north("bearing.azimuth_deg", deg, "")
	a, err := p.azimuth(deg, sigma)
	p.d.Bearing = &treaty.Bearing{Azimuth: a, Elevation: elevation}
	return p.add(err)
}

// classify weighs the classes of I015/300, whose probabilities are per cent. If the configuration has no classes,
// the sensor's own class stays.
func (p *report) classify() {
	item, ok := p.find("300")
	if !ok {
		return
	}
	var candidates []belief.Candidate
	for v := item.values(nil); len(v) > 1; v = v[2:] { // CLS and PRB
		c, ok := p.s.Classes[v[0].Number]
		if !ok {
			p.unused = append(p.unused, fmt.Sprintf("I015/300 class %d (add it to classes)", v[0].Number))
		}
		candidates = append(candidates, belief.Candidate{
			Class: cmp.Or(c, treaty.ClassUndetermined), P: min(1, float64(v[1].Number)/100),
		})
	}
	if len(p.s.Classes) > 0 {
		belief.Classify(&p.d, candidates...)
	}
}

// tentative lowers the confidence of a track that its sensor has not confirmed yet.
func (p *report) tentative(flags ...string) {
	if p.flag(flags...) {
		p.d.Confidence = min(p.d.Confidence, belief.Doubtful)
	}
}

// track reads category 062: where a centre has a target, by all its sensors.
func (p *report) track() error {
	if !p.Has("080") {
		return errors.New("/080 is missing: it may be a simulation")
	}
	p.pretends(p.flag("080/SIM", "340/TYP/SIM"), treaty.ModeSimulated)
	p.pretends(p.flag("340/TYP/TST", "340/TYP/RAB"), treaty.ModeTest)
	at, ok := p.position("105/LAT", "105/LON", 25)
	// coasting: where it should be by now; or the centre doubts the track itself
	if !ok || p.flag("080/CST", "080/PFT") {
		return p.pass("the track has no place, is extrapolated, or is doubted by its centre")
	}
	const uav = 13
	emitter, _ := p.Get("380/EMC")
	broadcast := p.broadcastOnly()
	cooperative := broadcast || p.hasTransponder()
	switch {
	case p.flag("080/FPLT"):
		return p.pass("the track is computed from a flight plan")
	case p.flag("080/SFC", "380/SAB/GBS") || surfaceEmitter(emitter):
		return p.pass(onSurface)
	case cooperative && !p.aircraft(emitter == uav):
		return p.pass(byRadio)
	case broadcast:
		p.d.SetSelfReported()
	}
	const fromCoverage, fromSpeed, byDefault = 4, 5, 6
	if p.Has("130") && p.is("080/SRC", fromCoverage, fromSpeed, byDefault) {
		p.unused = append(p.unused, "I062/130 where the tracker assumes the height")
	} else {
		at.HAEmm = p.feet("130")
	}
	p.numbered("040")
	p.tentative("080/CNF")

	// X is east and Y north. The covariance comes as the root of its size, with its sign.
	x, _ := p.Get("500/APC/X")
	y, _ := p.Get("500/APC/Y")
	if x > 0 && y > 0 {
		c, _ := p.Get("500/COV")
		return p.add(p.place(at, float64(x)/2, float64(y)/2, float64(c)*math.Abs(float64(c))/float64(x*y)))
	}
	const metres = 180. / (1 << 25) * 60 * 1852 // of a degree of latitude
	lat, _ := p.Get("500/APW/LAT")
	lon, _ := p.Get("500/APW/LON")
	return p.add(p.place(at, float64(lon)*metres*math.Cos(float64(at.LatE7)/1e7*math.Pi/180), float64(lat)*metres, 0))
}

// accuracies are the 95 % radius of a position by its accuracy category, NACp 1 to 11, metres (ED-102A, table 2-71).
var accuracies = [...]float64{1: 18520, 7408, 3704, 1852, 926, 555.6, 185.2, 92.6, 30, 10, 3}

// adsbTime is the best of category 021's times: of the position, of its reception, or of the report.
func adsbTime(r *Record) string {
	for _, item := range []string{"071", "073"} {
		if r.Has(item) {
			return item
		}
	}
	return "077"
}

// adsb reads category 021: where aircraft say that they are. Nobody has measured it.
func (p *report) adsb() error {
	if !p.Has("040") {
		return errors.New("/040 is missing: it may be a simulation")
	}
	p.pretends(p.flag("040/SIM"), treaty.ModeSimulated)
	p.pretends(p.flag("040/TST", "040/RAB"), treaty.ModeTest)
	at, ok := p.position("131/LAT", "131/LON", 30)
	if !ok {
		at, ok = p.position("130/LAT", "130/LON", 23)
	}
	const uav = 13
	emitter, _ := p.Get("020")
	if !p.aircraft(emitter == uav) {
		return p.pass(byRadio)
	}
	if !ok || p.failedValidation() {
		return p.pass("the aircraft has no place, or is suspected by its station")
	}
	const vehicleAddress = 2
	if p.flag("040/GBS") || p.is("040/ATP", vehicleAddress) || surfaceEmitter(emitter) {
		return p.pass(onSurface)
	}
	at.HAEmm = p.feet("140")
	sigma := 0.0
	if n, _ := p.Get("090/NACP"); n > 0 && int(n) < len(accuracies) {
		sigma = accuracies[n] / math.Sqrt(-2*math.Log(0.05))
		p.within(accuracies[n], "CE 95 %")
	}
	p.numbered("161/TRNUM")
	p.d.SetSelfReported()
	return p.add(p.place(at, sigma, sigma, 0))
}

// drone reads category 129: where an unmanned aircraft says that it is. It has no word for a simulation.
func (p *report) drone() error {
	at, ok := p.position("080/LAT", "080/LON", 30)
	if !ok {
		return errors.New("/080 is missing: without it the report has no place")
	}
	if !p.aircraft(true) {
		return p.pass(byRadio)
	}
	half, _ := p.Get("110")
	sigma := float64(half) / math.Sqrt(2*math.Ln2)
	p.within(float64(half), "CE 50 %")
	p.d.SetSelfReported()
	return p.add(p.place(at, sigma, sigma, 0))
}

// finder reads category 205: a direction that somebody sends from, or the place where directions cross.
func (p *report) finder() error {
	const position, bearing, conflict, end, sensor = 1, 2, 3, 4, 5
	typ, ok := p.Get("000")
	at, placed := p.position("050/LAT", "050/LON", 25)
	p.numbered("160")
	switch {
	case !ok || typ > sensor || typ < position:
		return errors.New("/000: it must be 1 to 5: it says what kind of report this is")
	case typ == end:
		return p.pass("its track has ended")
	case typ == bearing || typ == sensor:
		return p.add(p.direction(at, placed))
	case !placed:
		return errors.New("/050 is missing: without it a position report has no place")
	}
	// The sender is expected within a radius, and nobody says how surely. It is taken for one sigma: rather too much
	// than too little.
	const unsure = "radius, of no stated probability"
	radius, _ := p.Get("110")
	p.within(float64(radius)*100, unsure)
	err := p.add(p.place(at, float64(radius)*100, float64(radius)*100, 0))
	if second, ok := p.position("130/LAT", "130/LON", 25); ok && typ == conflict && err == nil {
		radius, _ = p.Get("150")
		p.d.NativeID, p.d.Originals = "", nil
		p.within(float64(radius)*100, unsure)
		return p.add(p.place(second, float64(radius)*100, float64(radius)*100, 0))
	}
	return err
}

// direction is a bearing from the place in the report, or else from the sensor's own.
func (p *report) direction(from treaty.Position, placed bool) error {
	if placed {
		from.HAEmm = p.d.Pose.Position.HAEmm
		p.d.Pose.Position = from
	}
	n, ok := p.Get("070")
	deg, datum := float64(n)/100, ""
	if !ok {
		if n, ok = p.Get("080"); !ok {
			return errors.New("/070 is missing, and so is 080: a bearing report has a bearing")
		}
		// From the north of the system's plane, which is true north at the configured place alone: meridians draw
		// together.
		here, centre := p.d.Pose.Position, p.s.Pose.Position
		datum = "north of the system's plane"
		deg = float64(n)/100 + float64(here.LonE7-centre.LonE7)/1e7*math.Sin(float64(here.LatE7)/1e7*math.Pi/180)
	}
	p.north("bearing.azimuth_deg", float64(n)/100, datum)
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
