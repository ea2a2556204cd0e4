// Package nodefile reads and writes node.yaml. It reports all unknown fields and invalid values in one error, and reads
// back exactly what Encode wrote. It opens no files.
package nodefile

import (
	"log/slog"
	"time"

	"truceline/sensorio/sources"
	"truceline/treaty"
)

// File is the content of node.yaml. docs/reference/node-yaml.md is generated from the comments on the fields.
type File struct {
	// The nation that runs this node. Required.
	Nation treaty.Nation `yaml:"nation"`
	// The accord's digest. The node refuses any other founding document. Required.
	Accord string `yaml:"accord"`
	// The file of the founding document. Required.
	Founding string `yaml:"founding"`
	// The folder of the node's keys, or `agent:SOCKET` for an ssh-agent. Required.
	Keys string `yaml:"keys"`
	// The data folder. Required.
	Data string `yaml:"data"`
	// A separate folder with this nation's node under the predecessor accord, which this process runs too.
	Before string `yaml:"before,omitempty"`
	// The libp2p multiaddresses at which peers reach this node, such as `/ip4/0.0.0.0/tcp/4701`. Required.
	Listen []string `yaml:"listen"`
	// The other nodes' multiaddresses, as a list for each nation.
	Peers map[treaty.Nation][]string `yaml:"peers,omitempty"`
	// HOST:PORT of the public, read-only listener. Default: none.
	Observe string `yaml:"observe,omitempty"`
	// The addresses or networks of trusted reverse proxies. Readers behind any other share one rate limit. Default:
	// loopback, if `observe` listens there.
	TrustedProxies []string `yaml:"trusted_proxies,omitempty"`
	// The URLs of other nations' public sites, by nation. Readers can compare this node with them.
	Observers map[treaty.Nation]string `yaml:"observers,omitempty"`
	// HOST:PORT of the operator's listener, which accepts decisions and sensor input. Default: none.
	Operator string `yaml:"operator,omitempty"`
	// HOST:PORT of a listener for sensor input only. Default: none.
	Sensors string `yaml:"sensors,omitempty"`
	// Enables HTTPS on the operator's listener (docs/operators/service.md#tls).
	OperatorTLS *TLS `yaml:"operator_tls,omitempty"`
	// Enables HTTPS on the sensors' listener.
	SensorsTLS *TLS `yaml:"sensors_tls,omitempty"`
	// Lets the operator's and the sensors' listeners serve other machines without TLS. Only for a VPN.
	Plaintext bool `yaml:"plaintext,omitempty"`
	// The node attests nothing until the duty officer decides (docs/governments/duty-officer.md#reviews).
	Review bool `yaml:"review,omitempty"`
	// An existing folder on another disk, for backups and copies (docs/operators/recovery.md#back-up).
	SecondDisk string `yaml:"second_disk,omitempty"`
	// An existing folder for the second copy of cited evidence and exhibits. Default: `evidence` on the second disk.
	EvidenceCopy string `yaml:"evidence_copy,omitempty"`
	// An existing folder for old seals (docs/operators/storage.md#the-archive). With a second disk, the default
	// `archive` means that folder there. Without either setting the store keeps every seal.
	Archive string `yaml:"archive,omitempty"`
	// The age at which seals move to the archive, in days: at least `32d`. Default: `90d`.
	Keep string `yaml:"keep,omitempty"`
	// Lets you move the oldest archive files away (docs/operators/storage.md#cold-storage).
	SkipOldSeals bool `yaml:"skip_old_seals,omitempty"`
	// The interval and the encryption of backups (docs/operators/recovery.md#back-up).
	Backup *Backup `yaml:"backup,omitempty"`
	// The node does not copy the ledgers from before its nation joined. Its site then lacks those ledgers' verdicts.
	SkipEarlierLedgers bool `yaml:"skip_earlier_ledgers,omitempty"`
	// A PMTiles or GeoJSON file that replaces the built-in map (docs/operators/public-site.md#maps-and-place-names).
	Basemap string `yaml:"basemap,omitempty"`
	// A CSV file with further place names.
	Places string `yaml:"places,omitempty"`
	// The public site's terms of reuse, such as `CC BY 4.0`. Default: none.
	DataLicence string `yaml:"data_licence,omitempty"`
	// The file that lists the nation's sensors (docs/integrators/README.md#inventory).
	Inventory string `yaml:"inventory,omitempty"`
	// The sensor inputs, besides `POST /v1/detections`.
	Sources []sources.Spec `yaml:"sources,omitempty"`
	// How long each source, by id, may be silent before an alarm; `0s` means no limit. Default: 15m for live sources,
	// and for `http` (posted detections) if there is no other source.
	Silence map[string]time.Duration `yaml:"silence,omitempty"`
	// The receivers of alerts (docs/operators/alarms.md).
	Alerts *Alerts `yaml:"alerts,omitempty"`
	// The timeouts of consensus. The defaults suit a wide-area network.
	Timing Timing `yaml:"timing,omitempty"`
	// In exercises only: a sensor clock that runs faster than real time. It must be the same on all nodes.
	Clock *Clock `yaml:"clock,omitempty"`
	// In exercises only: hostile behaviours, which `truceline testnet adversaries` lists.
	Adversary string `yaml:"adversary,omitempty"`
	// The lowest level that is logged. Default: `INFO`.
	LogLevel slog.Level `yaml:"log_level,omitempty"`

	// Deprecated: ignored, and read only because stored settings have it.
	OperatorToken bool `yaml:"operator_token,omitempty"`
	// Deprecated: ignored, and read only because stored settings have it.
	HideSensors bool `yaml:"hide_sensors,omitempty"`
}

