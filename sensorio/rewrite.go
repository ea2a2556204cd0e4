package sensorio

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
)

// rewritten is a source whose messages are changed before they are kept.
type rewritten struct {
	Source
	change func(*Raw)
}

// Rewrite passes every message of a source through change before it is kept: for formats that send now and then what
// each message needs to be understood. change is called by one goroutine, in the order of the messages.
func Rewrite(s Source, change func([]byte) []byte) Source {
	return RewriteRaw(s, func(r *Raw) { r.Bytes = change(r.Bytes) })
}

// RewriteRaw is like Rewrite, but change may also set the media type.
func RewriteRaw(s Source, change func(*Raw)) Source { return &rewritten{s, change} }

// Read returns the next message, changed.
func (r *rewritten) Read(ctx context.Context) (Raw, Ack, error) {
	raw, ack, err := r.Source.Read(ctx)
	if err == nil && !ownWords(raw.MediaType) {
		r.change(&raw)
	}
	return raw, ack, err
}

// Measure registers the metrics of the source, if it has any.
func (r *rewritten) Measure(reg prometheus.Registerer, source string) error {
	if m, ok := r.Source.(Measured); ok {
		return m.Measure(reg, source)
	}
	return nil
}
