package sensorthings

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/url"
	"slices"
	"strings"

	"truceline/internal/geojson"
	"truceline/sensorio"
	"truceline/sensorio/internal/confidence"
	"truceline/sensorio/internal/strictjson"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// MediaType is the media type of an Observation, one measurement in the OGC SensorThings API. An Observation that was
// posted over HTTP also gets the media type parameter "stream". That parameter holds the series of measurements that
// the request's path names, such as Datastreams(7). It is empty if the path names none.
const (
	MediaType       = "application/json; profile=sensorthings"
	streamParameter = "; stream="
)

func postedTo(stream string) string { return MediaType + streamParameter + stream }

// MaxObservation bounds an Observation in bytes. An Observation that embeds the full descriptions of its series
// (Datastream) and of its place takes about 4 KiB.
const MaxObservation = 64 << 10

// A Decoder converts Observations to detections. Its result depends only on the message and this configuration.
type Decoder struct {
	// Streams lists the Datastreams (series of measurements) that may report. Each is keyed by its address in the API,
	// such as Datastreams(7).
	Streams map[string]Stream
	// Features maps the ID of a FeatureOfInterest (the observed place) to its position. It is used for Observations
	// that give only the ID.
	Features map[string]treaty.Position
	// Unnamed is the address of the Datastream to assume for Observations that name none, as in a saved response to a
	// query. If Unnamed is empty, such Observations are rejected.
	Unnamed string
	Mode    treaty.Mode
	Trust   treaty.Trust
}

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "sensorthings/1" }

// Check returns all errors in the decoder's configuration.
func (d Decoder) Check() error {
	var errs []error
	if len(d.Streams) == 0 {
		errs = append(errs, errors.New("datastreams: list those that may report"))
	}
	weatherOf := map[treaty.SensorID]bool{}
	for _, name := range slices.Sorted(maps.Keys(d.Streams)) {
		s := d.Streams[name]
		err := s.check(name)
		if err == nil {
			x := s.newDetection()
			x.Time.Value, x.Mode, x.Trust = 1e18, d.Mode, d.Trust
			for _, q := range s.Results {
				if l := limits[q]; l != [2]int64{} {
					quantities[q].set(&x, l[1], s.SigmaUrad)
				}
			}
			err = x.Check()
			if x.Status != nil && weatherOf[x.Sensor] {
				err = fmt.Errorf("sensor %q has weather of another stream: a later status hides the earlier, so each needs a name of its own", x.Sensor)
			}
			weatherOf[x.Sensor] = weatherOf[x.Sensor] || x.Status != nil
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("datastreams: %s: %w", name, err))
		}
	}
	if _, ok := d.Streams[d.Unnamed]; d.Unnamed != "" && !ok {
		errs = append(errs, fmt.Errorf("unnamed: %s is not one of the datastreams", d.Unnamed))
	}
	for _, id := range slices.Sorted(maps.Keys(d.Features)) {
		if err := d.Features[id].Check(); err != nil {
			errs = append(errs, fmt.Errorf("features: %s: %w", id, err))
		}
	}
	return errors.Join(errs...)
}

// An entity is an object to which an Observation refers: its Datastream (series of measurements) or its
// FeatureOfInterest (observed place). The Observation gives either its ID alone or the whole object.
type entity struct {
	ID      json.RawMessage `json:"@iot.id"`
	Link    string          `json:"@iot.selfLink"`
	Feature json.RawMessage `json:"feature"` // only in a FeatureOfInterest
	Unit    unit            `json:"unitOfMeasurement"`
	// Units is set only in a MultiDatastream, whose Observations have several results. It has one unit for each result.
	Units []unit `json:"unitOfMeasurements"`
}

