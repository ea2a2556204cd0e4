package attribution

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/flight"
	"truceline/attribution/judge"
	"truceline/treaty"
)

// Prepared is evidence made ready once: finding the events in it, and assessing each, then takes less. It is immutable
// and safe for concurrent use, as long as nobody changes the evidence.
type Prepared struct {
	judge *Judge
	scene *judge.Scene
}

// Prepare makes evidence ready. Its order does not matter.
func (j *Judge) Prepare(ev []Evidence) *Prepared {
	return &Prepared{j, j.judge.Prepare(j.shots.Prepare(j.admitted(ev)))}
}

// Associate is Judge.Associate.
func (p *Prepared) Associate() []Event { return p.AssociateAgain(nil, 0) }

// AssociateAgain is Associate where most was searched before: last is what was found then, and all evidence was there,
// but for what is dated since or later. What nothing new can change stays as it was, and takes no time.
func (p *Prepared) AssociateAgain(last []Event, since treaty.Time) []Event {
	events, _ := p.Search(last, since)
	return events
}

// Unjudged is the evidence that a search could not turn into events. Both lists are by time.
type Unjudged struct {
	// Dropped was never examined, because the search reached one of its limits.
	Dropped []Evidence
	// Unexplained are the arrivals that were examined and belong to no event, without echoes.
	Unexplained []Evidence
}

// Search is like AssociateAgain, and also returns the evidence of fire that it could not judge.
func (p *Prepared) Search(last []Event, since treaty.Time) ([]Event, Unjudged) {
	var heard []event.Event
	for i := range last {
		if last[i].Act == 0 {
			heard = append(heard, *last[i].below())
		}
	}
	found, left := p.judge.shots.Search(p.scene.Sounds, heard, since)
	found = append(found, p.scene.Seen()...)
	found = slices.DeleteFunc(found, func(e event.Event) bool { return !p.judge.judge.Witnessed(&e) })
	slices.SortStableFunc(found, func(a, b event.Event) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Position.LatE7, b.Position.LatE7),
			cmp.Compare(a.Position.LonE7, b.Position.LonE7))
	})
	var out []Event
	for i := range found {
		out = append(out, above(&found[i]))
	}
	return out, Unjudged{copies(left.Dropped), copies(left.Unexplained)}
}

func copies(ev []*event.Evidence) (out []Evidence) {
	for _, e := range ev {
		out = append(out, Evidence(*e))
	}
	return out
}

// Assess is Judge.AssessWith.
func (p *Prepared) Assess(e Event, docket *treaty.Docket) treaty.Assessment {
	return p.judge.judge.AssessIn(p.scene, e.below(), docket)
}

// Passages returns all passages in the evidence, including those that are not events: glimpses, and what may be birds.
// A caller that searches window by window keeps them for AirWatch, and passes them on in the docket.
func (p *Prepared) Passages() treaty.Passages { return slices.Clone(p.scene.Passages()) }

// AirWatch is how long before a passage the line must have been watched at most. StatusLife is how long a radar's status
// holds.
const AirWatch, StatusLife = event.AirWatch, event.StatusLife

// WithHistory returns the evidence with earlier statuses and gaps of radars, which show whether the line was watched
// before a passage.
func (p *Prepared) WithHistory(statuses []Evidence) *Prepared {
	history := make([]*event.Evidence, 0, len(statuses))
	for i := range statuses {
		if e := (*event.Evidence)(&statuses[i]); event.WatchesAir(e.Detection) {
			history = append(history, e)
		}
	}
	return &Prepared{p.judge, p.scene.WithHistory(history)}
}

// Airborne reports whether a detection places something that may fly.
func Airborne(d *treaty.Detection) bool { return event.Airborne(d) }

// SamePassage reports whether two searches have found the same passage.
func SamePassage(a, b *treaty.Passage) bool { return flight.Same(a, b) }
