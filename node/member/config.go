package member

import (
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

// Keys are one nation's private keys: one key, one role.
type Keys struct {
	// Treaty signs records and finality votes, Cosign checkpoints; both may sit in hardware.
	Treaty, Cosign crypto.Signer
	// Node is the libp2p identity.
	Node ed25519.PrivateKey
	// NodeSigner is the libp2p identity instead of Node, where that key lies outside this program.
	NodeSigner crypto.Signer
}

// Clock is the sensor clock.
type Clock interface {
	Now() treaty.Time
	// Until is how long in real time it takes until the clock shows t.
	Until(t treaty.Time) time.Duration
}

// realTime is the machine's own.
type realTime struct{}

func (realTime) Now() treaty.Time                    { return treaty.TimeOf(time.Now()) }
func (r realTime) Until(t treaty.Time) time.Duration { return max(0, t.Sub(r.Now())) }

// Config is what a member needs. Fields without a word on defaults are required.
type Config struct {
	// Dir is the data folder, in which store/ is this member's (Pebble). One process at a time.
	Dir string
	// FS is the disk; nil is the machine's. Tests put one here that can be crashed.
	FS     vfs.FS
	Net    *treaty.Network
	Nation treaty.Nation
	Keys   Keys
	// Listen are libp2p multiaddresses to listen on; Peers where the other nations listen.
	Listen []string
	Peers  map[treaty.Nation][]string
	// HostOptions are added to the libp2p host; tests simulate the wire with them.
	HostOptions []libp2p.Option
	// ClosedBeside is Member.ClosedUntil of this nation's member of another network that sees the same sensors, around
	// a change of the accord; nil: there is none.
	ClosedBeside func() treaty.Time
	// Beside is Member.TellBeside of that other member, if it is for an accord; nil: there is none.
	Beside func(accord treaty.Hash, change treaty.Time) *judging.Beside
	// HandedOver is set where the governments have handed over to another accord's network; nil: they have not.
	HandedOver *judging.HandedOver
	// Earlier lets peers copy the ledgers of earlier accords; nil: this member serves none.
	Earlier EarlierFunc
	// Clock is the sensor clock; nil is real time. A demo runs it faster.
	Clock Clock
	// Timing is Raft's; zero is raftnet.DefaultTiming.
	Timing raftnet.Timing
	// RoundTimeout is how long finality's round 0 may take; 0 is 2 s.
	RoundTimeout time.Duration
	// Inclusion is how long a record may be left out before checkpoints without it are objected to; 0 is ten rounds,
	// and 20 s at least: where rounds are slow no leader can do better, and another would only cost all of them the
	// change.
	Inclusion time.Duration
	// Complain is how long a leader of the order may leave a record out before this node wants another; 0 is half of
	// Inclusion. Progress is how long finality may stand still under a leader; 0 is three times Complain.
	Complain, Progress time.Duration
	// Tenure is how long a leader leads; 0 is 10 min.
	Tenure time.Duration
	// TenureEntries is after how many entries of the order another leads before Tenure is over; 0 is 100,000.
	TenureEntries uint64
	// MaxTentative is how many entries of the ledger may wait for a certificate; a leader orders nothing more beyond
	// half of it. 0 is 1,048,576.
	MaxTentative uint64
	// CatchUp is how long to wait for Raft before certified entries are fetched from a peer; 0 is 3 s.
	CatchUp time.Duration
	// Stagger lies between the ranks of proposers of one incident; 0 is 250 ms.
	Stagger time.Duration
	// KeepEntries is how much of the order's log below the certified point is kept for peers that are a little behind;
	// who is further behind gets a snapshot: the certificate, and the ledger from any peer. 0 is 10,000.
	KeepEntries uint64
	// Archive holds the ledger's old seals. It may be nil.
	Archive *ledger.Archive
	// Review queues assessments for the duty officer instead of attesting automatically.
	Review bool
	// Shared is what members in one process compute together; nil: this one computes alone.
	Shared *judging.SharedWork
	// Sealed is told which of the detections that Take got are sealed; after a crash they need not come again. Cosigned
	// is told of every cosigned checkpoint. Nil: nobody is.
	Sealed   func([]treaty.Detection) error
	Cosigned func(size uint64)
	// Published is told of each cosigned checkpoint of the public log; it must not block. It may be nil.
	Published func(size uint64)
	// CacheBytes is Pebble's block cache, MemTableBytes its write buffer; 0: 8 MiB and 16 MiB.
	CacheBytes, MemTableBytes int64
	// FlushPatience is how long Pebble may try in vain to write its memory down; 0: 10 s. It tries again at once and
	// for ever, while writes go on until its memory is full, and then wait without a word.
	FlushPatience time.Duration
	// FromBackup says that Dir was restored from a backup in a way the node cannot see; VoteAnyway ends backup mode at
	// once: the operator vouches that the nation's key has signed nothing beyond this disk. For one start.
	FromBackup, VoteAnyway bool
	// Instance is the same for members that one process opens one after the other: the later ones need not wait until
	// the others have forgotten the earlier. Zero: a new one.
	Instance Instance
	// Tamper makes the node hostile, under an exercise accord only; nil everywhere else.
	Tamper Tamper
	// Registry takes the node's metrics; nil makes one.
	Registry *prometheus.Registry
	Log      *slog.Logger
}

// WithDefaults fills in what is not set.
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
		c.Clock = realTime{}
	}
	if c.Timing == (raftnet.Timing{}) {
		c.Timing = raftnet.DefaultTiming()
	}
	if c.CacheBytes == 0 {
		c.CacheBytes = 8 << 20
	}
	if c.MemTableBytes == 0 {
		c.MemTableBytes = 16 << 20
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

// minTenureEntries is the least of Config.TenureEntries: some seconds of a busy order.
const minTenureEntries = 100

// Validate reports all problems.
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
