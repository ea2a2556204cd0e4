package testnet

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// Chain is one nation's ledger, read either inside the process or through its observers' listener. Optional fields are
// nil if the reader cannot see that data, and Check then skips them.
type Chain struct {
	Nation treaty.Nation
	// Size is the largest ledger size that has a cosigned checkpoint. Entries yields the ledger's entries up to that
	// size.
	Size    uint64
	Entries func() iter.Seq2[[]byte, error]
	// Notes yields the nation's cosigned checkpoints in ascending order of size.
	Notes func() iter.Seq2[[]byte, error]
	// Certificates yields the nation's commit certificates in ascending order of height. It may be nil.
	Certificates func() iter.Seq2[*treaty.Certificate, error]
	// Prove returns the entry at an index and its tlog-proof. It may be nil.
	Prove func(index uint64, id treaty.Hash) (entry, proof []byte, err error)
	// State returns the ledger size that the tally has reached, and the digest of its encoded state. It may be nil.
	State func() (size uint64, digest treaty.Hash, err error)
	// Public is the nation's public log, of which only the fields Size, Entries and Notes are set. It may be nil.
	Public *Chain
}

// Inspection is the input of Check.
type Inspection struct {
	Net    *treaty.Network
	Chains []Chain
	// Acknowledged lists the records that some node has acknowledged. Each must be in the FINAL ledger.
	Acknowledged []treaty.Hash
	// Reach is the size that every ledger in Chains must have reached. A shorter ledger shows that its node has not
	// caught up.
	Reach uint64
}

// Check inspects a set of ledgers and returns every violation of the following invariants. They must hold at the end of
// any run in which at most f nations lie.
//
//  1. At most one root is certified or cosigned for each size, and all chains hold the same entries, so every
//     checkpoint extends the previous one. All roots are computed from one list of entries, which is stronger than a
//     consistency proof.
//  2. A fresh tally over the entries derives exactly the ledger's verdicts, and an independent count finds a quorum
//     for each finding.
//  3. Each node's tally state equals that of the fresh tally at the same size.
//  4. Every acknowledged record is in the ledger.
//  5. Every verdict's proof verifies offline.
//  6. Every chain has caught up.
//  7. A public log consists of the ledger's derived entries, in their order, under a cosigned checkpoint.
func Check(in Inspection) []string {
	c := &checker{
		Inspection: in, roots: map[uint64]treaty.Hash{}, states: map[uint64]treaty.Hash{},
		index: map[treaty.Hash]uint64{},
	}
	if len(in.Chains) == 0 {
		return []string{"no ledger to check"}
	}
	c.readLongest()
	c.collectStateSizes()
	c.replay()
	for i := range in.Chains {
		c.checkChain(&in.Chains[i])
	}
	c.checkProofs()
	for _, id := range in.Acknowledged {
		if _, ok := c.index[id]; !ok {
			c.fail("record %s was acknowledged as final and is not in the ledger", id.Short())
		}
	}
	return c.violations
}

// checker holds the state of one call of Check. The longest of the nations' ledgers is the reference for all others.
type checker struct {
	Inspection
	violations []string
	entries    [][]byte               // the entries of the longest ledger
	index      map[treaty.Hash]uint64 // position in entries, by entry id
	stored     []tlog.Hash            // the Merkle tree over entries, in tlog's storage order
	roots      map[uint64]treaty.Hash // cached Merkle roots, by tree size
	states     map[uint64]treaty.Hash // digests of the recomputed tally's state, by ledger size
	stateSizes []uint64               // the sizes at which nodes report a tally state
	verdicts   []uint64               // ledger indexes of the verdicts
}

func (c *checker) fail(format string, args ...any) {
	c.violations = append(c.violations, fmt.Sprintf(format, args...))
}

