package view

import (
	"bytes"
	"maps"
	"math/bits"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
)

// reached is a state of the three honest nations of four. The fourth may send any change to any nation at any time.
type reached struct {
	machines []*Machine
	words    []byte // for each nation, the bit mask of the views that it has signed for
}

func (r reached) clone() reached {
	c := reached{words: bytes.Clone(r.words)}
	for _, m := range r.machines {
		o := *m
		o.changes, o.proofSentAt = maps.Clone(m.changes), map[treaty.Nation]time.Duration{}
		c.machines = append(c.machines, &o)
	}
	return c
}

func (r reached) key() string {
	k := bytes.Clone(r.words)
	for _, m := range r.machines {
		k = append(k, byte(m.view), byte(m.signed))
		for _, n := range m.cfg.Nations {
			k = append(k, byte(m.changes[n].View))
		}
	}
	return string(k)
}

// take performs machine i's effects. Sent changes stay available, so that they can be delivered again.
func (r reached) take(i int, es []Effect) {
	for len(es) > 0 {
		e := es[0]
		es = es[1:]
		if e.Sign != nil {
			r.words[i] |= 1 << e.Sign.View
			m := r.machines[i]
			es = append(es, m.Hear(0, m.cfg.Self, Change{Nation: m.cfg.Self, View: e.Sign.View})...)
		}
	}
}

// deliver sends each honest nation's latest change to all honest nations, until nothing changes. The Byzantine nation
// is silent.
func (r reached) deliver() {
	for more := true; more; {
		more = false
		for i, from := range r.machines {
			c := Change{Nation: from.cfg.Self, View: uint64(bits.Len8(r.words[i]) - 1)}
			for j, to := range r.machines {
				if to.changes[c.Nation].View < c.View {
					r.take(j, to.Hear(0, c.Nation, c))
					more = true
				}
			}
		}
	}
}

// search visits every state that reordered, lost and repeated messages can reach, up to view last. If grieved is true,
// honest nations may also want a new leader on their own.
func search(t *testing.T, last uint64, grieved bool, check func(reached)) int {
	w := newWorld(4, "DNK")
	var first reached
	for _, k := range w.honest() {
		cfg := w.config(k)
		cfg.Repeat = 0
		first.machines = append(first.machines, New(cfg, nil))
		first.words = append(first.words, 0)
	}
	for i, m := range first.machines {
		first.take(i, m.sign(1, LeaderSilent))
	}
	first.deliver()
	seen, next := map[string]bool{first.key(): true}, []reached{first}
	for len(next) > 0 {
		r := next[len(next)-1]
		next = next[:len(next)-1]
		check(r.clone())
		step := func(take func(reached)) {
			c := r.clone()
			take(c)
			if slices.ContainsFunc(c.machines, func(m *Machine) bool { return m.signed > last }) {
				return
			}
			if k := c.key(); !seen[k] {
				seen[k] = true
				next = append(next, c)
			}
		}
		for i, m := range r.machines {
			if grieved {
				step(func(c reached) { c.take(i, c.machines[i].sign(m.view+1, RecordLeftOut)) })
			}
			for v := m.changes["DNK"].View + 1; v <= last; v++ { // only a higher Byzantine change can have an effect
				step(func(c reached) { c.take(i, c.machines[i].Hear(0, "DNK", Change{Nation: "DNK", View: v})) })
			}
			for j, from := range r.machines {
				for v := range uint64(8) {
					if i != j && r.words[j]>>v&1 == 1 && v > m.changes[from.cfg.Self].View {
						step(func(c reached) {
							c.take(i, c.machines[i].Hear(0, from.cfg.Self, Change{Nation: from.cfg.Self, View: v}))
						})
					}
				}
			}
		}
		if len(seen) > 2_000_000 {
			t.Fatal("too many states to search")
		}
	}
	return len(seen)
}

// Would catch a single Byzantine nation that ends an honest leader's view, with any changes in any order.
func TestLiarAloneMovesNobody(t *testing.T) {
	leads := func(r reached) {
		for _, m := range r.machines {
			if m.View() != 1 || m.signed != 1 {
				t.Fatalf("%s is in view %d and has signed for %d", m.cfg.Self, m.View(), m.signed)
			}
		}
	}
	t.Logf("%d states", search(t, 4, false, leads))
}

// From every reachable state, the honest nations must converge on one view once their changes are delivered. Otherwise
// ordering would stall for ever. No honest nation may be in a view that fewer than f+1 honest nations have signed for.
func TestAllComeTogether(t *testing.T) {
	fullset.InCI(t)
	last := uint64(3)
	if fullset.On() && !testing.Short() {
		last++ // this bound takes half a minute
	}
	n := search(t, last, true, func(r reached) {
		for _, m := range r.machines {
			signed := 0
			for _, o := range r.machines {
				if o.signed >= m.View() {
					signed++
				}
			}
			if signed < 2 {
				t.Fatalf("%s is in view %d, which %d honest nations have signed for", m.cfg.Self, m.View(), signed)
			}
		}
		from := r.key()
		r.deliver()
		for _, m := range r.machines {
			if m.View() != r.machines[0].View() {
				t.Fatalf("from %s they get to %s", from, r.key())
			}
		}
	})
	t.Logf("%d states", n)
}

// Up to f leaders in a row omit records, stay silent or block finality, while the Byzantine nations sign arbitrary
// changes. Each may cost only its timeout and one view change, and an honest leader must then stay in office.
func TestLiarsCostTheirTime(t *testing.T) {
	for n := 4; n <= 13; n++ {
		f := treaty.Faulty(n)
		for _, how := range []string{"waits", "stuck", "silent"} {
			w := newWorld(n, newWorld(n).nations[:f]...)
			w.run(time.Second)
			each := record
			for k := range w.liars {
				switch how {
				case "waits":
					w.waits[k] = true
				case "stuck":
					w.stuck[k], each = true, 3*record
				case "silent":
					w.silent[k], each = true, 6*time.Second
				}
			}
			for range 10 * f {
				for k := range w.liars {
					// a change from the leader itself would count as a resignation
					if k != w.machines[w.honest()[0]].Leader() {
						w.lie(k, uint64(2+w.now/each), w.honest()...)
					}
				}
				w.run(each / 5)
			}
			w.run(time.Duration(f) * each)
			at, ok := w.began[uint64(f+1)]
			if most := time.Duration(f)*(each+time.Second) + time.Second; !ok || at > most {
				t.Errorf("n=%d, %s: an honest nation leads after %s (%v), want at most %s", n, how, at, ok, most)
			}
			if _, more := w.began[uint64(f+2)]; more {
				t.Errorf("n=%d, %s: an honest leader was left", n, how)
			}
		}
	}
}
