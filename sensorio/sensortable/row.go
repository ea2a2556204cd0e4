package sensortable

import (
	"cmp"
	"fmt"
	"strings"

	"truceline/sensorio/table"
	"truceline/treaty"
)

// A Row describes one sensor.
type Row struct {
	Line  int
	cells []string
	at    map[string]int
}

// Cell returns the text in a column, or "" if the table lacks the column.
func (r Row) Cell(column string) string {
	if i, ok := r.at[column]; ok && i < len(r.cells) {
		return r.cells[i]
	}
	return ""
}

// A Kind is the meaning of the column kind. An array measures bearings, and a recorder has no classifier.
type Kind struct {
	Modality        treaty.Modality
	Array, Recorder bool
}

// Kind returns the sensor's kind, by default a microphone.
func (r Row) Kind() (k Kind, err error) {
	switch name := letters(r.Cell("kind")); name {
	case "", "microphone", "mic", "acoustic":
		k.Modality = treaty.ModalityAcoustic
	case "array", "acousticarray", "microphonearray":
		k.Modality, k.Array = treaty.ModalityAcoustic, true
	case "recorder":
		k.Modality, k.Recorder = treaty.ModalityAcoustic, true
	case "weaponradar", "weaponlocatingradar", "counterbatteryradar", "wlr":
		k.Modality = treaty.ModalityWeaponRadar
	case "airradar":
		k.Modality = treaty.ModalityRadar
	case "rf", "passiverf":
		k.Modality = treaty.ModalityPassiveRF
	case "observer":
		k.Modality = treaty.ModalityHuman
	default:
		if k.Modality.UnmarshalText([]byte(name)) != nil {
			return k, fmt.Errorf("kind %q: use microphone, array, weapon radar or air radar; "+
				"or camera, rf, seismic or observer, which a plan leaves out", r.Cell("kind"))
		}
	}
	return k, nil
}

// Yes reads a column of yes and no. An empty cell gives `byDefault`.
func (r Row) Yes(column string, byDefault bool) (bool, error) {
	switch strings.ToLower(r.Cell(column)) {
	case "":
		return byDefault, nil
	case "yes", "y", "true", "1":
		return true, nil
	case "no", "n", "false", "0", "none":
		return false, nil
	}
	return false, fmt.Errorf("%s %q: write yes or no", column, r.Cell(column))
}

// Nation returns the sensor's owner, which is written as its code or as its name in `members`. If `members` is empty,
// every code is accepted.
func (r Row) Nation(members []treaty.Member) (treaty.Nation, error) {
	cell := r.Cell("nation")
	code := treaty.Nation(strings.ToUpper(cell))
	for _, m := range members {
		if m.Nation == code || cell != "" && strings.EqualFold(m.Name, cell) {
			return m.Nation, nil
		}
	}
	if len(members) > 0 {
		return "", fmt.Errorf("nation %q is not a member of the accord: use a code such as %s", cell, members[0].Nation)
	}
	if !code.Valid() {
		return "", fmt.Errorf("nation %q is not a code of three letters, such as POL", cell)
	}
	return code, nil
}

// Position returns the sensor's latitude and longitude.
func (r Row) Position() (treaty.Position, error) {
	lat, latErr := degrees("lat", r.Cell("lat"), "N", "S", 90)
	lon, lonErr := degrees("lon", r.Cell("lon"), "E", "W", 180)
	return treaty.Position{LatE7: lat, LonE7: lon}, cmp.Or(latErr, lonErr)
}

// degrees reads decimal degrees, with a sign or the letter of a hemisphere, in units of 1e-7 degree.
func degrees(column, cell, positive, negative string, limit int64) (int64, error) {
	s := strings.NewReplacer("°", "", " ", "", "\u00a0", "", "\u2212", "-", "+", "").Replace(strings.ToUpper(cell))
	if bare := strings.Trim(s, negative); bare != s {
		s = "-" + bare
	} else {
		s = strings.Trim(s, positive)
	}
	v, err := table.Decimal(s, 7)
	// Reject degrees and minutes: with the symbols stripped, 48° 1.5 would read as 481.5, and 4° 1.5 as 41.5.
	if err != nil || max(v, -v) > limit*1e7 || numbersIn(cell) > 1 {
		return 0, fmt.Errorf("%s %q: write decimal degrees from -%d to %d, such as 48.0123", column, cell, limit, limit)
	}
	return v, nil
}

func numbersIn(cell string) int {
	return len(strings.FieldsFunc(cell, func(r rune) bool { return !strings.ContainsRune("0123456789.,", r) }))
}

// Thousandths reads a decimal number, which its unit may follow, in thousandths of that unit.
func Thousandths(cell, unit string) (int64, error) {
	return table.Decimal(strings.TrimSpace(strings.TrimSuffix(strings.ToLower(cell), unit)), 3)
}
