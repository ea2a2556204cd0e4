package observe

import (
	"sync"
	"time"

	"truceline/node/observe/report"
	"truceline/treaty"
)

// maxToday is how many breaches are read for the first sentences; the page's script reads as many.
const maxToday = 100

// todayCache keeps what the first sentences rest on for one size of the index, so that many observers cost as much as
// one.
type todayCache struct {
	mu   sync.Mutex
	size uint64
	made *report.Today
}

// today is what the first sentences rest on.
func (s *Server) today() (*report.Today, error) {
	c := &s.first
	c.mu.Lock()
	defer c.mu.Unlock()
	revision := s.revision()
	size := s.indexed.Load()
	if c.made != nil && c.size == revision {
		return c.made, nil
	}
	d := &report.Today{Net: s.cfg.Net, Heard: -1}
	if size > 0 {
		d.Time = s.cfg.Ledger.FinalLedgerTime()
	}
	if err := s.breachesOf(d, size); err != nil {
		return nil, err
	}
	opened, err := s.before(kindConsultation, size, maxConsultations)
	if err != nil {
		return nil, err
	}
	for _, i := range opened {
		v, _, err := s.consultationIf(i, "", 0)
		if err != nil {
			return nil, err
		}
		if v.State == treaty.ConsultationOpen || v.State == treaty.ConsultationAffirmed ||
			v.State == treaty.ConsultationStandingDown {
			d.Consultations = append(d.Consultations,
				standingOf(&v, s.cfg.Net.Accord.Parties[s.cfg.Net.Accord.Party(v.Party)].Name))
		}
	}
	if err := s.heardOf(d, size); err != nil {
		return nil, err
	}
	c.size, c.made = revision, d
	return d, nil
}

// breachesOf reads the breaches that stand: those since yesterday, and the last.
func (s *Server) breachesOf(d *report.Today, size uint64) error {
	yesterday := treaty.TimeOf(d.Time.Std().Truncate(24*time.Hour).AddDate(0, 0, -1))
	indexes, err := s.matching(&Filter{Outcome: treaty.Breach}, size, maxToday+1)
	if err != nil {
		return err
	}
	for _, i := range indexes[:min(len(indexes), maxToday)] {
		id, v, err := s.verdictAt(i)
		if err != nil {
			return err
		}
		d.More = len(indexes) > maxToday && v.Time >= yesterday
		by, err := s.SupersededBy(id)
		if err != nil {
			return err
		}
		if !by.IsZero() {
			continue
		}
		b := report.Judged{ID: id, Verdict: v}
		if d.Last == nil || v.Time > d.Last.Verdict.Time {
			d.Last = &b
		}
		if v.Time >= yesterday {
			d.Breaches = append(d.Breaches, b)
		}
	}
	return nil
}

// heardOf reads what the nations say of the latest day of which they may.
func (s *Server) heardOf(d *report.Today, size uint64) error {
	d.HeardDay = treaty.DayOf(d.Time) - treaty.Time(2*24*time.Hour)
	classes, err := s.covered(d.HeardDay, size)
	if err != nil {
		return err
	}
	for _, c := range classes {
		sum := 0
		for _, h := range c.Hours {
			sum += h
		}
		if c.Nations == 0 || len(c.Hours) == 0 {
			continue
		}
		if part := 100 * sum / (24 * len(c.Hours)); d.Heard < 0 || part < d.Heard {
			d.Heard = part
		}
	}
	return nil
}