// observation holds the fields of an Observation (standard OGC 18-088, table 15) that the decoder uses. The fields of
// type json.RawMessage are parsed only if the stream's configuration needs them.
type observation struct {
	ID              json.RawMessage            `json:"@iot.id"`
	Phenomenon      string                     `json:"phenomenonTime"`
	ResultTime      string                     `json:"resultTime"`
	Result          json.RawMessage            `json:"result"`
	Quality         any                        `json:"resultQuality"`
	Parameters      map[string]json.RawMessage `json:"parameters"`
	Datastream      entity                     `json:"Datastream"`
	MultiDatastream entity                     `json:"MultiDatastream"`
	StreamLink      string                     `json:"Datastream@iot.navigationLink"`
	MultiLink       string                     `json:"MultiDatastream@iot.navigationLink"`
	Feature         entity                     `json:"FeatureOfInterest"`
}

// idOf returns a JSON ID without its quotes, as it appears in an address such as Datastreams(7). It returns "" if there
// is no ID.
func idOf(raw json.RawMessage) string {
	if string(raw) == "null" {
		return ""
	}
	return strings.Trim(string(raw), `"`)
}

// Decode converts an Observation, or a service's response with a list of them, to detections. An Observation yields no
// detection if its result states that nothing was detected.
func (d Decoder) Decode(r sensorio.Raw) (ds []treaty.Detection, err error) {
	text, err := textio.DecodeMessage(r.Bytes, "")
	if err != nil {
		return nil, fmt.Errorf("decode the text of an Observation: %w", err)
	}
	if !isPage(text) {
		return d.decodeObservation(text, &r, "")
	}
	var p page
	if err := strictjson.Unmarshal(text, &p); err != nil {
		return nil, fmt.Errorf("%w: page of Observations: %w", treaty.ErrMalformed, err)
	}
	var errs []error
	for i, o := range p.Value {
		x, err := d.decodeObservation(o, &r, p.Next)
		if err != nil && len(p.Value) > 1 {
			err = fmt.Errorf("item %d: %w", i+1, err)
		}
		ds, errs = append(ds, x...), append(errs, err)
	}
	return ds, errors.Join(errs...)
}

// decodeObservation converts one Observation to detections. If the Observation came in a response to a query, `link` is
// the URL of that response's next page. That URL may name the Observation's Datastream (series of measurements).
func (d Decoder) decodeObservation(text []byte, r *sensorio.Raw, link string) ([]treaty.Detection, error) {
	if len(text) > MaxObservation {
		return nil, fmt.Errorf("%w: an Observation of over %d bytes", treaty.ErrTooLarge, MaxObservation)
	}
	var o observation
	if err := strictjson.Unmarshal(text, &o); err != nil {
		return nil, fmt.Errorf("%w: Observation: %w", treaty.ErrMalformed, err)
	}
	x, happened, err := d.detection(&o, r, link)
	if err != nil {
		return nil, fmt.Errorf("%w: Observation: %w", treaty.ErrMalformed, err)
	}
	if !happened {
		return nil, nil
	}
	if err := x.Check(); err != nil {
		return nil, err
	}
	return []treaty.Detection{x}, nil
}

