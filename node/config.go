package node

import (
	"crypto/tls"
	"net"
	"net/netip"
	"time"

	"truceline/consensus/ledger"
	"truceline/node/access"
	"truceline/node/alert"
	"truceline/node/member"
	"truceline/node/status"
	"truceline/publish/gazetteer"
	"truceline/publish/maps/basemap"
	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// Keys holds one nation's private keys.
type Keys = member.Keys

// Config configures a node's listeners, its sensors and its member of the network.
type Config struct {
	member.Settings

	// Founding is the founding document from which Net was loaded. It is served to observers. If Founding is nil,
	// observers get only the accord.
	Founding []byte
	// Observe is the address of the public read-only API, such as "127.0.0.1:8080". Operator is the address of the
	// operator's listener, for sensors and review; keep it on loopback or a guarded network. An empty address disables
	// its listener.
	Observe, Operator string
	// TrustedProxies lists the reverse proxies in front of the public listener. The node trusts their X-Forwarded-For
	// headers.
	TrustedProxies []netip.Prefix
	// ObserversPerSecond limits the requests per second from one IP address to the public listener; 0 means 50.
	ObserversPerSecond int
	// Observers holds the addresses of the other nations' public sites, so that readers can compare them.
	Observers map[treaty.Nation]string
	// Sensors is the address of an optional listener that accepts only sensors' input and human observers' reports. The
	// operator's listener accepts those too.
	Sensors string
	// OpenListener replaces net.Listen for Observe, Operator and Sensors. The simulator uses it to serve in virtual
	// time.
	OpenListener func(network, address string) (net.Listener, error)
	// OperatorTLS and SensorsTLS switch the operator's and the sensors' listener to HTTPS. Each may be nil.
	OperatorTLS, SensorsTLS *tls.Config
	// Certificates returns the listeners' TLS certificates, and Backups the state of the machine's backups. The node
	// derives alarms and metrics from them. Each may be nil.
	Certificates func() []status.Certificate
	Backups      func() status.Backup
	// OperatorToken authorizes requests that act for the nation, such as review decisions, notices and remarks. If it
	// is empty, anybody who reaches the operator's listener is authorized under an exercise.
	OperatorToken string
	// SensorToken only authorizes posting detections, and MonitorToken reading the status and the metrics.
	SensorToken, MonitorToken string
	// Access holds the list of officers and the audit log (see OpenAccess). All nodes of a machine share it. If it is
	// nil, only OperatorToken is accepted, and officers' actions appear only in Log.
	Access *access.Store
	// Clock is the sensor clock; nil is real time. A demo runs it faster.
	Clock *sensorio.Clock
	// Sources are the sensors' inputs, in addition to POST /v1/detections on the operator's listener.
	Sources []sensorio.SourceConfig
	// Inventory is the nation's list of sensors, applied to posted detections; it may be nil.
	Inventory *inventory.Inventory
	// Basemap has the towns, rivers and borders of the observers' map. If it is nil, the built-in map is used.
	Basemap *basemap.Map
	// Places has the place names shown to observers. If it is nil, the built-in list is used.
	Places *gazetteer.List
	// DataLicence states on the public pages under which terms their data may be reused.
	DataLicence string
	// Silence maps the id of a source of sensor data to the longest time, on the sensor clock, for which the source may
	// be silent without an alarm. 0 means no limit. The default is 15 minutes for live sources, and for the source of
	// posted detections (sensorio.PushID) if it is the only source. Other sources have no limit by default.
	Silence map[string]time.Duration
	// Receivers get the alerts for the duty officer.
	Receivers []alert.Receiver
	// Siblings are this nation's nodes under other accords in this process. It is nil if there are none.
	Siblings Siblings
	// KeysAt is the location of the keys, for the reminder to destroy them when the accord has ended.
	KeysAt string
	// KeysPresent reports whether the keys are still at KeysAt. It may be nil.
	KeysPresent func() bool
	// ReserveBytes is the disk space that the node holds back, in case another program fills the disk.
	ReserveBytes int
	// EvidenceCopy is an optional folder, on another disk, for a second copy of cited evidence.
	EvidenceCopy string
	// ArchiveDir is an existing folder to which uncited seals move once they are older than KeepSeals (0: 90 days).
	// If it is empty, the store keeps every seal.
	ArchiveDir string
	KeepSeals  time.Duration
	// SkipOldSeals stops the node from extending its archive of seals into the past. Files older than the archive's
	// oldest file are then neither fetched from peers nor reported as lost.
	SkipOldSeals bool
	// Tamper, if set, makes the node hostile. Only an exercise accord allows it.
	Tamper Tamper
}

// member returns the configuration of the node's member.Member, with defaults filled in.
func (c *Config) member() member.Config {
	m := member.Config{
		Settings: c.Settings, Revoked: c.revokedSince, Earlier: c.earlierLedger,
		ClosedBeside: c.siblings().ClosedUntil, Adjacent: c.siblings().Notices,
	}
	if c.Clock != nil {
		m.Clock = c.Clock
	}
	if c.Tamper != nil { // if c.Tamper is nil, m.Tamper must stay a nil interface
		m.Tamper = c.Tamper
	}
	m = m.WithDefaults()
	if c.Net != nil {
		m.Archive = ledger.NewArchive(m.FS, c.ArchiveDir, c.Net.Digest)
	}
	return m
}

// revokedSince implements member.Config.Revoked. `decided` is on the sensor clock.
func (c *Config) revokedSince(officer string, decided treaty.Time) bool {
	return c.Access != nil &&
		c.Access.Officers.RevokedSince(officer, time.Now().Add(-c.Clock.Real(c.Clock.Now().Sub(decided))))
}

// Validate returns an error that lists every invalid field.
func (c Config) Validate() error { return c.member().Validate() }
