// Package incursiontext words and draws incursions, occupations and interference, alike for the site, the terminal and
// a consultation's briefing. It also says which party's breaches began first.
//
// Case format 6 depends on its exact results (publish/briefing), and has its own copy of the messages.
package incursiontext

import (
	"fmt"
	"strings"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/treaty"
)

// Name names a verdict's act, such as "Major incursion". It is empty unless events.GroundRole is set.
func Name(w *messages.Catalogue, v *treaty.Verdict) string {
	switch role := events.GroundRole(v); {
	case role == "":
		return ""
	case role == events.RoleIncursion && v.Incursion.Major && v.Outcome != treaty.NoBreach:
		return w.Text("attack.major")
	default:
		return w.Text("role." + string(role))
	}
}

// Title is like Name, with the party of a breach and the area of an occupation: "12.4 km² occupied by Southern side".
func Title(w *messages.Catalogue, a *treaty.Accord, v *treaty.Verdict) string {
	title := Name(w, v)
	if v.Occupation != nil {
		title = Area(w, v.Occupation)
	}
	if v.Outcome == treaty.Breach {
		title = w.Text("attack.by", messages.Args{"what": title, "party": a.PartyName(w.Code, v.Party)})
	}
	if v.EndedAt != 0 {
		title = w.Text("attack.over", messages.Args{"what": title})
	}
	return title
}

// Heading returns the Title, followed by the Size.
func Heading(w *messages.Catalogue, a *treaty.Accord, v *treaty.Verdict) string {
	return strings.TrimSuffix(Title(w, a, v)+" · "+Size(w, v), " · ")
}

// Area states the size of an occupation, such as "12.4 km² occupied".
func Area(w *messages.Catalogue, o *treaty.Occupation) string {
	return w.Text("attack.area", messages.Args{"km": squareKm(w, o.AreaM2)})
}

// Size states the size of an incursion, such as "about 20 vehicles". It is empty for other acts, and without a count.
func Size(w *messages.Catalogue, v *treaty.Verdict) string {
	if events.GroundRole(v) != events.RoleIncursion || !isCounted(v.Incursion) {
		return ""
	}
	return w.Text("attack.about", messages.Args{"what": group(w, v.Incursion.Vehicles, 0, v.Incursion.People)})
}

func isCounted(in *treaty.Incursion) bool { return in.Vehicles > 0 || in.People > 0 }

func group(w *messages.Catalogue, vehicles, armoured, people uint32) string {
	driving := w.Text("attack.vehicles", messages.Args{"n": uint64(vehicles)})
	walking := w.Text("attack.people", messages.Args{"n": uint64(people)})
	if armoured > 0 {
		driving = w.Text("attack.armoured", messages.Args{"what": driving, "a": uint64(armoured)})
	}
	switch {
	case people == 0:
		return driving
	case vehicles == 0:
		return walking
	}
	return w.Text("attack.and", messages.Args{"a": driving, "b": walking})
}

// Story describes a verdict's occupation and incursion in whole sentences. It is empty if there is neither.
func Story(w *messages.Catalogue, a *treaty.Accord, v *treaty.Verdict) string {
	var sentences []string
	if o := v.Occupation; o != nil {
		sentences = append(sentences, w.Text("attack.occupied", messages.Args{"km": squareKm(w, o.AreaM2)}, at(w, v.Time)))
	}
	if in := v.Incursion; in != nil {
		sentences = append(sentences, Movement(w, a.PartyName(w.Code, in.CameFrom), in))
	}
	if v.EndedAt != 0 {
		sentences = append(sentences, w.Text("attack.ended", at(w, v.EndedAt)))
	}
	return strings.Join(sentences, " ")
}

// Movement states an incursion's numbers, origin and depth. `origin` is the name of the party in.CameFrom.
func Movement(w *messages.Catalogue, origin string, in *treaty.Incursion) string {
	key := "attack.crossed"
	if !isCounted(in) {
		key = "attack.uncounted"
	} else if in.DepthM == 0 {
		key = "attack.entered"
	}
	text := w.Text(key, messages.Args{
		"what": group(w, in.Vehicles, in.Armoured, in.People), "party": origin, "km": thousandths(w, uint64(in.DepthM)),
	})
	if in.ReturnedAt != 0 {
		text += " " + w.Text("attack.returned", at(w, in.ReturnedAt))
	}
	return text
}

func at(w *messages.Catalogue, t treaty.Time) messages.Args {
	return messages.Args{"time": w.Moment(t.Std())}
}

// squareKm rounds an area to a tenth of a square kilometre, or a small one to a thousandth.
func squareKm(w *messages.Catalogue, m2 uint64) string {
	if m2 < 1e6 {
		return thousandths(w, max(1, (m2+500)/1000))
	}
	return thousandths(w, (m2+50_000)/100_000*100)
}

// thousandths formats n/1000 without trailing zeros.
func thousandths(w *messages.Catalogue, n uint64) string {
	text := w.Number(int64(n / 1000))
	if n%1000 != 0 {
		text += w.Text("decimal.separator") + strings.TrimRight(fmt.Sprintf("%03d", n%1000), "0")
	}
	return text
}

// WhoBegan says which party's breaches began first among some events. It is empty if there is no breach.
func WhoBegan(w *messages.Catalogue, a *treaty.Accord, list []events.Event) string {
	var began [2]treaty.Time // by party, to the minute
	for _, e := range list {
		for _, m := range e.Members {
			t := treaty.TimeOf(m.Verdict.Time.Std().Truncate(time.Minute))
			if i := a.Party(m.Verdict.Party); i >= 0 && (began[i] == 0 || t < began[i]) {
				began[i] = t
			}
		}
	}
	first, key := 0, "first.party"
	if began[0] == 0 || began[1] != 0 && began[1] < began[0] {
		first = 1
	}
	switch {
	case began[first] == 0:
		return ""
	case began[1-first] == 0:
		key = "first.only"
	case began[0] == began[1]:
		key = "first.both"
	}
	args := messages.Args{"party": a.PartyName(w.Code, a.Parties[first].Code), "until": w.Moment(began[1-first].Std())}
	return w.Text(key, args, at(w, began[first])) + " " + w.Text("first.note")
}
