package status

import (
	"slices"
	"sync"
	"time"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// Breach is a breach that became FINAL within the last day.
type Breach struct {
	// ID is the first verdict with this finding on the event, and Verdict is the current one.
	ID      treaty.Hash     `json:"id"`
	Verdict treaty.Hash     `json:"verdict"`
	Party   treaty.Party    `json:"party"`
	Clause  treaty.ClauseID `json:"clause"`
	Time    treaty.Time     `json:"time"`    // of the act
	Decided treaty.Time     `json:"decided"` // ledger time
	Summary string          `json:"summary"`
	// Change is what has become of the finding. The next two fields repeat it for scripts.
	Change standing.Change `json:"change,omitzero"`
	// Withdrawn is true if a later verdict has reversed the finding. Party is then empty if the reversed breach is over
	// a day old, because that breach is no longer cached.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// Contested is true if the finding was reversed because its ground is contested.
	Contested bool `json:"contested,omitempty"`
	// Explained is Summary, followed in plain words by how many nations agreed and by the verdict's basis.
	Explained string `json:"explained,omitempty"`
}

// supersede records what a later verdict has made of the breach.
func (b *Breach) supersede(by treaty.Hash, change standing.Change) {
	b.Verdict, b.Change, b.Withdrawn, b.Contested = by, change, !change.Stands(), change == standing.SetAside
}

// Consultation is a consultation that is open, or in which the governments have affirmed the guarantee.
type Consultation struct {
	ID    treaty.Hash              `json:"id"`
	Party treaty.Party             `json:"party"`
	State treaty.ConsultationState `json:"state"`
	Round uint32                   `json:"round"`
	Began treaty.Time              `json:"began"`
	// Owed is true if this nation's government has not answered in the consultation's current round of voting. Due is
	// the next deadline.
	Owed bool        `json:"answer_owed"`
	Due  treaty.Time `json:"due,omitempty"`
}

const (
	// recentWindow is how long a breach stays in the status.
	recentWindow = 24 * time.Hour
	maxBreaches  = 1000
)

// Recent caches the latest FINAL breaches and the open consultations from the index. It is safe for concurrent use.
type Recent struct {
	Views  *view.Reader
	Nation treaty.Nation

	mu       sync.Mutex
	floor    uint64
	loaded   bool
	next     uint64 // the first ledger index that is not read yet
	breaches []Breach
	open     []Consultation
	err      error
}

// Read updates the cache and returns its content. The caller must not modify the slices.
func (r *Recent) Read(now treaty.Time) ([]Breach, []Consultation, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if floor := r.Views.Index.Floor(); floor != r.floor { // the index has gained or lost earlier entries
		r.floor, r.next, r.loaded, r.breaches = floor, 0, false, nil
	}
	since := now.Add(-recentWindow)
	for len(r.breaches) > 0 && r.breaches[0].Decided < since {
		r.breaches = r.breaches[1:]
	}
	to := r.Views.Index.Indexed()
	if to == r.next && r.loaded {
		return r.breaches, r.open, r.err
	}
	r.err = r.advance(to, since)
	return r.breaches, r.open, r.err
}

func (r *Recent) advance(to uint64, since treaty.Time) error {
	list, err := r.Views.Index.Recent(r.next, to, since, maxBreaches)
	if err != nil {
		return err
	}
	all := slices.Clone(r.breaches)
	for _, v := range list {
		earlier, err := r.Views.Predecessor(v.Verdict)
		if err != nil {
			return err
		}
		all = addVerdict(all, v, earlier)
	}
	consulting, err := r.Views.Consulting()
	if err != nil {
		return err
	}
	r.open = nil
	for _, c := range consulting {
		s := Consultation{
			ID: c.ID, Party: c.Party, State: c.State, Round: c.Round, Began: c.OpenedAt,
			Owed: slices.Contains(c.Silent, r.Nation), Due: c.FirstDeadline,
		}
		if s.Due == 0 {
			s.Due = c.FullDeadline
		}
		for _, e := range c.Events {
			if e.Event == treaty.EventTrigger || e.Event == treaty.EventAsked {
				s.Began = e.LedgerTime
			}
		}
		r.open = append(r.open, s)
	}
	r.breaches, r.next, r.loaded = all[max(0, len(all)-maxBreaches):], to, true
	return nil
}

// addVerdict applies a verdict to the list of breaches. `earlier` is the verdict that it supersedes, or nil if the node
// knows none. A verdict that confirms a listed breach is not a new breach.
func addVerdict(all []Breach, v index.FinalVerdict, earlier *treaty.Verdict) []Breach {
	b := Breach{
		ID: v.ID, Verdict: v.ID, Party: v.Verdict.Party, Clause: v.Verdict.Clause, Time: v.Verdict.Time,
		Decided: v.Verdict.LedgerTime, Summary: v.Verdict.Summary, Explained: events.Summary(v.Verdict),
	}
	if earlier == nil && v.Verdict.Withdrawn { // the node lacks the earlier accord's ledger
		earlier = &treaty.Verdict{Outcome: treaty.Breach}
	}
	if earlier != nil && earlier.Outcome == treaty.Breach {
		change := standing.ChangeBy(earlier, v.Verdict)
		i := slices.IndexFunc(all, func(o Breach) bool { return o.Verdict == v.Verdict.Amends && o.Change.Stands() })
		if i < 0 && !change.Stands() { // the breach has already left the list
			i = len(all)
			all = append(all, Breach{ID: v.Verdict.Amends, Time: b.Time, Decided: b.Decided, Summary: b.Summary})
		}
		if i >= 0 {
			old := &all[i]
			if old.supersede(v.ID, change); change.Stands() {
				old.Clause, old.Summary, old.Explained = b.Clause, b.Summary, b.Explained
				return all
			}
		}
	}
	if v.Verdict.Outcome == treaty.Breach {
		all = append(all, b)
	}
	return all
}
