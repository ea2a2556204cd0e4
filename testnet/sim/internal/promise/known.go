package promise

// A symptom names one way in which a promise can be broken, so that a known bug can be told from a new one.
type symptom string

// lateAfterOutage is a weakness of the frozen rules 0 to 3 (docs/governments/older-rules.md, "Outages").
const lateAfterOutage symptom = "before rules 4, an outage of all links makes an honest nation's evidence late"

// knownFaults lists the program's unfixed bugs and the weaknesses of frozen rules, each with a seed that shows it. An
// entry excuses only failures with its symptom. Whoever fixes a bug removes its entry, and adds the bug as a mutation
// test to .ci/mutants. A release may have entries.
var knownFaults = []struct {
	promise Name
	symptom symptom
	seed    uint64
}{
	{NoSuppression, lateAfterOutage, 152004},
}

// excuse returns the symptom if knownFaults lists it for the promise, and otherwise "".
func excuse(name Name, s symptom) string {
	for _, k := range knownFaults {
		if k.promise == name && k.symptom == s {
			return string(s)
		}
	}
	return ""
}
