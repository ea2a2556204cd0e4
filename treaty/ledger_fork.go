package treaty

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

// Fork is the result of comparing two cosigned checkpoints of one ledger.
type Fork struct {
	Origin string
	// Sizes and Roots are those of the smaller checkpoint, then of the larger.
	Sizes [2]uint64
	Roots [2]Hash
	// Conflict is true if the two checkpoints cannot belong to the same ledger, and Consistent is true if they provably
	// do. Both are false if the sizes differ and no consistency proof was given.
	Conflict, Consistent bool
	// Both lists the nations that validly cosigned both checkpoints, sorted by their names in the C2SP policy file. If
	// the checkpoints conflict, each of these nations is provably at fault. The field `Least` is f+1: any two
	// conflicting checkpoints have at least that many cosigners in common.
	Both  []string
	Least int
}

// forkFiles names the two inputs of CheckFork in error messages.
var forkFiles = [2]string{"the first checkpoint", "the second checkpoint"}

// CheckFork compares two cosigned checkpoints offline. Both must satisfy the C2SP policy file. Checkpoints of equal
// size conflict if their roots differ. To compare different sizes, CheckFork needs a consistency proof (RFC 9162
// section 2.1.4) from the larger ledger, as FormatConsistency writes it. The proof may be nil.
//
// Errors: ErrMalformed, ErrTooLarge, ErrNotFinal; ErrNoQuorum if the checkpoints conflict, but the policy is so weak
// that fewer than f+1 nations signed both.
func CheckFork(a, b, policy, proof []byte) (*Fork, error) {
	if len(a) > MaxCheckpointNote || len(b) > MaxCheckpointNote || len(policy) > MaxPolicy || len(proof) > MaxProof {
		return nil, fmt.Errorf("%w: checkpoint, policy or proof file", ErrTooLarge)
	}
	if err := checkPolicy(policy); err != nil {
		return nil, err
	}
	pol, err := torchwood.ParsePolicy(policy)
	if err != nil {
		return nil, fmt.Errorf("%w: policy: %v", ErrMalformed, err)
	}
	witnesses, err := policyWitnesses(policy)
	if err != nil {
		return nil, err
	}
	var cs [2]torchwood.Checkpoint
	var signed [2]map[string]bool
	for i, raw := range [][]byte{a, b} {
		c, n, err := torchwood.VerifyCheckpoint(raw, pol)
		if err != nil {
			return nil, fmt.Errorf("%w: %s: %v", ErrNotFinal, forkFiles[i], err)
		}
		if c.Extension != "" || c.N < 1 {
			return nil, fmt.Errorf("%w: %s: it is empty or has extension lines, which no node signs", ErrMalformed,
				forkFiles[i])
		}
		cs[i], signed[i] = c, cosigners(n, witnesses)
	}
	if cs[0].N > cs[1].N {
		cs[0], cs[1] = cs[1], cs[0]
	}
	f := &Fork{
		Origin: cs[0].Origin, Sizes: [2]uint64{uint64(cs[0].N), uint64(cs[1].N)},
		Roots: [2]Hash{Hash(cs[0].Hash), Hash(cs[1].Hash)},
		Least: Faulty(len(witnesses)) + 1,
	}
	if cs[0].Origin != cs[1].Origin {
		return nil, fmt.Errorf("%w: checkpoints of two ledgers, %s and %s", ErrMalformed, cs[0].Origin, cs[1].Origin)
	}
	for name := range signed[0] {
		if signed[1][name] {
			f.Both = append(f.Both, name)
		}
	}
	slices.Sort(f.Both)
	switch {
	case cs[0].N == cs[1].N:
		f.Conflict, f.Consistent = f.Roots[0] != f.Roots[1], f.Roots[0] == f.Roots[1]
	case proof != nil:
		root, err := prefixRoot(proof, cs)
		if err != nil {
			return nil, err
		}
		f.Conflict, f.Consistent = root != f.Roots[0], root == f.Roots[0]
	}
	if f.Conflict && len(f.Both) < f.Least {
		return nil, fmt.Errorf("%w: the checkpoints conflict, but this policy asks for so few signers that only %d signed both",
			ErrNoQuorum, len(f.Both))
	}
	return f, nil
}

// policyWitnesses returns, by name, a verifier for each cosigning nation (a "witness" line) in a valid C2SP policy
// file.
func policyWitnesses(policy []byte) (map[string]*torchwood.CosignatureVerifier, error) {
	out := map[string]*torchwood.CosignatureVerifier{}
	for line := range strings.SplitSeq(string(policy), "\n") {
		line, _, _ = strings.Cut(line, "#")
		f := strings.Fields(line)
		if len(f) < 3 || f[0] != "witness" {
			continue
		}
		v, err := torchwood.NewCosignatureVerifier(f[2])
		if err != nil {
			return nil, fmt.Errorf("%w: policy: witness %s: %v", ErrMalformed, f[1], err)
		}
		out[f[1]] = v
	}
	return out, nil
}

// cosigners returns the names of the nations (C2SP witnesses) that cosigned the checkpoint n. The signatures in n.Sigs
// have already been verified by note.Open.
func cosigners(n *note.Note, witnesses map[string]*torchwood.CosignatureVerifier) map[string]bool {
	out := map[string]bool{}
	for _, s := range n.Sigs {
		for name, v := range witnesses {
			if s.Name == v.Name() && s.Hash == v.KeyHash() {
				out[name] = true
			}
		}
	}
	return out
}

// FormatConsistency returns the proof file for CheckFork, with one base64 hash per line. The first is the root that the
// larger ledger had when it was the size of the smaller one. The hashes of the consistency proof follow.
func FormatConsistency(root Hash, p tlog.TreeProof) []byte {
	out := append(base64.StdEncoding.AppendEncode(nil, root[:]), '\n')
	for _, h := range p {
		out = append(base64.StdEncoding.AppendEncode(out, h[:]), '\n')
	}
	return out
}

// prefixRoot verifies a consistency proof between the sizes of two checkpoints, the smaller one first. It returns the
// root that the larger ledger had when it was the size of the smaller one.
func prefixRoot(proof []byte, cs [2]torchwood.Checkpoint) (Hash, error) {
	var hashes []tlog.Hash
	for line := range strings.SplitSeq(strings.TrimSuffix(string(proof), "\n"), "\n") {
		raw, err := base64.StdEncoding.Strict().DecodeString(line)
		if err != nil || len(raw) != tlog.HashSize || len(hashes) > 64 {
			return Hash{}, fmt.Errorf("%w: the consistency proof has a root and then hashes, base64, one a line",
				ErrMalformed)
		}
		hashes = append(hashes, tlog.Hash(raw))
	}
	if err := tlog.CheckTree(tlog.TreeProof(hashes[1:]), cs[1].N, cs[1].Hash, cs[0].N, hashes[0]); err != nil {
		return Hash{}, fmt.Errorf("%w: the consistency proof does not lead to the larger checkpoint",
			errors.Join(ErrMalformed, err))
	}
	return Hash(hashes[0]), nil
}
