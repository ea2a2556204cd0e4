package bench

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/rawlog"
	"truceline/sensorio/seal"
	"truceline/treaty"
)

// soakNode is one nation's pipeline in a soak test: its sensors, intake and sealer.
//
//	messages → feed → intake: raw log, decoder → taken → sealer → batches on disk → read back
type soakNode struct {
	cfg     SoakConfig
	dir     string
	nation  treaty.Nation
	window  time.Duration
	sensors int
	total   int // detections over all hours
	sealed  *atomic.Int64

	feed   chan sensorio.Raw
	taken  chan []treaty.Detection
	raw    *rawlog.Log
	intake *sensorio.Intake
	stop   func() error
	sealer *seal.Sealer
	prev   treaty.Hash

	sent, again int
	out         *os.File // the current hour's batches, each with a length prefix
	digests     []treaty.Hash

	// Counts of the detections read back from disk. `seen` and `twice` cover the whole run; the other fields cover the
	// current hour.
	seen        bitSet
	twice       int
	kept, seals int
	bytes       int64
}

// soakBegin is the start of virtual time. It is far from the real time, so that any use of the real clock shows.
var soakBegin = treaty.TimeOf(time.Date(2031, 3, 1, 0, 0, 0, 0, time.UTC))

func newSoakNode(cfg SoakConfig, net *treaty.Network, i int, dir string) (*soakNode, error) {
	share := func(n int) int { return n*(i+1)/cfg.Nations - n*i/cfg.Nations }
	policy := net.Accord.Policy
	l := &soakNode{
		cfg: cfg, dir: dir, nation: net.Accord.Members[i].Nation, window: policy.Window(),
		sensors: share(cfg.Sensors), total: share(cfg.Detections), feed: make(chan sensorio.Raw),
		taken: make(chan []treaty.Detection),
	}
	var err error
	l.sealer, err = seal.New(seal.Config{
		Accord: net.Digest, Nation: l.nation, Policy: policy, Last: treaty.WindowOf(soakBegin, l.window) - 1,
	})
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	return l, l.open()
}

// open starts the nation's intake on its raw log, as a node does.
func (l *soakNode) open() (err error) {
	if l.raw, err = rawlog.Open(rawlog.Config{FS: vfs.Default, Dir: filepath.Join(l.dir, "raw"), Log: l.cfg.Log}); err != nil {
		return err
	}
	l.intake, err = sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: l.raw, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(), Log: l.cfg.Log,
		Sources: []sensorio.SourceConfig{{ID: "line", Source: soakSource(l.feed), Decoder: sensorio.NDJSON{}}},
		Hand: func(ctx context.Context, ds []treaty.Detection) error {
			select {
			case l.taken <- ds:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		},
	})
	if err != nil {
		return errors.Join(err, l.raw.Close())
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- l.intake.Run(ctx) }()
	l.stop = func() error { cancel(); return errors.Join(<-ended, l.raw.Close()) }
	return nil
}

func (l *soakNode) close() error {
	if l.stop == nil {
		return nil
	}
	stop := l.stop
	l.stop = nil
	return stop()
}

// soakSource is an in-memory sensorio.Source that carries the messages of all of a nation's sensors.
type soakSource chan sensorio.Raw

func (s soakSource) Connect(context.Context) error { return nil }
func (s soakSource) Close() error                  { return nil }

func (s soakSource) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	select {
	case r := <-s:
		return r, nil, nil
	case <-ctx.Done():
		return sensorio.Raw{}, nil, ctx.Err()
	}
}

// hour runs virtual hour h. If `restart` is true, the sensor intake restarts before the first window with detections is
// sealed.
func (l *soakNode) hour(ctx context.Context, h int, restart bool) (err error) {
	l.digests, l.kept, l.seals, l.bytes = nil, 0, 0, 0
	path := filepath.Join(l.dir, "batches")
	if l.out, err = os.Create(path); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.out.Close()) }()
	windows := int(time.Hour / l.window)
	for w := range windows {
		begin := soakBegin.Add(time.Duration(h)*time.Hour + time.Duration(w)*l.window)
		raws, fresh, err := l.messages(h, w, windows, begin)
		if err != nil {
			return err
		}
		if fresh > 0 {
			ds, err := l.take(ctx, raws, fresh)
			if err == nil && restart {
				restart = false
				if err = errors.Join(l.close(), l.open()); err == nil {
					ds, err = l.take(ctx, nil, fresh) // the intake redelivers the unsealed detections
				}
			}
			if err != nil {
				return fmt.Errorf("%s: %w", l.nation, err)
			}
			l.sealer.Add(begin, ds...)
		}
		if err := l.seal(begin.Add(l.window)); err != nil {
			return fmt.Errorf("%s: %w", l.nation, err)
		}
	}
	return l.readBack(path)
}

// intakeTimeout is the real time after which a sent detection counts as lost. It is long, because a busy machine may
// stall.
const intakeTimeout = 5 * time.Minute

