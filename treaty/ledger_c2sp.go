package treaty

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"filippo.io/torchwood"
	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty/internal/sigcache"
)

// This file implements the C2SP formats that observers verify: tlog-checkpoint, -cosignature, -policy and -proof.

// LogKey returns the key of the log's own signature, which C2SP tools require on every checkpoint. Anybody can derive
// the key from the accord's digest, so that signature proves nothing. Trust rests on the nations' cosignatures.
func (n *Network) LogKey() ed25519.PrivateKey { return n.logKey }

// prepareC2SP sets the log's name (origin), and derives the log's key and all C2SP key ids. It runs once, because
// deriving them costs more than producing a checkpoint.
func (n *Network) prepareC2SP(origin string) error {
	n.origin, n.logKey = origin, logKey(n.Digest)
	log, err := note.NewVerifier(n.LogVerifierKey())
	if err != nil {
		return fmt.Errorf("%w: accord: log key: %v", ErrMalformed, err)
	}
	n.logKeyID = log.KeyHash()
	for _, g := range n.members {
		v, err := torchwood.NewCosignatureVerifierFromKey(n.CosignerName(g.Nation), g.Cosign)
		if err != nil {
			return fmt.Errorf("%w: accord: cosign key of %s: %v", ErrMalformed, g.Nation, err)
		}
		g.cosigner, g.cosignerID = v.Name(), v.KeyHash()
	}
	return nil
}

// CosignerName returns the C2SP name of a nation's cosign key: the lower-case nation, a dot and the accord's origin.
func (n *Network) CosignerName(k Nation) string {
	return strings.ToLower(string(k)) + "." + n.Accord.Origin
}

func logKey(accord Hash) ed25519.PrivateKey {
	seed := HashOf(append([]byte("truceline/log-key/v1\n"), accord[:]...))
	return ed25519.NewKeyFromSeed(seed[:])
}

// LogVerifierKey returns the log's verifier key (vkey) in the format of C2SP signed-note.
func (n *Network) LogVerifierKey() string {
	k, err := LogVerifierKeyOf(n.origin, n.Digest)
	if err != nil {
		panic(err) // Accord.Check has already validated the log's name
	}
	return k
}

// LogVerifierKeyOf returns the log's verifier key, given the log's name (origin) and the accord's digest. With this key
// an observer can check that a C2SP policy file belongs to an accord, without having the accord.
func LogVerifierKeyOf(origin string, accord Hash) (string, error) {
	k, err := note.NewEd25519VerifierKey(origin, logKey(accord).Public().(ed25519.PublicKey))
	if err != nil {
		return "", fmt.Errorf("%w: origin %q: %v", ErrMalformed, origin, err)
	}
	return k, nil
}

// CosignerKey returns the verifier key of a nation's cosignatures (C2SP tlog-cosignature, type 0x04).
func (n *Network) CosignerKey(g *Guarantor) string {
	v, err := torchwood.NewCosignatureVerifierFromKey(n.CosignerName(g.Nation), g.Cosign)
	if err != nil {
		panic(err)
	}
	return v.String()
}

// Policy returns the C2SP tlog-policy file, which is all that an observer must trust to verify verdicts.
func (n *Network) Policy() []byte {
	var b strings.Builder
	fmt.Fprintf(&b, "# Truceline policy (C2SP tlog-policy): %s\n", n.Accord.Name)
	fmt.Fprintf(&b, "# accord %s, epoch %d. A checkpoint is final with %d of %d nations.\n", n.Digest, n.Accord.Epoch,
		n.Q, n.N)
	if n.Accord.Exercise {
		b.WriteString("# EXERCISE: nothing under this policy is a real event.\n")
	}
	fmt.Fprintf(&b, "log %s\n", n.LogVerifierKey())
	ids := make([]string, 0, n.N)
	for _, g := range n.members {
		id := strings.ToLower(string(g.Nation))
		fmt.Fprintf(&b, "witness %s %s\n", id, n.CosignerKey(g))
		ids = append(ids, id)
	}
	fmt.Fprintf(&b, "group guarantors %d %s\nquorum guarantors\n", n.Q, strings.Join(ids, " "))
	return []byte(b.String())
}

