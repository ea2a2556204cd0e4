package sensorthings

import (
	"fmt"
	"strings"
	"testing"

	"truceline/sensorio"
)

// Would catch degrees Fahrenheit being read as Celsius, and a spelling of Celsius that is rejected.
func TestUnits(t *testing.T) {
	for unit, want := range map[string]string{
		`{"name":"Degree Fahrenheit","symbol":"degF","definition":"ucum:[degF]"}`: `is in "degF", and the configuration temp_c: have the service convert it`,
		`{"symbol":"K"}`:      "write temp_k there",
		`{"symbol":"Grad"}`:   `write units: ["Grad"]`,
		`{"symbol":"°C"}`:     "",
		`{"symbol":"Grad C"}`: "", // accepted through Stream.Units
		`{"symbol":null,"name":"deg C","definition":"http://unitsofmeasure.org/ucum.html#para-30"}`: "",
		`{"symbol":"t","definition":"http://qudt.org/vocab/unit/DEG_C"}`:                            "",
		`{"name":null,"symbol":"","definition":null}`:                                               "",
		`null`: "",
	} {
		d := decoder
		s := d.Streams["Datastreams(1)"]
		s.Units = []string{"Grad C"}
		d.Streams = map[string]Stream{"Datastreams(1)": s}
		text := fmt.Sprintf(`{"result":40.1,"Datastream":{"@iot.id":1,"unitOfMeasurement":%s}}`, unit)
		ds, err := d.Decode(raw(timed(text)))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) || err == nil &&
			len(ds) != 1 {
			t.Errorf("%s: %+v, %v, want %q", unit, ds, err, want)
		}
	}
	if err := (unit{Symbol: "°F"}).check("temp_c", nil); err == nil || strings.Contains(err.Error(), "units:") {
		t.Errorf("a configuration could call Fahrenheit Celsius: %v", err)
	}
	wind := `{"result":[18,270,"x",1],"MultiDatastream":{"@iot.id":1,"unitOfMeasurements":[{"symbol":"%s"},{"symbol":"°"},{"symbol":"x"},{"symbol":"C"}]}}`
	for symbol, want := range map[string]string{
		"km/h": "", "km h-1": "", "m/s": "write wind_m_s there",
		"mph": "have the service convert it",
	} {
		if _, err := decode(timed(fmt.Sprintf(wind, symbol))); (err == nil) != (want == "") || err != nil &&
			!strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", symbol, err, want)
		}
	}
	place := `{"result":1,"Datastream":{"@iot.id":5},"FeatureOfInterest":{"feature":{"type":"Point","coordinates":[37,48],` +
		`"crs":{"type":"name","properties":{"name":"EPSG:4284"}}}}}`
	if _, err := decode(timed(place)); err == nil || !strings.Contains(err.Error(), "EPSG:4284") {
		t.Errorf("a place in another system: %v", err)
	}
}

func raw(text string) sensorio.Raw {
	return sensorio.Raw{Recv: received, MediaType: MediaType, Bytes: []byte(text)}
}
