package observer

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"truceline/internal/messages"
	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// choices lists the allowed values of each structured (multiple-choice) column of a report, in the order in which the
// web form offers them. Each language's translation file has a value's labels under the key report.COLUMN.VALUE,
// separated by commas. A report may use any of these labels in place of the value.
var choices = map[string][]string{
	"what": {
		"explosion", "artillery", "mortar", "rockets", "tank", "missile", "machine_gun", "small_arms", "drone", "vehicle",
		"people", "flare", "unknown",
	},
	"fire":        {"unknown", "outgoing", "incoming", "none"},
	"observation": {"heard", "saw", "both", "recorded", "found"},
	"source":      {"own", "told"},
	"certainty":   {"sure", "probable", "unsure"},
	"means":       {"patrol", "post", "camera", "uav"},
}

// Choices returns the values of a column that has a fixed list of them.
func Choices(column string) []string { return slices.Clone(choices[column]) }

// terms maps, for each multiple-choice column, every accepted term of every language to the value that it stands for.
var terms = sync.OnceValue(func() map[string]map[string]string {
	all := map[string]map[string]string{}
	for column, values := range choices {
		all[column] = map[string]string{}
		for _, l := range messages.Languages() {
			w, _ := messages.In(l.Code)
			for _, value := range values {
				key := "report." + column + "." + value
				labels := w.Text(key)
				if w.Has(key + ".also") {
					labels += "," + w.Text(key+".also")
				}
				for _, term := range append(strings.Split(labels, ","), w.Text(key), value) {
					all[column][termOf(term)] = value
				}
			}
		}
	}
	return all
})

var apostrophes = strings.NewReplacer("’", "'", "ʼ", "'", "ё", "е")

// termOf returns a text in small letters and without punctuation.
func termOf(s string) string {
	return strings.Join(wordsOf(apostrophes.Replace(strings.ToLower(s))), " ")
}

// choice returns the allowed value of a multiple-choice column that the cell's text stands for, or "" for an empty
// cell.
func choice(column, cell string) (string, error) {
	term := termOf(cell)
	for _, t := range []string{term, strings.TrimSuffix(term, "s")} {
		if value := terms()[column][t]; value != "" || cell == "" {
			return value, nil
		}
	}
	if unknownWord(cell) && slices.Contains(choices[column], "unknown") {
		return "unknown", nil
	}
	return "", fmt.Errorf("%q: use one of %s", cell, strings.ReplaceAll(strings.Join(choices[column], ", "), "_", " "))
}

// subjects maps each value of the column "what" to its class, before the column "fire" is considered.
var subjects = map[string]treaty.EventClass{
	"explosion": treaty.ClassExplosion, "artillery": treaty.ClassArtillery, "mortar": treaty.ClassMortar,
	"rockets": treaty.ClassRocketArtillery, "tank": treaty.ClassTank, "missile": treaty.ClassMissile,
	"machine_gun": treaty.ClassBurst, "small_arms": treaty.ClassShot, "drone": treaty.ClassUAV,
	"vehicle": treaty.ClassVehicle, "people": treaty.ClassPerson, "flare": treaty.ClassIllumination,
	"unknown": treaty.ClassUndetermined,
}

// statement holds the values of a report's multiple-choice columns.
type statement struct{ what, fire, source, certainty string }

// statementOf reads the multiple-choice columns of a report. If the column "what" is empty and the description is only
// a weapon's name, that weapon is used as the value of "what".
func statementOf(r row, bad func(column string, err error)) (s statement) {
	into := map[string]*string{"what": &s.what, "fire": &s.fire, "source": &s.source, "certainty": &s.certainty}
	for _, column := range slices.Sorted(maps.Keys(into)) {
		value, err := choice(column, r[column])
		bad(column, err)
		*into[column] = value
	}
	if r["what"] != "" {
		return s
	}
	name := r["description"]
	if name == "" {
		name = r["weapon"]
	}
	if confidence.StanceOf(name) != confidence.Plain {
		return s
	}
	term := strings.Join(slices.DeleteFunc(strings.Fields(termOf(name)), isModifier), " ")
	term, fired := strings.CutSuffix(term, " fire")
	if what, _ := choice("what", term); subjects[what].IsHeavyWeapon() || isFire(subjects[what]) ||
		what == "explosion" && (s.fire != "" || len(mentionsIn(term)) == 0) {
		s.what = what
	}
	if fired && s.fire == "" && subjects[s.what].IsHeavyWeapon() {
		s.fire = "unknown"
	}
	return s
}

