package sapient

import (
	"bytes"

	"truceline/treaty"
)

// modeWords maps the words that mark a message as not real to their modes. SAPIENT has no field for the mode, so a
// sensor's descriptive texts are searched for these words. A match can only change the mode away from REAL.
var modeWords = map[string]treaty.Mode{
	"exercise": treaty.ModeExercise, "exercises": treaty.ModeExercise, "training": treaty.ModeExercise,
	"drill":     treaty.ModeExercise,
	"simulated": treaty.ModeSimulated, "simulation": treaty.ModeSimulated, "simulator": treaty.ModeSimulated,
	"synthetic": treaty.ModeSimulated, "test": treaty.ModeTest, "testing": treaty.ModeTest,
	"replay": treaty.ModeReplay, "playback": treaty.ModeReplay,
}

// ModeIn searches the given texts for a whole word that names a mode, such as "test" or "exercise", in any letter case.
// It returns the mode of the first such word, or 0 if there is none.
func ModeIn(texts ...string) treaty.Mode {
	for _, t := range texts {
		if m := modeIn(t); m != 0 {
			return m
		}
	}
	return 0
}

// modeIn is ModeIn for one text. Bytes outside ASCII count as letters, so a word that contains them never matches. It
// does not allocate, because it runs for every detection.
func modeIn[T string | []byte](text T) treaty.Mode {
	var word [10]byte // large enough for the longest of modeWords
	n := 0
	for i := 0; i <= len(text); i++ {
		c := byte(' ')
		if i < len(text) {
			c = text[i]
		}
		if c >= 'A' && c <= 'Z' {
			c += 'a' - 'A'
		}
		if c >= 'a' && c <= 'z' || c >= 0x80 {
			if n < len(word) {
				word[n] = c
			}
			n++
			continue
		}
		if n > 0 && n <= len(word) {
			if m := modeWords[string(word[:n])]; m != 0 {
				return m
			}
		}
		n = 0
	}
	return 0
}

// modeOfObjectInfo returns the mode, such as TEST, that a key-value pair in a report's object_info declares, or 0.
// `typ` is the key. If the key is "mode", the value names the mode. Otherwise the key itself may name a mode, as in
// simulated=true, unless the value is a negation such as "false".
func modeOfObjectInfo(typ, value []byte) treaty.Mode {
	if bytes.EqualFold(typ, []byte("mode")) {
		return modeIn(value)
	}
	m := modeIn(typ)
	if m == 0 {
		return 0
	}
	switch string(bytes.ToLower(value)) {
	case "false", "no", "0", "off":
		return 0
	}
	return m
}
