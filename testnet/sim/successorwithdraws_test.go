package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Duty officers withdraw a breach of the previous accord. Under rules 0 the old network cannot withdraw verdicts, so
// the successor does it at once. Under rules 1 it can, so the successor must wait until the old network has stopped.
// Would catch a withdrawal that the successor does not count, and an old ledger that still shows the breach as
// standing.
func TestSuccessorWithdraws(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for rules := range uint32(2) {
		t.Run(fmt.Sprint("rules=", rules), func(t *testing.T) {
			if rules == 0 {
				fullset.InCI(t)
			}
			forEachSeed(t, func(t *testing.T, seed uint64) { successorWithdraws(t, seed, rules) })
		})
	}
}

func successorWithdraws(t *testing.T, seed uint64, rules uint32) {
	run := NewDecade(seed, []int{4})
	run.peaceful, run.firstRules = true, &rules
	d := run.foundDecade(t)
	old, at := d.inForce, d.now().Add(90*time.Second)
	next := d.open(treatytest.NextOf(old.fix, at, old.Net.Nations(), func(a *treaty.Accord) { a.Policy.Rules = 2 }))
	for i := range old.Net.Q {
		d.support(old, i, next.fix.Founding())
	}
	d.fireOnce(old)
	d.sleepUntil(at.Add(110 * time.Second))
	verdicts := old.Verdicts(0)
	if len(verdicts) != 1 || verdicts[0].Verdict.Outcome != treaty.Breach {
		t.Fatalf("the first accord's verdicts: %+v", verdicts)
	}
	remark := treaty.Remark{About: verdicts[0].ID, Text: "It was a quarry."}
	withdraw := func(i, wantCode int, want string) {
		t.Helper()
		body, _ := json.Marshal(remark)
		code, answer := next.operate(next.seats[i], next.seats[i].up(), "/v1/withdrawals", "application/json", body)
		if code != wantCode || !strings.Contains(string(answer), want) {
			t.Fatalf("nation %d: %d %s, want %q", i, code, answer, want)
		}
	}
	var reader http.Handler
	if rules == 0 {
		reader = old.seats[0].up().Observer()
	} else {
		withdraw(0, http.StatusBadRequest, "still runs")
		for _, c := range d.computers { // no nation keeps the old ledger, so pages must not wait for it
			c.skipsEarlier.Store(true)
		}
		d.end(old)
		d.awaitComputers()
		next.Ready()
		withdraw(0, http.StatusBadRequest, "not a FINAL verdict on this node")
		remark.Withdraws = verdicts[0].Verdict
		remark.Earlier = &treaty.EarlierAccord{Digest: old.Net.Digest, Epoch: old.Net.Accord.Epoch}
		var stop func()
		reader, stop = archiveOf(old, next)
		defer stop()
	}
	for i := range next.Net.Q {
		withdraw(i, http.StatusOK, "record")
	}
	d.sleepUntil(d.now().Add(10 * time.Second))
	refusal := "is withdrawn"
	if rules == 0 {
		refusal = "is superseded" // the old node still runs, and answers first
	}
	withdraw(3, http.StatusBadRequest, refusal)

	answer := httptest.NewRecorder()
	reader.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/v1/verdicts/"+remark.About.String(), nil))
	var v view.Verdict
	by := next.Verdicts(0)
	if err := json.Unmarshal(answer.Body.Bytes(), &v); err != nil || len(by) != 1 || !v.Withdrawn ||
		v.SupersededBy != by[0].ID || by[0].Verdict.EarlierAccord != old.Net.Digest {
		t.Errorf("the old ledger shows %s, the new one %+v", answer.Body, by)
	}
	next.checkRoutes(0, "")
	if rules == 0 {
		d.end(old)
	}
	d.end(next)
}

// fireOnce has one gun fire, and the sensors report it to the active nodes.
func (d *decade) fireOnce(a *accord) {
	s := *d.land
	s.Governments, s.Consultations = nil, nil
	s.Start, s.Duration, s.Events = time.Now().Add(time.Second), time.Minute, slices.Clone(s.Events[:1])
	s.Events[0].At = 15 * time.Second
	night, err := s.Play(a.Net.Nations())
	if err != nil {
		d.t.Fatal(err)
	}
	for k, items := range night.Feed {
		a.playing.Go(func() { a.report(k, items, d.computers[k].post) })
	}
}

// archiveOf serves the first nation's ledger of an accord that has ended, beside its node of the successor.
func archiveOf(old, next *accord) (_ http.Handler, stop func()) {
	cfg, err := old.config(old.seats[0])
	if err != nil {
		old.t.Fatal(err)
	}
	cfg.Siblings = onlySuccessor{next: next}
	history := node.NewHistory("", cfg, func() *node.Node { return nil })
	ctx, cancel := context.WithCancel(context.Background())
	done, opened := make(chan error), make(chan *node.Archive)
	go func() {
		done <- history.Serve(ctx, cfg, next.Net.Accord.Founded, func(a *node.Archive) { opened <- a })
	}()
	return (<-opened).Handler(), func() {
		cancel()
		if err := <-done; err != nil {
			old.t.Error(err)
		}
	}
}

// onlySuccessor implements the methods of node.Siblings that an archive uses.
type onlySuccessor struct {
	node.Siblings
	next *accord
}

func (onlySuccessor) IncompleteCopies() []node.IncompleteCopy { return nil }

func (s onlySuccessor) Accords() []node.AccordNode {
	return []node.AccordNode{{Accord: s.next.Net.Digest, Net: s.next.Net, Node: s.next.seats[0].up()}}
}
