package status

import (
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch a deadline that passes without an alarm, and a task that one nation's request imposes on all.
func TestInquiryDue(t *testing.T) {
	t.Parallel()
	const day = treaty.Time(24 * time.Hour)
	for _, c := range []struct {
		state treaty.InquiryState
		owed  bool
		now   treaty.Time
		due   bool
	}{
		{treaty.InquiryOpen, true, 24 * day, true},
		{treaty.InquiryOpen, true, 23 * day, false},
		{treaty.InquiryOpen, false, 30 * day, false},
		{treaty.InquiryRequested, true, 30 * day, false},
	} {
		s := &Status{Inquiries: []Inquiry{{State: c.state, Owed: c.owed, Opened: day, Deadline: 31 * day}}}
		s.Clock.Now = c.now
		found := &conditions{s: s}
		found.dueInquiries()
		found.inquiries()
		if len(found.all) == 0 || Quiet(found.all) == c.due {
			t.Errorf("%+v: %+v", c, found.all)
		}
	}
}
