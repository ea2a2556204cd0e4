package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/node/alert"
	"truceline/treaty"
)

// incursionAlarmFor is how long after its last growth an undecided incursion stays an alarm.
const incursionAlarmFor = 24 * time.Hour

// Incursions returns the contests that are in force at the given time. An incursion that a later element describes
// again is omitted.
func Incursions(all treaty.Contests, now treaty.Time) (current treaty.Contests) {
	for i := range all {
		if c := &all[i]; c.InForce(now) && (len(c.Ring) > 0 || all[i+1:].Same(c) == nil) {
			current = append(current, *c)
		}
	}
	return current
}

// alarmingIncursions returns the undecided incursions that have grown recently.
func (s *Status) alarmingIncursions() treaty.Contests {
	return slices.DeleteFunc(slices.Clone(s.Incursions), func(k treaty.Contest) bool {
		return k.ClosedAt != 0 || s.Clock.Now.Sub(k.Incursion.CountedAt) > incursionAlarmFor
	})
}

// incursions adds a condition for each recent incursion. Its subject has a rounded place and time, because the exact
// ones change with every amendment, and each change would alert again.
func (c *conditions) incursions() {
	for _, k := range c.s.alarmingIncursions() {
		in := k.Incursion
		lat, lon := k.Position.Degrees()
		about := fmt.Sprintf("%s/%.1f,%.1f/%s", in.CameFrom, lat, lon,
			k.Time.Std().UTC().Truncate(treaty.Quarter).Format(time.RFC3339))
		a := alert.Condition{
			Kind: alert.Incursion, Class: alert.News, About: about, Since: c.wallTime(k.Time),
			What: describeIncursion(&k), Do: "tell your government, and decide whether to ask for an inquiry",
		}
		if in.Major {
			a.Class, a.About, a.What = alert.Task, about+"/major", "major "+a.What
			a.Do = "tell your government at once; only an inquiry can name the party responsible " +
				"(see truceline inquiry list)"
		}
		if !k.Verdict.IsZero() {
			a.Do += "; for details, run truceline verdict show " + k.Verdict.Short()
		}
		a.Do += c.returnFire(k.Invaded, k.Position)
		c.add(a)
	}
}

func describeIncursion(k *treaty.Contest) string {
	in := k.Incursion
	var who []string
	if in.Vehicles > 0 {
		who = append(who, fmt.Sprintf("%s (%d armoured)", count(in.Vehicles, "vehicle"), in.Armoured))
	}
	if in.People > 0 {
		who = append(who, fmt.Sprintf("%d people", in.People))
	}
	text := fmt.Sprintf("incursion at %s: about %s moved out of ground held by party %s", coordinates(k.Position),
		strings.Join(who, " and "), in.CameFrom)
	if in.DepthM > 0 {
		text += fmt.Sprintf(" and went %d m beyond the line", in.DepthM)
	}
	if in.ReturnedAt != 0 {
		text += "; as many have since crossed the other way"
	}
	return text
}
