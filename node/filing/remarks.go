package filing

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"truceline/consensus/tally"
	"truceline/publish/index"
	"truceline/treaty"
)

// ErrRemarkLimit means that the nation has used its hourly quota of remarks.
var ErrRemarkLimit = fmt.Errorf("this nation has made its %d remarks of this hour: try again after the full hour",
	treaty.MaxRemarks)

// Remark files a nation's free-text comment, or its report of harm (casualties and damage).
func (f *Filer) Remark(ctx context.Context, m *treaty.Remark) (*treaty.Record, error) {
	if m.Withdraws != nil {
		return nil, errors.New("this route takes plain remarks only: " +
			"use truceline verdict withdraw to withdraw a finding")
	}
	var allowed bool
	f.Tally(func(s *tally.State) { allowed = s.MayRemark(f.Nation) })
	if !allowed {
		return nil, ErrRemarkLimit
	}
	if _, isHarm := treaty.ReadHarm(m); isHarm {
		if err := f.addressHarm(m); err != nil {
			return nil, err
		}
	}
	return f.Submit(ctx, m)
}

// addressHarm checks the subject of a report of harm. A report in an inquiry into a verdict is filed under a verdict,
// so that the event has one toll. An inquiry into an area needs no change: its id becomes its verdict's incident.
func (f *Filer) addressHarm(m *treaty.Remark) error {
	switch q, err := f.Index.Inquiry(m.About); {
	case errors.Is(err, index.ErrNoInquiry):
	case err != nil || len(q.Latest.Request.Verdict) == 0:
		return err
	default:
		m.About = cmp.Or(q.Latest.Verdict, treaty.HashOf(q.Latest.Request.Verdict))
	}
	return f.checkEventID(m.About)
}