// CheckpointText returns a checkpoint in the C2SP tlog-checkpoint format, without signatures.
func (n *Network) CheckpointText(c Checkpoint) string {
	return fmt.Sprintf("%s\n%d\n%s\n", n.origin, c.Size, base64.StdEncoding.EncodeToString(c.Root[:]))
}

// Cosignature is one nation's C2SP signature line over a certified checkpoint: key id, timestamp, signature.
type Cosignature struct {
	Nation Nation `cbor:"1,keyasint"`
	Size   uint64 `cbor:"2,keyasint"`
	Root   Hash   `cbor:"3,keyasint"`
	// Unix is the time of signing, in seconds since 1970.
	Unix uint64 `cbor:"4,keyasint"`
	Sig  []byte `cbor:"5,keyasint"`
}

// cosignMessage returns the message that a cosignature signs (C2SP tlog-cosignature, cosignature/v1).
func (n *Network) cosignMessage(size uint64, root Hash, unix uint64) []byte {
	return []byte("cosignature/v1\ntime " + strconv.FormatUint(unix, 10) + "\n" +
		n.CheckpointText(Checkpoint{Size: size, Root: root}))
}

// Cosign signs a checkpoint with a nation's cosign key. Call it only after verifying the checkpoint's commit
// certificate, and sync the result to disk before sending it. A node that lost a cosignature in a crash could be
// tricked into cosigning a conflicting root, and the two signatures would prove misbehaviour.
func (n *Network) Cosign(k Nation, key crypto.Signer, c Checkpoint, unix uint64) (*Cosignature, error) {
	sig, err := key.Sign(nil, n.cosignMessage(c.Size, c.Root, unix), crypto.Hash(0))
	if err != nil {
		return nil, fmt.Errorf("%w: the cosign key of %s: %w", ErrNotSigned, k, err)
	}
	return &Cosignature{Nation: k, Size: c.Size, Root: c.Root, Unix: unix, Sig: sig}, nil
}

// stdlibRules verifies as crypto/ed25519 does (no cofactor, canonical encodings), but allows faster pre-expanded keys.
var stdlibRules = &voi.Options{Verify: voi.VerifyOptionsStdLib}

// VerifyCosignature verifies one cosignature by the rules of crypto/ed25519, as observers' tools do. Call it before
// CheckpointNote, because those tools reject a whole cosigned checkpoint if one signature of a known key is invalid.
func (n *Network) VerifyCosignature(c *Cosignature) error {
	g, ok := n.Member(c.Nation)
	if !ok {
		return fmt.Errorf("%w: cosignature of %s", ErrUnknownNation, c.Nation)
	}
	switch {
	case len(c.Sig) != ed25519.SignatureSize:
		return fmt.Errorf("%w: cosignature of %s has %d bytes, must be 64", ErrMalformed, c.Nation, len(c.Sig))
	case c.Unix == 0 || c.Unix > 1<<40:
		return fmt.Errorf("%w: cosignature of %s: time is %d, must be 1 to 2^40", ErrMalformed, c.Nation, c.Unix)
	case c.Size == 0 || c.Size > maxIndex:
		return fmt.Errorf("%w: cosignature of %s: size is %d, must be 1 to 2^62", ErrMalformed, c.Nation, c.Size)
	}
	message := n.cosignMessage(c.Size, c.Root, c.Unix)
	verify := func() bool { return voi.VerifyExpandedWithOptions(g.cosign, message, c.Sig, stdlibRules) }
	if !n.verified.Verify(sigcache.IDOf("crypto/ed25519", g.Cosign, message, c.Sig), verify) {
		return fmt.Errorf("%w: cosignature of %s", ErrBadSignature, c.Nation)
	}
	return nil
}

