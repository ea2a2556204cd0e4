// Package fsck defines the bounded report in which each store lists its faults and their repairs.
package fsck

// Finding is one fault in a store.
type Finding struct {
	// Store names the store, and Key the damaged item in it.
	Store string `json:"store"`
	Key   string `json:"key"`
	// Wrong describes the fault. Repair describes the action of --repair, and is empty if no repair is possible.
	Wrong  string `json:"wrong"`
	Repair string `json:"repair,omitempty"`
	// Backup is true if the repair puts the node into backup mode.
	Backup bool `json:"backup_mode,omitempty"`

	// Remove lists the key ranges [from, to) whose deletion repairs the fault, because their data is not needed or can
	// be rebuilt. If a fault in the database has no such ranges, only a new store repairs it.
	Remove [][2][]byte `json:"-"`
}

// NewStore describes the repair for any fault that deleting a few keys cannot fix.
const NewStore = "move the store aside, and create a new one with the data that only this nation has; " +
	"the node fetches the rest from the others, in backup mode"

// Progress receives the progress of a store's check, in items and not in bytes. It can abort the check by returning an
// error.
type Progress func(store string, done, total uint64) error

// MaxFindings bounds the faults that one run lists.
const MaxFindings = 4096

// Report collects up to MaxFindings faults.
type Report struct {
	Findings []Finding
	// More counts the faults that were dropped beyond MaxFindings.
	More int
}

// Add adds a fault, or only counts it if the report is full.
func (r *Report) Add(f Finding) {
	if len(r.Findings) == MaxFindings {
		r.More++
		return
	}
	r.Findings = append(r.Findings, f)
}

// Damaged adds a fault that only a new store can repair.
func (r *Report) Damaged(store, key, wrong string) {
	r.Add(Finding{Store: store, Key: key, Wrong: wrong, Repair: NewStore, Backup: true})
}

// Key returns the range that contains only the key k, for Finding.Remove.
func Key(k []byte) [2][]byte { return [2][]byte{k, append(k[:len(k):len(k)], 0)} }
