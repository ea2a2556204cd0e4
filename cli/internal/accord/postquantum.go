package accord

import (
	"fmt"
	"slices"

	"truceline/internal/plain"
	"truceline/internal/postquantum"
	"truceline/treaty"
	"truceline/treaty/lint"
)

// postQuantumNotes returns a lint note that names the members without an ML-DSA-44 key, and the effect on proofs.
func postQuantumNotes(a *treaty.Accord) []lint.Note {
	lacking := postquantum.Lacking(a)
	if len(lacking) == 0 {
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
