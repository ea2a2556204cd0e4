package mqtt

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"truceline/treaty"
)

// Origin is the broker's metadata for a message. It is stored in the raw log as Raw.Peer, so that the message decodes
// to the same detections years later.
type Origin struct {
	Topic string
	// TopicCut means that Topic was truncated, because it was longer than any topic that can be bound to a sensor.
	TopicCut bool
	// Retained means that the broker stored the message before the subscription began, so its age is unknown.
	Retained bool
	// Expiry is the message's remaining lifetime in seconds, or 0 if it does not expire.
	Expiry uint32
}

const originPrefix = "mqtt:"

// String returns the encoding of o that is stored in Raw.Peer.
func (o Origin) String() string {
	v := url.Values{"topic": {o.Topic}}
	if o.TopicCut {
		v.Set("cut", "1")
	}
	if o.Retained {
		v.Set("retained", "1")
	}
	if o.Expiry != 0 {
		v.Set("expiry_s", strconv.FormatUint(uint64(o.Expiry), 10))
	}
	return originPrefix + v.Encode()
}

// ParseOrigin parses the output of Origin.String, and rejects any other spelling.
func ParseOrigin(peer string) (o Origin, err error) {
	rest, ok := strings.CutPrefix(peer, originPrefix)
	v, err := url.ParseQuery(rest)
	if ok && err == nil {
		expiry, _ := strconv.ParseUint(v.Get("expiry_s"), 10, 32) // an invalid number fails the comparison below
		o = Origin{v.Get("topic"), v.Get("cut") == "1", v.Get("retained") == "1", uint32(expiry)}
	}
	if !ok || err != nil || o.String() != peer {
		return Origin{}, fmt.Errorf("%w: the message did not come over MQTT: its origin is %.80q", treaty.ErrMalformed,
			peer)
	}
	return o, nil
}
