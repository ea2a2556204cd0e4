package mqtt

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// maxTopic bounds a topic or filter in bytes; the standard allows 65,535.
const maxTopic = 256

// checkFilter returns an error unless f is a valid topic filter (MQTT 5, section 4.7).
func checkFilter(f string) error {
	if f == "" || len(f) > maxTopic || !utf8.ValidString(f) || strings.ContainsRune(f, 0) {
		return fmt.Errorf("topic filter %q: 1 to %d bytes of UTF-8", f, maxTopic)
	}
	if strings.HasPrefix(f, "$") {
		return fmt.Errorf("topic filter %q: topics with $ are the broker's own; a shared subscription has its own field", f)
	}
	levels := strings.Split(f, "/")
	for i, l := range levels {
		if strings.ContainsAny(l, "+#") && l != "+" && l != "#" || l == "#" && i != len(levels)-1 {
			return fmt.Errorf("topic filter %q: + and # stand for whole levels, # for the last ones only", f)
		}
	}
	return nil
}

// matches reports whether topic matches a valid filter (MQTT 5, section 4.7.1).
func matches(filter, topic string) bool {
	if strings.HasPrefix(topic, "$") {
		return false
	}
	for {
		f, restF, moreF := strings.Cut(filter, "/")
		t, restT, moreT := strings.Cut(topic, "/")
		switch {
		case f == "#":
			return true
		case f != "+" && f != t:
			return false
		case !moreF && !moreT:
			return true
		case !moreT:
			return restF == "#" // "a/#" also matches "a"
		case !moreF:
			return false
		}
		filter, topic = restF, restT
	}
}
