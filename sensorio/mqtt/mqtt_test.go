package mqtt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/eclipse/paho.golang/paho"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/internal/fullset"
	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/rawlog"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

const topic = "sensors/ac-east/detection"

func detection(i int) treaty.Detection {
	return treaty.Detection{
		Sensor: "acoustic:1", NativeID: fmt.Sprint(i), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest,
		Time: treaty.TimeQuantity{Value: treaty.Time(1e17 + i), SigmaNs: 1000}, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 1000},
		Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustManual,
		Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
	}
}

func line(t testing.TB, i int) []byte {
	t.Helper()
	d := detection(i)
	b, err := ndjson.Encode(&d)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func source(t *testing.T, b *broker, change func(*Config)) *Source {
	t.Helper()
	cfg := Config{
		URL: b.url(), Plaintext: true, ClientID: "node-1", Filters: []string{"sensors/#"},
		MediaType: sensorio.MediaNDJSON,
	}
	if change != nil {
		change(&cfg)
	}
	s, err := NewSource(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func connect(t *testing.T, s *Source) {
	t.Helper()
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func publish(t *testing.T, c *paho.Client, m *paho.Publish) {
	t.Helper()
	m.QoS = 1
	if _, err := c.Publish(t.Context(), m); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, s sensorio.Source) (sensorio.Raw, sensorio.Ack) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	r, ack, err := s.Read(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return r, ack
}

// taken counts how often an intake hands over each detection.
type taken struct {
	mu    sync.Mutex
	times map[string]int
	want  int
	all   chan struct{}
}

func take(want int) *taken {
	return &taken{times: map[string]int{}, want: want, all: make(chan struct{})}
}

func (k *taken) hand(_ context.Context, ds []treaty.Detection) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, d := range ds {
		if k.times[d.NativeID]++; k.times[d.NativeID] == 1 && len(k.times) == k.want {
			close(k.all)
		}
	}
	return nil
}

// check waits for all expected detections, and fails if one came twice.
func (k *taken) check(t *testing.T) {
	t.Helper()
	select {
	case <-k.all:
	case <-time.After(30 * time.Second):
		k.mu.Lock()
		defer k.mu.Unlock()
		t.Fatalf("%d detections came, want %d", len(k.times), k.want)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	for id, n := range k.times {
		if n != 1 {
			t.Errorf("detection %s came %d times", id, n)
		}
	}
}

// running starts an intake on the raw log in fs; stop ends it.
func running(t *testing.T, fs vfs.FS, src sensorio.Source, k *taken) (stop func()) {
	t.Helper()
	log, err := rawlog.Open(rawlog.Config{
		FS: fs, Dir: "raw", SegmentBytes: 1 << 20, MaxBytes: 1 << 26,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	dec, err := NewDecoder(DecoderConfig{
		Payload: sensorio.NDJSON{}, Bindings: []Binding{{
			Filter:  "sensors/ac-east/#",
			Sensors: []treaty.SensorID{"acoustic:1"},
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	in, err := sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: log, Clock: sensorio.RealClock(), Hand: k.hand, Registerer: prometheus.NewRegistry(),
		Log:     slog.New(slog.DiscardHandler),
		Sources: []sensorio.SourceConfig{{ID: "mqtt", Source: src, Decoder: dec}},
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- in.Run(ctx) }()
	var once sync.Once
	stop = func() {
		once.Do(func() {
			cancel()
			if err := <-done; err != nil {
				t.Error(err)
			}
			_ = log.Close()
		})
	}
	t.Cleanup(stop)
	return stop
}

// Would catch a detection that is lost or counted twice when the broker is killed with -9 under load and comes back.
func TestBrokerKilled(t *testing.T) {
	fullset.InCI(t)
	b := startBroker(t, "")
	const n, behind = 400, 64
	k := take(n)
	src := source(t, b, nil)
	connect(t, src) // the session exists before anything is published
	running(t, vfs.NewMem(), src, k)
	pub := publisher(t, b.addr, "sensor", nil)
	ctx := alive(t, pub)
	kills := []int{n / 3, 2 * n / 3}
	for i := 0; i < n; i++ {
		if len(kills) > 0 && i == kills[0] {
			kills = kills[1:]
			// Kill the broker under load. The sensor notices at its next message.
			go b.cmd.Process.Kill()
		}
		if _, err := pub.Publish(ctx, &paho.Publish{QoS: 1, Topic: topic, Payload: line(t, i)}); err == nil {
			continue
		}
		b.kill()
		b.start(t)
		pub = publisher(t, b.addr, "sensor", nil)
		ctx = alive(t, pub)
		// mosquitto may have acknowledged its last messages without storing them, so resend them (see the package
		// comment).
		i = max(i-behind, 0) - 1
	}
	k.check(t)
}

// Would catch a message that is acknowledged before it is synced. After a power cut neither the broker nor the node
// would have it.
func TestPowerCut(t *testing.T) {
	fullset.InCI(t)
	b := startBroker(t, "")
	const n = 600
	mem := vfs.NewCrashableMem()
	src := &fused{Source: source(t, b, func(c *Config) { c.MaxInflight = 50 })}
	before := take(n / 3)
	connect(t, src.Source) // the session exists before anything is published
	stop := running(t, mem, src, before)
	pub := publisher(t, b.addr, "sensor", nil)
	var disk *vfs.MemFS
	for i := range n {
		publish(t, pub, &paho.Publish{Topic: topic, Payload: line(t, i)})
		switch i {
		case n / 2:
			<-before.all // some are synced, decoded and acknowledged
			src.stall()
		case n/2 + 100: // by now the maximum number of messages is received but not synced
			disk = src.cut(mem)
		}
	}
	stop()
	before.mu.Lock()
	t.Logf("%d of %d were decoded when the power failed", len(before.times), n)
	before.mu.Unlock()
	after := take(n)
	running(t, disk, source(t, b, func(c *Config) { c.MaxInflight = 50 }), after)
	after.check(t)
}

// fused is a source whose node loses its power: from then on no acknowledgement leaves it.
type fused struct {
	*Source
	mu   sync.Mutex
	dead bool
}

func (f *fused) Connect(ctx context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.dead {
		return sensorio.ErrEnd
	}
	return f.Source.Connect(ctx)
}

func (f *fused) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	r, ack, err := f.Source.Read(ctx)
	return r, func(ctx context.Context, err error) error {
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.dead {
			return errors.New("no power")
		}
		return ack(ctx, err)
	}, err
}

// stall blocks all acknowledgements, so that unsynced messages pile up. The caller must call cut next.
func (f *fused) stall() { f.mu.Lock() }

// cut simulates the power cut, and returns the surviving contents of the disk.
func (f *fused) cut(mem *vfs.MemFS) *vfs.MemFS {
	defer f.mu.Unlock()
	f.dead = true
	_ = f.conn.guard.Close()
	return mem.CrashClone(vfs.CrashCloneCfg{})
}

// Would catch a consumer that reads without bound while the raw log is slow, and one that is stuck afterwards.
func TestSlowConsumer(t *testing.T) {
	b := startBroker(t, "")
	const n, inflight = 300, 7
	s := source(t, b, func(c *Config) { c.MaxInflight = inflight })
	connect(t, s)
	pub := publisher(t, b.addr, "sensor", nil)
	for i := range n {
		publish(t, pub, &paho.Publish{Topic: topic, Payload: line(t, i)})
	}
	var acks []sensorio.Ack
	for range inflight {
		_, ack := read(t, s)
		acks = append(acks, ack)
	}
	short, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if r, _, err := s.Read(short); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("an eighth message came while %d are not acknowledged: %s", inflight, r.Bytes)
	}
	for i := range n {
		if err := acks[i](t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		if len(acks) < n {
			_, ack := read(t, s)
			acks = append(acks, ack)
		}
	}
}

// A broker redelivers unacknowledged messages right after its CONNACK. Would catch such a message reaching paho before
// it is ready, so that it can never be acknowledged.
func TestNothingBeforeReady(t *testing.T) {
	broker, nc := net.Pipe()
	defer broker.Close()
	g := newGuard(nc, 100)
	go func() { _, _ = broker.Write([]byte{0x20, 3, 0, 0, 0, 0x30, 3, 0, 1, 'a'}) }() // CONNACK, PUBLISH
	if _, err := io.ReadFull(g, make([]byte, 5)); err != nil {
		t.Fatal(err)
	}
	var ready atomic.Bool
	time.AfterFunc(20*time.Millisecond, func() { ready.Store(true); close(g.ready) })
	if _, err := io.ReadFull(g, make([]byte, 5)); err != nil || !ready.Load() {
		t.Errorf("read before the library was ready: %v", err)
	}
	_ = g.Close()
	if _, err := g.Read(make([]byte, 1)); err == nil {
		t.Error("reads from a closed connection")
	}
}

// Would catch a refused message that is acknowledged after all: it must come again.
func TestRefusedComesAgain(t *testing.T) {
	b := startBroker(t, "")
	s := source(t, b, nil)
	connect(t, s)
	if s.Resumed() {
		t.Error("a first session is taken for one that goes on")
	}
	pub := publisher(t, b.addr, "sensor", nil)
	publish(t, pub, &paho.Publish{Topic: topic, Payload: []byte("one")})
	_, ack := read(t, s)
	if err := ack(t.Context(), errors.New("the disk is full")); err != nil {
		t.Fatal(err)
	}
	if _, _, err := s.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) {
		t.Fatalf("after a refusal: %v", err)
	}
	connect(t, s)
	r, again := read(t, s)
	if string(r.Bytes) != "one" {
		t.Fatalf("%q came, want what was refused", r.Bytes)
	}
	if err := ack(t.Context(), nil); err == nil {
		t.Error("an acknowledgement of the connection before was taken")
	}
	if err := again(t.Context(), nil); err != nil || !s.Resumed() {
		t.Errorf("%v, resumed: %v", err, s.Resumed())
	}
}

// Would catch a shared subscription that gives a message to both clients, or to none.
func TestShared(t *testing.T) {
	b := startBroker(t, "")
	got := make(chan string)
	var clients [2]int
	ctx, cancel := context.WithCancel(t.Context())
	var readers sync.WaitGroup
	defer readers.Wait()
	defer cancel()
	for i := range clients {
		s := source(t, b, func(c *Config) { c.ClientID, c.Share = fmt.Sprint("node-", i), "intake" })
		connect(t, s)
		readers.Go(func() {
			for {
				r, ack, err := s.Read(ctx)
				if err != nil || ack(ctx, nil) != nil {
					return
				}
				select {
				case got <- fmt.Sprint(i, " ", string(r.Bytes)):
				case <-ctx.Done():
					return
				}
			}
		})
	}
	pub := publisher(t, b.addr, "sensor", nil)
	const n = 200
	go func() {
		for i := range n {
			_, _ = pub.Publish(t.Context(), &paho.Publish{QoS: 1, Topic: topic, Payload: []byte(fmt.Sprint(i))})
		}
	}()
	seen := map[string]bool{}
	for range n {
		var who int
		var what string
		if _, err := fmt.Sscan(<-got, &who, &what); err != nil || seen[what] {
			t.Fatalf("message %q came twice (%v)", what, err)
		}
		seen[what] = true
		clients[who]++
	}
	if clients[0] == 0 || clients[1] == 0 {
		t.Errorf("one client got all: %v", clients)
	}
}

// Would catch a broker without our CA's name, or a client without a certificate, that is let in; and a sensor's user
// that publishes as another.
func TestTLS(t *testing.T) {
	ca, dir := newAuthority(t), t.TempDir()
	caFile, _ := ca.files(t, dir, "ca")
	cert, key := ca.files(t, dir, "broker")
	acl := dir + "/acl"
	writeFile(t, acl, "user node\ntopic read sensors/#\npattern write sensors/%u/#\n")
	b := startBroker(t, fmt.Sprintf("cafile %s\ncertfile %s\nkeyfile %s\nrequire_certificate true\nuse_identity_as_username true\nacl_file %s",
		caFile, cert, key, acl))
	client := func(ca, cert, key string) *Source {
		conf, err := tlsfiles.Client(tlsfiles.Files{CA: ca, Cert: cert, Key: key})
		if err != nil {
			t.Fatal(err)
		}
		return source(t, b, func(c *Config) { c.URL, c.TLS = "mqtts://"+b.addr, conf.Clone })
	}
	if err := client(caFile, "", "").Connect(t.Context()); err == nil {
		t.Error("a client without a certificate was let in")
	}
	nodeCert, nodeKey := ca.files(t, dir, "node")
	other := newAuthority(t)
	otherFile, _ := other.files(t, t.TempDir(), "ca")
	if err := client(otherFile, nodeCert, nodeKey).Connect(t.Context()); err == nil {
		t.Error("a broker with a certificate of somebody else was believed")
	}
	s := client(caFile, nodeCert, nodeKey)
	connect(t, s)
	eastCert, eastKey := ca.files(t, dir, "ac-east")
	conf, err := tlsfiles.Client(tlsfiles.Files{CA: caFile, Cert: eastCert, Key: eastKey})
	if err != nil {
		t.Fatal(err)
	}
	conf.ServerName = "127.0.0.1"
	forger := publisher(t, b.addr, "forger", conf)
	if _, err := forger.Publish(t.Context(), &paho.Publish{QoS: 1, Topic: "sensors/ac-west/detection", Payload: []byte("forged")}); err == nil {
		t.Error("the broker lets ac-east publish as ac-west: the access list of the package comment does not bind users")
	}
	// mosquitto 2.0.11 disconnects a client after refusing its message, so use a new one.
	publish(t, publisher(t, b.addr, "east", conf), &paho.Publish{Topic: topic, Payload: []byte("east")})
	if r, _ := read(t, s); string(r.Bytes) != "east" {
		t.Errorf("%q came", r.Bytes)
	}
}

// Would catch metadata that is missing from the raw log: the retain flag, the content type and the expiry. Would also
// catch a last will that is not received.
func TestWillRetainedExpiry(t *testing.T) {
	b := startBroker(t, "")
	pub := publisher(t, b.addr, "sensor", nil)
	life := uint32(600)
	publish(t, pub, &paho.Publish{Topic: topic, Payload: []byte("old"), Retain: true})
	s := source(t, b, nil)
	connect(t, s)
	r, ack := read(t, s)
	if o, err := ParseOrigin(r.Peer); err != nil || o != (Origin{Topic: topic, Retained: true}) || r.MediaType != sensorio.MediaNDJSON {
		t.Errorf("%v %v %s", o, err, r.MediaType)
	}
	_ = ack(t.Context(), nil)
	publish(t, pub, &paho.Publish{
		Topic: topic, Payload: []byte("<event/>"),
		Properties: &paho.PublishProperties{ContentType: "application/xml; charset=utf-8", MessageExpiry: &life},
	})
	r, ack = read(t, s)
	if o, err := ParseOrigin(r.Peer); err != nil || o.Expiry == 0 || o.Expiry > life || o.Retained || r.MediaType != "application/xml" {
		t.Errorf("%v %v %s", o, err, r.MediaType)
	}
	_ = ack(t.Context(), nil)

	dying, err := dialWithWill(b.addr, "sensors/ac-east/status", "offline")
	if err != nil {
		t.Fatal(err)
	}
	_ = dying.Close() // drop the connection without a DISCONNECT
	r, _ = read(t, s)
	dec, err := NewDecoder(DecoderConfig{Presence: []Presence{presence()}})
	if err != nil {
		t.Fatal(err)
	}
	r.Recv = treaty.TimeOf(time.Unix(1_800_000_000, 0))
	ds, err := dec.Decode(r)
	if err != nil || len(ds) != 1 || ds[0].Status == nil || ds[0].Status.System != "GOODBYE" {
		t.Errorf("the last will: %v %v", ds, err)
	}
}
