package sensor

// maxSimilar is the number of similar problems that are shown. Further ones are only counted.
const maxSimilar = 100

// maxProblemKinds limits the distinct kinds of problem. All further kinds are counted as one.
const maxProblemKinds = 1000

// similarProblems groups problems whose messages differ only in numbers and quoted text.
type similarProblems struct {
	seen  map[string]int // index in `kinds`, by normalized message
	kinds []problemKind
	key   []byte
}

type problemKind struct{ line, number int }

// add counts a problem, and reports whether it should be shown.
func (a *similarProblems) add(line int, reason string) bool {
	a.key = a.key[:0]
	quoted := false
	for i := 0; i < len(reason) && len(a.kinds) < maxProblemKinds; i++ {
		c := reason[i]
		if c == '"' && (i == 0 || reason[i-1] != '\\') {
			quoted = !quoted
		}
		if !quoted && (c < '0' || c > '9') {
			a.key = append(a.key, c)
		}
	}
	i, ok := a.seen[string(a.key)]
	if !ok {
		if a.seen == nil {
			a.seen = map[string]int{}
		}
		i = len(a.kinds)
		a.seen[string(a.key)], a.kinds = i, append(a.kinds, problemKind{line: line})
	}
	a.kinds[i].number++
	return a.kinds[i].number <= maxSimilar
}

// rest calls `tell` for each kind of problem that occurred more than maxSimilar times. It passes the line of the first
// occurrence, and the number of occurrences that were not shown.
func (a *similarProblems) rest(tell func(line, more int)) {
	for _, k := range a.kinds {
		if k.number > maxSimilar {
			tell(k.line, k.number-maxSimilar)
		}
	}
}
