package raftnet_test

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Would catch a leader that logs every attempt to reach absent nations, and so fills its disk.
func TestAloneAndQuiet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		l.stop()
		for _, n := range c.nodes {
			c.cut[n.i].Store(n != l)
		}
		var log lines
		l.log = slog.NewTextHandler(&log, nil)
		l.start()
		time.Sleep(time.Minute) // virtual time, under synctest
		if got := log.String(); strings.Count(got, "\n") > 5 {
			t.Errorf("in a minute the log says\n%s", got[:min(len(got), 5000)])
		}
	})
}

// lines collects log output from several goroutines.
type lines struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lines) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}
