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
	"truceline/internal/strictjson"
	"truceline/sensorio"
	"truceline/sensorio/internal/belief"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// MediaType marks an Observation. One that was posted also carries the address of the stream it was posted to, "" for
// none.
const (
	MediaType       = "application/json; profile=sensorthings"
	streamParameter = "; stream="
)

func postedTo(stream string) string { return MediaType + streamParameter + stream }

// MaxObservation bounds one message in bytes: an Observation with its Datastream and feature expanded takes some 4 KiB.
const MaxObservation = 64 << 10

// Decoder reads Observations: a pure function of the message and its configuration.
type Decoder struct {
	// Streams are those that may report, by their address.
	Streams map[string]Stream
	// Features are places by the id of a FeatureOfInterest, for observations that do not hold theirs.
	Features map[string]treaty.Position
	// Unnamed is the stream of Observations that do not say theirs, as those of a saved page do not; "": they are
	// refused.
	Unnamed string
	Mode    treaty.Mode
	Trust   treaty.Trust
}

// Name is the decoder's name and version.
func (Decoder) Name() string { return "sensorthings/1" }

// Check reports all problems of the decoder's configuration.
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
			x := s.start()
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

// entity is what an Observation holds of another: its id, or all of it.
type entity struct {
	ID      json.RawMessage `json:"@iot.id"`
	Link    string          `json:"@iot.selfLink"`
	Feature json.RawMessage `json:"feature"` // of a FeatureOfInterest
	Unit    unit            `json:"unitOfMeasurement"`
	Units   []unit          `json:"unitOfMeasurements"` // of a MultiDatastream, one for each result
}

// observation is 18-088, table 15, as far as we use it. What only some streams need is looked at only for those.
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

// idOf is an id as an address writes it, without quotes; "" for none.
func idOf(raw json.RawMessage) string {
	if string(raw) == "null" {
		return ""
	}
	return strings.Trim(string(raw), `"`)
}

// Decode reads one Observation, or those of a page. One that says that nothing happened is not a detection.
func (d Decoder) Decode(r sensorio.Raw) (ds []treaty.Detection, err error) {
	text, err := textio.Decode(r.Bytes, "")
	if err != nil {
		return nil, fmt.Errorf("of an Observation: %w", err)
	}
	if !isPage(text) {
		return d.one(text, &r, "")
	}
	var p page
	if err := strictjson.Unmarshal(text, &p); err != nil {
		return nil, fmt.Errorf("%w: page of Observations: %w", treaty.ErrMalformed, err)
	}
	var errs []error
	for i, o := range p.Value {
		x, err := d.one(o, &r, p.Next)
		if err != nil && len(p.Value) > 1 {
			err = fmt.Errorf("item %d: %w", i+1, err)
		}
		ds, errs = append(ds, x...), append(errs, err)
	}
	return ds, errors.Join(errs...)
}

// one reads one Observation. link is that of its page.
func (d Decoder) one(text []byte, r *sensorio.Raw, link string) ([]treaty.Detection, error) {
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
	x = s.start()
	// REAL is the smallest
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
		x.Time.Value = r.Recv // as a service dates what sensors post to it (18-088, table 15)
	} else if x.Time, err = when(at, x.Time.SigmaNs); err != nil {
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
	said := o.MultiDatastream.Units
	if said == nil {
		said = []unit{o.Datastream.Unit}
	}
	for i, u := range said[:min(len(said), len(s.Results))] {
		if err := u.check(s.Results[i], s.Units); err != nil {
			return x, false, err
		}
	}
	if o.forecast(x.Time) {
		return x, false, errors.New("resultTime is before phenomenonTime: a forecast is not a measurement")
	}
	happened, err = s.results(&x, o.Result)
	if x.Status == nil && o.doubted() {
		belief.Doubt(&x)
	}
	return x, happened, err
}

// stream is the address of the Observation's stream, "" where nothing names one. All that name one must name the same.
func (o *observation) stream(r *sensorio.Raw, page string) (name string, err error) {
	path, _ := url.QueryUnescape(r.Peer) // the topic, where it came over MQTT
	_, posted, _ := strings.Cut(r.MediaType, streamParameter)
	said := []string{addressIn(path), posted}
	for _, link := range []string{page, o.StreamLink, o.MultiLink, o.Datastream.Link, o.MultiDatastream.Link} {
		said = append(said, addressIn(link))
	}
	if id := idOf(o.Datastream.ID); id != "" {
		said = append(said, "Datastreams("+id+")")
	}
	if id := idOf(o.MultiDatastream.ID); id != "" {
		said = append(said, "MultiDatastreams("+id+")")
	}
	for _, s := range said {
		switch {
		case s == "" || s == name:
		case name != "":
			return "", fmt.Errorf("it is of %.80q and of %.80q", min(s, name), max(s, name))
		default:
			name = s
		}
	}
	return name, nil
}

// when reads an instant or an interval. When a file or a broker brought it says nothing: pages are saved, and brokers
// keep the last Observation.
func when(s string, sigmaNs int64) (t treaty.TimeQuantity, err error) {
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

// geometry is a GeoJSON geometry, or a feature with one.
type geometry struct {
	Type        string          `json:"type"`
	Coordinates json.RawMessage `json:"coordinates"`
	Geometry    *geometry       `json:"geometry"`
	CRS         *geojson.CRS    `json:"crs"`
}

// place is where the FeatureOfInterest is: by itself, or by its id in the configuration.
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

// results puts the result, or each item of it, into a detection. It says whether anything happened.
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
			if err := s.take(x, q, v); err != nil {
				return false, err
			}
		}
	}
	if x.Status == nil {
		belief.Classify(x, belief.Candidate{Class: x.Class, P: likely})
	}
	if x.Status == nil && slices.Contains(s.Results, "confidence") {
		belief.DropUnlikely(x)
	}
	return happened, nil
}

// isNumber tells a JSON number from the other kinds of values.
func isNumber(v string) bool { return v[0] == '-' || v[0] >= '0' && v[0] <= '9' }
