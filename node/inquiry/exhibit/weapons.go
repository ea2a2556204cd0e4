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

// weaponTerms lists general terms and common designations. If two terms share a word, the longer term comes first.
var weaponTerms = []struct {
	pattern *regexp.Regexp
	weapon
}{
	{term(`rocket artillery|multiple (?:launch )?rocket (?:launcher|system)|mlrs|mrl|rocket|рсзв|рсзо`), rockets(0)},
	{term(`(?:bm|бм) ?21|[gh]rad|град|(?:tornado|торнадо) [gг]`), rockets(122)},
	{term(`(?:bm|бм) ?27|ura[gh]an|ураган`), rockets(220)},
	{term(`himars|хаймарс|[mм] ?142|[mм] ?270`), rockets(227)},
	{term(`(?:bm|бм) ?30|smerch|(?:tornado|торнадо) [sс]|смерч`), rockets(300)},
	{term(`missile|tochka(?: u)?|iskander|точка у|[іи]скандер`), weapon{class: treaty.ClassMissile}},
	{
		term(`anti ?tank gun|artillery|howitzer|gun|spg|гаубиц[яаіы]|гармата|пушка|орудие|сау|артилерія|артиллерия|` +
			`obusier|haubitze|haubica`),
		artillery(0),
	},
	{term(`(?:mt|мт) ?12|rapira|рап[іи]ра`), artillery(100)},
	{term(`[dд] ?30|2[scс] ?1|[gh]vozd[iy]ka|гвоздика`), artillery(122)},
	{term(`[mм] ?46`), artillery(130)},
	{
		term(`[dд] ?20|2[scс] ?(?:3|5|19)(?:[mм]\d?)?|2[aа] ?(?:36|65)|msta(?: (?:sm|см)\d?)?|мста|akats?i[yi]?a|` +
			`акац[іи]я|[gh][iy]a[ct]s?int|г[іи]ацинт`),
		artillery(152),
	},
	{
		term(`[mм] ?777|[mм] ?109(?:[aа]\d)?|fh ?70|pzh ?2000|caesar|цезар|krab|краб|2[scс] ?22|bo[gh]dana|богдана`),
		artillery(155),
	},
	{term(`2[scс] ?7[mм]?|pion|п[іи]он|malka|малка`), artillery(203)},
	{term(`2[bб] ?11|2[scс] ?12`), weapon{treaty.ClassMortar, 120}},
	{term(`2[scс] ?4|t[yi]?ulpan|тюльпан`), weapon{treaty.ClassMortar, 240}},
	{term(`mortar|міномет|мином[её]т|mortier|mörser|moździerz`), weapon{class: treaty.ClassMortar}},
	{term(`(?:main battle )?tank|mbt|танк|kampfpanzer|czołg`), weapon{class: treaty.ClassTank}},
	{term(`[tт] ?(?:55|62|64|72|80|90)(?:\pL{1,3}\d?\pL?)?`), weapon{class: treaty.ClassTank}},
	{term(`vehicle|truck|apc|ifv|bmp|btr|бмп|бтр|вантажівка|грузовик`), weapon{class: treaty.ClassVehicle}},
	{term(`uav|drone|бпла|дрон`), weapon{class: treaty.ClassUAV}},
	{term(`aircraft|helicopter`), weapon{class: treaty.ClassAircraft}},
	{
		term(`towed|self propelled|heavy|light|field|armou?red|launcher|piece|shell|самохідна|самоходная|причіпна|` +
			`буксирована|буксируемая|n[or] \d+|\pL?\d{0,3}`),
		weapon{},
	},
}

func artillery(mm uint32) weapon { return weapon{treaty.ClassArtillery, mm} }
func rockets(mm uint32) weapon   { return weapon{treaty.ClassRocketArtillery, mm} }

// term returns a regular expression that matches the pattern as whole words at the start of a text, in the singular or
// plural.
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
	const maxWords = 16 // each word is tried against every term
	if len(strings.Fields(label)) > maxWords {
		return w, errors.New("it is a long text")
	}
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

// readWeapon sets an object's class and calibre from its labels. The first label must name a weapon. A second label may
// be free text, which then goes into the object's note.
func (d *Description) readWeapon(f *feature, o *Object, labels ...string) {
	w, err := parseWeapon(strings.Join(labels, " "))
	if _, secondErr := parseWeapon(labels[len(labels)-1]); err != nil && secondErr != nil && len(labels) > 1 {
		w, err = parseWeapon(cmp.Or(labels...))
		o.Note = strings.TrimSpace(f.values[fieldWeapon] + " " + o.Note)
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
