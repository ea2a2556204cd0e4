package judge

import (
	"reflect"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/internal/memo"
	"truceline/treaty"
)

// Memo caches what assessments in one Scene learn about other blasts: in a barrage, every shot asks about the same
// ones. It changes no result. The zero value is ready for use. It is safe for concurrent use.
type Memo struct {
	scenes memo.Recent[*Scene, *sceneMemo]
}

// sceneMemo is the content of a Memo for one scene.
type sceneMemo struct {
	neighbours          byEvent[neighbour]
	landedOn, trackedOn byEvent[treaty.Party]                 // results of landedOn, without and with a track that leads to the blast
	sites               byEvent[treaty.ZoneSet]               // results of sitesOfBlast
	absences            memo.Recent[*event.Absence, *absence] // the scenes of the last second searches
	periods             memo.Table[treaty.Time, *period]      // by SecondSearch.From
	maps                memo.Table[mapTile, *ground.Map]      // see [examination.holderOf]
}

// mapTile identifies a map by the origin of its frame, and by how often a line or zone had changed.
type mapTile struct {
	corner  treaty.Position
	redrawn int
}

// forScene returns m's content for a scene. If m is nil, the content is new.
func (m *Memo) forScene(s *Scene) *sceneMemo {
	if m == nil {
		return new(sceneMemo)
	}
	return m.scenes.Get(s, func(*sceneMemo) *sceneMemo { return new(sceneMemo) })
}

// byEvent caches a function of an event, keyed by the event's time.
type byEvent[T any] struct {
	known memo.Table[treaty.Time, *computed[T]]
}

type computed[T any] struct {
	event  event.Event
	result T
}

// get returns compute(e), which must depend on nothing but e and the Scene.
func (m *byEvent[T]) get(e *event.Event, compute func(*event.Event) T) T {
	isSame := func(c *computed[T]) bool { return reflect.DeepEqual(&c.event, e) }
	return m.known.Get(e.Time, isSame, func() *computed[T] { return &computed[T]{*e, compute(e)} }).result
}
