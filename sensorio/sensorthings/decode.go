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

// MediaType is the media type of an Observation. For an Observation that was posted over HTTP, the parameter stream
// holds the address of the Datastream in the request's path, which may be empty.
const (
	MediaType       = "application/json; profile=sensorthings"
	streamParameter = "; stream="
)

func postedTo(stream string) string { return MediaType + streamParameter + stream }

// MaxObservation bounds an Observation in bytes. One with its Datastream and feature expanded takes about 4 KiB.
const MaxObservation = 64 << 10

// A Decoder converts Observations to detections. Its result depends only on the message and this configuration.
type Decoder struct {
	// Streams lists the Datastreams that may report, keyed by their address, such as Datastreams(7).
	Streams map[string]Stream
	// Features maps the ID of a FeatureOfInterest to its position, for Observations that do not embed the feature.
	Features map[string]treaty.Position
	// Unnamed is the address assumed for Observations that name no Datastream, as in a saved page. If it is empty, they
	// are rejected.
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

// An entity is a Datastream or FeatureOfInterest to which an Observation refers, either by ID or expanded in full.
type entity struct {
	ID      json.RawMessage `json:"@iot.id"`
	Link    string          `json:"@iot.selfLink"`
	Feature json.RawMessage `json:"feature"` // only in a FeatureOfInterest
	Unit    unit            `json:"unitOfMeasurement"`
	Units   []unit          `json:"unitOfMeasurements"` // only in a MultiDatastream, one for each result
}

// observation holds the fields of an Observation (OGC 18-088, table 15) that the decoder uses. Raw fields are parsed
// only for the streams that need them.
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

// idOf returns an entity's ID without quotes, as an address contains it, or "" if there is none.
func idOf(raw json.RawMessage) string {
	if string(raw) == "null" {
		return ""
	}
	return strings.Trim(string(raw), `"`)
}

// Decode converts an Observation, or a page of them, to detections. An Observation whose result denies its event yields
// none.
func (d Decoder) Decode(r sensorio.Raw) (ds []treaty.Detection, err error) {
	text, err := textio.Decode(r.Bytes, "")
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

// decodeObservation converts one Observation. link is the @iot.nextLink of its page, if any.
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
	// REAL is the smallest mode, so an Observation cannot upgrade itself to REAL.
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
		x.Time.Value = r.Recv // a posted Observation defaults to its time of reception (18-088, table 15)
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
		belief.Doubt(&x)
	}
	return x, happened, err
}

// stream returns the address of the Observation's Datastream, or "" if nothing names one. It returns an error if the
// topic, the path, the links and the IDs do not all agree.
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

// parseTime parses an instant or an interval, for which it returns the midpoint and a wider sigma. A missing time is an
// error. The time of reception is no substitute, because pages are saved and brokers retain old Observations.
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

// place returns the position of a FeatureOfInterest: from its embedded feature, or else from the configuration by its
// ID.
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

// results stores an Observation's result, or each element of it, in x. happened is false if the result denies the
// event.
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
		belief.Classify(x, belief.Candidate{Class: x.Class, P: likely})
	}
	if x.Status == nil && slices.Contains(s.Results, "confidence") {
		belief.DropUnlikely(x)
	}
	return happened, nil
}

// isNumber reports whether the JSON value v is a number.
func isNumber(v string) bool { return v[0] == '-' || v[0] >= '0' && v[0] <= '9' }