var modifiers = list(`a an the towed self propelled heavy light medium main battle stationary parked camouflaged mm`)

// isModifier reports whether a word only qualifies a weapon without changing its type, as "towed" and "D-30" do in
// "towed D-30 howitzer".
func isModifier(w string) bool {
	return modifiers[w] || len(w) == 1 || strings.ContainsAny(w, "0123456789")
}

// class returns the event class that the report's multiple-choice columns state. notFiring is true for a heavy weapon
// that was seen but did not fire.
func (s statement) class(heard bool) (class treaty.EventClass, notFiring bool) {
	class = subjects[s.what]
	heavy, small := class.IsHeavyWeapon(), isFire(class)
	switch {
	case !heavy && !small && class != treaty.ClassExplosion:
		return class, false
	case s.fire == "incoming":
		return treaty.ClassImpact, false
	case small && s.fire == "none":
		return treaty.ClassPerson, false
	case small && s.fire == "unknown":
		return treaty.ClassUndetermined, false
	case small:
		return class, false
	case s.fire == "outgoing" && heavy && heard && class != treaty.ClassTank && class != treaty.ClassMissile:
		return class, false // a gun that is heard has fired
	case s.fire == "outgoing":
		return treaty.ClassLaunch, false
	case heavy && !heard && s.fire != "unknown":
		return class, true
	case heavy && (s.fire == "none" || s.fire == "" && class == treaty.ClassTank):
		return treaty.ClassVehicle, false // heard but not firing, so the sound was its engine
	}
	return treaty.ClassExplosion, false
}

// The highest confidence of a report that its author rates as probable, and the highest confidence of a report that is
// hearsay.
const probable, hearsay treaty.PPM = 600_000, 200_000

// classify sets d's class from the report's multiple-choice columns, and reports whether the free-text remarks express
// doubt. Remarks can only weaken a report, never strengthen it.
func (s statement) classify(d *treaty.Detection, remarks string) (doubted bool, err error) {
	if confidence.StanceOf(remarks) >= confidence.Hearsay && s.source != "told" {
		return false, errSecondHand
	}
	d.Class, d.NotFiring = s.class(d.Human.Observation == "HEARD")
	text := confidence.Normal(remarks)
	fire, impact := endsIn(mentionsIn(text))
	doubted = confidence.StanceOf(remarks) != confidence.Plain || has(wordsOf(text), peaceful) ||
		(d.NotFiring || d.Class == treaty.ClassVehicle) && has(wordsOf(text), harmless)
	contradicted := namesFire(d) && (impact || s.certainty == "" && !isLatin(remarks)) || d.Class == treaty.ClassImpact && fire
	if contradicted || doubted && (namesFire(d) || d.Class == treaty.ClassImpact) {
		d.Class = neutral(d.Class)
	}
	return doubted, nil
}

// qualify weakens d if the column "source" marks the report as hearsay, or the column "certainty" marks it as
// uncertain. It lowers the confidence, and may replace the class with one that accuses nobody.
func (s statement) qualify(d *treaty.Detection) {
	switch {
	case s.source == "told": // hearsay is recorded, but must not help to locate an event
		d.Class, d.Confidence = treaty.ClassUndetermined, min(d.Confidence, hearsay)
		d.Human.Azimuth, d.Human.DistanceMinMm, d.Human.DistanceMaxMm = nil, 0, 0
	case s.certainty == "probable" || s.certainty == "unsure":
		if d.Confidence = min(d.Confidence, probable); namesFire(d) {
			d.Class = neutral(d.Class)
		}
		if s.certainty == "unsure" {
			confidence.Doubt(d)
		}
	}
	d.NotFiring = d.NotFiring && d.Class.IsHeavyWeapon()
}

// namesFire reports whether d asserts that a weapon was fired at the reported place, rather than that something landed
// or merely stood there.
func namesFire(d *treaty.Detection) bool {
	return isFire(d.Class) || d.Class.IsHeavyWeapon() && !d.NotFiring
}

// neutral returns the class that replaces c when it is uncertain whether the firing or the impact was observed.
func neutral(c treaty.EventClass) treaty.EventClass {
	if c == treaty.ClassShot || c == treaty.ClassBurst {
		return treaty.ClassUndetermined
	}
	return treaty.ClassExplosion
}
