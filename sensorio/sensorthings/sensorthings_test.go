package sensorthings

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/mqtt"
	"truceline/treaty"
)

var received = treaty.TimeOf(time.Date(2026, 11, 22, 22, 10, 0, 0, time.UTC))

// station returns the stream configuration that most tests use.
func station(sensor treaty.SensorID, results ...Quantity) Stream {
	return Stream{
		Results: results, SigmaUrad: 87_266, PlaceSigmaMm: 50_000,
		Detection: treaty.Detection{
			Sensor: sensor, Modality: treaty.ModalityAcoustic, Time: treaty.TimeQuantity{SigmaNs: 1e9},
			TimeSource: treaty.TimeNTP,
			Pose:       treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 5000},
			Class:      treaty.ClassExplosion, Confidence: 500_000,
		},
	}
}

var decoder = Decoder{
	Streams: map[string]Stream{
		"Datastreams(1)": station("met:1", "temp_c"), "Datastreams(k)": station("met:k", "temp_k"),
		"Datastreams(2)": station("ear:2", "level_db"),
		"Datastreams(3)": station("ear:3", "event"), "Datastreams(4)": station("eye:4", "azimuth_deg"),
		"Datastreams(5)":      station("fire:5", "place"),
		"MultiDatastreams(1)": station("met:m1", "wind_km_h", "wind_from_deg", "other", "temp_c"),
		"MultiDatastreams(2)": station("ear:m2", "event", "confidence", "back_azimuth_deg"),
		"MultiDatastreams(3)": station("met:m3", "wind_kn", "wind_from_deg"),
	},
	Features: map[string]treaty.Position{"12": {LatE7: 481e6, LonE7: 379e6}},
	Mode:     treaty.ModeReal, Trust: treaty.TrustNetwork,
}

func decode(text string) ([]treaty.Detection, error) {
	return decoder.Decode(sensorio.Raw{Recv: received, MediaType: MediaType, Bytes: []byte(text)})
}

// timed adds a time to an Observation that has none.
func timed(text string) string {
	if strings.Contains(text, "phenomenonTime") {
		return text
	}
	return strings.Replace(text, "{", `{"resultTime":"`+received.String()+`",`, 1)
}

// Would catch a published third-party Observation that is rejected, or decoded with a wrong time or value.
func TestPublished(t *testing.T) {
	for name, c := range map[string]struct {
		peer, text, native, at string
		tempMC                 int64
	}{
		// An Observation as a client posts it, from the documentation of Geodan/gost and FROST.
		"by id": {
			"", `{"phenomenonTime":"2016-11-18T11:04:15.790Z","resultTime":"2016-11-18T11:04:15.790Z","result":12.4,"Datastream":{"@iot.id":1},"FeatureOfInterest":{"@iot.id":1}}`,
			"", "2016-11-18T11:04:15.79Z", 12_400,
		},
		// The example of 18-088, table 15, as an MQTT broker sends it to subscribers of Datastreams(1)/Observations.
		"by topic": {
			mqtt.Origin{Topic: "v1.1/Datastreams(1)/Observations"}.String(), `{"@iot.id":1,"@iot.selfLink":"http://example.org/v1.1/Observations(1)",
			"FeatureOfInterest@iot.navigationLink":"Observations(1)/FeatureOfInterest","Datastream@iot.navigationLink":"Observations(1)/Datastream",
			"phenomenonTime":"2014-12-31T11:59:59.00+08:00","resultTime":"2014-12-31T11:59:59.00+08:00","result":30.4}`,
			"Observations(1)", "2014-12-31T03:59:59Z", 30_400,
		},
		// An Observation from the British Geological Survey's service, with its Datastream expanded.
		"expanded": {
			"", `{"@iot.id":211806245,"phenomenonTime":"2023-03-28T10:00:00.000Z","parameters":{"sen_id":211806245,"publish_yn":"Y"},"result":3.444444444444444,
			"resultTime":"2023-03-28T10:00:00.000Z","resultQuality":{"reason":"Data Verified (manual check)","status":"9","quality":"Good","event_id":1040},
			"Datastream":{"@iot.selfLink":"https://example.org/FROST-Server/v1.1/Datastreams(1)","name":"x","unitOfMeasurement":{"symbol":"C"},
			"observedArea":{"type":"Polygon","coordinates":[[[100,0],[101,0],[101,1],[100,0]]]}},"MultiDatastream":null}`,
			"Observations(211806245)", "2023-03-28T10:00:00Z", 3444,
		},
		"by link": {
			"", `{"phenomenonTime":null,"resultTime":"2026-11-22T22:10:00Z","result":-3,"Datastream@iot.navigationLink":"https://example.org/v1.1/Datastreams(1)"}`,
			"", "2026-11-22T22:10:00Z", -3000,
		},
		"kelvin": {"", `{"resultTime":"2026-11-22T22:10:00Z","result":2.7315E+2,"Datastream":{"@iot.id":"k"}}`, "", "2026-11-22T22:10:00Z", 0},
	} {
		ds, err := decoder.Decode(sensorio.Raw{
			Recv: received, Peer: c.peer, MediaType: MediaType,
			Bytes: []byte(c.text),
		})
		if err != nil || len(ds) != 1 {
			t.Errorf("%s: %+v, %v", name, ds, err)
			continue
		}
		d := ds[0]
		if d.Status == nil || !d.Status.HaveTemp || d.Status.TempMC != c.tempMC || d.Time.Value.String() != c.at ||
			d.NativeID != c.native || d.Modality == treaty.ModalityAcoustic {
			t.Errorf("%s: %+v, %+v", name, d, d.Status)
		}
	}
}

