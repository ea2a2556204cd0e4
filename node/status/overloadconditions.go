package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/internal/plain"
	"truceline/node/alert"
	"truceline/node/judging"
)

// maxPlacesListed bounds the places that one condition lists. Status.Overloads has all of them.
const maxPlacesListed = 3

// overloadCauses maps each cause to its description.
var overloadCauses = map[judging.OverloadCause]string{
	judging.OverShare:   "a nation exceeded its quota",
	judging.SearchLimit: "the search reached its limit",
	judging.Crowded:     "many sounds matched no event",
}

// overloads adds one condition for each quarter-hour with fire that was too dense to judge. If only one nation's
// detections were dropped, it adds one condition for that nation instead.
func (c *conditions) overloads() {
	type subject struct {
		kind  alert.Kind
		about string
	}
	var subjects []subject
	groups := map[subject][]judging.Overload{}
	for _, o := range c.s.Overloads {
		s := subject{alert.OverLimit, plain.List(o.Nations)}
		if o.TooDense {
			s = subject{alert.TooDense, o.Quarter.Std().UTC().Format(time.RFC3339)}
		}
		if groups[s] == nil {
			subjects = append(subjects, s)
		}
		groups[s] = append(groups[s], o)
	}
	for _, s := range subjects {
		k := alert.Condition{Kind: s.kind, Class: alert.Task, About: s.about, Since: c.wallTime(groups[s][0].From)}
		if s.kind == alert.TooDense {
			k.What = "fire or noise was too dense to judge, so some shots may have no verdict " +
				overloadPlaces(groups[s])
			k.Do = "tell the other nations that verdicts for that area are incomplete; if nobody fired, " +
				"ask the nations named what their sensors picked up"
		} else {
			k.What = fmt.Sprintf("some detections from %s were not judged %s", list(groups[s][0].Nations),
				overloadPlaces(groups[s]))
			k.Do = "tell the nation named that its sensors are sending more detections than the network can examine"
			if !slices.ContainsFunc(groups[s], exceedsShare) { // any nation's detections can exhaust a search
				k.Do = "tell the other nations that verdicts for that area may be incomplete; " +
					"the nation named has kept to its quota"
			}
		}
		c.add(k)
	}
}

func exceedsShare(o judging.Overload) bool { return slices.Contains(o.Causes, judging.OverShare) }

// overloadPlaces describes where, when and why evidence went unjudged.
func overloadPlaces(all []judging.Overload) string {
	var parts []string
	for _, o := range all[:min(len(all), maxPlacesListed)] {
		var causes []string
		for _, cause := range o.Causes {
			causes = append(causes, overloadCauses[cause])
		}
		part := fmt.Sprintf("at km %d to %d between %s and %s UTC", o.FromKm, o.ToKm,
			o.From.Std().UTC().Format(time.TimeOnly),
			o.Until.Std().UTC().Format(time.TimeOnly))
		if o.TooDense {
			part += ", near the sensors of " + list(o.Nations)
		}
		parts = append(parts, fmt.Sprintf("%s (%s)", part, list(causes)))
	}
	if more := len(all) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("truceline node status --json lists %d more", more))
	}
	return strings.Join(parts, "; ")
}

// lapse reports evidence that expired during an outage.
func (c *conditions) lapse() {
	if l := c.s.Lapse; l != nil {
		c.fault(alert.Unjudged, c.wallTime(l.At), "open an inquiry into any attack of that period; evidence "+
			"outlasts an outage of up to 7 days, but only under rules 6",
			"an outage has outlasted the accord's horizon: acts from %s to %s may have no verdict, and can get none",
			moment(l.From.Std()), moment(l.Until.Std()))
	}
}
