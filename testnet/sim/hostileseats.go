package sim

import (
	"errors"

	"truceline/internal/kv"
	"truceline/node"
	"truceline/testnet/adversary"
)

// self returns the identity and keys for an adversary that acts as nation i.
func (w *World) self(i int) adversary.Self {
	k := w.Net.Nations()[i]
	self := adversary.Self{Net: w.Net, Nation: k, Key: w.keys[k].Treaty, Seed: w.opts.Seed + uint64(i)}
	if key := w.keys[k].Government; key != nil {
		self.Government = key
	}
	return self
}

// newTamper returns the adversary for nation i. `cast` lists the adversary's behaviours, in the syntax of
// adversary.ParseCast.
func (w *World) newTamper(i int, cast string) node.Tamper {
	c, err := adversary.ParseCast(cast, w.Net)
	if err != nil {
		w.t.Fatal(err)
	}
	a, err := c.Play(w.self(i))
	if err != nil {
		w.t.Fatal(err)
	}
	return a
}

// honest returns the indexes of the nations that are not hostile.
func (w *World) honest() (is []int) {
	for i, s := range w.seats {
		if s.tamper == nil {
			is = append(is, i)
		}
	}
	return is
}

// eraseVotes deletes the stored finality votes from the disk of a stopped node, and reports whether it had any. The
// database key below must equal KeyVoted of package finalize.
func (w *World) eraseVotes(i int) (found bool) {
	w.t.Helper()
	key := []byte("v/state")
	db, err := kv.Open(w.seats[i].disk.mem, "/data/store")
	if err != nil {
		w.t.Fatal(err)
	}
	if _, done, missing := db.Get(key); missing == nil {
		found, err = true, done.Close()
	}
	if err := errors.Join(err, db.Delete(key, kv.Sync), db.Close()); err != nil {
		w.t.Fatal(err)
	}
	return found
}
