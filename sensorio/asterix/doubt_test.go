package asterix

import (
	"fmt"
	"testing"

	"truceline/sensorio/groundradar"
	"truceline/treaty"
)

// Would catch an unlikely class or a tentative track that keeps its full confidence. The radar's configured confidence
// is 90 %.
func TestDoubt(t *testing.T) {
	const at, followed = " 600/P84/LATITUDE=5 600/P84/LONGITUDE=5", track + "105/LAT=5 105/LON=5 "
	for _, c := range []struct {
		category   uint8
		text, want string
	}{
		{15, incs + "300/CLS=7 300/PRB=20 300/CLS=8 300/PRB=80" + at, "UAV 720000"},
		{15, incs + "300/CLS=8 300/PRB=30" + at, "UNDETERMINED 900000"},
		{15, incs + "300/CLS=300 300/PRB=90 300/CLS=8 300/PRB=60" + at, "UNDETERMINED 900000"},
		{15, incs + "300/CLS=7 300/PRB=50 300/CLS=8 300/PRB=50" + at, "UNDETERMINED 900000"},
		{15, incs + "170/CNF=1 300/CLS=8 300/PRB=100" + at, "UAV 400000"},
		{48, plot + "020/TYP=1 040/RHO=5 040/THETA=5 170/CNF=1", "UNDETERMINED 400000"},
		{62, followed + "080/CNF=1", "UNDETERMINED 400000"},
		{62, followed + "080/CNF=0", "UNDETERMINED 900000"},
	} {
		ds, err := decode(t, c.category, c.text, func(s *Sensor) {
			s.PlaceSigmaM = 100
			s.Classes = map[int64]treaty.EventClass{7: treaty.ClassVehicle, 8: treaty.ClassUAV}
		})
		if err != nil || len(ds) != 1 || fmt.Sprintf("%s %d", ds[0].Class, ds[0].Confidence) != c.want {
			t.Errorf("%s: %+v, %v, want %s", c.text, ds, err, c.want)
		}
	}
}

// Would catch a configured class that passes for the radar's own, so that a herd counts as a column.
func TestConfiguredVehicleIsMarked(t *testing.T) {
	for items, assumed := range map[string]bool{"": true, " 030=6": false} {
		ds, err := decode(t, 48, plot+"020/TYP=1 040/RHO=5 040/THETA=5"+items,
			func(s *Sensor) { s.Class = treaty.ClassVehicle })
		if err != nil || len(ds) != 1 || ds[0].Class != treaty.ClassVehicle ||
			groundradar.Unclassified(&ds[0]) != assumed {
			t.Errorf("%q: %+v, %v", items, ds, err)
		}
	}
}
