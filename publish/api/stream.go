package api

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"truceline/publish/view"
)

const keepAlive = 20 * time.Second

// stream sends each new verdict that matches a filter, or supersedes one that did, as a server-sent event.
// With the parameter "from", it starts at
// that log index instead of the present. An event's id is the verdict's log index, so that a client can resume with
// Last-Event-ID.
func (a feedAPI) stream(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("from", "party", "clause", "outcome", "bbox", "near")
	next := p.logIndex("from", a.views.Index.Indexed())
	p.Del("from") // here "from" is a log index, but the filter would parse it as a time
	filter := p.filter(a.views.Accord())
	if id := r.Header.Get("Last-Event-ID"); id != "" {
		last, err := strconv.ParseUint(id, 10, 62)
		if err != nil {
			p.check(fmt.Errorf("Last-Event-ID is %q, must be a ledger index", id))
		}
		next = last + 1
	}
	if err := p.err(); err != nil {
		return err
	}
	if err := a.views.Index.CheckCovered(next); err != nil {
		return a.views.Explain(err)
	}
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // tells a proxy not to buffer events
	return a.streams.serve(w, r, func(out streamWriter) { a.follow(r.Context(), out, filter, next) })
}

// follow sends events until the client leaves or the server stops. It reads the index at the client's pace, so a slow
// client needs no queue and misses nothing.
func (a feedAPI) follow(ctx context.Context, out streamWriter, filter *view.Filter, next uint64) {
	ticker := time.NewTicker(keepAlive)
	defer ticker.Stop()
	// Send an id at once, so that a client can resume even before it has received a verdict. Resuming after id 0 skips
	// entry 0, which is never a verdict.
	err := out.send(fmt.Appendf(nil, "retry: 3000\nid: %d\n: waiting for verdicts\n\n", max(next, 1)-1))
	for err == nil {
		grown := a.views.Index.Grown()
		next, err = a.sendEvents(ctx, out, filter, next)
		if err != nil {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-a.streams.closed:
			return
		case <-grown:
		case <-ticker.C:
			err = out.send([]byte(": still here\n\n"))
		}
	}
}

// sendEvents sends the matching verdicts whose log index is at least `next`, and returns the log index at which to
// continue.
func (a feedAPI) sendEvents(ctx context.Context, out streamWriter, filter *view.Filter, next uint64) (uint64, error) {
	encode := func(b *bytes.Buffer, v *view.Verdict) error {
		if matched, err := a.views.Matched(filter, v.Verdict); !matched {
			return err
		}
		data, err := json.Marshal(v)
		fmt.Fprintf(b, "id: %d\nevent: verdict\ndata: %s\n\n", v.Index, data)
		return err
	}
	for ctx.Err() == nil {
		chunk, err := a.views.Index.Verdicts(next, a.views.Index.Indexed(), chunkSize)
		if err == nil {
			err = a.views.Index.CheckCovered(next) // a new snapshot may have skipped entries since the stream began
		}
		if err != nil || len(chunk) == 0 {
			return next, err
		}
		var b bytes.Buffer
		if err := a.encodeChunk(ctx, a.streams, &b, chunk, encode); err != nil {
			return next, err
		}
		if err := out.send(b.Bytes()); err != nil {
			return next, err
		}
		next = chunk[len(chunk)-1] + 1
	}
	return next, ctx.Err()
}