// Alerts are the receivers of alerts.
type Alerts struct {
	// A URL that receives each alert by HTTP POST.
	Webhook string `yaml:"webhook,omitempty"`
	// A file with one header for the webhook, such as `Authorization: Bearer SECRET`.
	HeaderFile string `yaml:"webhook_header_file,omitempty"`
	// A program and its arguments. It runs without a shell, and reads the alert on its standard input.
	Command []string `yaml:"command,omitempty"`
}

// Timing overrides the node's timeouts. An unset field keeps its default.
type Timing struct {
	// Raft's heartbeat timeout. Default: 3s.
	Heartbeat time.Duration `yaml:"heartbeat,omitempty"`
	// Raft's election timeout, at least `heartbeat`. Default: 3s.
	Election time.Duration `yaml:"election,omitempty"`
	// A leader that reaches no majority for this long steps down; at most `heartbeat`. Default: 2s.
	Lease time.Duration `yaml:"lease,omitempty"`
	// An idle leader repeats its commit index this often. Default: 500ms.
	Commit time.Duration `yaml:"commit,omitempty"`
	// The length of a finality vote's first round. Raise it if messages often take over 1s. Default: 2s.
	Round time.Duration `yaml:"round,omitempty"`
	// How long a record may wait before the node refuses checkpoints that omit it. Default: 20s.
	Inclusion time.Duration `yaml:"inclusion,omitempty"`
	// How long the node waits for Raft before it fetches certified entries from a peer. Default: 3s.
	CatchUp time.Duration `yaml:"catch_up,omitempty"`
	// The delay between the nations' turns to propose an incident. Default: 250ms.
	Stagger time.Duration `yaml:"stagger,omitempty"`
}

// Clock is a sensor clock that runs faster than real time. When the real time is `At`, the clock shows `Base`. All
// nodes of an exercise must use the same values.
type Clock struct {
	// A moment in real time.
	At time.Time `yaml:"at"`
	// The sensor clock's time at that moment.
	Base time.Time `yaml:"base"`
	// The factor by which the sensor clock runs faster than real time.
	Speed float64 `yaml:"speed"`
}
