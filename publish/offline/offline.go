// Package offline verifies exported verdicts, consultations, coverage and misbehaviour against their proofs. It needs
// no network and no clock.
//
// A policy is a C2SP tlog-policy file, which lists the nations' keys and the quorum. A verdict that Verify accepts is
// unaltered, and was cosigned by a quorum of the policy's keys. The caller must know from another source whose keys
// those are. A dossier is the set of files that proves one consultation.
package offline

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"

	"truceline/treaty"
)

// Verified holds the facts that a verdict's three files prove: its ledger entry, its inclusion proof and the policy.
type Verified struct {
	Valid    bool           `json:"valid"`
	ID       treaty.Hash    `json:"id"`
	Outcome  treaty.Finding `json:"outcome"`
	Exercise bool           `json:"exercise"`
	Origin   string         `json:"origin"`
	Accord   treaty.Hash    `json:"accord"`
	Epoch    uint32         `json:"epoch"`
	// Founded reports whether the policy (the list of keys) was derived from the founding document. Only then are the
	// keys known to be the accord's, because a policy file alone could pair any accord's digest with any keys.
	Founded    bool   `json:"founded"`
	Index      uint64 `json:"index"`
	Checkpoint uint64 `json:"checkpoint_size"`
	Signers    int    `json:"signers"`   // nations with a valid cosignature on the checkpoint
	Witnesses  int    `json:"witnesses"` // nations that the policy names
	// Signed is the lower median of the cosignatures' timestamps. The proof says nothing about later entries, such as
	// a verdict that supersedes this one.
	Signed  string          `json:"signed"`
	Verdict *treaty.Verdict `json:"verdict"`
	// History is the chain of accords from the trusted accord to the verdict's accord, if the two differ.
	History []Step `json:"history,omitempty"`
	// AnchoredBy is set if the verdict was verified with the keys of a later accord, instead of its own accord's keys.
	// It is that later accord's digest. Origin, Signers, Witnesses and Signed then describe the later accord.
	AnchoredBy treaty.Hash `json:"anchored_by,omitzero"`
	// PostQuantum is the result of checking the post-quantum proof. The caller of Verify sets it, because that check
	// needs the founding document.
	PostQuantum *Protection `json:"post_quantum,omitempty"`
}

// Verify verifies a verdict's ledger entry, inclusion proof and policy. It needs no network and no clock.
//
// treaty.VerifyEntry checks that the proof leads to a checkpoint that satisfies the policy. Verify is stricter in three
// ways. The files must be exactly as a Truceline node writes them. Every signature on the checkpoint must be valid and
// from a key in the policy. The policy must demand the quorum of the entry's own accord. C2SP lets a verifier ignore
// unknown signatures, but evidence may be changed in transit, so Verify ignores no byte.
//
// If ownPolicy is true, the observer wrote the policy by hand, and Verify skips the checks of the policy's form.
func Verify(entry, proof, policy []byte, ownPolicy bool) (*Verified, error) {
	size, index, err := treaty.VerifyEntry(entry, proof, policy)
	if err != nil {
		return nil, err
	}
	v, accord, epoch, err := treaty.PeekVerdict(entry)
	if err != nil {
		return nil, err
	}
	out := &Verified{
		Valid: true, ID: treaty.HashOf(entry), Outcome: v.Outcome, Exercise: v.Exercise, Accord: accord, Epoch: epoch,
		Index: index, Checkpoint: size, Verdict: v,
	}
	pol, err := readPolicy(policy)
	if err != nil {
		return nil, err
	}
	out.Origin, out.Witnesses = pol.origin, len(pol.witnesses)
	if !ownPolicy {
		if err := pol.checkCanonical(policy, accord, epoch); err != nil {
			return nil, err
		}
	}
	if out.Signers, out.Signed, err = signers(proof, pol); err != nil {
		return nil, err
	}
	if v.Exercise != strings.HasPrefix(pol.origin, "EXERCISE") {
		return nil, fmt.Errorf("%w: the verdict and the name of its ledger (%s) do not agree on whether this is an exercise", treaty.ErrMalformed, pol.origin)
	}
	return out, nil
}

