package mqtt

import (
	"context"
	"crypto/tls"
	"fmt"
	"mime"
	"net"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/eclipse/paho.golang/paho"

	"truceline/sensorio"
)

const (
	patience = 10 * time.Second // for connecting, and for each answer of the broker
	// ackEvery is how often acknowledgements go out, in order; with 1,000 in flight that is not a limit below 200,000 a
	// second.
	ackEvery = 5 * time.Millisecond
	// ready bounds the messages between the library and Read. Those of QoS 0 are dropped when it is full: nothing can
	// hold their sender back.
	ready = 256
)

// Source is a subscription. One goroutine calls Connect, Read and Close.
type Source struct {
	cfg  Config
	conn *conn // nil before the first Connect
	told bool  // the broker has a session of ours
	kept bool  // it had one at the last Connect

	lost, dropped atomic.Uint64
}

// conn is one connection to the broker.
type conn struct {
	client *paho.Client
	guard  *guard
	in     chan *paho.Publish
}

// NewSource makes a source that is not connected yet.
func NewSource(cfg Config) (*Source, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Source{cfg: cfg.withDefaults()}, nil
}

// SessionsLost counts how often the broker had forgotten us, and with us what we missed; Dropped counts messages of QoS
// 0 that nobody was quick enough to take. Both may be read at any time.
func (s *Source) SessionsLost() uint64 { return s.lost.Load() }

// Dropped is explained at SessionsLost.
func (s *Source) Dropped() uint64 { return s.dropped.Load() }

// Connect connects, resumes the session and subscribes.
func (s *Source) Connect(ctx context.Context) error {
	if s.conn != nil {
		_ = s.conn.guard.Close()
		<-s.conn.client.Done() // its acknowledgements must not meet the next connection's
		s.conn = nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	host, addr, secure := s.cfg.address()
	nc, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return fmt.Errorf("mqtt: %w", err)
	}
	if secure {
		t := s.cfg.TLS.Clone()
		if t.ServerName == "" {
			t.ServerName = host
		}
		tc := tls.Client(nc, t)
		if err := tc.HandshakeContext(ctx); err != nil {
			_ = nc.Close()
			return fmt.Errorf("mqtt: TLS with %s: %w", addr, err)
		}
		nc = tc
	}
	c := &conn{guard: newGuard(nc, s.packet()), in: make(chan *paho.Publish, ready)}
	c.client = paho.NewClient(paho.ClientConfig{
		ClientID: s.cfg.ClientID, Conn: c.guard, PacketTimeout: patience,
		EnableManualAcknowledgment: true, SendAcksInterval: ackEvery,
		OnPublishReceived: []func(paho.PublishReceived) (bool, error){
			func(p paho.PublishReceived) (bool, error) { s.receive(c, p.Packet); return true, nil },
		},
	})
	ack, err := c.client.Connect(ctx, s.hello())
	if err != nil {
		_ = c.guard.Close()
		return fmt.Errorf("mqtt: the broker at %s refuses us: %w", addr, err)
	}
	close(c.guard.ready)
	s.conn = c
	if !ack.SessionPresent && s.told {
		s.lost.Add(1)
		s.cfg.Log.Warn("the broker has lost this node's session: messages published while it was " +
			"disconnected may be lost")
	}
	s.told, s.kept = true, ack.SessionPresent
	return s.subscribe(ctx, c)
}

// Resumed reports whether the broker has kept for us what was published since the connection before; of the goroutine that
// calls Connect.
func (s *Source) Resumed() bool { return s.kept }

// packet is the longest packet we agree to.
func (s *Source) packet() int { return s.cfg.MaxMessage + packetOverhead }

func (s *Source) hello() *paho.Connect {
	expiry := uint32(s.cfg.SessionExpiry / time.Second)
	inflight, size := uint16(s.cfg.MaxInflight), uint32(s.packet())
	return &paho.Connect{
		ClientID: s.cfg.ClientID, KeepAlive: uint16(s.cfg.KeepAlive / time.Second), CleanStart: false,
		Username: s.cfg.User, UsernameFlag: s.cfg.User != "", Password: []byte(s.cfg.Password),
		PasswordFlag: s.cfg.Password != "",
		Properties: &paho.ConnectProperties{
			SessionExpiryInterval: &expiry, ReceiveMaximum: &inflight,
			MaximumPacketSize: &size,
		},
	}
}

// subscribe asks for all topics, in a resumed session too: the configuration may have grown. The broker sends what it
// retains only for a subscription that is new to it.
func (s *Source) subscribe(ctx context.Context, c *conn) error {
	var sub paho.Subscribe
	for _, f := range s.cfg.subscriptions() {
		sub.Subscriptions = append(sub.Subscriptions, paho.SubscribeOptions{Topic: f, QoS: 1, RetainHandling: 1})
	}
	ack, err := c.client.Subscribe(ctx, &sub)
	if err != nil {
		_ = c.guard.Close()
		return fmt.Errorf("mqtt: subscribe: %w", err)
	}
	for i, code := range ack.Reasons {
		if code != 1 {
			_ = c.guard.Close()
			return fmt.Errorf("mqtt: the broker grants %#x for %q, QoS 1 is needed: see its access list and maximum_qos",
				code, sub.Subscriptions[i].Topic)
		}
	}
	return nil
}

// receive runs on the library's goroutine. While it waits, at most MaxInflight messages wait behind it.
func (s *Source) receive(c *conn, p *paho.Publish) {
	if p.QoS == 0 {
		select {
		case c.in <- p:
		default:
			s.dropped.Add(1)
		}
		return
	}
	select {
	case c.in <- p:
	case <-c.guard.closed: // it comes again
	}
}

// Read returns the next message.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	c := s.conn
	if c == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	select {
	case p := <-c.in:
		if p.QoS == 0 {
			return s.raw(p), nil, nil
		}
		return s.raw(p), c.ack(p), nil
	case <-c.guard.closed:
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	case <-ctx.Done():
		return sensorio.Raw{}, nil, ctx.Err()
	}
}

// ack acknowledges a message, or hangs up: in MQTT a PUBACK with a reason is an acknowledgement all the same, and only
// a connection that ends without one makes the broker send a message again.
func (c *conn) ack(p *paho.Publish) sensorio.Ack {
	return func(_ context.Context, err error) error {
		if err != nil {
			return c.guard.Close()
		}
		if err := c.client.Ack(p); err != nil {
			return fmt.Errorf("%w: the broker sends it again: %w", sensorio.ErrNotConnected, err)
		}
		return nil
	}
}

func (s *Source) raw(p *paho.Publish) sensorio.Raw {
	o := Origin{Topic: p.Topic, Retained: p.Retain}
	if len(o.Topic) > maxTopic {
		o.Topic, o.TopicCut = strings.ToValidUTF8(o.Topic[:maxTopic], ""), true
	}
	media := s.cfg.MediaType
	if q := p.Properties; q != nil {
		if q.MessageExpiry != nil {
			o.Expiry = *q.MessageExpiry
		}
		if m, _, err := mime.ParseMediaType(q.ContentType); err == nil && len(m) <= 128 && utf8.ValidString(m) {
			media = m
		}
	}
	return sensorio.Raw{Peer: o.String(), MediaType: media, Bytes: p.Payload}
}

// Close says goodbye; the broker keeps the session.
func (s *Source) Close() error {
	if s.conn == nil {
		return nil
	}
	c := s.conn
	s.conn = nil
	select {
	case <-c.guard.closed:
		return nil
	default:
		return c.client.Disconnect(&paho.Disconnect{ReasonCode: 0})
	}
}
