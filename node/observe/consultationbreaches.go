package observe

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"sync"

	"truceline/treaty"
)

// BreachView is a breach behind a consultation, with its present status.
type BreachView struct {
	ID      treaty.Hash     `json:"id"`
	Verdict *treaty.Verdict `json:"verdict"`
	Place   *PlaceView      `json:"place,omitempty"`
	// Accord is the earlier accord whose ledger holds the verdict; zero for this one.
	Accord treaty.Hash `json:"accord,omitzero"`
	// Latest is the last verdict that has taken its place, and SupersededBy that verdict's id.
	SupersededBy treaty.Hash       `json:"superseded_by,omitzero"`
	Latest       *treaty.Verdict   `json:"latest,omitempty"`
	Withdrawn    bool              `json:"withdrawn,omitempty"`
	Harm         *treaty.HarmCount `json:"harm,omitempty"`
}

// maxBreaches bounds the breaches in a consultation's view.
const maxBreaches = 100

// ContinueRequest returns the text with which a nation asks that c continue under the next accord. The text is the
// ledger's only link between the two consultations, so continueRequest must always match it.
func ContinueRequest(c *ConsultationView) string {
	return fmt.Sprintf("Consultation %s under the accord before is %s: it goes on under this one.",
		c.ID.Short(), c.State)
}

var continueRequest = regexp.MustCompile(`^Consultation ([0-9a-f]{12}) under the accord before is `)

// addBreaches adds the breaches behind a consultation to its view, with those of the consultation that it continues.
func (s *Server) addBreaches(v *ConsultationView) error {
	indexes, err := s.groundsOf(v.ID)
	if err != nil {
		return err
	}
	if err := s.addPredecessor(v); err != nil {
		return err
	}
	skipped := max(0, len(indexes)-maxBreaches)
	for _, i := range indexes[skipped:] {
		b, err := s.breachView(i)
		if err != nil {
			return err
		}
		v.Breaches = append(v.Breaches, b)
	}
	excess := max(0, len(v.Breaches)-maxBreaches)
	v.Breaches, v.MoreBreaches = v.Breaches[excess:], v.MoreBreaches+skipped+excess
	return nil
}

// addPredecessor names the consultation that v continues, and adds its breaches if this machine has that ledger.
func (s *Server) addPredecessor(v *ConsultationView) error {
	follows := s.cfg.Net.Accord.Follows
	if follows.IsZero() {
		return nil
	}
	_, first, err := s.consultationAt(v.Index)
	if err != nil || first.Event != treaty.EventAsked {
		return err
	}
	asked, err := s.askedBefore(v.Index, v.Party)
	if err != nil {
		return err
	}
	for _, a := range asked {
		if m := continueRequest.FindStringSubmatch(a.Text); m != nil {
			v.Continues = m[1]
		}
	}
	if v.Continues == "" || s.cfg.Before == nil {
		return nil
	}
	return s.cfg.Before(func(before *Server) error {
		earlier, ok, err := before.LatestConsultation(v.Party)
		if err != nil || !ok || earlier.ID.Short() != v.Continues {
			return err
		}
		err = before.addBreaches(&earlier)
		v.Breaches, v.MoreBreaches = earlier.Breaches, earlier.MoreBreaches
		for i := range v.Breaches {
			v.Breaches[i].Accord = cmp.Or(v.Breaches[i].Accord, follows)
		}
		return err
	})
}

func (s *Server) breachView(index uint64) (b BreachView, err error) {
	entry, err := s.cfg.Ledger.Entry(index)
	if err != nil {
		return b, err
	}
	b.ID = treaty.HashOf(entry)
	if b.Verdict, err = s.cfg.Net.ParseVerdict(entry); err != nil {
		return b, err
	}
	b.Place = PlaceViewOf(s.cfg.Places, b.Verdict.Position)
	for id := b.ID; !b.Withdrawn; { // a withdrawal is final, whatever nodes of earlier versions signed after it
		by, err := s.replacementOf(id)
		if err != nil {
			return b, err
		}
		if by.verdict == nil {
			break
		}
		id = by.id
		b.SupersededBy, b.Latest, b.Withdrawn = id, by.verdict, by.verdict.Withdrawn
	}
	b.Harm, err = s.harmOf(b.Verdict)
	return b, err
}

// groundsCache remembers which verdicts met a consultation's triggers. They never change, and every open page asks
// again and again. It holds eight bytes for each such verdict.
type groundsCache struct {
	mu sync.Mutex
	of map[treaty.Hash]knownGrounds
}

type knownGrounds struct {
	next     uint64   // the first ledger index whose entry has not been read
	verdicts []uint64 // ledger indexes, ascending
}

// groundsOf returns the ledger indexes of the verdicts that met a consultation's triggers or were withdrawn while it
// ran, in ascending order.
func (s *Server) groundsOf(id treaty.Hash) ([]uint64, error) {
	s.grounds.mu.Lock()
	defer s.grounds.mu.Unlock()
	known := s.grounds.of[id]
	events, err := s.rising(s.key(kindEvent, id[:]), known.next, s.indexed.Load(), math.MaxInt)
	if err != nil {
		return nil, err
	}
	for _, at := range events {
		_, c, err := s.consultationAt(at)
		if err != nil {
			return nil, err
		}
		known.next = at + 1
		var met []uint64
		if c.Grounds != nil {
			if met, err = s.metTrigger(c, at); err != nil {
				return nil, err
			}
		}
		if index, _, found := s.cfg.Ledger.Find(c.Withdrawn); found {
			met = append(met, index)
		}
		met = append(met, known.verdicts...)
		slices.Sort(met)
		known.verdicts = slices.Compact(met)
	}
	if s.grounds.of == nil {
		s.grounds.of = map[treaty.Hash]knownGrounds{}
	}
	s.grounds.of[id] = known
	return known.verdicts, nil
}

// metTrigger returns the ledger indexes of the breaches that met the trigger of the entry c at a ledger index.
func (s *Server) metTrigger(c *treaty.Consultation, at uint64) (indexes []uint64, err error) {
	g, triggers := c.Grounds, s.cfg.Net.Accord.Triggers
	trigger := slices.IndexFunc(triggers, func(t treaty.Trigger) bool { return t.ID == g.Trigger })
	if trigger < 0 {
		return nil, fmt.Errorf("consultation at %d: the accord has no trigger %q", at, g.Trigger)
	}
	var stood []FinalVerdict
	filter := &Filter{Party: c.Party, Outcome: treaty.Breach, From: g.From, Until: g.Until}
	candidates, err := s.matching(filter, at, math.MaxInt)
	if err != nil {
		return nil, err
	}
	for _, i := range candidates {
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		v, err := s.cfg.Net.ParseVerdict(entry)
		if err != nil {
			return nil, err
		}
		id := treaty.HashOf(entry)
		by, err := s.SupersededBy(id)
		if err != nil {
			return nil, err
		}
		replacedAt, _, replaced := s.cfg.Ledger.Find(by)
		if triggers[trigger].Covers(v.Clause) && (!replaced || replacedAt > at) {
			stood = append(stood, FinalVerdict{id, i, v})
		}
	}
	// Acts from before the last consultation was closed count no more; they can only be the earliest.
	slices.SortFunc(stood, func(a, b FinalVerdict) int {
		return cmp.Or(cmp.Compare(a.Verdict.Time, b.Verdict.Time), treaty.CompareHash(a.ID, b.ID))
	})
	for _, v := range stood[max(0, len(stood)-int(g.Count)):] {
		indexes = append(indexes, v.Index)
	}
	return indexes, nil
}
