package sensorthings

import (
	"fmt"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/treaty"
)

// Would catch a denied, doubtful or forecast event that is treated as a detected shot.
func TestDoubt(t *testing.T) {
	s := station("ear:1", "event", "confidence")
	s.Detection.Class = treaty.ClassShot
	d := Decoder{Streams: map[string]Stream{"MultiDatastreams(1)": s}, Mode: treaty.ModeReal, Trust: treaty.TrustNetwork}
	for fields, want := range map[string]string{
		`[true,0.9]`:                        "SHOT 900000 REAL",
		`["Yes",0.9]`:                       "SHOT 900000 REAL",
		`[0.8,0.9]`:                         "SHOT 720000 REAL",
		`[0.1,0.9]`:                         "UNDETERMINED 900000 REAL",
		`[true,0.2]`:                        "UNDETERMINED 200000 REAL",
		`["FALSE",0.9]`:                     "<nil>",
		`["0",0.9]`:                         "<nil>",
		`["quiet",0.9]`:                     "send true or false",
		`["",0.9]`:                          "send true or false",
		`[{"heard":false},0.9]`:             "send true or false",
		`[-9999,0.9]`:                       "send true or false",
		`[1,0.9],"resultQuality":"Suspect"`: "UNDETERMINED 400000 REAL",
		`[1,0.9],"parameters":{"simulated":true}`:     "SHOT 900000 SIMULATED",
		`[1,0.9],"resultTime":"2026-11-22T21:00:00Z"`: "forecast",
	} {
		ds, err := d.Decode(sensorio.Raw{Bytes: []byte(
			`{"phenomenonTime":"2026-11-22T22:00:00Z","MultiDatastream":{"@iot.id":1},"result":` + fields + "}")})
		got := fmt.Sprint(err)
		if len(ds) > 0 {
			got = fmt.Sprintf("%s %d %s", ds[0].Class, ds[0].Confidence, ds[0].Mode)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", fields, got, want)
		}
	}
}
