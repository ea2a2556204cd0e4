package sensorio

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
)

// rewritten is a source whose messages are transformed before they are stored.
type rewritten struct {
	Source
	change func(*Raw)
}

// Rewrite returns a source that applies `change` to every message of s before the message is stored. Some formats send
// necessary context only occasionally, and `change` can copy that context into each message. One goroutine calls
// `change`, in the order of the messages.
func Rewrite(s Source, change func([]byte) []byte) Source {
	return RewriteRaw(s, func(r *Raw) { r.Bytes = change(r.Bytes) })
}

// RewriteRaw is like Rewrite, but `change` receives the whole Raw, and so may also set the media type.
func RewriteRaw(s Source, change func(*Raw)) Source { return &rewritten{s, change} }

// Read returns the next message after transforming it. The source's own notices, such as a Loss, pass unchanged.
func (r *rewritten) Read(ctx context.Context) (Raw, Ack, error) {
	raw, ack, err := r.Source.Read(ctx)
	if err == nil && !isSourceNotice(raw.MediaType) {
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
