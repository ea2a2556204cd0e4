package sapient

import (
	"cmp"
	"encoding/base64"
	"strings"
	"time"

	"truceline/treaty"
)

// Said holds a node's declarations: the facts from its registration and latest status report that also apply to its
// other messages. They are stored in each message's media type, so that every stored message decodes on its own, always
// to the same result.
type Said struct {
	registered, status treaty.Mode   // the non-REAL mode declared by each kind of message, or 0
	latency            time.Duration // the longest delay between a measurement and its report
	zone               string        // the UTM zone, for positions and grid north
	place              []byte        // the encoded node_location
	media              string
}

// Note updates the declarations from a message of the node.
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

// MediaType returns the media type for the node's next message, with the declarations as parameters.
func (s *Said) MediaType() string { return cmp.Or(s.media, MediaType) }

// The media type parameters that carry a node's declarations, and the media type of a silence record.
const (
	modeParameter    = "; mode="
	latencyParameter = "; latency="
	zoneParameter    = "; zone="
	placeParameter   = "; place="
	// MediaSilence is the media type of a Silence.
	MediaSilence = "application/vnd.truceline.sapient-silence"
)

// MediaTypeIn returns the media type for the messages of a node that has declared mode m, or no mode if m is 0.
func MediaTypeIn(m treaty.Mode) string {
	if m == 0 {
		return MediaType
	}
	return MediaType + modeParameter + m.String()
}

// parseMediaType returns the declarations in a media type's parameters.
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
			s.latency, _ = time.ParseDuration(value) // Note wrote the value, so it is valid
		case "zone":
			s.zone = value
		case "place":
			s.place, _ = base64.RawURLEncoding.DecodeString(value)
		}
	}
	return s
}
