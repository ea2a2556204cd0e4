package sensorthings

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/sapient"
	"truceline/sensorio/textio"
)

// PassedOver returns why a message has no detection.
func (Decoder) PassedOver(sensorio.Raw) string { return "no result says that an event occurred" }

// Unused names an Observation's parameters, and its resultQuality, if the decoder does not understand them.
func (Decoder) Unused(r sensorio.Raw) (names []string) {
	var message struct { // one Observation, or a service's response with a list of them
		observation
		Value []observation `json:"value"`
	}
	text, err := textio.DecodeMessage(r.Bytes, "")
	if err != nil || json.Unmarshal(text, &message) != nil {
		return nil
	}
	for _, o := range append(message.Value, message.observation) {
		for _, name := range slices.Sorted(maps.Keys(o.Parameters)) {
			if !strings.EqualFold(name, "mode") && sapient.ModeIn(name) == 0 {
				names = append(names, fmt.Sprintf("parameter %q", name))
			}
		}
		if o.Quality != nil && !o.doubted() {
			names = append(names, "resultQuality (only a text that expresses doubt is understood)")
		}
	}
	return names
}