// VerifyCosigned returns an error unless cs holds at least q valid cosignatures of one checkpoint, sorted by nation.
func (n *Network) VerifyCosigned(cs []*Cosignature) error {
	if len(cs) < n.Q || len(cs) > n.N {
		return fmt.Errorf("%w: %d cosignatures, need %d of %d", ErrNoQuorum, len(cs), n.Q, n.N)
	}
	for i, c := range cs {
		switch {
		case c == nil:
			return fmt.Errorf("%w: cosignature %d is missing", ErrMalformed, i)
		case c.Size != cs[0].Size || c.Root != cs[0].Root:
			return fmt.Errorf("%w: cosignatures of different checkpoints", ErrMalformed)
		case i > 0 && cs[i-1].Nation >= c.Nation:
			return fmt.Errorf("%w: cosignatures are not in ascending order of nation", ErrMalformed)
		}
	}
	for _, c := range cs {
		if err := n.VerifyCosignature(c); err != nil {
			return err
		}
	}
	return nil
}

// CheckpointNote joins cosignatures into a cosigned checkpoint in the C2SP signed-note format. There must be at least q
// cosignatures, already verified, and all of the same size and root.
func (n *Network) CheckpointNote(cosigs []*Cosignature) ([]byte, error) {
	if len(cosigs) == 0 {
		return nil, fmt.Errorf("%w: no cosignatures", ErrNoQuorum)
	}
	cosigs = slices.Clone(cosigs)
	slices.SortFunc(cosigs, func(a, b *Cosignature) int { return strings.Compare(string(a.Nation), string(b.Nation)) })
	first := cosigs[0]
	text := n.CheckpointText(Checkpoint{Size: first.Size, Root: first.Root})
	var b bytes.Buffer
	b.WriteString(text + "\n")
	line := func(name string, keyID uint32, sig []byte) {
		raw := append(binary.BigEndian.AppendUint32(nil, keyID), sig...)
		fmt.Fprintf(&b, "\u2014 %s %s\n", name, base64.StdEncoding.EncodeToString(raw))
	}
	line(n.origin, n.logKeyID, ed25519.Sign(n.logKey, []byte(text)))
	count := 0
	for i, c := range cosigs {
		if c.Size != first.Size || c.Root != first.Root || i > 0 && cosigs[i-1].Nation == c.Nation {
			return nil, fmt.Errorf("%w: cosignatures of different checkpoints, or one nation twice", ErrMalformed)
		}
		g, ok := n.Member(c.Nation)
		if !ok {
			return nil, fmt.Errorf("%w: %s", ErrUnknownNation, c.Nation)
		}
		line(g.cosigner, g.cosignerID, append(binary.BigEndian.AppendUint64(nil, c.Unix), c.Sig...))
		count++
	}
	if count < n.Q {
		return nil, fmt.Errorf("%w: %d cosignatures, need %d of %d", ErrNoQuorum, count, n.Q, n.N)
	}
	return b.Bytes(), nil
}

// VerifyNote verifies a cosigned checkpoint as an observer does. The checkpoint must have this log's name (origin), the
// given size and root, and q cosignatures.
func (n *Network) VerifyNote(size uint64, root Hash, note []byte) error {
	text := n.CheckpointText(Checkpoint{Size: size, Root: root})
	if len(note) > MaxCheckpointNote || !strings.HasPrefix(string(note), text+"\n") {
		return fmt.Errorf("%w: the note does not say size %d and root %s", ErrMalformed, size, root.Short())
	}
	id := sigcache.IDOf("tlog-policy", []byte(n.origin), note, nil)
	if n.verified.Has(id) {
		return nil
	}
	policy, err := n.verified.ParsePolicy(n.Policy())
	if err != nil {
		return fmt.Errorf("%w: policy: %v", ErrMalformed, err)
	}
	if _, _, err := torchwood.VerifyCheckpoint(note, policy); err != nil {
		return fmt.Errorf("%w: cosigned checkpoint: %v", ErrBadSignature, err)
	}
	n.verified.Add(id)
	return nil
}

