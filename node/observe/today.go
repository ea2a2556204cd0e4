package observe

import (
	"cmp"
	"net/http"
	"slices"
	"sync"
	"time"

	"truceline/internal/sameshot"
	"truceline/internal/words"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// dayBook holds the verdicts that stand, for the days of the first screen. It reads each verdict once, since those days
// can have a hundred thousand.
type dayBook struct {
	mu      sync.Mutex
	from    treaty.Time // the first day
	next    uint64      // the ledger index to read next
	acts    map[treaty.Hash]bookedAct
	amended map[treaty.Hash]bool // verdicts of an earlier accord that this one has withdrawn
}

type bookedAct struct {
	report.Act
	index    uint64
	incident treaty.Hash
}

// read adds the verdicts that a server has indexed since the last call, for the days from one on.
func (b *dayBook) read(s *Server, from treaty.Time) (err error) {
	size := s.indexed.Load()
	if b.acts == nil || from != b.from {
		b.from, b.acts, b.amended = from, map[treaty.Hash]bookedAct{}, map[treaty.Hash]bool{}
		if b.next, err = s.verdictsFrom(from.Add(-s.cfg.Net.Accord.Policy.SealAhead()), size); err != nil {
			b.acts = nil
			return err
		}
	}
	for {
		indexes, err := s.rising(s.key(kindVerdict), b.next, size, maxPage)
		if err != nil || len(indexes) == 0 {
			return err
		}
		for _, i := range indexes {
			id, v, err := s.verdictAt(i)
			if err != nil {
				return err
			}
			standing, err := s.standingVerdict(v)
			if err != nil {
				return err
			}
			delete(b.acts, v.Amends)
			if !v.EarlierAccord.IsZero() {
				b.amended[v.Amends] = true
			}
			if v.Time >= from && !v.Withdrawn && standing.IsZero() {
				b.acts[id] = bookedAct{report.ActOf(v, s.cfg.Places), i, v.Incident}
			}
			b.next = i + 1
		}
	}
}

// standingActs returns the acts from a day on, in ledger order, and the verdicts of earlier accords that were withdrawn.
func (s *Server) standingActs(from treaty.Time, without func(treaty.Hash) bool) (acts []bookedAct, err error) {
	b := &s.books[0]
	if from != firstDayBefore(treaty.DayOf(s.cfg.Ledger.FinalLedgerTime())) { // a report, which must not evict today
		b = &s.books[1]
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.read(s, from); err != nil {
		return nil, err
	}
	for id, a := range b.acts {
		if without == nil || !without(id) {
			acts = append(acts, a)
		}
	}
	slices.SortFunc(acts, func(x, y bookedAct) int { return cmp.Compare(x.index, y.index) })
	founded := s.cfg.Net.Accord.Founded
	if s.cfg.Before == nil || from >= founded {
		return acts, nil
	}
	own := acts
	err = s.cfg.Before(func(before *Server) error {
		earlier, err := before.standingActs(from, func(id treaty.Hash) bool { return b.amended[id] || without != nil && without(id) })
		for _, a := range earlier {
			if a.Time.Sub(founded).Abs() > time.Minute || !slices.ContainsFunc(own, a.same) {
				a.incident = treaty.Hash{} // its harm is in the other ledger
				acts = append(acts, a)
			}
		}
		return err
	})
	return acts, err
}

// same reports whether two accords have judged one act at their change.
func (a bookedAct) same(b bookedAct) bool {
	origin := func(x bookedAct) sameshot.Origin {
		return sameshot.Origin{TimeNs: int64(x.Time), LatE7: x.Position.LatE7, LonE7: x.Position.LonE7}
	}
	return sameshot.Act(origin(a), origin(b))
}

func firstDayBefore(day treaty.Time) treaty.Time {
	return day.Add(-(report.FrontDays - 1) * 24 * time.Hour)
}

// front makes the first screen of a day.
func (s *Server) front(in *words.Words, day treaty.Time) (*report.Front, error) {
	booked, err := s.standingActs(firstDayBefore(day), nil)
	if err != nil {
		return nil, err
	}
	acts := make([]report.Act, len(booked))
	for i := range booked {
		acts[i] = booked[i].Act
	}
	f, now, end := report.NewFront(in, s.cfg.Net.Accord, day, acts), s.cfg.Ledger.FinalLedgerTime(), day.Add(24*time.Hour)
	for _, a := range booked {
		if treaty.DayOf(a.Time) != day || a.incident.IsZero() {
			continue
		}
		harm, err := s.harmOf(&treaty.Verdict{Incident: a.incident})
		if err != nil {
			return nil, err
		}
		killed, hurt := report.ConfirmedHarm(harm)
		f.Killed, f.Hurt = f.Killed+killed, f.Hurt+hurt
	}
	assessed := min(day, treaty.DayOf(now).Add(-2*24*time.Hour))
	if f.Unheard, err = s.unheardOn(assessed); err != nil {
		return nil, err
	}
	if f.Latest, err = s.latestBefore(in, end); err != nil || now >= end {
		return f, err
	}
	f.Until = now
	f.Ballots, err = s.ballots()
	return f, err
}

// unheardOn returns where artillery could have gone unheard on a day, or nil if the nations have not said.
func (s *Server) unheardOn(day treaty.Time) (*report.Unheard, error) {
	classes, err := s.covered(day, s.indexed.Load())
	for _, c := range classes {
		if c.Class == treaty.ClassArtillery && c.Nations > 0 && len(c.Hours) > 0 {
			return report.UnheardOn(s.cfg.Net.Accord, day, c.Hours), nil
		}
	}
	return nil, err
}

// latestBefore returns the last verdicts on acts before a time. A withdrawn breach stays among them.
func (s *Server) latestBefore(in *words.Words, until treaty.Time) ([]report.Latest, error) {
	out := []report.Latest{}
	indexes, err := s.matching(&Filter{Until: until}, s.indexed.Load(), 10*report.FrontLatest)
	if err != nil {
		return nil, err
	}
	for _, i := range indexes {
		v, err := s.view(i)
		if err != nil {
			return nil, err
		}
		x := v.Verdict
		if x.Withdrawn || !v.Standing.IsZero() || !v.SupersededBy.IsZero() && !v.Withdrawn {
			continue
		}
		l := report.Latest{
			ID: v.ID, Time: x.Time, Position: x.Position, Outcome: x.Outcome, Party: x.Party, Class: x.Class,
			Likelihood: x.Likelihood, Withdrawn: v.Withdrawn, Place: report.PlaceName(in, s.cfg.Places, x.Position),
		}
		l.Killed, l.Hurt = report.ConfirmedHarm(v.Harm)
		if err := s.countNations(&l, x); err != nil {
			return nil, err
		}
		if out = append(out, l); len(out) == report.FrontLatest {
			break
		}
	}
	slices.SortStableFunc(out, func(a, b report.Latest) int { return cmp.Compare(b.Time, a.Time) })
	return out, nil
}

// countNations counts who agrees with a verdict now, including the nations that answered after the quorum. A public
// log has no such answers.
func (s *Server) countNations(l *report.Latest, v *treaty.Verdict) error {
	l.Agree = len(v.Attesters)
	count := func(f treaty.Finding, p treaty.Party) {
		switch {
		case f == v.Outcome && p == v.Party:
			l.Agree++
		case f == treaty.Inconclusive:
			l.Unsure++
		default:
			l.Disagree++
		}
	}
	for _, d := range v.Dissents {
		count(d.Finding, d.Party)
	}
	said, err := s.saidAbout([]treaty.Hash{v.Incident}, 0, s.indexed.Load(), maxDossierRecords)
	missing := slices.Clone(v.Missing)
	for _, i := range said {
		r, err := s.record(i)
		if err != nil {
			return err
		}
		if k := slices.Index(missing, r.Nation); k >= 0 && r.Attestation != nil {
			missing = slices.Delete(missing, k, k+1)
			count(r.Attestation.Assessment.Finding, r.Attestation.Assessment.Party)
		}
	}
	return err
}

// ballots returns the consultations that wait for answers, or have led to something.
func (s *Server) ballots() ([]report.Ballot, error) {
	out := []report.Ballot{}
	opened, err := s.before(kindConsultation, s.indexed.Load(), maxConsultations)
	if err != nil {
		return nil, err
	}
	for _, i := range opened {
		v, _, err := s.consultationIf(i, "", 0)
		if err != nil {
			return nil, err
		}
		if v.State != treaty.ConsultationOpen && v.State != treaty.ConsultationAffirmed && v.State != treaty.ConsultationStandingDown {
			continue
		}
		b := report.Ballot{
			ID: v.ID, Party: v.Party, State: v.State, Yes: v.Counted.Affirm - v.Counted.Leaving, Needed: v.ToAffirm,
			Deadline: v.FullDeadline, Leaving: v.Counted.Leaving,
		}
		for _, a := range v.Answers {
			if a.Stance == treaty.StanceReject && !slices.Contains(v.Silent, a.Nation) {
				b.No++
			}
		}
		for _, r := range v.Replies {
			if r.Party == v.Party {
				b.Reply = r.Text
			}
		}
		out = append(out, b)
	}
	return out, nil
}

// frontCache keeps today's first screen in each language for one revision of the index, so that many observers cost
// as much as one.
type frontCache struct {
	mu       sync.Mutex
	revision uint64
	made     map[string]*report.Front
}

// today returns the first screen of the ledger's day, or nil before anything is final.
func (s *Server) today(in *words.Words) (f *report.Front, err error) {
	c := &s.fronts
	c.mu.Lock()
	defer c.mu.Unlock()
	if revision := s.revision(); c.made == nil || c.revision != revision {
		c.revision, c.made = revision, map[string]*report.Front{}
	}
	now := s.cfg.Ledger.FinalLedgerTime()
	if f = c.made[in.Code]; f == nil && now != 0 && s.indexed.Load() > 0 {
		f, err = s.front(in, treaty.DayOf(now))
		if err == nil {
			c.made[in.Code] = f
		}
	}
	return f, err
}

func (s *Server) getToday(w http.ResponseWriter, r *http.Request) {
	in, err := languageOf(r, r.URL.Query())
	if err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	w.Header().Add("Vary", "Accept-Language")
	switch f, err := s.today(in); {
	case err != nil:
		s.internal(w, err)
	case f == nil:
		s.fail(w, http.StatusNotFound, "nothing is final yet")
	default:
		s.json(w, http.StatusOK, f)
	}
}
