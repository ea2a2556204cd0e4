package flight

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Finder tracks flying objects under one accord. It is immutable.
type Finder struct {
	accord *treaty.Accord
	atlas  *ground.Atlas
}

// New returns a Finder for an accord and its map.
func New(a *treaty.Accord, atlas *ground.Atlas) *Finder { return &Finder{a, atlas} }

// Picture is the air picture: the tracks and passages found in the evidence of one period. It is immutable and safe for
// concurrent use.
type Picture struct {
	*Finder
	// Passages are the passages that count as events, sorted by time.
	Passages []*Passage
	// Dropped lists the plots that were ignored because a sensor had too many tracks, or a nation too many crossings.
	Dropped []*event.Evidence

	// `tracks` holds the tracks of all nations, and supplies every excuse. Only those in `witnesses` can prove a passage
	// or a strike. The two differ in a second search (see [Picture.Only]).
	tracks, witnesses []*track
	admits            func(*event.Evidence) bool // reports whether a detection may serve as proof
	whole             *Picture                   // in a second search, the picture with all witnesses
	passageOf         map[*crossing]*Passage

	followed []*Passage        // all flights over the line, including birds and shells
	signs    []sign            // non-radar reports of drones, sorted by time
	statuses []*event.Evidence // status and outage reports of air-surveillance sensors
}

// Follow tracks the flying objects in the evidence, which must be sorted. It looks for passages only if a clause of the
// accord needs them.
func (f *Finder) Follow(ev []*event.Evidence) *Picture {
	p := &Picture{Finder: f, admits: func(*event.Evidence) bool { return true }}
	sensors, land := map[sensorKey]*sensor{}, newTiles(f.atlas)
	var all []*sensor
	for _, e := range ev {
		d := e.Detection
		if !event.Counts(f.accord, d) {
			continue
		}
		if event.WatchesAir(d) {
			p.statuses = append(p.statuses, e)
			continue
		}
		if d.Class == treaty.ClassUAV && !isRadar(d.Modality) && d.Status == nil && d.Gap == nil {
			p.signs = append(p.signs, sign{e, surface(d.Pose.Position)})
		}
		if !event.Airborne(d) || event.SelfReported(d) {
			continue
		}
		k := sensorKey{e.Nation, d.Sensor}
		if sensors[k] == nil {
			sensors[k] = &sensor{nation: e.Nation, modality: d.Modality}
			all = append(all, sensors[k])
		}
		sensors[k].reports = append(sensors[k].reports, e)
	}
	slices.SortStableFunc(all, func(a, b *sensor) int { return cmp.Compare(a.nation, b.nation) })
	for _, s := range all {
		s.readAll()
		tracks, dropped := s.follow(land)
		p.tracks, p.Dropped = append(p.tracks, tracks...), append(p.Dropped, dropped...)
	}
	p.witnesses = p.tracks
	p.findPassages()
	return p
}

// Only returns the picture in which only the detections that `admits` accepts can prove a passage or a strike. The
// other detections still show targets, birds and objects that fly on.
func (p *Picture) Only(admits func(*event.Evidence) bool) *Picture {
	part := &Picture{Finder: p.Finder, whole: p, tracks: p.tracks, admits: admits, signs: p.signs, statuses: p.statuses}
	part.witnesses = slices.DeleteFunc(slices.Clone(p.tracks), func(tr *track) bool { return !admits(tr.last().source) })
	part.findPassages()
	return part
}

// withOmitted returns the given tracks, followed by those that are no witnesses, but may show the same objects.
func (p *Picture) withOmitted(tracks []*track, w treaty.WatcherSet) []*track {
	all := slices.Clip(tracks)
	for i := 0; i < len(p.tracks) && len(p.witnesses) < len(p.tracks); i++ {
		tr := p.tracks[i]
		if !p.admits(tr.last().source) && w.Counts(tr.nation()) && slices.ContainsFunc(tracks, tr.coincides) {
			all = append(all, tr)
		}
	}
	return all
}

type sensorKey struct {
	nation treaty.Nation
	id     treaty.SensorID
}

func isRadar(m treaty.Modality) bool {
	return m == treaty.ModalityRadar || m == treaty.ModalityWeaponRadar || m == treaty.ModalityLidar
}

// watchAt returns whose evidence counts at a place, and how many of those nations may lie. If the accord names no
// watchers, the number of possible liars is derived from the number of nations present. Present are the nations that
// saw the object, which `saw` lists, and all others with a sensor in range, even if they reported nothing.
func (p *Picture) watchAt(at treaty.Position, t treaty.Time, saw []treaty.Nation) treaty.WatcherSet {
	w := p.atlas.Watches.At(at, t)
	if w.Named() {
		return w
	}
	near, here := slices.Clone(saw), surface(at)
	for _, e := range p.statuses {
		s := e.Detection.Status
		if s == nil || slices.Contains(near, e.Nation) {
			continue
		}
		reach := s.RangeM
		for _, c := range s.Sectors {
			reach = max(reach, c.RangeM)
		}
		if distance(here, surface(e.Detection.Pose.Position)) <= float64(reach) {
			near = append(near, e.Nation)
		}
	}
	w.Resilience = event.Resilience(p.accord, len(near))
	return w
}

// FliesOver reports whether at least one honest nation tracked a flying object over a place, within a few seconds of t.
// The tolerance grows with the object's height, because a radar that measures no elevation can misplace a flight by as
// much as its height.
func (p *Picture) FliesOver(at treaty.Position, t treaty.Time) bool {
	const sigma = 50 // metres
	var over []*track
	here := surface(at)
	for _, tr := range p.tracks {
		if len(tr.plots) < 3 || !tr.covers(t, overhangS) {
			continue
		}
		height, _ := medianHeight(tr.around(t, 2))
		if tr.passes(t, here, sigma+max(0, height)/sideSigmas) && tr.flies() {
			over = append(over, tr)
		}
	}
	return honest(p.watchAt(at, t, nationsOf(over, (*track).nation)), over) > 0
}

// party returns the party that holds a side; "" for the sea or a third state.
func (f *Finder) party(s ground.Side) treaty.Party {
	if s == ground.Left || s == ground.Right {
		return f.accord.Parties[s].Code
	}
	return ""
}

// surface returns the point of the ellipsoid directly below a position, in earth-centred coordinates. This package
// projects all positions in this way, so that it can compare sensors that measure height with those that do not.
func surface(p treaty.Position) ground.Vec {
	p.HAEmm = 0
	return ground.ECEF(p)
}

func distance(a, b ground.Vec) float64 { return length(a.Sub(b)) }

func length(v ground.Vec) float64 { return num.Norm3(v[0], v[1], v[2]) }

// nationsOf returns the distinct nations of the elements, sorted.
func nationsOf[T any](things []T, nation func(T) treaty.Nation) (nations []treaty.Nation) {
	for _, x := range things {
		if k := nation(x); !slices.Contains(nations, k) {
			nations = append(nations, k)
		}
	}
	slices.Sort(nations)
	return nations
}

// honest returns how many of the tracks' nations remain after subtracting the possible liars.
func honest(w treaty.WatcherSet, tracks []*track) int {
	return w.Honest(nationsOf(tracks, (*track).nation))
}

// liars returns how many of the given distinct nations may lie.
func liars(w treaty.WatcherSet, nations []treaty.Nation) int { return len(nations) - w.Honest(nations) }
