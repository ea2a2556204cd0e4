package sensortable

import (
	"cmp"
	"errors"
	"fmt"

	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// defaultSigmaM is the uncertainty of a position that was read from a map or a handheld receiver.
const defaultSigmaM = "10"

// Inventory returns the sensors of one nation, or of all if `owner` has no code. It does not check other nations' rows,
// so that their mistakes cannot stop this nation's node.
func Inventory(b []byte, owner treaty.Member) (*inventory.Inventory, error) {
	var sensors []inventory.Sensor
	lines := map[treaty.SensorID]int{}
	columns := []string{"sensor", "kind", "hears_km", "range_km", "height_m", "pose_sigma_m", "mobile"}
	_, err := Read(b, columns, func(r Row) error {
		if _, other := r.Nation([]treaty.Member{owner}); other != nil && owner.Nation != "" {
			return nil
		}
		kind, err := r.Kind()
		if err != nil || kind.Modality == treaty.ModalityHuman || kind.Modality == treaty.ModalitySatellite {
			return err
		}
		s, err := r.sensor(kind.Modality)
		if err != nil {
			return err
		}
		if first, twice := lines[s.ID]; twice {
			return fmt.Errorf("sensor %q is in line %d too: keep one row for each sensor of a nation", s.ID, first)
		}
		sensors, lines[s.ID] = append(sensors, s), r.Line
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(sensors) == 0 {
		return nil, fmt.Errorf("no sensors: write one row for each, with %s in the column nation",
			cmp.Or(owner.Nation, "its owner"))
	}
	return inventory.New(sensors)
}

func (r Row) sensor(m treaty.Modality) (s inventory.Sensor, err error) {
	if s.ID, s.Modality = treaty.SensorID(r.Cell("sensor")), m; s.ID == "" {
		return s, errors.New("the column sensor must give the name that the sensor has in its messages")
	}
	var positionErr, mobileErr error
	s.Pose.Position, positionErr = r.Position()
	s.Mobile, mobileErr = r.Yes("mobile", false)
	length := func(column, unit, byDefault string) int64 {
		v, bad := Thousandths(cmp.Or(r.Cell(column), byDefault), unit)
		if bad != nil {
			err = fmt.Errorf("%s %q: write a number, in %s", column, r.Cell(column), unit)
		}
		return v
	}
	s.Pose.Position.HAEmm, s.Pose.SigmaMm = length("height_m", "m", "0"), length("pose_sigma_m", "m", defaultSigmaM)
	if m == treaty.ModalityAcoustic {
		s.HearsM = cmp.Or(length("hears_km", "km", "0"), length("range_km", "km", "0"))
	}
	return s, cmp.Or(positionErr, mobileErr, err)
}