// take sends the raw messages to the sensor intake, and waits until the intake has delivered `fresh` detections.
func (l *soakNode) take(ctx context.Context, raws []sensorio.Raw, fresh int) (ds []treaty.Detection, err error) {
	late := time.NewTimer(intakeTimeout)
	defer late.Stop()
	for len(raws) > 0 || len(ds) < fresh {
		var feed chan<- sensorio.Raw
		var next sensorio.Raw
		if len(raws) > 0 {
			feed, next = l.feed, raws[0]
		}
		select {
		case feed <- next:
			raws = raws[1:]
		case some := <-l.taken:
			ds = append(ds, some...)
		case <-late.C:
			return nil, fmt.Errorf("intake: of %d detections, %d were not delivered within %s: %+v", fresh, fresh-len(ds),
				intakeTimeout, l.intake.Stats())
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return ds, nil
}

// messages returns the sensors' messages for window w of hour h, and the number of distinct detections among them.
// Sounds are reported in the first fifth of the hour, and sensor statuses at its middle. Every hundredth message is
// sent twice.
func (l *soakNode) messages(h, w, windows int, begin treaty.Time) (raws []sensorio.Raw, fresh int, err error) {
	of := func(n, i, parts int) int { return n*(i+1)/parts - n*i/parts }
	statuses, heard := 0, 0
	const poll = 4 // number of windows over which the statuses are spread
	if k := w - windows/2; k >= 0 && k < poll {
		statuses = of(l.sensors, k, poll)
	}
	if w < windows/5 {
		heard = of(of(l.total, h, l.cfg.Hours)-l.sensors, w, windows/5)
	}
	fresh = statuses + heard
	for i := range fresh {
		n := l.sent
		l.sent++
		at := begin.Add(l.window * time.Duration(i) / time.Duration(fresh))
		d := treaty.Detection{
			Sensor: l.sensor(n), NativeID: strconv.Itoa(n), Modality: treaty.ModalityAcoustic,
			Mode: treaty.ModeExercise,
			Time: treaty.TimeQuantity{Value: at, SigmaNs: 1e6}, TimeSource: treaty.TimeGNSS, Trust: treaty.TrustChannel,
			Pose: treaty.Pose{
				Position: treaty.Position{LatE7: 48e7 + int64(n%l.sensors)*1000, LonE7: 38e7},
				SigmaMm:  2000,
			},
			Class: treaty.ClassUndetermined, Confidence: 800_000,
		}
		if i < statuses {
			d.Status = &treaty.SensorStatus{System: "OK", RangeM: 15_000, ClockNs: 1000}
		} else {
			d.Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast, SNRmB: 1800, AmplitudeMB: 9000}
		}
		text, err := ndjson.Encode(&d)
		if err != nil {
			return nil, 0, err
		}
		r := sensorio.Raw{Recv: at, Peer: "line", MediaType: sensorio.MediaNDJSON, Bytes: text}
		if raws = append(raws, r); n%100 == 0 {
			raws = append(raws, r)
			l.again++
		}
	}
	return raws, fresh, nil
}

func (l *soakNode) sensor(n int) treaty.SensorID {
	return treaty.SensorID("acoustic:" + strconv.Itoa(n%l.sensors))
}

// seal closes the windows that are due. As in node/judging/ownwindows.go, each batch is synced to disk before the
// intake releases its detections.
func (l *soakNode) seal(now treaty.Time) error {
	for l.sealer.Due(now) {
		var salt treaty.Hash
		_, _ = rand.Read(salt[:]) // never fails
		c, ok := l.sealer.Close(now, l.prev, salt)
		if !ok {
			return nil
		}
		l.seals++
		l.prev = treaty.HashOf(treaty.Encode(&c.Seal))
		if c.Seal.Count == 0 {
			continue
		}
		b := treaty.Encode(&c.Batch)
		if _, err := l.out.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...)); err != nil {
			return err
		}
		if err := l.out.Sync(); err != nil {
			return err
		}
		l.digests = append(l.digests, c.Seal.Digest)
		if err := l.intake.Sealed(c.Batch.Detections); err != nil {
			return err
		}
		l.sealed.Add(int64(c.Seal.Count))
	}
	return nil
}

// readBack reads the hour's batches from disk, verifies them against their seals' digests, and counts their detections.
func (l *soakNode) readBack(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	r := bufio.NewReaderSize(f, 1<<20)
	for i := 0; ; i++ {
		var head [4]byte
		if _, err := io.ReadFull(r, head[:]); errors.Is(err, io.EOF) {
			if i != len(l.digests) {
				return fmt.Errorf("%s: %d seals, and the disk has %d batches", l.nation, len(l.digests), i)
			}
			return nil
		} else if err != nil {
			return err
		}
		n := binary.BigEndian.Uint32(head[:])
		if n > treaty.MaxBatch || i >= len(l.digests) {
			return fmt.Errorf("%s: batch %d of %d bytes was not written by this program", l.nation, i, n)
		}
		raw := make([]byte, n)
		if _, err := io.ReadFull(r, raw); err != nil {
			return err
		}
		var b treaty.Batch
		if err := treaty.Decode(raw, treaty.MaxBatch, &b); err != nil {
			return err
		}
		if b.Digest() != l.digests[i] {
			return fmt.Errorf("%s: batch %d on the disk does not match its seal's digest", l.nation, i)
		}
		l.bytes += int64(len(head)) + int64(n)
		for k := range b.Detections {
			l.note(&b.Detections[k])
		}
	}
}

// note counts one sealed detection.
func (l *soakNode) note(d *treaty.Detection) {
	l.kept++
	n, err := strconv.Atoi(strings.TrimSpace(d.NativeID))
	if err != nil || n < 0 || n >= l.sent || d.Sensor != l.sensor(n) || !l.seen.add(n) {
		l.twice++ // a duplicate, or a detection that was never sent
	}
}
