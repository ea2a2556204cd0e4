package status

import (
	"fmt"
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
	judging.OverShare:   "more detections than a nation's share",
	judging.SearchLimit: "the search reached its limit",
	judging.Crowded:     "many sounds fit no event",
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
			k.What = "fire or noise was too dense to judge, so shots may have no verdict: " + overloadPlaces(groups[s])
			k.Do = "tell the other guarantors that the verdicts there are incomplete; " +
				"if nobody fired, ask what those sensors heard"
		} else {
			k.What = fmt.Sprintf("detections of %s were not judged: %s", s.about, overloadPlaces(groups[s]))
			k.Do = "tell that nation that its sensors send more than the network examines"
		}
		c.add(k)
	}
}

// overloadPlaces describes where, when and why evidence went unjudged.
func overloadPlaces(all []judging.Overload) string {
	var parts []string
	for _, o := range all[:min(len(all), maxPlacesListed)] {
		var causes []string
		for _, cause := range o.Causes {
			causes = append(causes, overloadCauses[cause])
		}
		part := fmt.Sprintf("km %d to %d, %s to %s UTC", o.FromKm, o.ToKm, o.From.Std().UTC().Format(time.TimeOnly),
			o.Until.Std().UTC().Format(time.TimeOnly))
		if o.TooDense {
			part += ", sensors of " + plain.List(o.Nations)
		}
		parts = append(parts, fmt.Sprintf("%s (%s)", part, strings.Join(causes, ", ")))
	}
	if more := len(all) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("%d more in truceline node status --json", more))
	}
	return strings.Join(parts, "; ")
}
