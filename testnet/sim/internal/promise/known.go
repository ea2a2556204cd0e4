package promise

// A symptom distinguishes one kind of failure from all others of the same promise.
type symptom string

// knownFaults lists the program's unfixed bugs, each with a seed that shows it. An entry excuses only failures with its
// symptom. The fix removes the entry, and adds a mutant to .ci/mutants. The list must be empty in a release.
var knownFaults = []struct {
	promise Name
	symptom symptom
	seed    uint64
}{}

// excuse returns the symptom if knownFaults lists it for the promise, and otherwise "".
func excuse(name Name, s symptom) string {
	for _, k := range knownFaults {
		if k.promise == name && k.symptom == s {
			return string(s)
		}
	}
	return ""
}
