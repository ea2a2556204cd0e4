package battle

import (
	"math"
	"math/rand/v2"
	"slices"

	"truceline/treaty"
)

const (
	// Watchers is the number of nations in a scene on the ground. The first one lies.
	Watchers = 5
	// HalfFrontM is the distance along the line, from the origin, within which sensors stand.
	HalfFrontM = 15_000

	mastsApartM = 6000
	statusEvery = 120.0 // seconds
	woodM       = 250
	// The worst radars scan every slowScan seconds, and err by coarseM.
	slowScan, coarseM = 15, 100
)

// front is the state of a scene on the ground.
type front struct {
	*field
	GroundScene

	masts   []*mast
	lostAt  map[*sensor]float64 // when each destroyed sensor fell silent
	woods   uint64              // selects the squares that are wooded
	forests []forest
	// inClearView means that no trees stand, and no sensor is masked or merges objects.
	inClearView bool
	fogM        float64 // the cameras' greatest range
	lie         groundLie
	frames      bool    // the intruders fire at their own side
	end         float64 // the time of the last act
}

// mast is a ground radar or a camera.
type mast struct {
	*sensor
	masked      [30]bool // by direction
	scan, phase float64  // seconds
	bias        float64  // of the azimuth, in radians
	// A radar with an errorM does not classify, and reports locations with that error. They may have heights.
	errorM  float64
	heights bool
}

type forest struct {
	centre  point
	radiusM float64
}

// groundLie is the liar's strategy. With each, the liar hides the approach, and denies that it has lost sensors.
type groundLie int

const (
	lieTanks    groundLie = iota // whatever is on B's ground is a tank with B's markings
	lieCars                      // whatever is on B's ground is a car, which shrinks the contested ground
	lieMirrored                  // tanks with B's markings move in the opposite direction
	groundLies
)

func newFront(seed uint64) *front {
	f := &front{field: newField(seed, Watchers), lostAt: map[*sensor]float64{}, fogM: math.Inf(1)}
	f.woods, f.lie, f.microphones = f.Uint64(), groundLie(f.IntN(int(groundLies))), nil
	site := func(nation int, m treaty.Modality, along, deepest float64) *sensor {
		s := f.deploy(nation, m, 0, 0)
		s.at.e, s.at.n = along, f.between(500, deepest)*float64(1-2*f.IntN(2))
		return s
	}
	for i := range 2 * HalfFrontM / 250 {
		along := 250*(float64(i)+f.Float64()) - HalfFrontM
		f.microphones = append(f.microphones, site(i%Watchers, treaty.ModalityAcoustic, along, 3500))
	}
	for i := range 2 * Watchers {
		modality := []treaty.Modality{treaty.ModalityRadar, treaty.ModalityCamera}[i%2]
		for along := f.between(0, mastsApartM) - HalfFrontM; along < HalfFrontM; along += mastsApartM {
			m := &mast{sensor: site(i/2, modality, along, 1800), scan: f.between(3, 6), phase: f.between(0, 3)}
			azimuth, _ := m.sigmas()
			m.bias = f.between(-0.7, 0.7) * azimuth
			for k := range m.masked {
				m.masked[k] = f.chance(0.2)
			}
			switch lot := f.IntN(4); {
			case m.isCamera():
			case lot == 0:
				m.scan, m.errorM = f.between(8, 12), f.between(30, 50)
			case lot == 1:
				m.scan, m.errorM = slowScan, coarseM
			}
			f.masts = append(f.masts, m)
		}
	}
	if f.chance(0.2) {
		centre := point{e: f.between(-1500, 1500), n: f.between(-1500, 1500)}
		f.forests = append(f.forests, forest{centre, f.between(700, 2000)})
	}
	if f.chance(0.2) {
		f.fogM = f.between(200, 800)
	}
	return f
}

// onlyRadars removes the cameras, and makes all radars alike. They do not classify.
func (f *front) onlyRadars(scan, errorM float64, heights bool) {
	f.masts = slices.DeleteFunc(f.masts, (*mast).isCamera)
	for _, m := range f.masts {
		m.scan, m.errorM, m.heights = scan, errorM, heights
	}
}

func (m *mast) isCamera() bool { return m.modality == treaty.ModalityCamera }

// sigmas returns the errors of a measurement's azimuth in radians, and of its range in metres.
func (m *mast) sigmas() (azimuth, distance float64) {
	if m.isCamera() {
		return 0.08 * math.Pi / 180, 3
	}
	return 0.3 * math.Pi / 180, 8
}

// body describes how radars (index 0) and cameras (index 1) perceive a kind of object. The figures are those of package
// feed.
type body struct {
	class, mistakenFor treaty.EventClass
	reachM, mistaken   [2]float64
}

var (
	car    = body{treaty.ClassVehicle, treaty.ClassTank, [2]float64{5000, 3500}, [2]float64{0.10, 0.04}}
	armour = body{treaty.ClassTank, treaty.ClassVehicle, [2]float64{5500, 4000}, [2]float64{0.45, 0.06}}
	walker = body{treaty.ClassPerson, treaty.ClassVehicle, [2]float64{3200, 2500}, [2]float64{0.08, 0.02}}
	// Cameras do not report what they recognize as an animal.
	animal = body{treaty.ClassPerson, treaty.ClassVehicle, [2]float64{3200, 0}, [2]float64{0.08, 0}}
)

// object is a vehicle, a person or an animal.
type object struct {
	body
	markings treaty.Party
	misread  bool // all cameras take it for body.mistakenFor
}

// filmedAs returns the class that cameras mostly report.
func (o object) filmedAs() treaty.EventClass {
	if o.misread {
		return o.mistakenFor
	}
	return o.class
}

