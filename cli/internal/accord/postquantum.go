package accord

import (
	"fmt"
	"slices"

	"truceline/internal/plain"
	"truceline/internal/postquantum"
	"truceline/treaty"
	"truceline/treaty/lint"
)

// missingPostQuantumKeys reports each member of a real accord that has no ML-DSA-44 key.
func missingPostQuantumKeys(a *treaty.Accord) (found []lint.Problem) {
	if a.Exercise {
		return nil
	}
	for _, k := range postquantum.Lacking(a) {
		found = append(found, lint.Problem{
			Level: lint.Error, Code: "post-quantum-keys", Where: "member " + string(k),
			Text: "it has no ML-DSA-44 key, so its part in a verdict rests on Ed25519 alone",
			Do:   "let it run truceline keys post-quantum, and send a new card",
		})
	}
	return found
}

// postQuantumNotes returns a lint note that names an exercise's members without an ML-DSA-44 key, and the effect.
func postQuantumNotes(a *treaty.Accord) []lint.Note {
	lacking := postquantum.Lacking(a)
	if len(lacking) == 0 || !a.Exercise {
		return nil
	}
	have, q := len(a.Members)-len(lacking), treaty.Quorum(len(a.Members))
	effect := fmt.Sprintf("a post-quantum proof needs %d of the other %d nations", q, have)
	if have < q {
		effect = fmt.Sprintf("fewer than %d nations have one, so verdicts rest on Ed25519 alone", q)
	}
	return []lint.Note{{Code: "post-quantum-keys", Text: fmt.Sprintf("the accord lists no ML-DSA-44 key of %s: %s; "+
		"each of them should run truceline keys post-quantum and send a new card", plain.List(lacking), effect)}}
}

// postQuantumChanges returns a lint change if the set of members without an ML-DSA-44 key differs between the accords.
func postQuantumChanges(before, after *treaty.Accord) []lint.Change {
	describe := func(a *treaty.Accord) []string {
		switch lacking := postquantum.Lacking(a); len(lacking) {
		case len(a.Members):
			return []string{"none"}
		case 0:
			return []string{"of all members"}
		default:
			return []string{"of all members but " + plain.List(lacking)}
		}
	}
	was, now := describe(before), describe(after)
	if len(after.Members) == 0 || slices.Equal(was, now) {
		return nil
	}
	return []lint.Change{{About: "ML-DSA-44 keys", Was: was, Now: now}}
}
