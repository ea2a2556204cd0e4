package sim

import (
	"encoding/json"
	"net/http"
	"time"

	"truceline/internal/kv"
	"truceline/node"
	"truceline/publish/view"
	"truceline/testnet/adversary"
	"truceline/treaty"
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

func (w *World) isHostile(k treaty.Nation) bool { return w.seats[w.Net.Index(k)].tamper != nil }

// incident returns an incident and its records, as nation i's API shows them.
func (w *World) incident(i int, incident treaty.Hash) (view view.Incident) {
	w.t.Helper()
	code, answer := w.get(i, "/v1/incidents/"+incident.String())
	err := json.Unmarshal(answer, &view)
	if code != http.StatusOK || err != nil {
		w.t.Fatalf("%s: incident %s: status %d, %v", w.seats[i].nation, incident.Short(), code, err)
	}
	return view
}

// expectHonestFinal submits a remark at each honest nation, and fails the test unless each is FINAL within a minute.
func (w *World) expectHonestFinal(text string) {
	w.t.Helper()
	for _, i := range w.honest() {
		w.SubmitFinal(i, text, time.Minute)
	}
}

// eraseVotes deletes the stored finality votes from the disk of a stopped node. The database key below must equal
// KeyVoted of package finalize.
func (w *World) eraseVotes(i int) {
	w.t.Helper()
	key := []byte("v/state")
	db, err := kv.Open(w.seats[i].disk.mem, "/data/store")
	if err != nil {
		w.t.Fatal(err)
	}
	if _, done, err := db.Get(key); err != nil {
		w.t.Fatalf("the votes are no longer kept under %s: %v", key, err)
	} else if err := done.Close(); err != nil {
		w.t.Fatal(err)
	}
	if err := db.Delete(key, kv.Sync); err != nil {
		w.t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		w.t.Fatal(err)
	}
}
