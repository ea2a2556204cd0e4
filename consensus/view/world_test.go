package view

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// world is a network of machines, their observations and the messages between them. Changes are trusted without
// signatures.
type world struct {
	nations  []treaty.Nation
	liars    map[treaty.Nation]bool
	machines map[treaty.Nation]*Machine // the honest nations' machines
	now      time.Duration
	flying   []message
	said     strings.Builder

	waits  map[treaty.Nation]bool // nations that omit a record when they lead
	stuck  map[treaty.Nation]bool // nations under whose lead finality stalls
	silent map[treaty.Nation]bool // nations that are silent when they lead
	dead   map[treaty.Nation]bool
	apart  map[treaty.Nation]bool // nations that reach only each other
	unfit  map[treaty.Nation]bool
	began  map[uint64]time.Duration // when each view was first entered
	final  uint64
}

type message struct {
	at       time.Duration
	from, to treaty.Nation
	changes  []Change
}

// The timeouts of the tests are short, round numbers.
const (
	look   = 100 * time.Millisecond
	delay  = 50 * time.Millisecond
	record = 10 * time.Second
)

func newWorld(n int, liars ...treaty.Nation) *world {
	w := &world{
		nations: treatytest.Names[:n], liars: map[treaty.Nation]bool{}, machines: map[treaty.Nation]*Machine{},
		waits: map[treaty.Nation]bool{},
		stuck: map[treaty.Nation]bool{}, silent: map[treaty.Nation]bool{}, dead: map[treaty.Nation]bool{},
		apart: map[treaty.Nation]bool{},
		unfit: map[treaty.Nation]bool{}, began: map[uint64]time.Duration{},
	}
	for _, k := range liars {
		w.liars[k] = true
	}
	for _, k := range w.nations {
		if !w.liars[k] {
			w.machines[k] = New(w.config(k), nil)
		}
	}
	return w
}

func (w *world) config(k treaty.Nation) Config {
	n := len(w.nations)
	return Config{
		Nations: w.nations, Self: k, F: treaty.Faulty(n), Q: treaty.Quorum(n), Record: record, Finality: 3 * record,
		Silence: 6 * time.Second,
		Tenure:  10 * time.Minute, Repeat: 1500 * time.Millisecond,
	}
}

func (w *world) honest() (ks []treaty.Nation) {
	for _, k := range w.nations {
		if w.machines[k] != nil && !w.dead[k] {
			ks = append(ks, k)
		}
	}
	return ks
}

// reaches reports whether a message gets from one nation to another.
func (w *world) reaches(a, b treaty.Nation) bool {
	return w.apart[a] == w.apart[b] && !w.dead[a] && !w.dead[b]
}

// look returns nation k's observation of its current leader.
func (w *world) look(k treaty.Nation) (l Observation) {
	m := w.machines[k]
	leader := m.Leader()
	up := 0
	for _, o := range w.nations {
		if w.reaches(k, o) {
			up++
		}
	}
	l.Cut = up < m.cfg.Q
	gone := w.machines[leader] != nil && w.machines[leader].View() != m.View() // the leader has left this view
	if l.Gone = !w.reaches(k, leader); l.Gone || gone || w.silent[leader] {
		l.Silent = time.Hour
	}
	l.Unfit = w.unfit[k]
	l.Final, l.Idle = w.final, true
	if w.waits[leader] || w.stuck[leader] || l.Gone || w.silent[leader] {
		l.Oldest, l.Waited, l.Idle = treaty.Hash{1}, w.now+time.Second, false
		l.Unsettled = w.stuck[leader]
	}
	if w.stuck[leader] { // with finality stalled, a waiting record is not only the leader's fault
		l.Oldest, l.Waited = treaty.Hash{}, 0
	}
	return l
}

// run advances the time by d.
func (w *world) run(d time.Duration) {
	for end := w.now + d; w.now < end; {
		w.now += look / 2
		due := slices.DeleteFunc(slices.Clone(w.flying), func(m message) bool { return m.at > w.now })
		w.flying = slices.DeleteFunc(w.flying, func(m message) bool { return m.at <= w.now })
		for _, m := range due {
			if !w.reaches(m.from, m.to) || w.machines[m.to] == nil {
				continue
			}
			for _, c := range m.changes {
				w.perform(m.to, w.machines[m.to].Hear(w.now, m.from, c))
			}
		}
		if w.now%look == 0 {
			if l := w.leading(); l != "" && !w.waits[l] && !w.stuck[l] {
				w.final++
			}
			for _, k := range w.honest() {
				w.perform(k, w.machines[k].Step(w.now, w.look(k)))
				w.beat(k)
			}
		}
	}
}

// beat simulates a leader's heartbeat. If two nations are in different views, the one that is ahead sends its proof, as
// with OtherView in raftnet.
func (w *world) beat(k treaty.Nation) {
	m := w.machines[k]
	if m.Leader() != k {
		return
	}
	for _, o := range w.honest() {
		if !w.reaches(k, o) {
			continue
		}
		if other := w.machines[o]; other.View() > m.View() {
			w.perform(o, other.Help(w.now, k))
		} else if other.View() < m.View() {
			w.perform(k, m.Help(w.now, o))
		}
	}
}

// leading returns the leader that all honest nations follow, or "".
func (w *world) leading() (l treaty.Nation) {
	for _, k := range w.honest() {
		if m := w.machines[k]; l != "" && m.Leader() != l || m.Leader() == "" ||
			w.silent[m.Leader()] || w.dead[m.Leader()] {
			return ""
		}
		l = w.machines[k].Leader()
	}
	return l
}

func (w *world) send(from, to treaty.Nation, cs ...Change) {
	w.flying = append(w.flying, message{w.now + delay, from, to, cs})
}

func (w *world) perform(k treaty.Nation, es []Effect) {
	for len(es) > 0 {
		e := es[0]
		es = es[1:]
		switch {
		case e.Sign != nil:
			if !e.Sign.Again {
				fmt.Fprintf(&w.said, "%8s  %s wants view %d: %s\n", w.now, k, e.Sign.View, e.Sign.Why)
			}
			c := Change{Nation: k, View: e.Sign.View}
			for _, to := range w.nations {
				if to != k {
					w.send(k, to, c)
				}
			}
			es = append(es, w.machines[k].Hear(w.now, k, c)...)
		case e.Enter != nil:
			if _, ok := w.began[e.Enter.View]; !ok {
				w.began[e.Enter.View] = w.now
			}
			fmt.Fprintf(&w.said, "%8s  %s enters view %d, %s leads: %s\n", w.now, k, e.Enter.View, e.Enter.Leader,
				e.Enter.Why)
		case e.Help != "":
			w.send(k, e.Help, w.machines[k].Proof()...)
		}
	}
}

// lie has Byzantine nation k send a change for view to the given nations.
func (w *world) lie(k treaty.Nation, view uint64, to ...treaty.Nation) {
	for _, o := range to {
		w.send(k, o, Change{Nation: k, View: view})
	}
}
