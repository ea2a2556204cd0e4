package treaty_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// court is a ledger in which a record is ordered late, with its leader's statements about that record.
type court struct {
	f      *treatytest.Fixture
	leader treaty.Nation
	hashes []tlog.Hash
	late   int // the record's index in the ledger
	leaf   treaty.Hash
}

func (c *court) read() tlog.HashReader {
	return tlog.HashReaderFunc(func(at []int64) (out []tlog.Hash, err error) {
		for _, i := range at {
			out = append(out, c.hashes[i])
		}
		return out, nil
	})
}

func newCourt(entries, late int) *court {
	c := &court{f: treatytest.New(4), leader: "CZE", late: late}
	for i := range entries {
		entry := []byte(fmt.Sprint("entry ", i))
		if i == late {
			c.leaf = treaty.LeafHash(entry)
		}
		c.hashes = append(c.hashes, must(tlog.StoredHashes(int64(i), entry, c.read()))...)
	}
	return c
}

func (c *court) checkpoint(size int, term, index uint64) treaty.Checkpoint {
	return treaty.Checkpoint{
		Size: uint64(size), Root: treaty.Hash(must(tlog.TreeHash(int64(size), c.read()))),
		Term: term, Index: index,
	}
}

func (c *court) receipt(term, by uint64) []byte {
	return must(c.f.Signers[c.leader].SignReceipt(treaty.Receipt{Term: term, Leaf: c.leaf, By: by}))
}

func (c *court) vote(cp treaty.Checkpoint) []byte {
	return c.sign(treaty.Vote{Height: 3, Step: treaty.StepPrepare, Checkpoint: cp})
}

func (c *court) sign(v treaty.Vote) []byte { return must(c.f.Signers[c.leader].SignVote(v)) }

func (c *court) certificate(cp treaty.Checkpoint, n int) *treaty.Certificate {
	cert := &treaty.Certificate{Height: 5, Step: treaty.StepCommit, Checkpoint: cp}
	v := treaty.Vote{Height: 5, Step: treaty.StepCommit, Checkpoint: cp, Prepared: h("p")}
	for _, k := range c.f.Net.Nations()[:n] {
		raw := must(c.f.Signers[k].SignVote(v))
		cert.Sigs = append(cert.Sigs, treaty.VoteSigOf(must(treaty.ParseSigned(raw, treaty.MaxVote)), v))
	}
	return cert
}

func (c *court) omission(small, large int) *treaty.Omission {
	o := &treaty.Omission{Certificate: *c.certificate(c.checkpoint(large, 7, 400), c.f.Net.Q), At: uint64(c.late)}
	for _, x := range must(tlog.ProveRecord(int64(large), int64(c.late), c.read())) {
		o.Record = append(o.Record, treaty.Hash(x))
	}
	for _, x := range must(tlog.ProveTree(int64(large), int64(small), c.read())) {
		o.Tree = append(o.Tree, treaty.Hash(x))
	}
	return o
}

