package status

import (
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/node/alert"
	"truceline/publish/standing"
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

// Would catch a breach without sources that raises no alarm, and an alert for every round of a withdrawn barrage.
func TestAlertsOnCorrections(t *testing.T) {
	s := &Status{Unsourced: []Unsourced{{Verdict: treaty.Hash{1}, Party: "B"}}}
	s.Clock.Now = treaty.Time(100 * time.Hour)
	for i := range byte(30) {
		s.Withdrawing = append(s.Withdrawing, tally.Withdrawal{Verdict: treaty.Hash{2, i}})
		s.Breaches = append(s.Breaches,
			Breach{ID: treaty.Hash{3, i}, Party: "B", Decided: s.Clock.Now, Change: standing.Replaced})
	}
	alerts := map[alert.Kind]int{}
	for _, c := range Conditions(s, s.Clock.Now.Std()) {
		if !c.Silent {
			alerts[c.Kind]++
		}
	}
	if alerts[alert.Unsourced] != 1 || alerts[alert.Withdrawing] != 1 || alerts[alert.BreachUndone] != 1 {
		t.Errorf("alerts: %v", alerts)
	}
}