// readLongest reads the entries of the longest of the nations' ledgers, and builds their Merkle tree.
func (c *checker) readLongest() {
	best := slices.MaxFunc(c.Chains, func(a, b Chain) int { return int(min(max(int64(a.Size)-int64(b.Size), -1), 1)) })
	for e, err := range best.Entries() {
		if err != nil {
			c.fail("%s: its entries cannot be read: %v", best.Nation, err)
			break
		}
		e = bytes.Clone(e)
		c.index[treaty.HashOf(e)] = uint64(len(c.entries))
		hs, err := tlog.StoredHashesForRecordHash(int64(len(c.entries)), tlog.RecordHash(e), c)
		if err != nil {
			c.fail("%s: hash entry %d: %v", best.Nation, len(c.entries), err)
			break
		}
		c.stored = append(c.stored, hs...)
		c.entries = append(c.entries, e)
	}
	if uint64(len(c.entries)) != best.Size {
		c.fail("%s reports %d final entries but serves %d", best.Nation, best.Size, len(c.entries))
	}
}

// ReadHashes implements tlog.HashReader over the longest of the nations' ledgers.
func (c *checker) ReadHashes(at []int64) ([]tlog.Hash, error) {
	out := make([]tlog.Hash, len(at))
	for i, k := range at {
		if k < 0 || k >= int64(len(c.stored)) {
			return nil, errors.New("no such hash yet")
		}
		out[i] = c.stored[k]
	}
	return out, nil
}

// root returns the Merkle root of the first `size` entries. It returns false if `size` is 0 or exceeds the longest
// ledger.
func (c *checker) root(size uint64) (treaty.Hash, bool) {
	if size == 0 || size > uint64(len(c.entries)) {
		return treaty.Hash{}, false
	}
	if r, ok := c.roots[size]; ok {
		return r, true
	}
	h, err := tlog.TreeHash(int64(size), c)
	if err != nil {
		c.fail("the root at size %d cannot be computed: %v", size, err)
		return treaty.Hash{}, false
	}
	c.roots[size] = treaty.Hash(h)
	return c.roots[size], true
}

// collectStateSizes records the sizes at which the nodes' tally states will be compared.
func (c *checker) collectStateSizes() {
	for _, ch := range c.Chains {
		if ch.State == nil {
			continue
		}
		size, _, err := ch.State()
		if err != nil {
			c.fail("%s: its state cannot be read: %v", ch.Nation, err)
			continue
		}
		c.stateSizes = append(c.stateSizes, size)
	}
}

// replay recomputes the tally over the longest ledger. It checks signatures, record numbers, quorums, and the entries
// that the tally derives, such as verdicts.
func (c *checker) replay() {
	c.checkSignatures()
	state := tally.New(c.Net)
	var due [][]byte
	votes := map[treaty.Hash]map[treaty.Nation]treaty.Assessment{} // the attestations so far, by incident
	determined := determinations{}
	for i, e := range c.entries {
		if len(due) > 0 {
			if !bytes.Equal(due[0], e) {
				c.fail("entry %d is not what the tally derives there", i)
			}
			due = due[1:]
			if treaty.IsVerdict(e) {
				c.checkQuorum(uint64(i), e, votes, determined)
				c.verdicts = append(c.verdicts, uint64(i))
			}
		} else if treaty.IsDerived(e) {
			c.fail("entry %d is unsigned, and the tally does not derive it", i)
		} else if r, err := treaty.ParseRecord(e); err != nil {
			c.fail("entry %d: %v", i, err)
		} else {
			got := state.Apply(r)
			if !got.Taken {
				c.fail("the tally refuses entry %d, signed by %s: %s", i, r.Nation, got.Refused)
			}
			due = got.Derived
			if r.Determination != nil && got.Rejected == "" {
				determined.add(r)
			}
			if a := r.Attestation; a != nil {
				if votes[a.Incident] == nil {
					votes[a.Incident] = map[treaty.Nation]treaty.Assessment{}
				}
				if _, twice := votes[a.Incident][r.Nation]; !twice {
					votes[a.Incident][r.Nation] = a.Assessment
				}
			}
		}
		if slices.Contains(c.stateSizes, uint64(i)+1) {
			c.states[uint64(i)+1] = treaty.HashOf(state.Encode())
		}
	}
	if len(due) > 0 {
		c.fail("the ledger lacks its last %d derived entries", len(due))
	}
}

