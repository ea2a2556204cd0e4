package promise

// A symptom distinguishes one kind of failure from all others of the same promise.
type symptom string

// knownFaults lists the faults of the program that are not fixed yet, each with a seed that shows it. An entry excuses
// only failures with its symptom. The fix removes the entry, and adds a mutant to .ci/mutants. A release has none.
var knownFaults = []struct {
	promise Name
	symptom symptom
	seed    uint64
}{}

// excuse returns the known fault with a symptom, or "".
func excuse(name Name, s symptom) string {
	for _, k := range knownFaults {
		if k.promise == name && k.symptom == s {
			return string(s)
		}
	}
	return ""
}
