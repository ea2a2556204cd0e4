package filing

import (
	"context"
	"errors"
	"fmt"

	"truceline/consensus/tally"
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
		if err := f.checkEventID(m.About); err != nil {
			return nil, err
		}
	}
	return f.Submit(ctx, m)
}