// Would catch a result that is stored as the wrong measurement, or in the wrong unit.
func TestResults(t *testing.T) {
	urad := func(deg float64) int64 { return int64(math.Round(deg * math.Pi / 180 * 1e6)) }
	for name, c := range map[string]struct {
		text string
		ok   func(d *treaty.Detection) bool
	}{
		"a wind": {`{"result":[18,270.5,"x",-2.5],"MultiDatastream":{"@iot.id":1}}`, func(d *treaty.Detection) bool {
			return d.Status.WindMmS == 5000 && fmt.Sprint(d.Originals) == "[{status.wind_m_s 18 km/h  }]" &&
				d.Status.WindFrom.Urad == urad(270.5) && d.Status.TempMC == -2500
		}},
		"knots":   {`{"result":[10,360],"MultiDatastream":{"@iot.id":3}}`, func(d *treaty.Detection) bool { return d.Status.WindMmS == 5144 && !d.Status.HaveTemp }},
		"a level": {`{"result":91.7,"Datastream":{"@iot.id":2}}`, func(d *treaty.Detection) bool { return d.Arrival.AmplitudeMB == 9170 }},
		"a word":  {`{"result":"gunshot","Datastream":{"@iot.id":3}}`, func(d *treaty.Detection) bool { return d.Arrival != nil && d.Class == treaty.ClassExplosion }},
		"an array": {`{"result":[true,0.9,90],"MultiDatastream":{"@iot.id":2}}`, func(d *treaty.Detection) bool {
			return d.Arrival.BackAzimuth.Urad == urad(90) && d.Arrival.BackAzimuth.SigmaUrad == 87_266 &&
				d.Confidence == 900_000
		}},
		"a bearing": {`{"result":0.25,"Datastream":{"@iot.id":4}}`, func(d *treaty.Detection) bool { return d.Bearing.Azimuth.Urad == urad(0.25) }},
		"a place": {
			`{"result":1,"Datastream":{"@iot.id":5},"FeatureOfInterest":{"encodingType":"application/vnd.geo+json","feature":{"type":"Point","coordinates":[37.7654321,48.01,150]}}}`,
			func(d *treaty.Detection) bool {
				return d.Location.Position == treaty.Position{LatE7: 480_100_000, LonE7: 377_654_321, HAEmm: 150_000} &&
					d.Location.Covariance.EE == 2.5e9
			},
		},
		"a feature": {
			`{"result":1,"Datastream":{"@iot.id":5},"FeatureOfInterest":{"feature":{"type":"Feature","geometry":{"type":"Point","coordinates":[37,48]}}}}`,
			func(d *treaty.Detection) bool {
				return d.Location.Position == treaty.Position{LatE7: 48e7, LonE7: 37e7}
			},
		},
		"a known feature": {
			`{"result":1,"Datastream":{"@iot.id":5},"FeatureOfInterest":{"@iot.id":12}}`,
			func(d *treaty.Detection) bool { return d.Location.Position == decoder.Features["12"] },
		},
		"an interval": {
			`{"phenomenonTime":"2026-11-22T22:00:00Z/2026-11-22T22:01:00Z","result":1,"Datastream":{"@iot.id":1}}`,
			func(d *treaty.Detection) bool {
				return fmt.Sprint(d.Originals) == "[{time 2026-11-22T22:00:00Z/2026-11-22T22:01:00Z  }]" &&
					d.Time.Value.String() == "2026-11-22T22:00:30Z" && d.Time.SigmaNs == 17_320_508_076
			},
		},
		"a local time": {`{"phenomenonTime":"2026-11-22T22:00:00+02:00","result":1,"Datastream":{"@iot.id":1}}`, func(d *treaty.Detection) bool {
			return d.Time.Value.String() == "2026-11-22T20:00:00Z" &&
				fmt.Sprint(d.Originals) == "[{time 2026-11-22T22:00:00+02:00  }]"
		}},
		"a test": {`{"parameters":{"mode":"Test"},"result":1,"Datastream":{"@iot.id":1}}`, func(d *treaty.Detection) bool { return d.Mode == treaty.ModeTest }},
	} {
		ds, err := decode(timed(c.text))
		if err != nil || len(ds) != 1 || !c.ok(&ds[0]) {
			t.Errorf("%s: %+v, %v", name, ds, err)
		}
	}
	for _, nothing := range []string{"false", "0", "0.0"} {
		if ds, err := decode(timed(`{"result":` + nothing + `,"Datastream":{"@iot.id":3}}`)); err != nil || len(ds) > 0 {
			t.Errorf("%s: %+v, %v", nothing, ds, err)
		}
	}
}