func (d Decoder) detection(
	o *observation, r *sensorio.Raw, link string,
) (x treaty.Detection, happened bool, err error) {
	name, err := o.stream(r, link)
	if err != nil {
		return x, false, err
	}
	if name == "" {
		name = d.Unnamed
	}
	if name == "" {
		return x, false, errors.New("neither the Observation nor its origin names its Datastream: " +
			"ask the service with $expand=Datastream, name the file by the address, such as Datastreams(7).json, " +
			"or write the address under unnamed")
	}
	s, ok := d.Streams[name]
	if !ok {
		return x, false, fmt.Errorf("%w: no stream %q in the configuration", sensorio.ErrIdentity, name)
	}
	x = s.newDetection()
	// REAL has the smallest value of all modes, so max never turns another mode into REAL.
	x.Mode, x.Trust, x.Raw = max(d.Mode, o.mode()), d.Trust, treaty.HashOf(r.Bytes)
	if id := idOf(o.ID); id != "" {
		if x.NativeID = "Observations(" + id + ")"; len(x.NativeID) > treaty.MaxName {
			x.NativeID = treaty.HashOf([]byte(id)).String()
		}
	}
	field, at := "phenomenonTime", o.Phenomenon
	if at == "" {
		field, at = "resultTime", o.ResultTime
	}
	if at == "" && strings.Contains(r.MediaType, streamParameter) {
		x.Time.Value = r.Recv // a posted Observation defaults to its time of reception (OGC 18-088, table 15)
	} else if x.Time, err = parseTime(at, x.Time.SigmaNs); err != nil {
		return x, false, fmt.Errorf("%s: %w", field, err)
	}
	if s := at; s != "" && (strings.Contains(s, "/") || !strings.HasSuffix(s, "Z")) { // an interval, or not UTC
		x.AddOriginal(treaty.Original{Field: "time", Value: s})
	}
	if x.Location != nil {
		if x.Location.Position, err = d.place(o.Feature); err != nil {
			return x, false, err
		}
	}
	statedUnits := o.MultiDatastream.Units
	if statedUnits == nil {
		statedUnits = []unit{o.Datastream.Unit}
	}
	for i, u := range statedUnits[:min(len(statedUnits), len(s.Results))] {
		if err := u.check(s.Results[i], s.Units); err != nil {
			return x, false, err
		}
	}
	if o.forecast(x.Time) {
		return x, false, errors.New("resultTime is before phenomenonTime: a forecast is not a measurement")
	}
	happened, err = s.results(&x, o.Result)
	if x.Status == nil && o.doubted() {
		confidence.Doubt(&x)
	}
	return x, happened, err
}

// stream returns the address of the Observation's series of measurements, such as Datastreams(7), or "" if nothing
// names one. The address can appear in the MQTT topic, the HTTP path, or the Observation's links and IDs. It is an
// error if those disagree.
func (o *observation) stream(r *sensorio.Raw, page string) (name string, err error) {
	path, _ := url.QueryUnescape(r.Peer) // over MQTT, the peer is the topic
	_, posted, _ := strings.Cut(r.MediaType, streamParameter)
	addresses := []string{addressIn(path), posted}
	for _, link := range []string{page, o.StreamLink, o.MultiLink, o.Datastream.Link, o.MultiDatastream.Link} {
		addresses = append(addresses, addressIn(link))
	}
	if id := idOf(o.Datastream.ID); id != "" {
		addresses = append(addresses, "Datastreams("+id+")")
	}
	if id := idOf(o.MultiDatastream.ID); id != "" {
		addresses = append(addresses, "MultiDatastreams("+id+")")
	}
	for _, s := range addresses {
		switch {
		case s == "" || s == name:
		case name != "":
			return "", fmt.Errorf("it names two streams: it is of %.80q and of %.80q", min(s, name), max(s, name))
		default:
			name = s
		}
	}
	return name, nil
}

// parseTime parses an instant or an interval. For an interval it returns the midpoint, with a sigma that reflects the
// interval's length. A missing time is an error. The time of reception is no substitute, because an Observation may
// come from a saved response, or may be an old one that an MQTT broker has retained.
func parseTime(s string, sigmaNs int64) (t treaty.TimeQuantity, err error) {
	t.SigmaNs = sigmaNs
	if s == "" {
		return t, errors.New("is missing, and so is phenomenonTime: one of them must say when it was measured")
	}
	first, second, interval := strings.Cut(s, "/")
	var begin, end treaty.Time
	if err := begin.UnmarshalText([]byte(first)); err != nil {
		return t, err
	}
	t.Value = begin
	if !interval {
		return t, nil
	}
	if err := end.UnmarshalText([]byte(second)); err != nil {
		return t, err
	}
	if end < begin {
		return t, errors.New("the interval ends before it begins")
	}
	t.Value += (end - begin) / 2
	t.SigmaNs = max(sigmaNs, int64(math.Round(float64(end-begin)/math.Sqrt(12))))
	return t, nil
}

