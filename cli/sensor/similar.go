package sensor

// maxAlike is as many rows as anybody reads with one problem; of more only their number is told.
const maxAlike = 100

// maxAlikes bounds the problems that are told apart; the others count as one.
const maxAlikes = 1000

// alike counts problems that differ only in numbers and in what was read.
type alike struct {
	seen  map[string]int // place in kinds
	kinds []alikeProblem
	key   []byte
}

type alikeProblem struct{ line, number int }

// add reports whether a problem is to be shown.
func (a *alike) add(line int, reason string) bool {
	a.key = a.key[:0]
	quoted := false
	for i := 0; i < len(reason) && len(a.kinds) < maxAlikes; i++ {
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
		a.seen[string(a.key)], a.kinds = i, append(a.kinds, alikeProblem{line: line})
	}
	a.kinds[i].number++
	return a.kinds[i].number <= maxAlike
}

// rest calls tell for each problem that was not shown every time, with the line where it came first.
func (a *alike) rest(tell func(line, more int)) {
	for _, k := range a.kinds {
		if k.number > maxAlike {
			tell(k.line, k.number-maxAlike)
		}
	}
}
