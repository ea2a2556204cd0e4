package sensortable

import (
	"strings"
	"testing"

	"truceline/sensorio/inventory"
	"truceline/treaty"
)

var norway = treaty.Member{Nation: "NOR", Name: "Norway"}

// Would catch a spreadsheet's CSV that is refused or misread, and another nation's row that counts or stops the node.
func TestInventory(t *testing.T) {
	want := inventory.Sensor{
		ID: "m1", Modality: treaty.ModalityAcoustic, HearsM: 8500,
		Pose: treaty.Pose{Position: treaty.Position{LatE7: 48_2500000, LonE7: 37_5000000}, SigmaMm: 10_000},
	}
	for name, file := range map[string]string{
		"plain": "sensor,nation,lat,lon,hears_km\nm1,NOR,48.25,37.5,8.5\n",
		"German Excel": "\ufeffsep=;\r\nSensor;Country;Latitude (°N);Longitude;Hears (km);Mobile;\r\n" +
			"m1;Norway;48,25;37,5;8,5;no;\r\n;;;;;;\r\n",
		"code page, and a note of two lines": "site;sensor;nation;lat;lon;hears\r\n" +
			"\"H\xf6he\nOst\";m1;nor;48,25\xb0;37,5;8,5 km\r\n",
		"a plan of all nations": "sensor,nation,kind,lat,lon,range_km,mast_m\nm1,SWE,mike,x,1\n" +
			"m1,NOR,array,48.25,37.5,8.5,\n,NOR,observer,,\n",
	} {
		inv, err := Inventory([]byte(file), norway)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if s := inv.Sensors[0]; len(inv.Sensors) != 1 || s.ID != want.ID || s.Modality != want.Modality ||
			s.Pose != want.Pose || s.HearsM != want.HearsM || s.Mobile {
			t.Errorf("%s: %+v", name, inv.Sensors)
		}
	}
	inv, err := Inventory([]byte("sensor,nation,kind,lat,lon,height_m,pose_sigma_m,range_km,mobile\n"+
		"r,NOR,air radar,48,37,142.5,2,20,yes\n"), norway)
	if err != nil {
		t.Fatal(err)
	}
	if s := inv.Sensors[0]; s.Modality != treaty.ModalityRadar || s.Pose.Position.HAEmm != 142_500 ||
		s.Pose.SigmaMm != 2000 || s.HearsM != 0 || !s.Mobile {
		t.Errorf("%+v", s)
	}
}

// Would catch an invalid table that is accepted, or an error that does not say what to correct.
func TestInventoryRefuses(t *testing.T) {
	const head = "sensor,nation,lat,lon,hears_km\n"
	for file, want := range map[string]string{
		"nation,lat,lon\nNOR,48,37":           "line 2: the column sensor",
		head + "m1,SWE,48,37":                 "with NOR in the column nation",
		head + "m1,NOR,48,37\nm1,NOR,48,37.1": `line 3: sensor "m1" is in line 2 too`,
		head + "m1,NOR,48,37,RANGE":           `line 2: hears_km "RANGE": write a number, in km`,
		head + "m1,NOR,48,37,9000":            "100 m to 50 km",
		head + "m1,NOR,148,37":                `lat "148"`,
		"PK\x03\x04\x14\x00":                  "save the sheet as CSV",
	} {
		if _, err := Inventory([]byte(file), norway); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", file, err, want)
		}
	}
}