// A geometry is a GeoJSON geometry, or a GeoJSON feature that contains one.
type geometry struct {
	Type        string          `json:"type"`
	Coordinates json.RawMessage `json:"coordinates"`
	Geometry    *geometry       `json:"geometry"`
	CRS         *geojson.CRS    `json:"crs"`
}

// place returns the position of a FeatureOfInterest (the observed place). It uses the GeoJSON that the Observation
// embeds, or else looks up the place's ID in the configuration.
func (d Decoder) place(e entity) (p treaty.Position, err error) {
	if e.Feature == nil {
		p, ok := d.Features[idOf(e.ID)]
		if !ok {
			return p, fmt.Errorf("FeatureOfInterest: it holds no feature, and the configuration has none of the id %.80q", idOf(e.ID))
		}
		return p, nil
	}
	var g geometry
	var c []json.Number
	err = json.Unmarshal(e.Feature, &g)
	wrong := g.CRS.Check()
	if g.Geometry != nil {
		g = *g.Geometry
		wrong = errors.Join(wrong, g.CRS.Check())
	}
	if wrong != nil {
		return p, fmt.Errorf("FeatureOfInterest: %w", wrong)
	}
	if err == nil && g.Type == "Point" {
		err = json.Unmarshal(g.Coordinates, &c)
	}
	if err != nil || len(c) < 2 || len(c) > 3 {
		return p, fmt.Errorf("FeatureOfInterest: a %.40q: want a GeoJSON Point of two or three numbers", g.Type)
	}
	if slices.Contains(c, "") {
		return p, fmt.Errorf("FeatureOfInterest: %w", geojson.ErrNull)
	}
	var lon, lat, height bool
	p.LonE7, lon = ndjson.Decimal(string(c[0]), 7)
	p.LatE7, lat = ndjson.Decimal(string(c[1]), 7)
	if height = true; len(c) == 3 {
		p.HAEmm, height = ndjson.Decimal(string(c[2]), 3)
	}
	if !lon || !lat || !height {
		return p, errors.New("FeatureOfInterest: coordinates out of all bounds")
	}
	return p, p.Check()
}

// results stores an Observation's result, or each element of a list of results, in x. `happened` is false if a result
// states that nothing was detected.
func (s *Stream) results(x *treaty.Detection, raw json.RawMessage) (happened bool, err error) {
	items := []json.RawMessage{raw}
	if bytes.HasPrefix(raw, []byte{'['}) {
		if err := json.Unmarshal(raw, &items); err != nil {
			return false, err
		}
	}
	if len(items) != len(s.Results) {
		return false, fmt.Errorf("result: %d items, the configuration has %d", len(items), len(s.Results))
	}
	happened = true
	likely := 1.0
	for i, q := range s.Results {
		v := string(items[i])
		switch {
		case q == "other":
		case v == "" || v == "null":
			return false, fmt.Errorf("result: no %s", q)
		case q == "event" || q == "place":
			p, err := occurred(v, x.Class)
			if err != nil {
				return false, err
			}
			happened, likely = happened && p > 0, min(likely, p)
		case !isNumber(v):
			return false, fmt.Errorf("result: %.40s is not a number: want %s", v, q)
		default:
			if err := s.setQuantity(x, q, v); err != nil {
				return false, err
			}
		}
	}
	if x.Status == nil {
		confidence.Classify(x, confidence.Candidate{Class: x.Class, P: likely})
	}
	if x.Status == nil && slices.Contains(s.Results, "confidence") {
		confidence.DropUnlikely(x)
	}
	return happened, nil
}

// isNumber reports whether the JSON value v is a number.
func isNumber(v string) bool { return v[0] == '-' || v[0] >= '0' && v[0] <= '9' }
