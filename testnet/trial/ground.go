package trial

import (
	"iter"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/attribution/cover"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Contests replays evidence through the count of incursions. It yields the time and the result of each count.
func Contests(net *treaty.Network, ev []attribution.Evidence) iter.Seq2[treaty.Time, treaty.Contests] {
	return search.ReplayCount(net, batches(net, ev))
}

// FirstBlind replays the statuses through a node's monitor. It returns when the node learns of a blind sector, or 0.
func FirstBlind(net *treaty.Network, ev []attribution.Evidence) treaty.Time {
	var monitor cover.Monitor
	var end treaty.Time // of the current minute
	statuses := slices.DeleteFunc(slices.Clone(ev), func(e attribution.Evidence) bool {
		return e.Detection.Status == nil
	})
	for b := range batches(net, statuses) {
		sealed := b.Window.End(net.Accord.Policy.Window())
		if end == 0 {
			end = sealed - sealed%treaty.Time(time.Minute)
		}
		for ; end < sealed; end = end.Add(time.Minute) {
			if monitor.EndMinute(net, end, nil); len(monitor.Sectors) > 0 {
				return end
			}
		}
		for i := range b.Detections {
			monitor.Take(net.Accord, b.Nation, sealed, &b.Detections[i])
		}
	}
	return 0
}
