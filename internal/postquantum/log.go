// Package postquantum signs and verifies ML-DSA-44 cosignatures of a log's checkpoints (C2SP tlog-cosignature, type
// 0x06), and the proofs that rest on them. A quorum's cosignatures of one checkpoint protect all earlier entries, even
// after Ed25519 is broken, because the entries are tied to the checkpoint by hashes alone.
package postquantum

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"filippo.io/mldsa"
	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"

	"truceline/treaty"
)

// Limits on sizes in bytes. They suffice for treaty.MaxNations nations.
const (
	// MaxCosignature bounds an encoded treaty.Cosignature: 2,420 bytes of signature, a root and three numbers.
	MaxCosignature = 2_560
	// MaxNote bounds a cosigned checkpoint: 40 signature lines, each of 3,244 characters plus a name of up to 255.
	MaxNote = 144 << 10
	// MaxPolicy bounds the result of Log.Policy: 40 lines, each of 1,752 characters plus a name.
	MaxPolicy = 96 << 10
	// MaxProof bounds a proof: a cosigned checkpoint and 64 hashes of 45 characters.
	MaxProof = MaxNote + 4<<10
)

// ErrNoKeys means that fewer than a quorum of an accord's members have an ML-DSA-44 cosign key.
var ErrNoKeys = errors.New("too few ML-DSA-44 keys")

// Log holds the ML-DSA-44 keys that cosign one log. It is immutable and safe for concurrent use.
type Log struct {
	net       *treaty.Network
	nations   []treaty.Nation // the nations that have a key, ascending
	cosigners map[treaty.Nation]*torchwood.CosignatureVerifier
	logKey    note.Verifier
	policy    torchwood.Policy
}

// NewLog prepares the keys of net's log. For the members' ledger, pass net.Ledger(). The error is ErrNoKeys if fewer
// than a quorum of the members have an ML-DSA-44 key.
func NewLog(net *treaty.Network) (*Log, error) {
	l := &Log{net: net, cosigners: map[treaty.Nation]*torchwood.CosignatureVerifier{}}
	for _, m := range net.Accord.Members {
		listed := Listed(m.Keys)
		if listed == nil {
			continue
		}
		public, err := mldsa.NewPublicKey(mldsa.MLDSA44(), listed)
		if err == nil {
			l.cosigners[m.Nation], err = torchwood.NewCosignatureVerifierFromKey(net.CosignerName(m.Nation), public)
		}
		if err != nil {
			return nil, fmt.Errorf("%w: the ML-DSA-44 key of %s: %v", treaty.ErrMalformed, m.Nation, err)
		}
		l.nations = append(l.nations, m.Nation)
	}
	if len(l.nations) < net.Q {
		return nil, fmt.Errorf("%w: accord %s lists %d, and a quorum is %d", ErrNoKeys, net.Digest.Short(),
			len(l.nations), net.Q)
	}
	var err error
	if l.logKey, err = note.NewVerifier(net.LogVerifierKey()); err == nil {
		l.policy, err = torchwood.ParsePolicy(l.Policy())
	}
	if err != nil {
		return nil, fmt.Errorf("%w: post-quantum policy: %v", treaty.ErrMalformed, err)
	}
	return l, nil
}

// Nations returns the members that have a key, in ascending order.
func (l *Log) Nations() []treaty.Nation { return slices.Clone(l.nations) }

// Policy returns the C2SP tlog-policy that demands a quorum's ML-DSA-44 cosignatures.
func (l *Log) Policy() []byte {
	n := l.net
	b := fmt.Appendf(nil, "# Truceline post-quantum policy (C2SP tlog-policy): %s\n", n.Accord.Name)
	b = fmt.Appendf(b, "# accord %s, epoch %d. A checkpoint needs %d of %d nations.\n", n.Digest, n.Accord.Epoch,
		n.Q, n.N)
	if n.Accord.Exercise {
		b = append(b, "# EXERCISE: nothing under this policy is a real event.\n"...)
	}
	b = fmt.Appendf(b, "log %s\n", n.LogVerifierKey())
	ids := make([]string, len(l.nations))
	for i, k := range l.nations {
		ids[i] = strings.ToLower(string(k))
		b = fmt.Appendf(b, "witness %s %s\n", ids[i], l.cosigners[k])
	}
	return fmt.Appendf(b, "group guarantors %d %s\nquorum guarantors\n", n.Q, strings.Join(ids, " "))
}

func (l *Log) text(size uint64, root treaty.Hash) []byte {
	return []byte(l.net.CheckpointText(treaty.Checkpoint{Size: size, Root: root}))
}

func (l *Log) cosigner(k treaty.Nation) (*torchwood.CosignatureVerifier, error) {
	if v := l.cosigners[k]; v != nil {
		return v, nil
	}
	return nil, fmt.Errorf("%w: the accord lists no ML-DSA-44 key of %s", treaty.ErrUnknownNation, k)
}

// CheckKey returns an error unless the accord lists key for the nation.
func (l *Log) CheckKey(k treaty.Nation, key crypto.Signer) error {
	v, err := l.cosigner(k)
	if err == nil && (key == nil || !v.PublicKey().(*mldsa.PublicKey).Equal(key.Public())) {
		err = fmt.Errorf("%w: the ML-DSA-44 key is not the one that accord %s lists for %s", treaty.ErrWrongAccord,
			l.net.Digest.Short(), k)
	}
	return err
}