func (c *checker) checkSignatures() {
	var msgs []*treaty.Signed
	var at []int
	flush := func() {
		for i, err := range c.Net.VerifyAll(msgs) {
			if err != nil {
				c.fail("entry %d: %v", at[i], err)
			}
		}
		msgs, at = msgs[:0], at[:0]
	}
	for i, e := range c.entries {
		if treaty.IsDerived(e) {
			continue
		}
		r, err := treaty.ParseRecord(e)
		if err != nil {
			continue // checker.replay reports this error
		}
		if msgs, at = append(msgs, r.Signed), append(at, i); len(msgs) == 1024 {
			flush()
		}
	}
	flush()
}

// checkQuorum counts the distinct nations that support a verdict, independently of the tally.
func (c *checker) checkQuorum(
	i uint64, entry []byte, votes map[treaty.Hash]map[treaty.Nation]treaty.Assessment, determined determinations,
) {
	v, err := c.Net.ParseVerdict(entry)
	if err != nil {
		c.fail("entry %d: %v", i, err)
		return
	}
	if v.Basis == treaty.BasisInquiry {
		c.checkInquiryQuorum(i, v, determined)
		return
	}
	if v.Outcome != treaty.Breach && v.Outcome != treaty.NoBreach {
		return
	}
	n := 0
	for _, a := range votes[v.Incident] {
		if a.Finding == v.Outcome && a.Party == v.Party {
			n++
		}
	}
	if n < c.Net.Q {
		c.fail("entry %d: %s %s stands on %d nations, needs %d of %d", i, v.Outcome, v.Party, n, c.Net.Q, c.Net.N)
	}
	if v.Outcome == treaty.Breach && v.IndependentNations() < 2 {
		c.fail("entry %d: a breach rests on only %d independent nations", i, v.IndependentNations())
	}
}

// checkChain compares one nation's ledger with the longest ledger.
func (c *checker) checkChain(ch *Chain) {
	if ch.Size < c.Reach {
		c.fail("%s has not caught up: %d of %d entries are final there", ch.Nation, ch.Size, c.Reach)
	}
	n := uint64(0)
	for e, err := range ch.Entries() {
		if err != nil {
			c.fail("%s: its entries cannot be read: %v", ch.Nation, err)
			break
		}
		if n >= uint64(len(c.entries)) || !bytes.Equal(e, c.entries[n]) {
			c.fail("%s holds another entry %d than others do", ch.Nation, n)
			break
		}
		n++
	}
	c.checkNotes(ch, c.Net.Ledger())
	c.checkCertificates(ch)
	c.checkPublicLog(ch.Public)
	if ch.State == nil {
		return
	}
	if size, digest, err := ch.State(); err == nil && size <= uint64(len(c.entries)) && size > 0 && c.states[size] != digest {
		c.fail("%s holds another state at size %d than follows from the ledger", ch.Nation, size)
	}
}

// checkPublicLog verifies that a public log holds exactly the ledger's entries that the tally derived, such as
// verdicts. It does nothing if ch is nil.
func (c *checker) checkPublicLog(ch *Chain) {
	if ch == nil {
		return
	}
	public := &checker{Inspection: Inspection{Chains: []Chain{*ch}}, roots: map[uint64]treaty.Hash{}, index: map[treaty.Hash]uint64{}}
	public.readLongest()
	public.checkNotes(ch, c.Net)
	derived := slices.DeleteFunc(slices.Clone(c.entries), func(e []byte) bool { return !treaty.IsDerived(e) })
	// The public log may have grown since the ledger was read.
	if n := min(len(derived), len(public.entries)); !slices.EqualFunc(public.entries[:n], derived[:n], bytes.Equal) {
		public.fail("%s does not show the ledger's derived entries", ch.Nation)
	}
	for _, v := range public.violations {
		c.fail("public log: %s", v)
	}
}

