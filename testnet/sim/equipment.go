package sim

import (
	"context"
	"crypto"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node"
	"truceline/sensorio"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// equip connects a node to its nation's key agent, broker and second disk.
func (h *rehearsal) equip(cfg *node.Config, d *disk) {
	k := cfg.Nation
	locked := func() bool { return len(h.faultsAt(k, plot.LockedKeys)) > 0 }
	cfg.Keys.Treaty, cfg.Keys.Cosign = agentKey{cfg.Keys.Treaty, locked}, agentKey{cfg.Keys.Cosign, locked}
	source := sensorio.PushID
	if b := h.brokers[k]; b != nil {
		source = "broker"
		cfg.Sources = []sensorio.SourceConfig{{
			ID: source, Source: subscription{b, d}, Decoder: sensorio.NDJSON{}, Trust: treaty.TrustChannel,
			Live: &sensorio.Live{Resumed: func() bool { return true }},
		}}
	}
	cfg.Silence = map[string]time.Duration{source: 0}
	if len(h.plot.Reports[k]) > 0 {
		cfg.Silence[source] = h.plot.Silence
	}
	if slices.Contains(h.plot.KeepsCopy, k) {
		cfg.EvidenceCopy = secondDisk
		if err := d.mem.MkdirAll(secondDisk, 0o700); err != nil {
			h.t.Error(err)
		}
		syncDir(d.mem, "/")
	}
}

// secondDisk is the folder of the second copy. It shares its machine's power, but outlives the machine.
const secondDisk = "/second"

// moveSecondDisk attaches a lost machine's second disk, if it had one, to the replacement.
func moveSecondDisk(from, to *vfs.MemFS) error {
	_, err := vfs.Clone(from, to, secondDisk, secondDisk, vfs.CloneSync)
	syncDir(to, "/")
	return err
}

// agentKey is a key that signs only while its agent is unlocked.
type agentKey struct {
	crypto.Signer
	locked func() bool
}

func (k agentKey) Sign(rand io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	if k.locked() {
		return nil, errors.New("the key agent is locked")
	}
	return k.Signer.Sign(rand, message, opts)
}

// broker passes sensors' messages to whichever node of a machine subscribes to them.
type broker chan delivery

type delivery struct {
	lines  []byte
	stored chan bool
}

// post reports whether a node has acknowledged the message.
func (b broker) post(lines []byte) bool {
	d := delivery{slices.Clone(lines), make(chan bool, 1)}
	select {
	case b <- d:
		return <-d.stored
	case <-time.After(time.Millisecond):
		return false
	}
}

// subscription is a node's live connection to a broker. It implements sensorio.Source.
type subscription struct {
	broker broker
	disk   *disk
}

func (subscription) Connect(context.Context) error { return nil }
func (subscription) Close() error                  { return nil }

func (s subscription) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	select {
	case <-ctx.Done():
		return sensorio.Raw{}, nil, ctx.Err()
	case d := <-s.broker:
		return sensorio.Raw{MediaType: sensorio.MediaNDJSON, Bytes: d.lines}, func(_ context.Context, err error) error {
			d.stored <- err == nil && s.disk.hasPower()
			return nil
		}, nil
	}
}
