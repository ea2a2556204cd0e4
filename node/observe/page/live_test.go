package page_test

import (
	"testing"

	"truceline/internal/fullset"
	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/treaty"
)

// A browser opens six connections to a host over HTTP/1.1. Would catch tabs that hold a stream each: the seventh
// would wait for ever.
func TestPageSevenTabs(t *testing.T) {
	fullset.InCI(t)
	w := observetest.New(t)
	w.Night()
	tabs := []*tab{openPage(t, w, "/")}
	at := tabs[0].run("location.href")
	for range 6 {
		b := tabs[0].browser
		p := &tab{t, b, b.OpenTab()}
		b.Call(p.session, "Page.navigate", map[string]any{"url": at}, nil)
		tabs = append(tabs, p)
	}
	for _, p := range tabs {
		p.shows(">Live<")
	}
	if n := w.OpenStreams(); n != 1 {
		t.Errorf("%d streams", n)
	}
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	w.Finish()
	for _, p := range tabs {
		p.shows("Live: Breach by Southern side")
	}
}
