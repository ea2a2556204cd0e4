package sapient

import (
	"cmp"
	"encoding/base64"
	"strings"
	"time"

	"truceline/treaty"
)

// Said holds a SAPIENT sensor's declarations: the mode, latency, map zone and position from its registration and latest
// status report. These facts also apply to the sensor's other messages. They are stored as parameters in each message's
// media type, so that every stored message decodes on its own, always to the same result.
type Said struct {
	registered, status treaty.Mode   // the mode, such as TEST, that the registration and the last status declared, or 0
	latency            time.Duration // the longest delay between a measurement and its report
	// the zone of the UTM map grid, for grid positions and for azimuths from grid north
	zone  string
	place []byte // the sensor's own position: the protobuf field node_location, still encoded
	media string
}

// Note updates s from the sensor's message m, if that is a registration or a status report.
func (s *Said) Note(m *Message) {
	switch {
	case m.Registration != nil:
		s.registered, s.status, s.latency, s.zone = m.Mode(), 0, m.Registration.Latency, m.Registration.Zone
	case m.Status != nil:
		s.status = m.Mode()
		if m.Status.place != nil {
			s.place = append([]byte(nil), m.Status.place...)
		}
	default:
		return
	}
	s.media = MediaTypeIn(cmp.Or(s.registered, s.status))
	if s.latency > 0 {
		s.media += latencyParameter + s.latency.String()
	}
	if s.zone != "" {
		s.media += zoneParameter + s.zone
	}
	if s.place != nil {
		s.media += placeParameter + base64.RawURLEncoding.EncodeToString(s.place)
	}
}

// MediaType returns the media type for the sensor's next message. Its parameters hold the mode, latency, map zone and
// position that the sensor has declared so far.
func (s *Said) MediaType() string { return cmp.Or(s.media, MediaType) }

// The media type parameters that carry the facts in Said, and the media type of a timeout message.
const (
	modeParameter    = "; mode="
	latencyParameter = "; latency="
	zoneParameter    = "; zone="
	placeParameter   = "; place="
	// MediaSilence is the media type of a Silence.
	MediaSilence = "application/vnd.truceline.sapient-silence"
)

// MediaTypeIn returns the media type for the messages of a sensor that has declared the mode m, such as TEST. If m is
// 0, the media type has no parameter for the mode.
func MediaTypeIn(m treaty.Mode) string {
	if m == 0 {
		return MediaType
	}
	return MediaType + modeParameter + m.String()
}

// parseMediaType returns the sensor's mode, latency, map zone and position from the parameters of a media type.
func parseMediaType(mediaType string) (s Said) {
	parameters, ok := strings.CutPrefix(mediaType, MediaType)
	if !ok || parameters == "" {
		return s
	}
	for p := range strings.SplitSeq(parameters, "; ") {
		switch name, value, _ := strings.Cut(p, "="); name {
		case "mode":
			s.registered = treaty.ModeTest // an unknown mode must not be treated as REAL
			for _, m := range []treaty.Mode{treaty.ModeExercise, treaty.ModeSimulated, treaty.ModeReplay} {
				if m.String() == value {
					s.registered = m
				}
			}
		case "latency":
			s.latency, _ = time.ParseDuration(value) // [Said.Note] wrote the value, so it is valid
		case "zone":
			s.zone = value
		case "place":
			s.place, _ = base64.RawURLEncoding.DecodeString(value)
		}
	}
	return s
}
