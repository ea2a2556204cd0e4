package promise

// A symptom distinguishes one kind of failure from all others of the same promise.
type symptom string

const (
	silentArchive symptom = "a missing archive file raises no alarm"
)

// knownFaults lists the faults of the program that are not fixed yet, each with a seed that shows it. An entry excuses
// only failures with its symptom. The fix removes the entry, and adds a mutant to .ci/mutants. A release has none.
var knownFaults = []struct {
	promise Name
	symptom symptom
	seed    uint64
}{
	{Alarms, silentArchive, 8616},
}

// excuse returns the known fault with a symptom, or "".
func excuse(name Name, s symptom) string {
	for _, k := range knownFaults {
		if k.promise == name && k.symptom == s {
			return string(s)
		}
	}
	return ""
}

// symptomIf returns s if its condition holds.
func symptomIf(condition bool, s symptom) symptom {
	if condition {
		return s
	}
	return ""
}
