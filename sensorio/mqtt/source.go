package mqtt

import (
	"context"
	"fmt"
	"log/slog"
	"mime"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/eclipse/paho.golang/paho"

	"truceline/sensorio"
	"truceline/sensorio/internal/tlslink"
)

const (
	brokerTimeout = 10 * time.Second // bounds connecting, and each response of the broker
	// ackEvery is the interval at which pending acknowledgements are sent to the broker, in order. The broker sends up
	// to 1,000 unacknowledged messages by default, so this interval allows 200,000 messages a second.
	ackEvery = 5 * time.Millisecond
)

// Source is a subscription. One goroutine calls Connect, Read and Close.
type Source struct {
	cfg        Config
	conn       *conn // nil before the first Connect
	hadSession bool  // an earlier Connect has created a session at the broker
	resumed    bool  // the last Connect resumed an existing session, whose queue was not full
	unqueued   unqueued
}

// conn is one connection to the broker.
type conn struct {
	client *paho.Client
	guard  *guard
	in     *inbox
	check  *time.Ticker // for losses
}

// NewSource validates cfg, and returns an unconnected Source.
func NewSource(cfg Config) (*Source, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Source{cfg: cfg.withDefaults(), unqueued: loadUnqueued(cfg.Memory)}, nil
}

// Connect connects, resumes the session and subscribes.
func (s *Source) Connect(ctx context.Context) error {
	if s.conn != nil {
		_ = s.conn.guard.Close()
		<-s.conn.client.Done() // the old client's acknowledgements must not mix with the new one's
		s.conn = nil
	}
	ctx, cancel := context.WithTimeout(ctx, brokerTimeout)
	defer cancel()
	addr, secure := s.cfg.address()
	current := s.cfg.TLS
	if !secure {
		current = nil
	}
	nc, _, err := tlslink.Dial(ctx, addr, current)
	if err != nil {
		return fmt.Errorf("mqtt: %w", err)
	}
	c := &conn{guard: newGuard(nc, s.cfg.MaxMessage+packetOverhead), in: newInbox(s.cfg.MaxInflight)}
	c.client = paho.NewClient(paho.ClientConfig{
		ClientID: s.cfg.ClientID, Conn: c.guard, PacketTimeout: brokerTimeout,
		EnableManualAcknowledgment: true, SendAcksInterval: ackEvery,
		OnPublishReceived: []func(paho.PublishReceived) (bool, error){
			func(p paho.PublishReceived) (bool, error) { c.in.put(p.Packet, c.guard.closed); return true, nil },
		},
	})
	ack, err := c.client.Connect(ctx, s.connectPacket())
	if err != nil {
		_ = c.guard.Close()
		return fmt.Errorf("mqtt: the broker at %s refuses the connection: %w", addr, err)
	}
	close(c.guard.ready)
	c.check = time.NewTicker(lossCheckInterval)
	s.conn = c
	if !ack.SessionPresent && s.hadSession {
		s.cfg.Log.Warn("the broker has lost this node's session: messages published while it was " +
			"disconnected may be lost")
	}
	s.hadSession, s.resumed = true, ack.SessionPresent
	err = s.subscribe(ctx, c)
	// The broker sends its backlog before it confirms the subscription.
	if s.resumed && c.guard.frames.messages.Load() >= brokerQueue {
		s.resumed = false
		s.cfg.Log.Warn("the broker's backlog reached Mosquitto's default limit, so it may have dropped messages: " +
			"see docs/integrators/README.md#transports")
	}
	return err
}

// Resumed reports whether the broker delivers the messages that were published before the last Connect: the session was
// resumed, its queue was not full, and no sender is known to use QoS 0. Only the goroutine that calls Connect may call
// it.
func (s *Source) Resumed() bool { return s.resumed && !s.unqueued.expected() }

func (s *Source) connectPacket() *paho.Connect {
	expiry := uint32(s.cfg.SessionExpiry / time.Second)
	inflight := uint16(s.cfg.MaxInflight)
	return &paho.Connect{
		ClientID: s.cfg.ClientID, KeepAlive: uint16(s.cfg.KeepAlive / time.Second), CleanStart: false,
		Username: s.cfg.User, UsernameFlag: s.cfg.User != "", Password: []byte(s.cfg.Password),
		PasswordFlag: s.cfg.Password != "",
		Properties:   &paho.ConnectProperties{SessionExpiryInterval: &expiry, ReceiveMaximum: &inflight},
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

// Read returns the next message, or a sensorio.Loss if messages were dropped.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	c := s.conn
	if c == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	for {
		select {
		case p := <-c.in.waiting:
			if raw, ack, ok := s.take(c, p); ok {
				return raw, ack, nil
			}
		case <-c.check.C:
			if l, ack := c.in.takeLoss(); l.Count > 0 {
				return l.Raw(), ack, nil
			}
		case <-c.guard.closed:
			return s.drain(c)
		case <-ctx.Done():
			return sensorio.Raw{}, nil, ctx.Err()
		}
	}
}

// drain is Read for a closed connection. It returns what the broker will not send again: messages of QoS 0, and losses.
func (s *Source) drain(c *conn) (sensorio.Raw, sensorio.Ack, error) {
	<-c.client.Done() // paho has handed over its last message
	for len(c.in.waiting) > 0 {
		if p := <-c.in.waiting; p.QoS == 0 {
			if raw, _, ok := s.take(c, p); ok {
				return raw, nil, nil
			}
		}
	}
	if l, _ := c.in.takeLoss(); l.Count > 0 {
		return l.Raw(), nil, nil
	}
	return sensorio.Raw{}, nil, sensorio.ErrNotConnected
}

// take converts a message from the inbox. It reports false if the message was too long, and counts it as lost.
func (s *Source) take(c *conn, p *paho.Publish) (_ sensorio.Raw, ack sensorio.Ack, ok bool) {
	c.in.bytes.Add(-size(p))
	if p.QoS > 0 {
		ack = c.ack(p)
	} else if err := s.unqueued.note(); err != nil {
		s.cfg.Log.Warn("after a restart, lost messages of QoS 0 may go unrecorded", slog.Any("error", err))
	}
	if p.Topic == tooLong || len(p.Payload) > s.cfg.MaxMessage {
		c.in.noteLong(ack)
		return sensorio.Raw{}, nil, false
	}
	return s.raw(p), ack, true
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