// policyFile is a parsed tlog-policy.
type policyFile struct {
	origin    string
	log       string // the log's verifier key
	witnesses []*torchwood.CosignatureVerifier
}

// readPolicy parses a policy that treaty.VerifyEntry has accepted.
func readPolicy(b []byte) (*policyFile, error) {
	p := new(policyFile)
	for line := range strings.SplitSeq(string(b), "\n") {
		line, _, _ = strings.Cut(line, "#")
		switch f := strings.Fields(line); {
		case len(f) >= 2 && f[0] == "log" && p.log == "":
			p.log = f[1]
			p.origin, _, _ = strings.Cut(f[1], "+")
		case len(f) >= 2 && f[0] == "log":
			return nil, fmt.Errorf("%w: policy: more than one log", treaty.ErrMalformed)
		case len(f) >= 3 && f[0] == "witness":
			v, err := torchwood.NewCosignatureVerifier(f[2])
			if err != nil {
				return nil, fmt.Errorf("%w: policy: witness %s: %v", treaty.ErrMalformed, f[1], err)
			}
			p.witnesses = append(p.witnesses, v)
		}
	}
	if p.log == "" || len(p.witnesses) == 0 {
		return nil, fmt.Errorf("%w: policy: it names no log or no witnesses", treaty.ErrMalformed)
	}
	return p, nil
}

// policyTitle begins every policy. The accord's name, which follows on the same line, is informational and not
// verified.
const policyTitle = "# Truceline policy (C2SP tlog-policy): "

// checkCanonical checks that b is exactly the policy text that a node would write for p's keys under the given accord.
func (p *policyFile) checkCanonical(b []byte, accord treaty.Hash, epoch uint32) error {
	title, rest, _ := strings.Cut(string(b), "\n")
	if !strings.HasPrefix(title, policyTitle) {
		return fmt.Errorf("%w: the policy does not begin as a Truceline network's does (if you wrote it yourself: --own-policy)", treaty.ErrMalformed)
	}
	n := len(p.witnesses)
	if n < treaty.MinNations || n > treaty.MaxNations {
		return fmt.Errorf("%w: policy: %d nations, an accord has %d to %d", treaty.ErrMalformed, n, treaty.MinNations,
			treaty.MaxNations)
	}
	q := treaty.Quorum(n)
	log, err := treaty.LogVerifierKeyOf(p.origin, accord)
	if err != nil {
		return fmt.Errorf("policy: %w", err)
	}
	if p.log != log {
		return fmt.Errorf("%w: the policy is not that of accord %s, under which the verdict was reached",
			treaty.ErrWrongAccord, accord.Short())
	}
	var w strings.Builder
	fmt.Fprintf(&w, "# accord %s, epoch %d. A checkpoint is final with %d of %d nations.\n", accord, epoch, q, n)
	if strings.HasPrefix(p.origin, "EXERCISE") {
		w.WriteString("# EXERCISE: nothing under this policy is a real event.\n")
	}
	fmt.Fprintf(&w, "log %s\n", p.log)
	ids := make([]string, n)
	for i, x := range p.witnesses {
		ids[i], _, _ = strings.Cut(x.Name(), ".")
		fmt.Fprintf(&w, "witness %s %s\n", ids[i], x) // the key's canonical encoding
	}
	fmt.Fprintf(&w, "group guarantors %d %s\nquorum guarantors\n", q, strings.Join(ids, " "))
	if rest == w.String() {
		return nil
	}
	have, want := strings.Split(rest, "\n"), strings.Split(w.String(), "\n")
	at := 0
	for at < min(len(have), len(want))-1 && have[at] == want[at] {
		at++
	}
	return fmt.Errorf("%w: line %d of the policy differs from the policy of this verdict's network: it was changed, "+
		"or belongs to another network (if you wrote it yourself: --own-policy)", treaty.ErrMalformed, at+2)
}

// signers counts the nations that have cosigned a proof's checkpoint. Every signature must be valid and from a key in
// the policy, and all base64 must be canonical. `at` is the lower median of the signatures' timestamps, which Byzantine
// nations cannot move outside the range of the honest ones.
func signers(proof []byte, p *policyFile) (count int, at string, err error) {
	_, texts, checkpoint, err := splitProof(proof)
	if err != nil {
		return 0, "", err
	}
	return cosigned(checkpoint, texts, p)
}