// Would catch an Observation that is assigned to the wrong stream, or accepted although part of it is invalid.
func TestRefusals(t *testing.T) {
	topic := mqtt.Origin{Topic: "v1.1/Datastreams(2)/Observations"}.String()
	for _, c := range []struct{ peer, text, want string }{
		{"", `{"result":1}`, "names its Datastream"},
		{"", `{"result":1,"Datastream":{"@iot.id":9}}`, "no stream"},
		{"", `{"result":1,"MultiDatastream":{"@iot.id":4}}`, "no stream"},
		{topic, `{"result":1,"Datastream":{"@iot.id":1}}`, `of "Datastreams(1)" and of "Datastreams(2)"`},
		{"", `{"result":1,"Datastream":{"@iot.id":1},"MultiDatastream":{"@iot.id":1}}`, "and of"},
		{"", `{"result":1,"Result":2,"Datastream":{"@iot.id":1}}`, "comes twice"},
		{"", `{"Datastream":{"@iot.id":1}}`, "no temp_c"},
		{"", `{"result":null,"Datastream":{"@iot.id":1}}`, "no temp_c"},
		{"", `{"result":"21.4","Datastream":{"@iot.id":1}}`, "is not a number"},
		{"", `{"result":294.55,"Datastream":{"@iot.id":1}}`, "is not a valid temp_c"},
		{"", `{"result":1e99999999999999999999,"Datastream":{"@iot.id":1}}`, "is not a valid temp_c"},
		{"", `{"result":[1,2],"Datastream":{"@iot.id":1}}`, "2 items"},
		{"", `{"result":1,"MultiDatastream":{"@iot.id":1}}`, "1 items"},
		{"", `{"result":1,"phenomenonTime":"yesterday","Datastream":{"@iot.id":1}}`, "phenomenonTime"},
		{"", `{"result":1,"phenomenonTime":"2026-11-22T22:00:00Z/x","Datastream":{"@iot.id":1}}`, "phenomenonTime"},
		{"", `{"result":1,"phenomenonTime":"2026-11-22T22:00:00Z/2026-11-22T21:00:00Z","Datastream":{"@iot.id":1}}`, "ends before"},
		{"", `{"result":1,"Datastream":{"@iot.id":5}}`, "holds no feature"},
		{"", `{"result":1,"Datastream":{"@iot.id":5},"FeatureOfInterest":{"feature":{"type":"Polygon","coordinates":[[[1,2]]]}}}`, "want a GeoJSON Point"},
		{"", `{"result":1,"Datastream":{"@iot.id":5},"FeatureOfInterest":{"feature":{"type":"Point","coordinates":[37,98]}}}`, "latitude"},
		{"", `{"result":1,"Datastream":{"@iot.id":5},"FeatureOfInterest":{"feature":{"type":"Point","coordinates":[37,null]}}}`, "is null"},
		{"", `{"result":1,"Datastream":{"@iot.id":1}} {}`, "more than 1"},
		{"", strings.Repeat(" ", MaxObservation+1), "over"},
	} {
		ds, err := decoder.Decode(sensorio.Raw{Recv: received, Peer: c.peer, Bytes: []byte(timed(c.text))})
		if err == nil || !strings.Contains(err.Error(), c.want) || len(ds) > 0 {
			t.Errorf("%.200s:\n%+v, %v, want %q", c.text, ds, err, c.want)
		}
	}
	if ds, err := decode(`{"result":1,"Datastream":{"@iot.id":1}}`); err == nil || len(ds) > 0 || !strings.Contains(err.Error(), "when it was measured") {
		t.Errorf("without a time: %+v, %v", ds, err)
	}
	if _, err := decode(`{"result":1,"Datastream":{"@iot.id":9}}`); !errors.Is(err, sensorio.ErrIdentity) {
		t.Error(err)
	}
}