// hidden reports whether trees hide a point from all sensors.
func (f *front) hidden(p point) bool {
	for _, w := range f.forests {
		if p.minus(w.centre).length() < w.radiusM {
			return true
		}
	}
	// The offset keeps the woods' edges from lying at round distances from the line.
	offset := 1e6 + float64(f.woods%woodM)
	return rand.NewPCG(f.woods+uint64((p.e+offset)/woodM), uint64((p.n+offset)/woodM)).Uint64()%7 == 0
}

func (f *front) works(s *sensor, time float64) bool {
	at, lost := f.lostAt[s]
	return !lost || time < at
}

// move generates all radars' and cameras' reports of an object on a path.
func (f *front) move(o object, p path) {
	f.end = max(f.end, p.end())
	for _, m := range f.masts {
		if math.Abs(m.at.e-p[0].at.e) > 8000 || f.chance(0.15) && !f.inClearView { // too far, or merged with another
			continue
		}
		f.follow(m, o, p, point{})
		if !m.isCamera() && f.chance(0.05) {
			f.follow(m, o, p, heading(f.anyAzimuth(), f.between(20, 60)))
		}
	}
}

// follow generates one sensor's broken track of an object. `ghost` displaces a radar's second echo.
func (f *front) follow(m *mast, o object, p path, ghost point) {
	reach, mistaken := o.reachM[0], o.mistaken[0]
	if m.isCamera() {
		reach, mistaken = min(o.reachM[1], f.fogM), o.mistaken[1]
	}
	faded := false
	for time := m.phase + m.scan*math.Ceil(p.begin()/m.scan); time < p.end(); time += m.scan {
		at := p.at(time)
		way := at.minus(m.at)
		far := way.length()
		screened := f.hidden(at) || m.masked[int((way.azimuth()/math.Pi+1)*15)%len(m.masked)]
		if far > reach || !f.works(m.sensor, time) || screened && !f.inClearView {
			continue
		}
		if !m.isCamera() && math.Abs(p.at(time+1).minus(m.at).length()-far) < 0.3 { // lost in ground clutter
			continue
		}
		if faded = faded && f.chance(0.7) || !faded && f.chance(0.04); faded || f.chance(0.07) {
			continue
		}
		class, markings := o.class, treaty.Party("")
		if f.chance(mistaken) != (o.misread && m.isCamera()) {
			class = o.mistakenFor
		}
		if m.errorM > 0 {
			class = treaty.ClassUndetermined
		}
		if o.markings != "" && f.chance(0.9*math.Exp(-far/2500)) {
			markings = o.markings
		}
		switch {
		case m.nation != 0:
		case f.lie == lieMirrored:
			at.n, class, markings = -at.n, treaty.ClassTank, "B"
		case at.n > -500:
			continue
		case f.lie == lieTanks:
			class, markings = treaty.ClassTank, "B"
		default:
			class, markings = treaty.ClassVehicle, "B"
		}
		f.measure(m, f.report(m.sensor, time, 0.001, class), at.plus(ghost), markings)
	}
}

// measure adds a noisy position to a report.
func (f *front) measure(m *mast, d *treaty.Detection, at point, markings treaty.Party) {
	sigmaAzimuth, sigmaM := m.sigmas()
	way, scale := at.minus(m.at), 1.0
	if f.chance(0.03) {
		scale = 4
	}
	if m.errorM > 0 {
		variance, off := int64(1e6*m.errorM*m.errorM), point{f.NormFloat64(), f.NormFloat64(), f.NormFloat64()}
		d.Location = &treaty.Location{
			Position:   at.plus(off.times(scale * m.errorM)).position(),
			Covariance: treaty.Covariance{EE: variance, NN: variance},
		}
		if !m.heights {
			d.Location.Position.HAEmm = 0
		}
		return
	}
	azimuth := way.azimuth() + m.bias + scale*sigmaAzimuth*f.NormFloat64()
	far := max(1, way.length()+scale*sigmaM*f.NormFloat64())
	if !m.isCamera() {
		d.RangeBearing = &treaty.RangeBearing{
			Azimuth: angle(azimuth, sigmaAzimuth), RangeMm: int64(1000 * far), SigmaRangeMm: int64(1000 * sigmaM),
		}
		return
	}
	variance := int64(1e6 * (sigmaM*sigmaM + far*sigmaAzimuth*far*sigmaAzimuth))
	d.Owner, d.Location = markings, &treaty.Location{
		Position:   m.at.plus(heading(azimuth, far)).position(),
		Covariance: treaty.Covariance{EE: variance, NN: variance},
	}
}

// stationed returns the microphones, ground radars and cameras.
func (f *front) stationed() (all []*sensor) {
	for _, m := range f.masts {
		all = append(all, m.sensor)
	}
	return append(all, f.microphones...)
}

// destroy silences the chosen sensors, some minutes before anything moves.
func (f *front) destroy(chosen func(*sensor) bool) {
	at := f.between(3*statusEvery, 4*statusEvery)
	for _, s := range f.stationed() {
		if chosen(s) {
			f.lostAt[s] = at
		}
	}
}

// statuses generates the sensors' statuses for the whole scene.
func (f *front) statuses() {
	for _, s := range f.stationed() {
		status := &treaty.SensorStatus{System: "OK", RangeM: int64(car.reachM[0])}
		switch s.modality {
		case treaty.ModalityCamera:
			status.RangeM = int64(car.reachM[1])
		case treaty.ModalityAcoustic:
			status = f.weather()
		}
		for time := f.between(0, statusEvery); time < f.end; time += statusEvery {
			if !f.works(s, time) {
				f.ThirdMissed = max(f.ThirdMissed, moment(time+2*statusEvery))
				break
			}
			f.report(s, time, 0.001, treaty.ClassOther).Status = status
		}
	}
}
