package exhibit

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"

	"truceline/treaty"
)

type weapon struct {
	class     treaty.EventClass
	calibreMm uint32
}

// weaponTerms lists general terms and common designations. Of two terms that share a word, the longer comes first.
var weaponTerms = []struct {
	pattern *regexp.Regexp
	weapon
}{
	{term(`rocket artillery|multiple (?:launch )?rocket (?:launcher|system)|mlrs|mrl|rocket|рсзв|рсзо`), rockets(0)},
	{term(`bm ?21|grad|град`), rockets(122)},
	{term(`bm ?27|uragan|ураган`), rockets(220)},
	{term(`himars|m ?142|m ?270`), rockets(227)},
	{term(`bm ?30|smerch|tornado s|смерч`), rockets(300)},
	{term(`missile|tochka(?: u)?|iskander`), weapon{class: treaty.ClassMissile}},
	{term(`anti ?tank gun|artillery|howitzer|gun|гаубиц[яаіы]|гармата|пушка|сау`), artillery(0)},
	{term(`mt ?12|rapira`), artillery(100)},
	{term(`[dд] ?30|2[sс]1|gvozdika`), artillery(122)},
	{term(`[dд] ?20|2[sс](?:3|5|19)|2[aа](?:36|65)|msta|akatsiya|giatsint`), artillery(152)},
	{term(`m ?777|m ?109|pzh ?2000|caesar|krab|bohdana`), artillery(155)},
	{term(`2[sс]7|pion`), artillery(203)},
	{term(`mortar|міномет|мином[её]т`), weapon{class: treaty.ClassMortar}},
	{term(`(?:main battle )?tank|mbt|танк`), weapon{class: treaty.ClassTank}},
	{term(`[tт] ?(?:55|62|64|72|80|90)(?:[a-z]{1,3}\d?)?`), weapon{class: treaty.ClassTank}},
	{term(`vehicle|truck|apc|ifv|bmp|btr`), weapon{class: treaty.ClassVehicle}},
	{term(`uav|drone`), weapon{class: treaty.ClassUAV}},
	{term(`aircraft|helicopter`), weapon{class: treaty.ClassAircraft}},
	{term(`towed|self propelled|heavy|light|field|armou?red|launcher|piece|shell|n[or] \d+|\pL?\d{0,3}`), weapon{}},
}

func artillery(mm uint32) weapon { return weapon{treaty.ClassArtillery, mm} }
func rockets(mm uint32) weapon   { return weapon{treaty.ClassRocketArtillery, mm} }

// term matches whole words at the start of a text, in the singular or plural.
func term(pattern string) *regexp.Regexp { return regexp.MustCompile(`^(?:` + pattern + `)s? `) }

var (
	calibreInLabel = regexp.MustCompile(`(\d+(?:[.,]\d+)?)[ -]?(?:mm|мм)`)
	labelSeparator = regexp.MustCompile(`[^\pL\d?]+`)
)

// merge adds the details of another term for the same weapon.
func (w *weapon) merge(other weapon) error {
	w.class, w.calibreMm = cmp.Or(w.class, other.class), cmp.Or(w.calibreMm, other.calibreMm)
	if other.class != 0 && other.class != w.class || other.calibreMm != 0 && other.calibreMm != w.calibreMm {
		return errors.New("it names different weapons or calibres")
	}
	return nil
}

func (w *weapon) mergeCalibre(text string) error {
	mm := parseNumber(strings.TrimRight(strings.ToLower(text), "mм"))
	if mm >= 0 && mm <= 2000 {
		return w.merge(weapon{calibreMm: uint32(math.Round(mm))})
	}
	return fmt.Errorf("%.20q is not a calibre in millimetres", text)
}

// parseWeapon reads a label such as "122 mm towed howitzer 3". It refuses a label with any unknown word, because
// "decoy howitzer", "fuel tank" and "tank?" must not count as weapons.
func parseWeapon(label string) (w weapon, err error) {
	label = strings.ToLower(label)
	for _, match := range calibreInLabel.FindAllStringSubmatch(label, -1) {
		err = cmp.Or(err, w.mergeCalibre(match[1]))
	}
	rest := labelSeparator.ReplaceAllString(calibreInLabel.ReplaceAllString(label, " ")+" ", " ")
words:
	for rest != "" && err == nil {
		for _, t := range weaponTerms {
			if match := t.pattern.FindString(rest); match != "" {
				rest, err = rest[len(match):], w.merge(t.weapon)
				continue words
			}
		}
		err = fmt.Errorf("the word %.30q is unknown", strings.Fields(rest)[0])
	}
	if err == nil && w.class == 0 {
		err = errors.New("it names no weapon")
	}
	return w, err
}

// readWeapon sets an object's class and calibre. The first label is required; a second one may be free text, which
// then goes into the object's note.
func (d *Description) readWeapon(f *feature, o *Object, labels ...string) {
	w, err := parseWeapon(strings.Join(labels, " "))
	if _, secondErr := parseWeapon(labels[len(labels)-1]); err != nil && secondErr != nil && len(labels) > 1 {
		w, err = parseWeapon(cmp.Or(labels...))
		o.Note = printable(f.values[fieldWeapon] + " " + o.Note)
	}
	if err == nil && f.values[fieldCalibre] != "" {
		err = w.mergeCalibre(f.values[fieldCalibre])
	}
	if err != nil {
		d.problemf("%s: %.60q gives no class: %v; write a term such as howitzer, mortar, MLRS or tank",
			f.where, strings.TrimSpace(strings.Join(labels, " ")), err)
		return
	}
	o.Class, o.CalibreMm = w.class, w.calibreMm
}
