package sensorio

import (
	"slices"
	"time"

	"truceline/sensorio/groundradar"
	"truceline/treaty"
)

// KeptLosses is the number of a source's latest disconnections that SourceStats.Losses lists.
const KeptLosses = 5

// Stats is the intake's state for status displays.
type Stats struct {
	Sources     []SourceStats `json:"sources"`
	Accepted    uint64        `json:"accepted"`     // detections accepted since start
	Duplicates  uint64        `json:"duplicates"`   // detections dropped as duplicates since start
	DeadLetters uint64        `json:"dead_letters"` // messages that went to the dead letters since start
	Pending     int           `json:"pending"`      // accepted detections that wait to be sealed
	Backlog     int64         `json:"backlog"`      // bytes of the raw log not decoded yet
	RawBytes    int64         `json:"raw_bytes"`
	DeadBytes   int64         `json:"dead_bytes"`
	Low         bool          `json:"disk_low,omitempty"` // the disk is almost full, so no messages are accepted
	// RawLost is the number of acknowledged bytes that were missing at the end of the raw log when the node started.
	RawLost int64 `json:"raw_lost_bytes,omitempty"`
	// Moved are the fixed sensors whose stated position was refused in the last ten minutes.
	Moved []treaty.SensorID `json:"moved,omitempty"`
	// Unlisted are the fixed sensors that have sent REAL detections in the last day, but lack an entry or a range.
	Unlisted []Unlisted `json:"unlisted,omitempty"`
	// UnfitRadars are the radars that are too slow or too coarse to count a column of vehicles.
	UnfitRadars []groundradar.Unfit `json:"unfit_radars,omitempty"`
	// Thinned counts the radar measurements that were accepted but not sealed, because they added nothing to their
	// track.
	Thinned uint64 `json:"thinned,omitempty"`
}

// SourceStats is the state of one source, for status displays.
type SourceStats struct {
	ID        string `json:"id"`
	Connected bool   `json:"connected"`
	Ended     bool   `json:"ended,omitempty"`
	// Heard is the arrival time of the latest stored message, or 0 if there was none since start.
	Heard treaty.Time `json:"heard,omitempty"`
	Kept  uint64      `json:"kept"`           // messages stored since start
	Lost  uint64      `json:"lost,omitempty"` // messages counted as lost since start
	// PassedOver counts the messages since start that the decoder skipped as irrelevant to this node.
	PassedOver uint64 `json:"passed_over,omitempty"`
	// PassedOverFor is the decoder's reason for skipping the latest such message.
	PassedOverFor string `json:"passed_over_for,omitempty"`
	Queued        int    `json:"queued"` // messages read but not yet stored
	LastError     string `json:"last_error,omitempty"`
	// Losses are the times of the source's latest disconnections, at most KeptLosses of them. They reveal an external
	// sensor program (adapter) that keeps crashing, but restarts so quickly that `Connected` is almost always true.
	Losses []time.Time `json:"losses,omitempty"`
	// LateAt is the arrival time of the latest detection that came too late to have full weight as evidence. LateBy is
	// the delay from that detection's measurement to its arrival.
	LateAt treaty.Time   `json:"late_at,omitempty"`
	LateBy time.Duration `json:"late_by_ns,omitempty"`
	// Unused names the parts of accepted messages, such as unknown fields, that the decoder has ignored since startup.
	Unused []string `json:"unused,omitempty"`
	// Anybody is true if the source accepts messages from anybody, without authenticating the sender.
	Anybody bool `json:"asks_nobody,omitempty"`
}

// Stats returns a snapshot of the intake's state.
func (in *Intake) Stats() Stats {
	now := in.cfg.Clock.Now()
	s := Stats{Moved: in.anchors.moved(now), Unlisted: in.unlisted.list(now)}
	for _, p := range in.inputs {
		p.mu.Lock()
		s.Sources = append(s.Sources, SourceStats{
			ID: p.cfg.ID, Connected: p.connected || p.cfg.Source == nil, Ended: p.ended, Heard: p.latest, Kept: p.kept,
			Lost:       p.lost,
			PassedOver: p.passed, PassedOverFor: p.passedFor, Queued: p.queue.len(), LastError: p.lastErr,
			Anybody: p.cfg.Anybody, Unused: slices.Clone(p.unused),
			Losses: slices.Clone(p.losses), LateAt: p.lateAt, LateBy: p.lateBy,
		})
		p.mu.Unlock()
	}
	u := in.cfg.RawLog.Usage()
	s.RawBytes, s.DeadBytes, s.Low, s.RawLost = u.RawBytes, u.DeadBytes, u.Low, u.LostBytes
	in.mu.Lock()
	defer in.mu.Unlock()
	s.Accepted, s.Duplicates, s.DeadLetters = in.accepted, in.duplicates, in.deadLetters
	s.UnfitRadars = in.radars.Unfit()
	s.Pending, s.Thinned = in.track.pending()+in.track.held, in.thinned
	s.Backlog = max(0, int64(in.cfg.RawLog.End())-int64(in.consumed))
	return s
}
