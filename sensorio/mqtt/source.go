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
	brokerTimeout = 10 * time.Second // bounds connecting, and each response of the broker
	// ackEvery is the interval at which pending acknowledgements are sent to the broker, in order. The broker sends up
	// to 1,000 unacknowledged messages by default, so this interval allows 200,000 messages a second.
	ackEvery = 5 * time.Millisecond
	// maxReady bounds the messages buffered between the paho library and Read. When the buffer is full, messages of QoS
	// 0 are dropped, because their senders cannot be throttled.
	maxReady = 256
)

// Source is a subscription. One goroutine calls Connect, Read and Close.
type Source struct {
	cfg        Config
	conn       *conn // nil before the first Connect
	hadSession bool  // an earlier Connect has created a session at the broker
	resumed    bool  // the last Connect resumed an existing session

	dropped atomic.Uint64
}

// conn is one connection to the broker.
type conn struct {
	client *paho.Client
	guard  *guard
	in     chan *paho.Publish
}

// NewSource validates cfg, and returns an unconnected Source.
func NewSource(cfg Config) (*Source, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Source{cfg: cfg.withDefaults()}, nil
}

// Dropped returns the number of QoS 0 messages that were dropped because the buffer was full. It is safe for concurrent
// use.
func (s *Source) Dropped() uint64 { return s.dropped.Load() }

// Connect connects, resumes the session and subscribes.
func (s *Source) Connect(ctx context.Context) error {
	if s.conn != nil {
		_ = s.conn.guard.Close()
		<-s.conn.client.Done() // the old client's acknowledgements must not mix with the new one's
		s.conn = nil
	}
	ctx, cancel := context.WithTimeout(ctx, brokerTimeout)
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
	c := &conn{guard: newGuard(nc, s.maxPacket()), in: make(chan *paho.Publish, maxReady)}
	c.client = paho.NewClient(paho.ClientConfig{
		ClientID: s.cfg.ClientID, Conn: c.guard, PacketTimeout: brokerTimeout,
		EnableManualAcknowledgment: true, SendAcksInterval: ackEvery,
		OnPublishReceived: []func(paho.PublishReceived) (bool, error){
			func(p paho.PublishReceived) (bool, error) { s.receive(c, p.Packet); return true, nil },
		},
	})
	ack, err := c.client.Connect(ctx, s.connectPacket())
	if err != nil {
		_ = c.guard.Close()
		return fmt.Errorf("mqtt: the broker at %s refuses the connection: %w", addr, err)
	}
	close(c.guard.ready)
	s.conn = c
	if !ack.SessionPresent && s.hadSession {
		s.cfg.Log.Warn("the broker has lost this node's session: messages published while it was " +
			"disconnected may be lost")
	}
	s.hadSession, s.resumed = true, ack.SessionPresent
	return s.subscribe(ctx, c)
}

// Resumed reports whether the last Connect resumed a session, so that the broker delivers the messages published
// meanwhile. Only the goroutine that calls Connect may call it.
func (s *Source) Resumed() bool { return s.resumed }

// maxPacket returns the Maximum Packet Size that the client announces to the broker.
func (s *Source) maxPacket() int { return s.cfg.MaxMessage + packetOverhead }

func (s *Source) connectPacket() *paho.Connect {
	expiry := uint32(s.cfg.SessionExpiry / time.Second)
	inflight, size := uint16(s.cfg.MaxInflight), uint32(s.maxPacket())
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

// subscribe subscribes to all topics, even in a resumed session, because the configuration may have new topics.
// Subscribing again does not repeat retained messages: the broker sends those only for a new subscription.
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

// receive passes a message to Read. It runs on the goroutine of the MQTT library paho. Blocking that goroutine is safe,
// because the broker sends at most MaxInflight unacknowledged messages.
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
	case <-c.guard.closed: // the broker will redeliver the message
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

// ack returns an Ack that sends PUBACK on success, and closes the connection on failure. In MQTT even a PUBACK with an
// error code counts as delivery, so only a disconnection makes the broker resend a message.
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

// Close disconnects from the broker. The broker keeps the session.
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
