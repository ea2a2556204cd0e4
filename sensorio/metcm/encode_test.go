package metcm

import (
	"fmt"
	"reflect"

	"truceline/treaty"
)

// Append appends m to `to`, with one line for the header and one for each zone (layer of air). It returns an error if
// Parse would not read back the same message.
func Append(to []byte, m Message) ([]byte, error) {
	hours := m.Hours
	if hours == 12 {
		hours = 9
	}
	b := fmt.Appendf(nil, "%s%d %s %02d%03d%d %03d%03d\n", head, m.Octant, m.Place, m.Day, m.HourTenths, hours,
		m.HeightM/10, m.PressureMb%1000)
	for i, z := range m.Zones {
		b = fmt.Appendf(b, "%02d%03d%03d %04d%04d\n", i, z.FromMils/10, z.Knots, z.TempK10, z.PressureMb)
	}
	again, err := Parse(b)
	if err == nil && !reflect.DeepEqual(again, m) {
		err = fmt.Errorf("%w: METCM: a number is finer than the format's resolution", treaty.ErrMalformed)
	}
	if err != nil {
		return to, err
	}
	return append(to, b...), nil
}

// Heights returns the boundaries of a zone in metres above the station.
func Heights(zone int) (bottom, top int) { return zoneTopsM[max(0, zone-1)], zoneTopsM[zone] }
