package sapient

import (
	"cmp"
	"encoding/base64"
	"strings"
	"time"

	"truceline/treaty"
)

// Said is what a node has said in its registration and its latest status report that holds for its other messages too.
// It goes with each message that is kept, in the media type, so that one message alone decodes to the same for ever.
type Said struct {
	registered, status treaty.Mode   // that is not REAL; 0: neither says one
	latency            time.Duration // from what the node senses to its message, at most
	zone               string        // of UTM, for places and grid north
	place              []byte        // where the node is: node_location as it came
	media              string
}

// Note takes a message of the node.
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

// MediaType is that of the node's next message.
func (s *Said) MediaType() string { return cmp.Or(s.media, MediaType) }

// The media types of what a session keeps, and their parameters.
const (
	modeParameter    = "; mode="
	latencyParameter = "; latency="
	zoneParameter    = "; zone="
	placeParameter   = "; place="
	// MediaSilence marks a Silence.
	MediaSilence = "application/vnd.truceline.sapient-silence"
)

// MediaTypeIn is the media type of a message of a node that has declared a mode; 0: none.
func MediaTypeIn(m treaty.Mode) string {
	if m == 0 {
		return MediaType
	}
	return MediaType + modeParameter + m.String()
}

// saidIn is what a media type carries.
func saidIn(mediaType string) (s Said) {
	parameters, ok := strings.CutPrefix(mediaType, MediaType)
	if !ok || parameters == "" {
		return s
	}
	for p := range strings.SplitSeq(parameters, "; ") {
		switch name, value, _ := strings.Cut(p, "="); name {
		case "mode":
			s.registered = treaty.ModeTest // one that we do not know is not REAL
			for _, m := range []treaty.Mode{treaty.ModeExercise, treaty.ModeSimulated, treaty.ModeReplay} {
				if m.String() == value {
					s.registered = m
				}
			}
		case "latency":
			s.latency, _ = time.ParseDuration(value) // Note has written these
		case "zone":
			s.zone = value
		case "place":
			s.place, _ = base64.RawURLEncoding.DecodeString(value)
		}
	}
	return s
}
