package sensorthings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/sensorio/internal/confidence"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/sapient"
	"truceline/treaty"
)

// mode returns the mode that the parameters name, as in {"mode":"test"} or {"simulated":true}, or 0 if they name none.
func (o *observation) mode() (m treaty.Mode) {
	for name, value := range o.Parameters {
		switch {
		case strings.EqualFold(name, "mode"):
			m = max(m, sapient.ModeIn(string(value)))
		case strings.Trim(string(value), `"`) == "true":
			m = max(m, sapient.ModeIn(name))
		}
	}
	return m
}

// doubted reports whether resultQuality is a text such as "suspect" or "invalid".
func (o *observation) doubted() bool {
	text, _ := o.Quality.(string)
	return confidence.StanceOf(text) != confidence.Plain
}

// forecast reports whether the Observation is a forecast: its result was produced (resultTime) before the time that it
// describes, by more than rounding can explain.
func (o *observation) forecast(at treaty.TimeQuantity) bool {
	var made treaty.Time
	if made.UnmarshalText([]byte(o.ResultTime)) != nil {
		return false
	}
	return at.Value.Sub(made) > time.Second+2*time.Duration(at.SigmaNs)
}

var (
	// `affirming` lists the words with which a sensor states that it has detected something. `denying` lists the words
	// with which it states that it has not.
	affirming = strings.Fields("true yes on detected alarm event gunshot gunfire shot explosion blast bang fire smoke")
	denying   = strings.Fields("false no off none")
)

// occurred returns the probability that something was detected, according to an Observation's result. A number below 1
// is read as a detector's score. A text must be one of the known words for yes or no, or the name of the given class.
// Any other text is an error, because it might mean that nothing was detected.
func occurred(result string, class treaty.EventClass) (float64, error) {
	word := strings.ToLower(strings.Trim(result, `"`))
	n, isDecimal := ndjson.Decimal(word, 6)
	switch {
	case slices.Contains(affirming, word) || strings.EqualFold(word, class.String()):
		return 1, nil
	case slices.Contains(denying, word):
		return 0, nil
	case word != "" && isNumber(word) && isDecimal && n >= 0:
		return min(1, float64(n)/1e6), nil
	}
	return 0, fmt.Errorf("result: %.40s does not say whether the event occurred: send true or false", result)
}