func (c *checker) checkNotes(ch *Chain, log *treaty.Network) {
	last := uint64(0)
	for note, err := range ch.Notes() {
		if err != nil {
			c.fail("%s: its cosigned checkpoints cannot be read: %v", ch.Nation, err)
			return
		}
		text, _, _ := bytes.Cut(note, []byte("\n\n"))
		cp, err := torchwood.ParseCheckpoint(string(text) + "\n")
		if err == nil {
			err = log.VerifyNote(uint64(cp.N), treaty.Hash(cp.Hash), note)
		}
		if err != nil {
			c.fail("%s shows a checkpoint that is not cosigned by a quorum: %v", ch.Nation, err)
			continue
		}
		size := uint64(cp.N)
		if root, ok := c.root(size); ok && root != treaty.Hash(cp.Hash) {
			c.fail("two roots are cosigned, or one that its entries do not have: size %d at %s", size, ch.Nation)
		} else if !ok && size > 0 {
			c.fail("%s shows a cosigned checkpoint of size %d, but no node has its entries", ch.Nation, size)
		}
		if size <= last {
			c.fail("%s shows a checkpoint of size %d after one of %d", ch.Nation, size, last)
		}
		last = size
	}
	if last < ch.Size {
		c.fail("%s calls %d entries final under a checkpoint of size %d", ch.Nation, ch.Size, last)
	}
}

func (c *checker) checkCertificates(ch *Chain) {
	if ch.Certificates == nil {
		return
	}
	height, size := uint64(0), uint64(0)
	for cert, err := range ch.Certificates() {
		if err == nil {
			err = c.Net.VerifyCertificate(cert)
		}
		if err != nil {
			c.fail("%s: a certificate is invalid: %v", ch.Nation, err)
			return
		}
		if cert.Step != treaty.StepCommit {
			c.fail("%s: the certificate of height %d is not a commit", ch.Nation, cert.Height)
		}
		if cert.Height <= height || cert.Checkpoint.Size < size {
			c.fail("%s: certificates are out of order: height %d size %d after height %d size %d",
				ch.Nation, cert.Height, cert.Checkpoint.Size, height, size)
		}
		height, size = cert.Height, cert.Checkpoint.Size
		if root, ok := c.root(size); ok && root != cert.Checkpoint.Root {
			c.fail("two roots are certified: size %d, height %d at %s", size, height, ch.Nation)
		}
	}
}

// checkProofs requests and verifies the proof of every verdict from every nation. It asks the nations concurrently,
// because a node limits each observer to 50 requests a second.
func (c *checker) checkProofs() {
	wrong := make([][]string, len(c.Chains))
	var wg sync.WaitGroup
	for n := range c.Chains {
		wg.Go(func() {
			for _, i := range c.verdicts {
				if err := c.prove(&c.Chains[n], i); err != nil {
					wrong[n] = append(wrong[n], fmt.Sprintf("%s: the verdict at %d does not prove: %v",
						c.Chains[n].Nation, i, err))
				}
			}
		})
	}
	wg.Wait()
	c.violations = append(c.violations, slices.Concat(wrong...)...)
}

func (c *checker) prove(ch *Chain, i uint64) error {
	if ch.Prove == nil || i >= ch.Size {
		return nil
	}
	entry, proof, err := ch.Prove(i, treaty.HashOf(c.entries[i]))
	if err != nil {
		return err
	}
	if !bytes.Equal(entry, c.entries[i]) {
		return errors.New("it serves another entry")
	}
	_, _, err = treaty.VerifyEntry(entry, proof, c.Net.Ledger().Policy())
	return err
}
