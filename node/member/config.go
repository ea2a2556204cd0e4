package member

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/libp2p/go-libp2p"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/ledger"
	"truceline/consensus/raftnet"
	"truceline/node/judging"
	"truceline/treaty"
)

// Keys holds one nation's private keys. Each key has a single role.
type Keys struct {
	// Treaty signs records and finality votes. Cosign signs checkpoints. Both may be hardware keys.
	Treaty, Cosign crypto.Signer
	// Node is the libp2p identity.
	Node ed25519.PrivateKey
	// NodeSigner replaces Node if that key is held outside this process.
	NodeSigner crypto.Signer
	// PostQuantum is the ML-DSA-44 cosign key (filippo.io/mldsa). It is optional.
	PostQuantum crypto.Signer
}

// Identity returns the signer of the libp2p identity.
func (k Keys) Identity() crypto.Signer {
	if k.NodeSigner != nil {
		return k.NodeSigner
	}
	return k.Node
}

// Clock is the clock of the sensors' timestamps. A demo or a simulation may run it faster than real time.
type Clock interface {
	Now() treaty.Time
	// Until returns the real time that remains until the clock shows t.
	Until(t treaty.Time) time.Duration
}

// systemClock is the Clock of the operating system.
type systemClock struct{}

func (systemClock) Now() treaty.Time                    { return treaty.TimeOf(time.Now()) }
func (r systemClock) Until(t treaty.Time) time.Duration { return max(0, t.Sub(r.Now())) }

// Settings are the part of a Config that the node passes on from its own caller. A field is required unless its comment
// gives a default or makes it optional.
type Settings struct {
	// Dir is the data folder, with store/ (Pebble) and the node's raw/ (the sensors' messages). Only one process may
	// use it at a time.
	Dir string
	// FS defaults to the real file system. Tests pass one that simulates power cuts.
	FS     vfs.FS
	Net    *treaty.Network
	Nation treaty.Nation
	Keys   Keys
	// Listen holds this node's libp2p multiaddresses, and Peers those of the other nations.
	Listen []string
	Peers  map[treaty.Nation][]string
	// HostOptions are optional settings of the libp2p host. Tests use them to simulate the network.
	HostOptions []libp2p.Option
	// HandedOver is nil unless the governments have replaced this accord because its network has stopped.
	HandedOver *judging.HandedOver
	// Timing holds Raft's timeouts. It defaults to raftnet.DefaultTiming.
	Timing raftnet.Timing
	// RoundTimeout is the timeout of the first round of voting on each checkpoint. The default is 2 s.
	RoundTimeout time.Duration
	// Inclusion is how long a record may wait before this node objects to checkpoints that omit it. The default is ten
	// RoundTimeouts, and at least 20 s. It grows with RoundTimeout because no leader can be faster than the rounds of
	// finality, so replacing the leader sooner would only add delay.
	Inclusion time.Duration
	// Complain and Progress are the timeouts after which this node requests another Raft leader. Complain is how long a
	// record may wait to be ordered, and defaults to half of Inclusion. Progress is how long a record may wait to
	// become FINAL, and defaults to three times Complain.
	Complain, Progress time.Duration
	// Tenure is the time after which leadership rotates. The default is 10 min.
	Tenure time.Duration
	// TenureEntries is the number of Raft entries after which leadership rotates early. The default is 100,000.
	TenureEntries uint64
	// MaxTentative bounds the ledger entries that wait for a certificate. The leader stops proposing at half of it. The
	// default is 1,048,576.
	MaxTentative uint64
	// CatchUp is how long to wait for Raft before fetching certified entries from a peer. The default is 3 s.
	CatchUp time.Duration
	// Stagger is the delay between the nations' turns to propose the same incident. The default is 250 ms.
	Stagger time.Duration
	// KeepEntries is the number of Raft entries retained below the certified index, for lagging followers. A follower
	// that is further behind receives the certificate as a snapshot, and fetches the ledger from any peer. The default
	// is 10,000.
	KeepEntries uint64
	// Review queues assessments for the duty officer instead of attesting automatically.
	Review bool
	// Shared, if set, lets the members in one process share the results of their computations.
	Shared *judging.SharedWork
	// CacheBytes and MemTableBytes size Pebble's block cache and memtable. The defaults are 8 MiB and 4 MiB.
	CacheBytes, MemTableBytes int64
	// FromBackup declares that Dir was restored from a backup in a way that the node cannot detect. VoteAnyway ends
	// backup mode at once: the operator vouches that the disk holds everything that the nation has signed. Both apply
	// to one start.
	FromBackup, VoteAnyway bool
	// Instance identifies this start of the node to its peers, and defaults to a new random value. A process that
	// reopens a Member passes the same value again. Otherwise it could not sign until the peers consider the previous
	// instance stopped.
	Instance Instance
	// Registry receives the node's metrics. It defaults to a new registry.
	Registry *prometheus.Registry
	Log      *slog.Logger
}