// FormatProof writes the tlog-proof of one ledger entry under a cosigned checkpoint.
func FormatProof(index uint64, p tlog.RecordProof, checkpoint []byte) []byte {
	return torchwood.FormatProof(int64(index), p, checkpoint)
}

// VerifyEntry verifies offline that an entry is FINAL: its proof must lead to a checkpoint with the cosignatures that
// the C2SP policy file requires. It returns the checkpoint's size and the entry's index.
func VerifyEntry(entry, proof, policy []byte) (size, index uint64, err error) {
	if len(entry) > MaxRecord || len(proof) > MaxProof || len(policy) > MaxPolicy {
		return 0, 0, fmt.Errorf("%w: entry, proof or policy file", ErrTooLarge)
	}
	if err := checkPolicy(policy); err != nil {
		return 0, 0, err
	}
	pol, err := torchwood.ParsePolicy(policy)
	if err != nil {
		return 0, 0, fmt.Errorf("%w: policy: %v", ErrMalformed, err)
	}
	if err := torchwood.VerifyProof(pol, tlog.RecordHash(entry), proof); err != nil {
		return 0, 0, fmt.Errorf("%w: %v", ErrNotFinal, err)
	}
	return proofIndex(proof)
}

// checkPolicy refuses C2SP policy files that the library torchwood would mishandle:
//   - One public key under two names, or one name twice in the groups. The specification forbids both, because they
//     would count a nation twice.
//   - "quorum none". Only the log's own signature would then be needed, and anybody can derive its key.
//   - Unusual white space, on which torchwood's parser panics.
func checkPolicy(policy []byte) error {
	if !utf8.Valid(policy) || bytes.ContainsFunc(policy, func(r rune) bool {
		return r != ' ' && r != '\t' && r != '\n' && (unicode.IsSpace(r) || unicode.IsControl(r))
	}) {
		return fmt.Errorf("%w: policy: not plain text, or with control characters", ErrMalformed)
	}
	keys, grouped := map[string]string{}, map[string]bool{}
	for line := range strings.SplitSeq(string(policy), "\n") {
		line, _, _ = strings.Cut(line, "#")
		f := strings.Fields(line)
		switch {
		case len(f) >= 2 && f[0] == "quorum" && f[1] == "none":
			return fmt.Errorf("%w: policy: quorum none would accept what no nation has signed", ErrMalformed)
		case len(f) >= 4 && f[0] == "group":
			for _, member := range f[3:] {
				if grouped[member] {
					return fmt.Errorf("%w: policy: %s is counted twice in groups", ErrMalformed, member)
				}
				grouped[member] = true
			}
		case len(f) >= 3 && f[0] == "witness":
			parts := strings.SplitN(f[2], "+", 3)
			if len(parts) != 3 {
				return fmt.Errorf("%w: policy: witness %s has no verifier key", ErrMalformed, f[1])
			}
			if other, twice := keys[parts[2]]; twice {
				return fmt.Errorf("%w: policy: witnesses %s and %s have one key", ErrMalformed, other, f[1])
			}
			keys[parts[2]] = f[1]
		}
	}
	return nil
}

// proofIndex reads the index and the checkpoint size of a proof that has been verified.
func proofIndex(proof []byte) (size, index uint64, err error) {
	lines := strings.Split(string(proof), "\n")
	for i, l := range lines {
		if rest, ok := strings.CutPrefix(l, "index "); ok {
			if index, err = strconv.ParseUint(rest, 10, 63); err != nil {
				break
			}
		}
		if l == "" && i+2 < len(lines) {
			size, err = strconv.ParseUint(lines[i+2], 10, 63)
			return size, index, err
		}
	}
	return 0, 0, fmt.Errorf("%w: proof without a valid index and checkpoint", ErrMalformed)
}
