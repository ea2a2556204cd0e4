package inspect

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/publish/view"
	"truceline/treaty"
)

// WhyVerdict is a FINAL verdict on an act whose detections have expired.
type WhyVerdict struct {
	ID        treaty.Hash       `json:"id"`
	Time      treaty.Time       `json:"time"`
	AwayM     int               `json:"away_m"`
	Class     treaty.EventClass `json:"class"`
	Outcome   treaty.Finding    `json:"outcome"`
	Party     treaty.Party      `json:"party,omitempty"`
	Clause    treaty.ClauseID   `json:"clause,omitempty"`
	Withdrawn bool              `json:"withdrawn,omitempty"`
}

// addExpired handles a query for a time whose detections the node no longer holds. It then sets w.Expired, and lists in
// w.Verdicts the verdicts within `radius` metres of the queried place and within `slack` of the queried time.
func (in *Inspector) addExpired(w *Why, radius float64, slack time.Duration) error {
	accord := in.Net.Accord
	in.Tally(func(s *tally.State) { w.Expired = w.At < s.Horizon(s.LedgerTime()) })
	w.Expired = w.Expired || !accord.Follows.IsZero() && w.At < accord.Founded
	if !w.Expired {
		return nil
	}
	// The filter selects events by their start, and an event may start up to a day before one of its acts.
	found, err := in.FinalEvents(&view.Filter{From: max(0, w.At.Add(-24*time.Hour-slack)), Until: w.At.Add(slack) + 1})
	if err != nil {
		return fmt.Errorf("the detections have expired, and the verdicts of that time cannot be read: %w", err)
	}
	for _, e := range found {
		for _, m := range e.Members {
			v := m.Verdict
			if away := distance(w.Near, v.Position); away <= radius && v.Time.Sub(w.At).Abs() <= slack {
				w.Verdicts = append(w.Verdicts, WhyVerdict{
					ID: m.ID, Time: v.Time, AwayM: int(away), Class: v.Class,
					Outcome: v.Outcome, Party: v.Party, Clause: v.Clause, Withdrawn: v.Withdrawn,
				})
			}
		}
	}
	slices.SortStableFunc(w.Verdicts, func(a, b WhyVerdict) int { return cmp.Compare(a.AwayM, b.AwayM) })
	return nil
}