// Would catch missed censorship, and the conviction of an honest leader: the record was included, the receipt was not
// yet due, or the vote was of another term, ledger or nation.
func TestCensorship(t *testing.T) {
	c := newCourt(40, 30)
	cp := c.checkpoint(20, 7, 100)
	guilty := func(receipt, vote []byte, o *treaty.Omission) (treaty.Proven, error) {
		m, err := treaty.NewCensorship(c.leader, receipt, vote, o)
		if err != nil {
			return treaty.Proven{}, err
		}
		again := new(treaty.Misbehaviour)
		if err := treaty.Decode(treaty.Encode(m), treaty.MaxStatements+256, again); err != nil {
			t.Fatal(err)
		}
		return c.f.Net.CheckMisbehaviour(again)
	}
	p, err := guilty(c.receipt(7, 90), c.vote(cp), c.omission(20, 40))
	if err != nil || !strings.Contains(p.Text, "promised, as leader of term 7, to order a record by entry 90") {
		t.Fatalf("a broken promise: %q, %v", p.Text, err)
	}
	q, err := guilty(c.receipt(7, 100), c.vote(c.checkpoint(25, 7, 130)), c.omission(25, 35))
	if err != nil || q.About != p.About {
		t.Errorf("the same promise by other statements: %v, %v", q, err)
	}

	early := *c
	early.late, early.leaf = 10, treaty.LeafHash([]byte("entry 10"))
	fork := newCourt(40, 30)
	fork.hashes[0] = tlog.Hash(h("another first entry"))
	fork.hashes = nil
	for i := range 40 {
		fork.hashes = append(fork.hashes,
			must(tlog.StoredHashes(int64(i), []byte(fmt.Sprint("other ", i)), fork.read()))...)
	}
	few := c.omission(20, 40)
	few.Certificate = *c.certificate(c.checkpoint(40, 7, 400), c.f.Net.Q-1)
	prepared := c.omission(20, 40)
	prepared.Certificate.Step = treaty.StepPrepare
	moved := c.omission(20, 40)
	moved.At = 31
	bent := c.omission(20, 40)
	bent.Tree = slices.Clone(bent.Tree)
	bent.Tree[0][0] ^= 1
	long := c.omission(20, 40)
	long.Record = make([]treaty.Hash, 65)
	other := *c
	other.leader = "BEL"
	foreign := newCourt(40, 30)
	foreign.f = treatytest.NewWith(4, func(a *treaty.Accord) { a.Name = "Another" })
	for what, x := range map[string]struct {
		receipt, vote []byte
		o             *treaty.Omission
		want          error
	}{
		"it was ordered in time": {
			early.receipt(7, 90), c.vote(cp), early.omission(20, 40),
			treaty.ErrNoConflict,
		},
		"the vote is for an earlier part": {c.receipt(7, 101), c.vote(cp), c.omission(20, 40), treaty.ErrNoConflict},
		"the vote is in a later term":     {c.receipt(6, 90), c.vote(cp), c.omission(20, 40), treaty.ErrNoConflict},
		"the vote is in an earlier term":  {c.receipt(8, 90), c.vote(cp), c.omission(20, 40), treaty.ErrNoConflict},
		"the vote is for another ledger": {
			c.receipt(7, 90), c.vote(fork.checkpoint(20, 7, 100)), c.omission(20, 40),
			treaty.ErrNoConflict,
		},
		"it prepares what others had": {
			c.receipt(7, 90),
			c.sign(treaty.Vote{Height: 3, Round: 1, Step: treaty.StepPrepare, Checkpoint: cp}), c.omission(20, 40),
			treaty.ErrNoConflict,
		},
		"it commits to what others had": {
			c.receipt(7, 90),
			c.sign(treaty.Vote{Height: 3, Step: treaty.StepCommit, Checkpoint: cp, Prepared: h("p")}),
			c.omission(20, 40), treaty.ErrNoConflict,
		},
		"too few have certified it": {c.receipt(7, 90), c.vote(cp), few, treaty.ErrNoQuorum},
		"it was prepared only":      {c.receipt(7, 90), c.vote(cp), prepared, nil},
		"another place":             {c.receipt(7, 90), c.vote(cp), moved, treaty.ErrNoConflict},
		"a bent path":               {c.receipt(7, 90), c.vote(cp), bent, treaty.ErrNoConflict},
		"a path without end":        {c.receipt(7, 90), c.vote(cp), long, treaty.ErrMalformed},
		"another nation's receipt":  {other.receipt(7, 90), c.vote(cp), c.omission(20, 40), treaty.ErrNoConflict},
		"another nation's vote":     {c.receipt(7, 90), other.vote(cp), c.omission(20, 40), treaty.ErrNoConflict},
		"a receipt of another accord": {
			foreign.receipt(7, 90), c.vote(cp), c.omission(20, 40),
			treaty.ErrWrongAccord,
		},
		"a vote in place of a receipt": {c.vote(cp), c.vote(cp), c.omission(20, 40), treaty.ErrMalformed},
		"a receipt in place of a vote": {
			c.receipt(7, 90), c.receipt(7, 90), c.omission(20, 40),
			treaty.ErrMalformed,
		},
	} {
		if _, err := guilty(x.receipt, x.vote, x.o); err == nil || x.want != nil && !errors.Is(err, x.want) {
			t.Errorf("%s: %v, want %v", what, err, x.want)
		}
	}
	m, err := treaty.NewCensorship(c.leader, c.receipt(7, 90), c.vote(cp), c.omission(20, 40))
	if err != nil {
		t.Fatal(err)
	}
	m.Kind = treaty.TwoHeads
	if err := m.Check(); !errors.Is(err, treaty.ErrMalformed) {
		t.Errorf("three statements of another kind: %v", err)
	}
}

// Would catch an endless loop in tlog on a proof for more than 2^62 entries. Such a proof needs no valid signature and
// stays in the Raft log, so every node would hang, even after a restart.
func TestCensorshipInALedgerWithoutEnd(t *testing.T) {
	c := newCourt(40, 30)
	for _, size := range []uint64{1 << 62, 1<<62 + 1, 1<<63 - 1, 1 << 63, 1<<64 - 1} {
		o := c.omission(20, 40)
		o.Certificate.Checkpoint.Size = size
		m, err := treaty.NewCensorship(c.leader, c.receipt(7, 90), c.vote(c.checkpoint(20, 7, 100)), o)
		if err != nil {
			t.Fatal(err)
		}
		done := make(chan error, 1)
		go func() {
			_, err := c.f.Net.CheckMisbehaviour(m)
			done <- err
		}()
		select {
		case err := <-done:
			if err == nil {
				t.Errorf("a ledger of %d entries convicts", size)
			}
		case <-time.After(10 * time.Second):
			t.Fatalf("a ledger of %d entries: still looking", size)
		}
	}
}

func FuzzParseReceipt(f *testing.F) {
	c := newCourt(8, 5)
	f.Add(c.receipt(7, 90))
	f.Add(treaty.Encode(c.omission(3, 8)))
	f.Fuzz(func(t *testing.T, b []byte) {
		if s, r, err := treaty.ParseReceipt(b); err == nil {
			if r.Check() != nil || s.Header.Type != treaty.TypeReceipt {
				t.Errorf("%+v is taken", r)
			}
		}
		if o, err := treaty.ParseOmission(b); err == nil && string(treaty.Encode(o)) != string(b) {
			t.Errorf("an omission that is encoded in two ways: %x", b)
		}
	})
}
