// Package fsck defines the bounded report in which each store lists its faults and their repairs.
package fsck

// Finding is one thing that is wrong.
type Finding struct {
	// Store is the package whose bytes these are, Key where they are in it.
	Store string `json:"store"`
	Key   string `json:"key"`
	// Wrong says what is wrong, Repair what --repair does about it; empty: nothing can.
	Wrong  string `json:"wrong"`
	Repair string `json:"repair,omitempty"`
	// Backup says that a repair puts the node into backup mode.
	Backup bool `json:"backup_mode,omitempty"`

	// Remove are ranges of keys, each up to but not including its second, that nobody needs or that are made again:
	// without them all is well. A finding in the database that has none takes a new store.
	Remove [][2][]byte `json:"-"`
}

// NewStore is the repair of everything that removing a few keys does not repair.
const NewStore = "move the store aside, and create a new one with the data that only this nation has; " +
	"the node fetches the rest from the others, in backup mode"

// Progress is told how far a check of one store is, and can end it with an error. Neither number is bytes.
type Progress func(store string, done, total uint64) error

// MaxFindings bounds the findings of one run.
const MaxFindings = 4096

// Report gathers findings, at most MaxFindings.
type Report struct {
	Findings []Finding
	// More is how many there were beyond the bound.
	More int
}

// Add takes one finding.
func (r *Report) Add(f Finding) {
	if len(r.Findings) == MaxFindings {
		r.More++
		return
	}
	r.Findings = append(r.Findings, f)
}

// Damaged takes a finding that a new store repairs.
func (r *Report) Damaged(store, key, wrong string) {
	r.Add(Finding{Store: store, Key: key, Wrong: wrong, Repair: NewStore, Backup: true})
}

// Key is the range of one key, for Finding.Remove.
func Key(k []byte) [2][]byte { return [2][]byte{k, append(k[:len(k):len(k)], 0)} }
