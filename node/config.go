package node

import (
	"crypto"
	"crypto/ed25519"
	"crypto/tls"
	"log/slog"
	"net/netip"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/libp2p/go-libp2p"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/raftnet"
	"truceline/internal/basemap"
	"truceline/internal/gazetteer"
	"truceline/node/alert"
	"truceline/node/member"
	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/sensorio/rawlog"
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

// Identity is the node key, wherever it lies.
func (k Keys) Identity() crypto.Signer {
	if k.NodeSigner != nil {
		return k.NodeSigner
	}
	return k.Node
}

// Config is what a node needs: its listeners and sensors, and what its member of the network needs.
type Config struct {
	// Dir is the node's data folder: store/ (Pebble) and raw/ (the sensors' bytes). One process at a time.
	Dir string
	// Founding is the document behind Net, for observers; nil: they get the accord alone.
	Founding []byte
	// Observe is the address of the public read-only API ("127.0.0.1:8080"), Operator that of the operator's own
	// listener for sensors and review; empty: none. Keep Operator on loopback or a guarded network.
	Observe, Operator string
	// TrustedProxies are the reverse proxies before the observers' listener whose X-Forwarded-For is believed.
	TrustedProxies []netip.Prefix
	// ObserversPerSecond is how many requests one address may make a second to the observers' listener; 0: 50.
	ObserversPerSecond int
	// Observers are the addresses of other nations' observers' pages, for readers who compare them.
	Observers map[treaty.Nation]string
	// Sensors is the address of a listener that takes sensors' input and observers' reports and nothing else; empty:
	// none. Operator takes them too.
	Sensors string
	// OperatorTLS and SensorsTLS switch those listeners to HTTPS. Each may be nil.
	OperatorTLS, SensorsTLS *tls.Config
	// OperatorToken is what a request to the operator's listener must bring to speak for the nation: to decide a
	// review, file a notice or make a remark. Empty: whoever reaches the listener may.
	OperatorToken string
	// HideSensors keeps the node's metrics off the public listener, and makes the operator's listener ask for the token
	// before it shows where sensors stand.
	HideSensors bool
	// Clock is the sensor clock; nil is real time. A demo runs it faster.
	Clock *sensorio.Clock
	// Sources are the sensors' inputs beside POST /v1/detections on the operator's listener.
	Sources []sensorio.SourceConfig
	// Inventory is the nation's list of sensors, for what is posted there; nil: it has none.
	Inventory *inventory.Inventory
	// Basemap has towns, rivers and borders for the observers' map; nil: those that are built in.
	Basemap *basemap.Map
	// Places names places for observers; nil: the built-in list.
	Places *gazetteer.List
	// Silence is how long a source may say nothing, by its id and the sensor clock, before the duty officer is told; 0:
	// for ever. One that is not listed: 15 minutes if it is connected live, or if nothing else is there than what is
	// posted to PushID, and else for ever.
	Silence map[string]time.Duration
	// Receivers are told what waits for the duty officer; nil: nobody is.
	Receivers []alert.Receiver
	// Siblings are this nation's nodes under other accords in this process; nil: there are none.
	Siblings Siblings
	// HandedOver is described at member.Config.
	HandedOver *HandedOver
	// KeysAt is where the keys lie, for the duty officer: one day he is to destroy them.
	KeysAt string
	// KeysPresent reports whether the keys are still at KeysAt. It may be nil.
	KeysPresent func() bool
	// EvidenceCopy is a folder, on another disk, for a second copy of cited evidence; empty: there is none.
	EvidenceCopy string
	// Tamper makes the node hostile, under an exercise accord only; nil everywhere else.
	Tamper Tamper

	// What follows is described at the same names of member.Config.

	FS                        vfs.FS
	Net                       *treaty.Network
	Nation                    treaty.Nation
	Keys                      Keys
	Listen                    []string
	Peers                     map[treaty.Nation][]string
	HostOptions               []libp2p.Option
	Timing                    raftnet.Timing
	RoundTimeout, Inclusion   time.Duration
	Complain, Progress        time.Duration
	Tenure                    time.Duration
	TenureEntries             uint64
	MaxTentative              uint64
	CatchUp, Stagger          time.Duration
	KeepEntries               uint64
	Review                    bool
	Shared                    *SharedWork
	CacheBytes, MemTableBytes int64
	FromBackup, VoteAnyway    bool
	Instance                  Instance
	Registry                  *prometheus.Registry
	Log                       *slog.Logger

	// The following functions are ignored if Siblings is set. Each may be nil.

	// Deprecated: use Siblings, with its method Share.
	Share func([]treaty.Detection)
	// Deprecated: use Siblings, with its method ClosedUntil.
	ClosedBeside func() treaty.Time
	// Deprecated: use Siblings, with its method RawLog.
	RawBeside func() *rawlog.Log
	// Deprecated: use Siblings, with its method Notices.
	Beside func(accord treaty.Hash, change treaty.Time) *Beside
	// Deprecated: use Siblings, with its method SetUnfinished.
	TellUnfinished func(*Unfinished)
	// Deprecated: use Siblings, with its method Unfinished.
	Unfinished func() *Unfinished
	// Deprecated: use Siblings, with its method Accords.
	Accords func() []AccordNode
}

// member is the part that is a nation's place in the network, with defaults filled in.
func (c *Config) member() member.Config {
	m := member.Config{
		Dir: c.Dir, FS: c.FS, Net: c.Net, Nation: c.Nation, Keys: member.Keys(c.Keys), Listen: c.Listen, Peers: c.Peers,
		HostOptions: c.HostOptions,
		Timing:      c.Timing, RoundTimeout: c.RoundTimeout, Inclusion: c.Inclusion, Complain: c.Complain,
		Progress: c.Progress, Tenure: c.Tenure,
		TenureEntries: c.TenureEntries, MaxTentative: c.MaxTentative, CatchUp: c.CatchUp, Stagger: c.Stagger,
		KeepEntries: c.KeepEntries,
		Review:      c.Review, Shared: c.Shared, HandedOver: c.HandedOver,
		ClosedBeside: c.siblings().ClosedUntil, Beside: c.siblings().Notices, Earlier: c.earlierLedger,
		Instance: c.Instance, CacheBytes: c.CacheBytes, MemTableBytes: c.MemTableBytes, FromBackup: c.FromBackup,
		VoteAnyway: c.VoteAnyway,
		Registry:   c.Registry, Log: c.Log,
	}
	if c.Clock != nil {
		m.Clock = c.Clock
	}
	if c.Tamper != nil { // else it would be an interface that holds nothing, and not nil
		m.Tamper = c.Tamper
	}
	return m.WithDefaults()
}

// Validate reports all problems.
func (c Config) Validate() error { return c.member().Validate() }