// Config configures a Member: its settings, and its connections to the rest of the node.
type Config struct {
	Settings

	// ClosedBeside calls [Member.ClosedUntil] on the adjacent Member. During a change of accord, that is this nation's
	// Member in the other accord's network, which shares the sensors. ClosedBeside is nil if there is no such Member.
	ClosedBeside func() treaty.Time
	// Adjacent calls [Member.ExchangeWithAdjacent] on this nation's Member under the given accord, which is the
	// predecessor or a successor. It may be nil.
	Adjacent func(accord treaty.Hash, change treaty.Time) *judging.AdjacentAccord
	// Earlier, if set, lets peers copy the ledgers of earlier accords.
	Earlier EarlierFunc
	// Clock is the sensor clock. It defaults to the system clock; a demo passes a faster one.
	Clock Clock
	// Archive holds the ledger's old seals. It may be nil.
	Archive *ledger.Archive
	// Signed, unless nil, receives each record that Submit or the judging has signed, with the submitter's context.
	Signed func(context.Context, *treaty.Record)
	// Revoked reports whether the officer who decided at the given time has been revoked since. It may be nil.
	Revoked func(officer string, decided treaty.Time) bool
	// Sealed is called with the detections passed to [Member.Take] once they are sealed, after which they need no
	// replay after a crash. Cosigned is called for each cosigned checkpoint. Both may be nil.
	Sealed   func([]treaty.Detection) error
	Cosigned func(size uint64)
	// Published is called for each cosigned checkpoint of the public log, and must not block. It may be nil.
	Published func(size uint64)
	// FlushPatience is how long memtable flushes may keep failing before the node stops. The default is 10 s. Pebble
	// itself retries for ever, and silently blocks all writes once its memtables are full.
	FlushPatience time.Duration
	// Tamper, if set, makes the node hostile. Only an exercise accord allows it.
	Tamper Tamper
}

// WithDefaults returns c with the defaults of its unset fields.
func (c Config) WithDefaults() Config {
	set := func(d *time.Duration, v time.Duration) {
		if *d == 0 {
			*d = v
		}
	}
	set(&c.RoundTimeout, 2*time.Second)
	set(&c.Inclusion, max(20*time.Second, 10*c.RoundTimeout))
	set(&c.Complain, c.Inclusion/2)
	set(&c.Progress, 3*c.Complain)
	set(&c.Tenure, 10*time.Minute)
	set(&c.CatchUp, 3*time.Second)
	set(&c.Stagger, 250*time.Millisecond)
	set(&c.FlushPatience, 10*time.Second)
	if c.TenureEntries == 0 {
		c.TenureEntries = 100_000
	}
	if c.KeepEntries == 0 {
		c.KeepEntries = 10_000
	}
	if c.FS == nil {
		c.FS = vfs.Default
	}
	if c.Clock == nil {
		c.Clock = systemClock{}
	}
	if c.Timing == (raftnet.Timing{}) {
		c.Timing = raftnet.DefaultTiming()
	}
	if c.CacheBytes == 0 {
		c.CacheBytes = 8 << 20
	}
	if c.MemTableBytes == 0 {
		c.MemTableBytes = 4 << 20
	}
	if c.Sealed == nil {
		c.Sealed = func([]treaty.Detection) error { return nil }
	}
	if c.Published == nil {
		c.Published = func(uint64) {}
	}
	if c.Cosigned == nil {
		c.Cosigned = func(uint64) {}
	}
	if c.Registry == nil {
		c.Registry = prometheus.NewRegistry()
	}
	return c
}

// minTenureEntries is the minimum of Config.TenureEntries. A busy network orders that many entries in a few seconds.
const minTenureEntries = 100

// Validate returns an error that lists every invalid field.
func (c Config) Validate() error {
	var errs []error
	need := func(ok bool, format string, args ...any) {
		if !ok {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	need(c.Dir != "", "no data folder: set Dir")
	need(c.Net != nil, "no accord: load the founding document first")
	need(c.Log != nil, "no logger")
	need(c.Keys.Treaty != nil && c.Keys.Cosign != nil &&
		(len(c.Keys.Node) == ed25519.PrivateKeySize || c.Keys.NodeSigner != nil),
		"a key is missing: treaty, cosign and node are all needed")
	if c.Net != nil {
		errs = append(errs, c.Net.Accord.CheckRules())
		m, ok := c.Net.Member(c.Nation)
		need(ok, "%q is not in the accord's roster", c.Nation)
		if ok && c.Keys.Cosign != nil {
			pub, isEd := c.Keys.Cosign.Public().(ed25519.PublicKey)
			need(isEd && m.Cosign.Equal(pub), "the cosign key is not the one the accord lists for %s", c.Nation)
		}
	}
	need(c.Tamper == nil || c.Net != nil && c.Net.Accord.Exercise,
		"a node may be made hostile in an exercise only: remove Tamper")
	need(c.TenureEntries == 0 || c.TenureEntries >= minTenureEntries,
		"TenureEntries is %d: at least %d, or Raft does nothing but change leaders", c.TenureEntries,
		minTenureEntries)
	need(len(c.Listen) > 0, "no libp2p address to listen on")
	return errors.Join(errs...)
}
