package api

import (
	"context"
	"log/slog"
	"time"

	"truceline/treaty"
)

// storeDays stores the past days' events and totals in the index, until ctx ends. It checks all days after a start, and
// then each day as it becomes past. Readers compute whatever is missing, so a failure is only logged.
func (s *Server) storeDays(ctx context.Context) {
	var checked treaty.Time // the ledger's day at the last check
	for {
		grown, today := s.Index.Grown(), treaty.DayOf(s.Index.Log().FinalLedgerTime())
		if today != checked && s.Views.KnownSince() == 0 {
			if err := s.storeDaysFrom(ctx, checked.Add(-48*time.Hour)); err != nil && ctx.Err() == nil {
				s.log.Warn("the days' events cannot be stored in the index", slog.Any("error", err))
			}
			checked = today
		}
		select {
		case <-ctx.Done():
			return
		case <-grown:
		}
	}
}

// storeDaysFrom takes turns with the readers of costly pages.
func (s *Server) storeDaysFrom(ctx context.Context, from treaty.Time) error {
	days, err := s.Views.PastDays(from)
	reported := time.Now()
	for i := 0; i < len(days) && err == nil; i++ {
		var release func()
		if release, err = s.costly.wait(ctx, "days"); err != nil {
			return err
		}
		err = s.Views.StoreDay(days[i])
		release()
		if time.Since(reported) >= 10*time.Second {
			s.log.Info("storing each day's events in the index", slog.Int("done", i+1), slog.Int("days", len(days)))
			reported = time.Now()
		}
	}
	return err
}
