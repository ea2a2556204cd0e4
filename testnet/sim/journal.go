package sim

import (
	"bytes"
	"fmt"
	"os"
	"sync"
	"time"
)

// note adds a line of the simulator's own to the nodes' collected logs.
func (w *World) note(format string, args ...any) {
	fmt.Fprintf(w.log, "%s ------- %s\n", time.Now().Format("04:05.000"), fmt.Sprintf(format, args...))
}

// dump prints the nodes' collected logs, and each node's status.
func (w *World) dump() {
	w.t.Helper()
	w.t.Logf("the nodes' logs:\n%s", w.log.String())
	for _, s := range w.seats {
		n := s.current()
		if n == nil {
			w.t.Logf("%s is down", s.nation)
			continue
		}
		st := n.Status()
		w.t.Logf("%s: %+v term %d index %d", s.nation, st.Network.Node, st.Term, st.Index)
		for _, m := range st.Network.Members {
			if m.Problem != "" || len(m.Refused) > 0 {
				w.t.Logf("   %s: %s %v", m.Nation, m.Problem, m.Refused)
			}
		}
	}
}

// journal keeps the most recent part of the nodes' logs.
type journal struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

// maxJournal is the size in bytes above which the journal drops its older half.
const maxJournal = 256 << 10

func (j *journal) Write(p []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if os.Getenv("TRUCELINE_LOG") != "" {
		_, _ = os.Stderr.Write(p)
	}
	if j.buf.Len() > maxJournal {
		j.buf.Next(j.buf.Len() - maxJournal/2)
	}
	return j.buf.Write(p)
}

func (j *journal) String() string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.buf.String()
}
