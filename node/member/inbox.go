package member

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"truceline/node/finalize"
	"truceline/node/judging"
	"truceline/node/member/internal/doublesign"
	"truceline/node/member/internal/misbehaviour"
	"truceline/node/member/internal/pacemaker"
	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/treaty"
)

// dispatcher passes each message from the mesh to the component that handles its class.
type dispatcher struct {
	running   context.Context // ends when the member stops, and so releases a blocked sender
	tamper    Tamper          // nil on an honest node
	pacemaker *pacemaker.Pacemaker
	final     *finalize.Finalizer
	pipeline  *judging.Pipeline
	verifier  *recordVerifier
}

// receive dispatches a message from the mesh. Blocking here applies backpressure to the sender.
func (d *dispatcher) receive(from treaty.Nation, c peer.Class, msg []byte) {
	if d.tamper != nil && !d.tamper.In(from, c, msg) {
		return
	}
	switch c {
	case peer.Votes:
		if len(msg) > 0 && (msg[0] == finalize.WireViewChange || msg[0] == finalize.WireViewProof) {
			d.pacemaker.Receive(from, msg)
			return
		}
		d.final.Receive(d.running, from, msg)
	case peer.Evidence:
		d.pipeline.Receive(d.running, from, msg)
	case peer.Records:
		d.verifier.receive(d.running, from, msg)
	}
}

// recordVerifier checks the records that peers send, and adds the valid ones to the pool.
type recordVerifier struct {
	net          *treaty.Network
	pool         *pool.Pool
	memory       *doublesign.Memory
	misbehaviour *misbehaviour.Reporter
	violation    func(from treaty.Nation, reason string) // counts a protocol violation against a peer
	log          *slog.Logger

	arrivals chan arrival // has a capacity of maxArrivals
}

// maxArrivals bounds the records that wait to be verified.
const maxArrivals = 1024

// arrival is a record that waits to be verified.
type arrival struct {
	from treaty.Nation
	raw  []byte
}

// receive queues a record for verification, and blocks while the queue is full.
func (v *recordVerifier) receive(ctx context.Context, from treaty.Nation, raw []byte) {
	select {
	case v.arrivals <- arrival{from, raw}:
	case <-ctx.Done():
	}
}

// maxVerify bounds the records verified in one batch. Larger batches do not lower the cost per signature.
const maxVerify = 256

// run checks the signatures of incoming records in batches, and adds the valid records to the pool. Any nation may
// forward any record, since only the author's signature matters.
func (v *recordVerifier) run(ctx context.Context) error {
	for {
		var rs []*treaty.Record
		var from []treaty.Nation
		select {
		case <-ctx.Done():
			return nil
		case a := <-v.arrivals:
			rs, from = v.parseNew(a, rs, from)
		}
		for more := true; more && len(rs) < maxVerify; {
			select {
			case a := <-v.arrivals:
				rs, from = v.parseNew(a, rs, from)
			default:
				more = false
			}
		}
		signed := make([]*treaty.Signed, len(rs))
		for i, r := range rs {
			signed[i] = r.Signed
		}
		now := time.Now()
		for i, err := range v.net.VerifyAll(signed) {
			if err != nil {
				v.badRecord(from[i], err)
				continue
			}
			v.memory.RememberRecord(rs[i])
			// A record that the pool refuses does not count against the sender: older releases forward such records.
			fresh, err := v.pool.Add(rs[i], now)
			if err != nil && !errors.Is(err, pool.ErrFull) {
				v.log.Debug("a record is not kept", slog.Any("error", err))
			}
			if !fresh {
				v.misbehaviour.CheckRepeat(rs[i])
			}
		}
	}
}

// parseNew parses a received record, and appends it to rs and its sender to `from`. It skips a record that is malformed
// or already in the pool.
func (v *recordVerifier) parseNew(
	a arrival, rs []*treaty.Record, from []treaty.Nation,
) ([]*treaty.Record, []treaty.Nation) {
	if _, have := v.pool.Get(treaty.HashOf(a.raw)); have {
		return rs, from
	}
	r, err := v.net.ParseRecord(a.raw)
	if err != nil {
		v.badRecord(a.from, err)
		return rs, from
	}
	return append(rs, r), append(from, a.from)
}

// badRecord logs an invalid record, and counts it against its sender.
func (v *recordVerifier) badRecord(from treaty.Nation, err error) {
	v.log.Warn("a record is refused", slog.String("from", string(from)), slog.Any("error", err))
	v.violation(from, "bad record")
}