// splitProof returns a proof's index, its hashes in base64, and its checkpoint with the signatures.
func splitProof(proof []byte) (index uint64, hashes []string, checkpoint string, err error) {
	if strings.ContainsRune(string(proof), '\r') {
		return 0, nil, "", fmt.Errorf("%w: the proof has a carriage return: it was changed in transit",
			treaty.ErrMalformed)
	}
	head, checkpoint, ok := strings.Cut(string(proof), "\n\n")
	if !ok {
		return 0, nil, "", fmt.Errorf("%w: proof without a checkpoint", treaty.ErrMalformed)
	}
	lines := strings.Split(head, "\n")
	if len(lines) < 2 || !strings.HasPrefix(lines[1], "index ") {
		return 0, nil, "", fmt.Errorf("%w: the proof carries extra data, which no node writes", treaty.ErrMalformed)
	}
	written := strings.TrimPrefix(lines[1], "index ")
	if index, err = strconv.ParseUint(written, 10, 63); err != nil || strconv.FormatUint(index, 10) != written {
		return 0, nil, "", fmt.Errorf("%w: the proof's index is not in canonical form",
			treaty.ErrMalformed)
	}
	return index, lines[2:], checkpoint, nil
}

// cosigned is like `signers`, but takes a checkpoint without an inclusion proof. `texts` holds further base64 strings
// that must be in canonical form.
func cosigned(checkpoint string, texts []string, p *policyFile) (count int, at string, err error) {
	body, signatures, ok := strings.Cut(checkpoint, "\n\n")
	if !ok || strings.Count(body, "\n") != 2 {
		return 0, "", fmt.Errorf("%w: the checkpoint has extension lines, which no node writes", treaty.ErrMalformed)
	}
	texts = append(texts, body[strings.LastIndexByte(body, '\n')+1:])
	for l := range strings.SplitSeq(strings.TrimSuffix(signatures, "\n"), "\n") {
		texts = append(texts, l[strings.LastIndexByte(l, ' ')+1:])
	}
	for _, t := range texts {
		if _, err := base64.StdEncoding.Strict().DecodeString(t); err != nil {
			return 0, "", fmt.Errorf("%w: the proof is not in canonical form: the base64 text that begins %.12q",
				treaty.ErrMalformed, t)
		}
	}
	var known []note.Verifier
	log, err := note.NewVerifier(p.log)
	if err != nil {
		return 0, "", fmt.Errorf("%w: policy: log: %v", treaty.ErrMalformed, err)
	}
	known = append(known, log)
	for _, w := range p.witnesses {
		known = append(known, w)
	}
	n, err := note.Open([]byte(checkpoint), note.VerifierList(known...))
	if err != nil {
		return 0, "", fmt.Errorf("%w: checkpoint: %v", treaty.ErrBadSignature, err)
	}
	if len(n.UnverifiedSigs) > 0 {
		return 0, "", fmt.Errorf("%w: the checkpoint has a signature of %q that the policy does not know: "+
			"it was changed in transit", treaty.ErrBadSignature, n.UnverifiedSigs[0].Name)
	}
	if lines := strings.Count(signatures, "\n"); lines != len(n.Sigs) {
		return 0, "", fmt.Errorf("%w: a nation signs the checkpoint twice", treaty.ErrMalformed)
	}
	var times []int64
	for _, s := range n.Sigs {
		if s.Name == p.origin {
			continue // the log's
		}
		t, err := torchwood.CosignatureTimestamp(s)
		if err != nil {
			return 0, "", fmt.Errorf("%w: checkpoint: signature of %q: %v", treaty.ErrMalformed, s.Name, err)
		}
		times = append(times, t)
	}
	if len(times) == 0 {
		return 0, "", fmt.Errorf("%w: no nation signs the checkpoint", treaty.ErrNotFinal)
	}
	slices.Sort(times)
	return len(times), time.Unix(times[(len(times)-1)/2], 0).UTC().Format(time.RFC3339), nil
}