// Cosign signs a size and root of the log, with the system clock's time. Call it only for FINAL entries.
func (l *Log) Cosign(k treaty.Nation, key crypto.Signer, size uint64, root treaty.Hash) (*treaty.Cosignature, error) {
	if err := l.CheckKey(k, key); err != nil {
		return nil, err
	}
	var sig []byte
	signer, err := torchwood.NewCosignatureSigner(l.net.CosignerName(k), key)
	if err == nil {
		sig, err = signer.Sign(l.text(size, root))
	}
	if err != nil {
		return nil, fmt.Errorf("%w: the ML-DSA-44 key of %s: %w", treaty.ErrNotSigned, k, err)
	}
	return &treaty.Cosignature{Nation: k, Size: size, Root: root, Unix: binary.BigEndian.Uint64(sig), Sig: sig[8:]}, nil
}

func timestamped(c *treaty.Cosignature) []byte {
	return append(binary.BigEndian.AppendUint64(nil, c.Unix), c.Sig...)
}

// VerifyCosignature checks one nation's cosignature.
func (l *Log) VerifyCosignature(c *treaty.Cosignature) error {
	v, err := l.cosigner(c.Nation)
	switch {
	case err != nil:
		return err
	case c.Size == 0 || c.Size > 1<<62 || c.Unix > 1<<40:
		return fmt.Errorf("%w: ML-DSA-44 cosignature of %s", treaty.ErrMalformed, c.Nation)
	case !v.Verify(l.text(c.Size, c.Root), timestamped(c)):
		return fmt.Errorf("%w: ML-DSA-44 cosignature of %s", treaty.ErrBadSignature, c.Nation)
	}
	return nil
}

// Note joins verified cosignatures of one checkpoint into a C2SP signed note. It uses only the first q cosignatures in
// the order of the nations' codes, because each takes 3.3 kB.
func (l *Log) Note(cosigs []*treaty.Cosignature) ([]byte, error) {
	q := l.net.Q
	if len(cosigs) < q {
		return nil, fmt.Errorf("%w: %d ML-DSA-44 cosignatures, need %d", treaty.ErrNoQuorum, len(cosigs), q)
	}
	cosigs = slices.SortedFunc(slices.Values(cosigs), func(a, b *treaty.Cosignature) int {
		return cmp.Compare(a.Nation, b.Nation)
	})
	return l.format(cosigs[:q])
}

// format writes the cosigned checkpoint. The cosignatures must be in ascending order of nation.
func (l *Log) format(cosigs []*treaty.Cosignature) ([]byte, error) {
	first := cosigs[0]
	text := l.text(first.Size, first.Root)
	out := append(slices.Clone(text), '\n')
	line := func(v note.Verifier, sig []byte) {
		raw := append(binary.BigEndian.AppendUint32(nil, v.KeyHash()), sig...)
		out = fmt.Appendf(out, "— %s %s\n", v.Name(), base64.StdEncoding.EncodeToString(raw))
	}
	// C2SP tools require a signature by the log itself. It adds no trust: only the nations' cosignatures count.
	line(l.logKey, ed25519.Sign(l.net.LogKey(), text))
	for i, c := range cosigs {
		if c.Size != first.Size || c.Root != first.Root || i > 0 && cosigs[i-1].Nation >= c.Nation {
			return nil, fmt.Errorf("%w: cosignatures of different checkpoints, or not in ascending order of nation",
				treaty.ErrMalformed)
		}
		v, err := l.cosigner(c.Nation)
		if err != nil {
			return nil, err
		}
		line(v, timestamped(c))
	}
	return out, nil
}

// Checkpoint describes a cosigned checkpoint that has been verified.
type Checkpoint struct {
	Size    uint64
	Root    treaty.Hash
	Signers int
	// Signed is the lower median of the cosignatures' timestamps. Up to f liars cannot move it outside the range of the
	// honest nations' timestamps.
	Signed time.Time
}

// VerifyNote checks that a quorum has cosigned the checkpoint in b, and that no byte of b was changed.
func (l *Log) VerifyNote(b []byte) (*Checkpoint, error) {
	if len(b) > MaxNote {
		return nil, fmt.Errorf("%w: post-quantum checkpoint of %d bytes, at most %d", treaty.ErrTooLarge, len(b),
			MaxNote)
	}
	tree, opened, err := torchwood.VerifyCheckpoint(b, l.policy)
	if err != nil {
		return nil, fmt.Errorf("%w: the checkpoint lacks the ML-DSA-44 cosignatures of %d nations of accord %s: %v",
			treaty.ErrBadSignature, l.net.Q, l.net.Digest.Short(), err)
	}
	c := &Checkpoint{Size: uint64(tree.N), Root: treaty.Hash(tree.Hash)}
	var cosigs []*treaty.Cosignature
	var times []int64
	for _, k := range l.nations {
		v := l.cosigners[k]
		i := slices.IndexFunc(opened.Sigs, func(s note.Signature) bool {
			return s.Name == v.Name() && s.Hash == v.KeyHash()
		})
		if i < 0 {
			continue
		}
		// The signature is already verified, so decoding cannot fail. It consists of a key id (4 bytes), a timestamp (8
		// bytes) and the ML-DSA-44 signature.
		raw, _ := base64.StdEncoding.DecodeString(opened.Sigs[i].Base64)
		unix := binary.BigEndian.Uint64(raw[4:])
		cosigs = append(cosigs, &treaty.Cosignature{Nation: k, Size: c.Size, Root: c.Root, Unix: unix, Sig: raw[12:]})
		times = append(times, int64(unix))
	}
	if canonical, err := l.format(cosigs); err != nil || !bytes.Equal(canonical, b) || c.Size == 0 || c.Size > 1<<62 {
		return nil, fmt.Errorf("%w: the post-quantum checkpoint is not as a node writes it", treaty.ErrMalformed)
	}
	slices.Sort(times)
	c.Signers, c.Signed = len(times), time.Unix(times[(len(times)-1)/2], 0).UTC()
	return c, nil
}
