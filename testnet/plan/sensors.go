package plan

import (
	"cmp"
	"errors"
	"fmt"

	"truceline/sensorio/sensortable"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Sensors is a planned sensor layout, as read from a CSV file.
type Sensors struct {
	Microphones []scenario.Microphone
	// Radars are the weapon radars. The file does not give their direction, so newField points them at the line.
	Radars    []scenario.Radar
	AirRadars []scenario.Radar
	// Others counts the rows of other sensors, which a plan leaves out.
	Others int
	// Ignored describes the columns that were not read.
	Ignored []string
}

// ReadSensors reads a layout. If `members` is empty, every nation's code is accepted.
func ReadSensors(b []byte, members []treaty.Member) (*Sensors, error) {
	s := new(Sensors)
	columns := []string{"kind", "classifier", "mast_m", "range_km", "transmit_hours"}
	ignored, err := sensortable.Read(b, columns, func(r sensortable.Row) error { return s.take(r, members) })
	if err != nil {
		return nil, err
	}
	if len(s.Microphones) == 0 {
		return nil, errors.New("no microphones: write one row for each, below the header nation,lat,lon")
	}
	for _, heading := range ignored {
		s.Ignored = append(s.Ignored, fmt.Sprintf("column %q", heading))
	}
	return s, nil
}

func (s *Sensors) take(row sensortable.Row, members []treaty.Member) error {
	kind, err := row.Kind()
	if err != nil {
		return err
	}
	classifies, classifierErr := row.Yes("classifier", true)
	nation, nationErr := row.Nation(members)
	at, positionErr := row.Position()
	id := treaty.SensorID(fmt.Sprintf("line %d", row.Line))
	switch radar := (scenario.Radar{ID: id, Nation: nation, At: at}); kind.Modality {
	case treaty.ModalityWeaponRadar:
		radar.Duty, err = dutyOf(row.Cell("transmit_hours"))
		s.Radars = append(s.Radars, radar)
	case treaty.ModalityRadar:
		radar.MastM, radar.RangeM, err = airRadarOf(row.Cell("mast_m"), row.Cell("range_km"))
		s.AirRadars = append(s.AirRadars, radar)
	case treaty.ModalityAcoustic:
		s.Microphones = append(s.Microphones, scenario.Microphone{
			ID: id, Nation: nation, At: at, Array: kind.Array, Recorder: kind.Recorder || !classifies,
		})
	default:
		s.Others++
		return nil
	}
	return cmp.Or(classifierErr, nationErr, positionErr, err)
}
