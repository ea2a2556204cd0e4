// Package nodefile reads and writes node.yaml. It reports all unknown fields and invalid values in one error, and reads
// back exactly what Encode wrote. It opens no files.
package nodefile

import (
	"log/slog"
	"time"

	"truceline/sensorio/sources"
	"truceline/treaty"
)

// File is node.yaml. Relative paths start at the node's folder.
type File struct {
	Nation treaty.Nation `yaml:"nation"`
	// Accord is the digest of the accord this node was set up for: another founding document is refused.
	Accord   string `yaml:"accord"`
	Founding string `yaml:"founding"`
	Keys     string `yaml:"keys"`
	Data     string `yaml:"data"`
	// Before is the folder of this nation's node under the predecessor. Both nodes run until that accord has ended.
	Before  string                     `yaml:"before,omitempty"`
	Listen  []string                   `yaml:"listen"`
	Peers   map[treaty.Nation][]string `yaml:"peers,omitempty"`
	Observe string                     `yaml:"observe,omitempty"`
	// TrustedProxies are addresses and networks of the reverse proxies before the observers' listener.
	TrustedProxies []string `yaml:"trusted_proxies,omitempty"`
	// Observers are the addresses of other nations' observers' pages, which this node's page names.
	Observers map[treaty.Nation]string `yaml:"observers,omitempty"`
	Operator  string                   `yaml:"operator,omitempty"`
	// Sensors is the address of a listener that accepts only sensor input.
	Sensors string `yaml:"sensors,omitempty"`
	// OperatorTLS and SensorsTLS switch those listeners to HTTPS.
	OperatorTLS *TLS `yaml:"operator_tls,omitempty"`
	SensorsTLS  *TLS `yaml:"sensors_tls,omitempty"`
	// OperatorToken requires the node's operator.token for requests that act for the nation.
	OperatorToken bool `yaml:"operator_token,omitempty"`
	// HideSensors keeps metrics off the public listener, and sensors' positions behind the token.
	HideSensors bool `yaml:"hide_sensors,omitempty"`
	Review      bool `yaml:"review,omitempty"`
	// EvidenceCopy is a folder on another disk for a second copy of cited evidence.
	EvidenceCopy string `yaml:"evidence_copy,omitempty"`
	// Archive is the folder for old seals, and Keep the age at which they move there, such as "90d".
	Archive string `yaml:"archive,omitempty"`
	Keep    string `yaml:"keep,omitempty"`
	// SkipEarlierLedgers keeps the node from copying the ledgers of accords that it does not have.
	SkipEarlierLedgers bool `yaml:"skip_earlier_ledgers,omitempty"`
	// Basemap is a PMTiles or GeoJSON file for the observers' map.
	Basemap string `yaml:"basemap,omitempty"`
	// Places is a CSV file of place names, added to the built-in ones.
	Places string `yaml:"places,omitempty"`
	// Inventory is the file that lists the nation's sensors.
	Inventory string         `yaml:"inventory,omitempty"`
	Sources   []sources.Spec `yaml:"sources,omitempty"`
	// Silence maps a source's id to its longest silence without an alert. 0 means no limit.
	Silence map[string]time.Duration `yaml:"silence,omitempty"`
	// Alerts configures the receivers of alerts. It may be nil.
	Alerts *Alerts `yaml:"alerts,omitempty"`
	Timing Timing  `yaml:"timing,omitempty"`
	Clock  *Clock  `yaml:"clock,omitempty"`
	// Adversary makes the node hostile, under an exercise accord only: behaviours of truceline testnet adversaries.
	Adversary string     `yaml:"adversary,omitempty"`
	LogLevel  slog.Level `yaml:"log_level,omitempty"`
}

// Alerts lists the receivers of the duty officer's alerts.
type Alerts struct {
	// Webhook is an address that gets each event as an HTTP POST.
	Webhook string `yaml:"webhook,omitempty"`
	// HeaderFile names a file with one HTTP header for the webhook, such as Authorization: Bearer SECRET.
	HeaderFile string `yaml:"webhook_header_file,omitempty"`
	// Command is a program and its arguments; it gets each event on its standard input.
	Command []string `yaml:"command,omitempty"`
}

// Timing overrides the node's timeouts. An unset field keeps its default.
type Timing struct {
	Heartbeat time.Duration `yaml:"heartbeat,omitempty"`
	Election  time.Duration `yaml:"election,omitempty"`
	Lease     time.Duration `yaml:"lease,omitempty"`
	Commit    time.Duration `yaml:"commit,omitempty"`
	Round     time.Duration `yaml:"round,omitempty"`
	Inclusion time.Duration `yaml:"inclusion,omitempty"`
	CatchUp   time.Duration `yaml:"catch_up,omitempty"`
	Stagger   time.Duration `yaml:"stagger,omitempty"`
}

// Clock is a sensor clock that runs faster than real time: at the real time At it shows Base. All nodes of an exercise
// must use the same values.
type Clock struct {
	At    time.Time `yaml:"at"`
	Base  time.Time `yaml:"base"`
	Speed float64   `yaml:"speed"`
}
