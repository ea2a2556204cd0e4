package status

import (
	"slices"
	"sync"
	"time"

	"truceline/internal/events"
	"truceline/internal/standing"
	"truceline/node/internal/index"
	"truceline/node/observe/view"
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
	// Withdrawn is true if a later verdict has reversed the finding. Party is then empty if the reversed breach is over
	// a day old, because that breach is no longer cached.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// Contested is true if the finding was reversed because its ground is contested.
	Contested bool `json:"contested,omitempty"`
	// Explained is Summary, followed in plain words by how many nations agreed and by the verdict's basis.
	Explained string `json:"explained,omitempty"`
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

// Index is the part of the ledger's index that Recent reads.
type Index interface {
	Indexed() uint64
	Recent(from, to uint64, since treaty.Time, limit int) ([]index.FinalVerdict, error)
	Consulting() ([]view.Consultation, error)
}

// Recent caches the latest FINAL breaches and the open consultations from the index. It is safe for concurrent use.
type Recent struct {
	Index  Index
	Nation treaty.Nation
	// Overturned reports whether an inquiry has overturned a breach.
	Overturned func(verdict treaty.Hash) bool
	// Floor, if set, returns the log index of the first entry that the index covers. The cache is reloaded when that
	// number changes.
	Floor func() uint64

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
	if r.Floor != nil && r.Floor() != r.floor {
		r.floor, r.next, r.loaded, r.breaches = r.Floor(), 0, false, nil
	}
	since := now.Add(-recentWindow)
	for len(r.breaches) > 0 && r.breaches[0].Decided < since {
		r.breaches = r.breaches[1:]
	}
	to := r.Index.Indexed()
	if to == r.next && r.loaded {
		return r.breaches, r.open, r.err
	}
	r.err = r.advance(to, since)
	return r.breaches, r.open, r.err
}

func (r *Recent) advance(to uint64, since treaty.Time) error {
	list, err := r.Index.Recent(r.next, to, since, maxBreaches)
	if err != nil {
		return err
	}
	all := slices.Clone(r.breaches)
	for _, v := range list {
		listed := func(b Breach) bool { return b.Verdict == v.Verdict.Amends }
		if w := v.Verdict; w.Basis == treaty.BasisInquiry && !slices.ContainsFunc(all, listed) && r.Overturned(w.Amends) {
			all = append(all, Breach{
				ID: w.Amends, Verdict: v.ID, Time: w.Time, Decided: w.LedgerTime, Summary: w.Summary, Withdrawn: true,
			})
		}
		all = addVerdict(all, v)
	}
	consulting, err := r.Index.Consulting()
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

// addVerdict applies a verdict to the list of breaches. A verdict that supersedes a listed one with the same finding is
// not a new breach.
func addVerdict(all []Breach, v index.FinalVerdict) []Breach {
	b := Breach{
		ID: v.ID, Verdict: v.ID, Party: v.Verdict.Party, Clause: v.Verdict.Clause, Time: v.Verdict.Time,
		Decided: v.Verdict.LedgerTime, Summary: v.Verdict.Summary, Explained: events.Summary(v.Verdict),
	}
	amended := -1
	if !v.Verdict.Amends.IsZero() {
		amended = slices.IndexFunc(all, func(o Breach) bool {
			return o.Verdict == v.Verdict.Amends && !o.Withdrawn
		})
	}
	if amended >= 0 {
		old := &all[amended]
		if standing.Upholds(v.Verdict, treaty.Breach, old.Party) && old.Clause == b.Clause {
			old.Verdict, old.Summary, old.Explained = b.Verdict, b.Summary, b.Explained
			return all
		}
		old.Withdrawn, old.Verdict, old.Contested = true, b.Verdict, events.IsContested(v.Verdict)
	}
	switch {
	case v.Verdict.Outcome == treaty.Breach:
		all = append(all, b)
	case v.Verdict.Withdrawn && amended < 0: // the breach has already left the list
		b.ID, b.Withdrawn = v.Verdict.Amends, true
		all = append(all, b)
	}
	return all
}
