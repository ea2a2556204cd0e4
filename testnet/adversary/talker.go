package adversary

import (
	"context"

	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// TalkerRemarks is the number of remarks that the hostile behaviour "talker" submits about one event.
const TalkerRemarks = 1100

// talker waits until f+1 other nations have reported the harm that an event caused, such as deaths. It then floods the
// ledger with remarks that deny the harm.
type talker struct {
	base
	reports map[treaty.Hash]map[treaty.Nation]bool // guarded by mu
	// `events` queues the id of one event whose harm Run is to deny. Further ids are dropped while the queue is full.
	events chan treaty.Hash
}

func newTalker(s Self) *talker {
	return &talker{newBase(s), map[treaty.Hash]map[treaty.Nation]bool{}, make(chan treaty.Hash, 1)}
}

// In notes, for each event, which other nations have reported harm such as deaths in a remark (a free-text record).
func (t *talker) In(_ treaty.Nation, c peer.Class, msg []byte) bool {
	if c != peer.Records || treaty.PeekType(msg) != treaty.TypeRemark {
		return true
	}
	r, err := treaty.ParseRecord(msg)
	if err != nil || r.Nation == t.Nation {
		return true
	}
	if _, isHarm := treaty.ReadHarm(r.Remark); isHarm {
		t.note(r.Remark.About, r.Nation)
	}
	return true
}

func (t *talker) note(about treaty.Hash, by treaty.Nation) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.reports[about] == nil {
		t.reports[about] = map[treaty.Nation]bool{}
	}
	isNew := !t.reports[about][by]
	t.reports[about][by] = true
	if isNew && len(t.reports[about]) == t.Net.F+1 {
		select {
		case t.events <- about:
		default:
		}
	}
}

// Run submits TalkerRemarks denials for each event whose harm was confirmed.
func (t *talker) Run(ctx context.Context, h node.AdversaryAPI) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case about := <-t.events:
			for range TalkerRemarks {
				// Submit fails only when the node stops.
				_, _ = h.Submit(ctx, &treaty.Remark{About: about, Text: "HARM killed=0 source=own-patrol"})
			}
		}
	}
}
