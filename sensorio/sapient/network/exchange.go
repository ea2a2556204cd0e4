package network

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"truceline/sensorio"
	"truceline/sensorio/sapient/session"
	"truceline/treaty"
)

const (
	tickInterval = time.Second
	// stallThreshold is how long a connection may wait for the raw log to accept a message. After that the sensors'
	// timeouts are suspended, because their messages may be waiting unread.
	stallThreshold = 2 * time.Second
)

// A machine is the state machine of a session: a session.Fusion or a session.Child.
type machine interface {
	Open(l session.Link, peer string, now treaty.Time) []session.Output
	Lost(l session.Link, now treaty.Time) []session.Output
	Unkept(l session.Link) []session.Output
	Receive(l session.Link, b []byte, now treaty.Time) []session.Output
	Hold(now treaty.Time)
	Tick(now treaty.Time) []session.Output
}

// An exchange connects a session's state machine to the network. It passes connections and messages to the machine, and
// performs the actions that the machine returns. The machine's state outlives connections.
type exchange struct {
	in         chan message // messages for Read; unbuffered, to throttle the senders
	log        *slog.Logger
	logLimiter *rate.Limiter // limits the log lines that peers can cause
	counts     *metrics

	mu       sync.Mutex // guards the fields below
	machine  machine
	links    map[session.Link]*link
	next     session.Link
	waiting  map[session.Link]treaty.Time // when each blocked connection began to wait for the raw log
	lastTick treaty.Time
}

// A message is a result of Read: a raw message with its acknowledgement.
type message struct {
	raw sensorio.Raw
	ack sensorio.Ack
}

func newExchange(m machine, log *slog.Logger) *exchange {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	return &exchange{
		in: make(chan message), log: log, logLimiter: rate.NewLimiter(1, 20), counts: newMetrics(), machine: m,
		links: map[session.Link]*link{}, waiting: map[session.Link]treaty.Time{},
	}
}

func now() treaty.Time { return treaty.TimeOf(time.Now()) }

// open registers a connection, and returns the actions that the session's state machine requests. ok is false if
// maxLinks connections are already open.
func (x *exchange) open(k *link, maxLinks int) (ok bool, outs []session.Output) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.links) >= maxLinks {
		return false, nil
	}
	x.next++
	k.id = x.next
	x.links[k.id] = k
	x.counts.links.Set(float64(len(x.links)))
	return true, x.machine.Open(k.id, k.peer, now())
}

// lost removes a connection that has ended, and returns the actions that the session's state machine requests.
func (x *exchange) lost(k *link) []session.Output {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.links, k.id)
	x.counts.links.Set(float64(len(x.links)))
	return x.machine.Lost(k.id, now())
}

// run serves a connection until it ends, and returns after the connection's goroutines have exited.
func (x *exchange) run(k *link, done <-chan struct{}) {
	var writer sync.WaitGroup
	writer.Go(k.write)
	_ = k.read(func(b []byte) error { // the connection is closed whatever the error
		x.mu.Lock()
		outs := x.machine.Receive(k.id, b, now())
		x.mu.Unlock()
		return x.perform(outs, done)
	})
	outs := x.lost(k)
	k.hangUp()
	writer.Wait()
	_ = x.perform(outs, done)
}

// perform executes the actions that the session's state machine has returned, in order. It blocks while writes to the
// raw log are slow, and returns an error only if `done` is closed.
func (x *exchange) perform(outs []session.Output, done <-chan struct{}) error {
	for _, o := range outs {
		x.counts.event(o.Event)
		if o.Note != "" && x.logLimiter.Allow() {
			x.log.Info("SAPIENT", slog.String("note", o.Note))
		}
		if o.Keep == nil {
			x.post(o)
			continue
		}
		if err := x.deliver(o, done); err != nil {
			return err
		}
	}
	return nil
}

// deliver hands the message in o.Keep to the caller of Read, which stores it. The replies in o are sent only when that
// caller acknowledges that the message is stored.
func (x *exchange) deliver(o session.Output, done <-chan struct{}) error {
	k := o.Keep
	m := message{
		raw: sensorio.Raw{Peer: k.Peer, MediaType: k.MediaType, Bytes: k.Bytes},
		ack: func(_ context.Context, err error) error {
			if err == nil {
				x.post(o)
				return nil
			}
			x.mu.Lock()
			outs := x.machine.Unkept(k.Link)
			x.mu.Unlock()
			for _, o := range outs {
				x.post(o) // these actions only close the connection, so no message has to be stored first
			}
			return nil
		},
	}
	select {
	case x.in <- m:
		return nil
	default:
	}
	x.mu.Lock()
	x.waiting[k.Link] = now()
	x.mu.Unlock()
	defer func() {
		x.mu.Lock()
		delete(x.waiting, k.Link)
		x.mu.Unlock()
	}()
	select {
	case x.in <- m:
		return nil
	case <-done:
		return sensorio.ErrNotConnected
	}
}

// post queues the replies in o for sending, and closes a connection if o requests that. It must not block, because it
// runs on the goroutine that writes the raw log.
func (x *exchange) post(o session.Output) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, l := range o.Send {
		if k := x.links[l.Link]; k != nil {
			k.send(l.Bytes)
		}
	}
	if k := x.links[o.Close]; k != nil {
		k.finish()
	}
}

// runTicker calls x.tick once per tickInterval until `done` is closed.
func (x *exchange) runTicker(done <-chan struct{}) {
	x.mu.Lock()
	x.lastTick = now()
	x.mu.Unlock()
	t := time.NewTicker(tickInterval)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			if x.perform(x.tick(now()), done) != nil {
				return
			}
		case <-done:
			return
		}
	}
}

// tick advances the time of the session's state machine. It first restarts the sensors' timeouts if this process was
// paused, if the clock has jumped, or if a connection is waiting for the raw log. In those cases the sensors' messages
// may be waiting unread.
func (x *exchange) tick(at treaty.Time) []session.Output {
	x.mu.Lock()
	defer x.mu.Unlock()
	since := at.Sub(x.lastTick)
	hold := since < 0 || since > tickInterval+stallThreshold
	x.lastTick = at
	for _, since := range x.waiting {
		hold = hold || at.Sub(since) >= stallThreshold
	}
	if hold {
		x.machine.Hold(at)
	}
	return x.machine.Tick(at)
}

// read returns the next message to store. `lost` is a channel that is closed when the source disconnects. If it is nil
// or closed, read returns ErrNotConnected.
func (x *exchange) read(ctx context.Context, lost <-chan struct{}) (sensorio.Raw, sensorio.Ack, error) {
	if lost == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	select {
	case m := <-x.in:
		return m.raw, m.ack, nil
	case <-lost:
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	case <-ctx.Done():
		return sensorio.Raw{}, nil, ctx.Err()
	}
}
