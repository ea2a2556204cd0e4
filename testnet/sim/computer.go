package sim

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"truceline/node"
	"truceline/sensorio"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// computer is a nation's computer while accords follow one another. As `truceline node run` does, it runs a node for
// each accord, and one of them has the sensors.
type computer struct {
	nation treaty.Nation
	// sensors has a status of each sensor that the nation has set up.
	sensors []treaty.Detection

	mu     sync.Mutex // guards what follows
	places []*place   // the oldest accord first
	front  *place     // whose node has the sensors
}

// place is the nation's seat in the network of one accord.
type place struct {
	*seat
	w      *World
	shared chan []treaty.Detection // what the sensors bring to the front, for the node here
	left   atomic.Pointer[node.Unfinished]
	leave  context.CancelFunc
}

// changeOver is the time between two nations that hand their sensors over to the accord that follows.
const changeOver = 10 * time.Second

// join gives the computer a seat in one more network.
func (c *computer) join(w *World) {
	i := slices.Index(w.Net.Nations(), c.nation)
	ctx, leave := context.WithCancel(w.t.Context())
	p := &place{seat: w.seats[i], w: w, shared: make(chan []treaty.Detection, 1024), leave: leave}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.places = append(c.places, p)
	c.front = cmp.Or(c.front, p)
	go p.take(ctx)
}

// quit ends the computer's part in a network.
func (c *computer) quit(w *World) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.places = slices.DeleteFunc(c.places, func(p *place) bool {
		if p.w == w {
			p.leave()
		}
		return p.w == w
	})
	if !slices.Contains(c.places, c.front) {
		c.front = nil
		if len(c.places) > 0 {
			c.front = c.places[len(c.places)-1]
		}
	}
}

// take hands shared detections to the node here, as soon as it runs.
func (p *place) take(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case ds := <-p.shared:
			for ctx.Err() == nil {
				if n := p.up(); n != nil && n.Take(ctx, ds) == nil {
					break
				}
				sleep(ctx, 100*time.Millisecond)
			}
		}
	}
}

// post is what the sensors do.
func (c *computer) post(lines []byte) bool {
	c.mu.Lock()
	front := c.front
	c.mu.Unlock()
	return front != nil && front.w.post(front.seat, lines)
}

// beside are the computer's other nodes that run for an accord which is as it should be beside p's.
func (c *computer) beside(p *place, fits func(other, own *treaty.Network) bool) (out []*node.Node) {
	for _, o := range c.others(p, fits) {
		if n := o.up(); n != nil {
			out = append(out, n)
		}
	}
	return out
}

func (c *computer) others(p *place, fits func(other, own *treaty.Network) bool) (out []*place) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, o := range c.places {
		if o != p && fits(o.w.Net, p.w.Net) {
			out = append(out, o)
		}
	}
	return out
}

func follows(a, b *treaty.Network) bool { return a.Accord.Follows == b.Digest }

func near(a, b *treaty.Network) bool { return follows(a, b) || follows(b, a) }

// connect lets the node of one network know those beside it.
func (c *computer) connect(w *World, cfg *node.Config) {
	c.mu.Lock()
	p := c.places[slices.IndexFunc(c.places, func(p *place) bool { return p.w == w })]
	if p != c.front {
		cfg.Silence = map[string]time.Duration{sensorio.PushID: 0}
	}
	c.mu.Unlock()
	every := func(_, _ *treaty.Network) bool { return true }
	cfg.Accords = func() (out []node.AccordNode) {
		for _, o := range c.others(p, every) {
			out = append(out, node.AccordNode{Accord: o.w.Net.Digest, Node: o.up()})
		}
		return out
	}
	if len(c.others(p, near)) == 0 {
		return
	}
	cfg.Share = func(ds []treaty.Detection) {
		for _, o := range c.others(p, every) {
			select {
			case o.shared <- ds:
			default:
				w.t.Errorf("%s: the node beside takes nothing", c.nation)
			}
		}
	}
	cfg.ClosedBeside = func() (closed treaty.Time) {
		for _, n := range c.beside(p, near) {
			if c := n.ClosedUntil(); c != 0 && (closed == 0 || c < closed) {
				closed = c
			}
		}
		return closed
	}
	cfg.Beside = func(accord treaty.Hash, change treaty.Time) *node.Beside {
		for _, n := range c.beside(p, func(other, _ *treaty.Network) bool { return other.Digest == accord }) {
			return n.TellBeside(change)
		}
		return nil
	}
	cfg.RawBeside = func() *rawlog.Log {
		for _, n := range c.beside(p, near) {
			return n.RawLog()
		}
		return nil
	}
	cfg.TellUnfinished = p.left.Store
	for _, before := range c.others(p, func(other, own *treaty.Network) bool { return follows(own, other) }) {
		cfg.Unfinished = before.left.Load
	}
}

// next is the place whose accord has taken over, once it is this nation's turn to hand its sensors over; nil: there is
// none.
func (c *computer) next() *place {
	c.mu.Lock()
	front := c.front
	c.mu.Unlock()
	if front == nil || front.up() == nil {
		return nil
	}
	now := front.up()
	for _, p := range c.others(front, func(_, _ *treaty.Network) bool { return true }) {
		n, a := p.up(), p.w.Net.Accord
		turn := time.Duration(p.w.Net.Index(c.nation)) * changeOver
		if n != nil && now.TakenOverBy(n) && n.ClosedUntil() > a.Founded.Add(turn) {
			return p
		}
	}
	return nil
}

// restart opens all nodes anew; front gets the sensors, if it is not nil.
func (c *computer) restart(front *place) {
	c.mu.Lock()
	c.front = cmp.Or(front, c.front)
	places := slices.Clone(c.places)
	c.mu.Unlock()
	for _, p := range places {
		p.w.Stop(p.i)
	}
	for _, p := range places {
		p.w.Start(p.i)
	}
}

// cut takes the computer's power away.
func (c *computer) cut() {
	for _, p := range c.places {
		p.w.PowerCut(p.i)
	}
}