// Would catch an Observation in a saved page that is lost, dated by its reception, or assigned to the wrong stream.
func TestPages(t *testing.T) {
	const one, two = `{"@iot.id":1,"phenomenonTime":"2026-11-22T22:00:00Z","result":1.5,"Datastream@iot.navigationLink":"x/Observations(1)/Datastream"}`,
		`{"@iot.id":2,"resultTime":"2026-11-22T22:05:00Z","result":2.5}`
	const link = `"@iot.count":2,"@iot.nextLink":"https://example.org/v1.1/Datastreams(1)/Observations?$skip=2",`
	named := strings.Replace(two, "{", `{"Datastream":{"@iot.id":1},`, 1)
	for name, c := range map[string]struct{ file, unnamed, want string }{
		"lines":           {named + "\n" + named + "\n", "", "22:05 2.5 22:05 2.5"},
		"a bad line":      {named + "\nx\n" + named, "", "22:05 2.5 bad 22:05 2.5"},
		"a torn line":     {named[:40] + "\n" + named, "", "bad 22:05 2.5"},
		"one, spread out": {strings.ReplaceAll(named, ",", ",\n  "), "", "22:05 2.5"},
		"a page":          {"{" + link + `"value":[` + one + "," + two + "]}", "", "22:00 1.5 22:05 2.5"},
		"a page on lines": {
			"{\r\n " + link + "\r\n\"value\": [\r\n" + one + ",\r\n" + two + "]\r\n}", "",
			"22:00 1.5 22:05 2.5",
		},
		"of no stream":     {`{"value":[` + one + "," + two + "]}", "", "bad bad"},
		"it is configured": {`{"value":[` + one + "," + two + "]}", "Datastreams(1)", "22:00 1.5 22:05 2.5"},
		"a cut-off page":   {"{" + link + `"value":[` + one + ",", "", "22:00 1.5 the file: ends"},
		"an empty page":    {`{"@iot.count":0,"value":[]}`, "", ""},
		"a large value":    {`{"value":["` + strings.Repeat("x", 10*MaxObservation), "", "the file: ends"},
	} {
		d := decoder
		d.Unnamed = c.unnamed
		var got []string
		add := func(ds []treaty.Detection, err error) {
			for _, x := range ds {
				got = append(got, x.Time.Value.Std().Format("15:04"), fmt.Sprint(float64(x.Status.TempMC)/1000))
			}
			if err != nil {
				got = append(got, "bad")
			}
		}
		for cut := Cut(strings.NewReader(c.file)); ; {
			p, err := cut.Next()
			if err != nil {
				if !errors.Is(err, io.EOF) || errors.Is(err, treaty.ErrMalformed) {
					got = append(got, "the file: ends")
				}
				break
			}
			add(d.Decode(sensorio.Raw{Bytes: p.Bytes}))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	if ds, err := decode("{" + link + `"value":[` + one + "," + two + "]}"); err != nil || len(ds) != 2 {
		t.Errorf("a page as one message: %d, %v", len(ds), err)
	}
}

// Would catch a mistake in the configuration that Check misses, so that it appears only with the first measurement.
func TestCheck(t *testing.T) {
	if err := decoder.Check(); err != nil {
		t.Fatal(err)
	}
	nowhere := station("x", "place")
	nowhere.PlaceSigmaMm = 0
	exact := station("x", "wind_m_s", "wind_from_deg")
	exact.SigmaUrad = 0
	for want, streams := range map[string]map[string]Stream{
		"list those":          nil,
		"is not an address":   {"7": station("x", "temp_c")},
		"without quotes":      {"Datastreams('a')": station("x", "temp_c")},
		"0 of them":           {"Datastreams(7)": station("x")},
		"2 of them":           {"Datastreams(7)": station("x", "temp_c", "confidence")},
		"is unknown":          {"Datastreams(7)": station("x", "temp_f")},
		"does not go with":    {"MultiDatastreams(7)": station("x", "temp_c", "level_db")},
		"comes twice":         {"MultiDatastreams(7)": station("x", "temp_c", "temp_c")},
		"is a measurement":    {"MultiDatastreams(7)": station("x", "confidence", "other")},
		"a speed and a direc": {"Datastreams(7)": station("x", "wind_m_s")},
		"sensor is empty":     {"Datastreams(7)": station("", "temp_c")},
		"covariance":          {"Datastreams(7)": nowhere},
		"needs its 1 sigma":   {"MultiDatastreams(7)": exact},
		"hides the earlier":   {"Datastreams(7)": station("x", "temp_c"), "Datastreams(8)": station("x", "temp_c")},
	} {
		d := decoder
		d.Streams = streams
		if err := d.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// Would catch a panic, and a detection that does not pass Check.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"@iot.id":1,"phenomenonTime":"2026-11-22T22:00:00Z/2026-11-22T22:01:00Z","result":[18,270.5,"x",-2.5],"MultiDatastream":{"@iot.id":1}}`))
	f.Add([]byte(`{"result":1,"Datastream":{"@iot.id":5},"FeatureOfInterest":{"feature":{"type":"Feature","geometry":{"type":"Point","coordinates":[37,48,1]}}}}`))
	f.Add([]byte(`{"parameters":{"mode":"Test"},"result":1e1,"Datastream@iot.navigationLink":"/Datastreams('k')"}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		ds, _ := decode(string(b))
		for i := range ds {
			if err := ds[i].Check(); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		if _, err := decode(`{"phenomenonTime":"2016-11-18T11:04:15.790Z","result":12.4,"Datastream":{"@iot.id":1}}`); err != nil {
			b.Fatal(err)
		}
	}
}
