package sensorio

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

// A Loss reports that messages never arrived. A source returns a Loss when it knows of lost messages, and the intake
// creates a Loss for a period in which the source was disconnected (see [Live]). Sources whose senders resend
// unacknowledged messages have no losses.
//
// A Loss passes through the raw log like any other message. It decodes to one gap for each sensor in
// SourceConfig.Stations. A gap is a detection that states that the sensor's input was lost for a time.
type Loss struct {
	// Count is the number of lost messages of all the source's sensors together, or 0 if it is unknown.
	Count uint64
	// Within is the duration of the loss, which ends at Raw.Recv.
	Within time.Duration
	// Cause is a short description of at most treaty.MaxName bytes. It is copied into the detections that report the
	// loss, and so is sealed and signed.
	Cause string
}

// MediaLoss is the media type of a message that encodes a Loss.
const MediaLoss = "text/plain; profile=loss"

const lossForm = "lost %d within %d ns: %q"

func (l Loss) String() string { return fmt.Sprintf(lossForm, l.Count, int64(l.Within), l.Cause) }

// Raw returns the message that encodes l.
func (l Loss) Raw() Raw { return Raw{MediaType: MediaLoss, Bytes: []byte(l.String())} }

// ParseLoss parses the output of Loss.String, and rejects any other spelling.
func ParseLoss(b []byte) (l Loss, err error) {
	const most = 512
	if len(b) > most {
		return l, fmt.Errorf("%w: a record of loss of %d bytes, at most %d", treaty.ErrTooLarge, len(b), most)
	}
	_, err = fmt.Sscanf(string(b), lossForm, &l.Count, &l.Within, &l.Cause)
	if err != nil || l.String() != string(b) || l.Within < 0 {
		return Loss{}, fmt.Errorf("%w: not a record of loss: only sources write them", treaty.ErrMalformed)
	}
	return l, nil
}

// A Station is a configured sensor of a source. When the source loses messages or its connection, the node seals a gap
// for each station: a detection that states that the sensor's input was lost for that time.
type Station struct {
	Sensor   treaty.SensorID
	Modality treaty.Modality
	Mode     treaty.Mode
	Pose     treaty.Pose
}

// MaxStations bounds the sensors in SourceConfig.Stations. Each loss of messages yields one detection for each of these
// sensors, up to once a second, and a window of two seconds holds only treaty.MaxDetections.
const MaxStations = 256

// errNoStation means that messages were lost, but that the source lists no sensors (stations) for which the loss could
// be reported. The Loss becomes a dead letter.
var errNoStation = errors.New("loss: messages were lost, and the source has no stations whose gap it could be: name them and redrive")

// gap returns the detection that reports the loss l for this sensor. The uncertainty of its time is one second, the
// tolerance between nodes' clocks.
func (s Station) gap(l Loss, r *Raw) treaty.Detection {
	begin := r.Recv.Add(-l.Within)
	return treaty.Detection{
		Sensor: s.Sensor, Modality: s.Modality, Mode: s.Mode, Pose: s.Pose, Class: treaty.ClassUndetermined,
		Confidence: treaty.Certain,
		Time:       treaty.TimeQuantity{Value: begin, SigmaNs: int64(time.Second)}, TimeSource: treaty.TimeUnknown,
		Trust: treaty.TrustNetwork,
		Raw:   treaty.HashOf(r.Bytes), Gap: &treaty.Gap{Begin: begin, End: r.Recv, Lost: l.Count, Cause: l.Cause},
	}
}

// Validate reports all problems.
func (s Station) Validate() error {
	d := s.gap(Loss{}, &Raw{Recv: treaty.Time(1e18)})
	if err := d.Check(); err != nil {
		return fmt.Errorf("station %q: %w", s.Sensor, err)
	}
	return nil
}

// stations returns the sensors that get a gap when the source loses messages. Of those that it has learned, the most
// recently heard ones come first.
func (in *Intake) stations(c *SourceConfig) []Station {
	if !c.LearnsStations {
		return c.Stations
	}
	a := &in.anchors
	a.mu.Lock()
	defer a.mu.Unlock()
	var names []string
	for name, k := range a.byName {
		if k.Source == c.ID && k.Fixed {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(x, y string) int { return a.compareHeard(y, x) })
	all := slices.Clone(c.Stations)
	for _, name := range names {
		mode, sensor, _ := strings.Cut(name, " ")
		s := Station{Sensor: treaty.SensorID(sensor), Modality: a.byName[name].Modality, Pose: a.byName[name].Pose}
		isSame := func(o Station) bool { return o.Sensor == s.Sensor && o.Mode == s.Mode }
		// The sensor may have been given to another source since it was heard.
		if len(all) < MaxStations && s.Mode.UnmarshalText([]byte(mode)) == nil && !slices.ContainsFunc(all, isSame) &&
			c.speaksFor(c.peerFor(s.Sensor), s.Sensor) == nil {
			all = append(all, s)
		}
	}
	return all
}

// gaps decodes a Loss into detections that report lost input (gaps). Every sensor in c.Stations gets one, because it is
// not known which of them sent the lost messages.
func (c *SourceConfig) gaps(r Raw) (out []treaty.Detection, err error) {
	l, err := ParseLoss(r.Bytes)
	if err != nil {
		return nil, err
	}
	if len(c.Stations) == 0 {
		return nil, errNoStation
	}
	for _, s := range c.Stations {
		out = append(out, s.gap(l, &r))
	}
	return out, nil
}

// peerFor returns a sender (peer) of this source that may report for the sensor s. A report of lost messages has no
// sender of its own, so it uses the returned sender to pass the check of who may report for s.
func (c *SourceConfig) peerFor(s treaty.SensorID) string {
	if c.all != nil {
		if m, ok := c.all.find(s); ok && m.source == c.ID {
			return m.peer
		}
	}
	return ""
}

// recordLoss logs a Loss and adds it to the statistics. It is called when the Loss arrives rather than when it is
// decoded, because a restart may decode the same Loss again.
func (in *Intake) recordLoss(p *input, r *Raw) {
	l, err := ParseLoss(r.Bytes)
	if err != nil {
		return // the decoder reports the error
	}
	p.mu.Lock()
	p.lost += l.Count
	p.mu.Unlock()
	in.metrics.lost.WithLabelValues(p.cfg.ID).Add(float64(l.Count))
	in.cfg.Log.Warn("messages were lost", slog.String("source", p.cfg.ID), slog.Uint64("count", l.Count),
		slog.Duration("within", l.Within), slog.String("cause", l.Cause))
}
