package cases

import (
	"truceline/node/judging/search"
	"truceline/treaty"
)

// UnfinishedSince returns the time of the earliest act that may still get its first verdict, among the evidence that
// has been found so far. A verdict counts as missing until the public log has had time to publish it.
//
// Only events that this node has found count, because a single nation can propose an incident at any time it likes.
// The caller must have passed a Tick since the last search.
func (m *Machine) UnfinishedSince() treaty.Time {
	since := m.view.Searched().Add(-search.LastLookAge)
	for i := range m.events.list {
		e := &m.events.list[i]
		if e.Time >= m.horizon && e.Time < since && m.events.passed[e].Phase != search.LastLook && !m.isProposed(e) {
			since = e.Time
		}
	}
	published := m.view.FinalTime().Add(-treaty.PublishEvery)
	for _, c := range m.incidents.byTime {
		switch v := c.verdict; {
		case v == nil && c.state != Refused && c.eventTime != 0:
			since = min(since, c.eventTime)
		case v != nil && v.LedgerTime >= published && c.hasFinding() && v.Basis != treaty.BasisInquiry:
			since = min(since, v.Time)
		}
	}
	return since
}
