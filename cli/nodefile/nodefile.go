// Package nodefile reads and writes node.yaml. It reports all unknown fields and invalid values in one error, and reads
// back exactly what Encode wrote. It opens no files.
package nodefile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"truceline/internal/yamltext"
	"truceline/node/alert"
	"truceline/sensorio"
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
	// Before is the folder of this nation's node under the accord before, which runs beside this one until that accord
	// has ended.
	Before  string                     `yaml:"before,omitempty"`
	Listen  []string                   `yaml:"listen"`
	Peers   map[treaty.Nation][]string `yaml:"peers,omitempty"`
	Observe string                     `yaml:"observe,omitempty"`
	// TrustedProxies are addresses and networks of the reverse proxies before the observers' listener.
	TrustedProxies []string `yaml:"trusted_proxies,omitempty"`
	// Observers are the addresses of other nations' observers' pages, which this node's page names.
	Observers map[treaty.Nation]string `yaml:"observers,omitempty"`
	Operator  string                   `yaml:"operator,omitempty"`
	// Sensors is a listener for sensors' input alone.
	Sensors string `yaml:"sensors,omitempty"`
	// OperatorTLS and SensorsTLS switch those listeners to HTTPS.
	OperatorTLS *TLS `yaml:"operator_tls,omitempty"`
	SensorsTLS  *TLS `yaml:"sensors_tls,omitempty"`
	// OperatorToken: only who has the node's operator.token speaks for the nation on the operator's listener.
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
	// Silence is how long a source may say nothing before the duty officer is told, by its id; 0: for ever.
	Silence map[string]time.Duration `yaml:"silence,omitempty"`
	// Alerts says who is told what waits for the duty officer; nil: nobody is.
	Alerts *Alerts `yaml:"alerts,omitempty"`
	Timing Timing  `yaml:"timing,omitempty"`
	Clock  *Clock  `yaml:"clock,omitempty"`
	// Adversary makes the node hostile, under an exercise accord only: behaviours of truceline testnet adversaries.
	Adversary string     `yaml:"adversary,omitempty"`
	LogLevel  slog.Level `yaml:"log_level,omitempty"`
}

// Alerts are the receivers of what waits for the duty officer.
type Alerts struct {
	// Webhook is an address that gets each event as an HTTP POST.
	Webhook string `yaml:"webhook,omitempty"`
	// HeaderFile holds a line that goes with it, such as Authorization: Bearer SECRET.
	HeaderFile string `yaml:"webhook_header_file,omitempty"`
	// Command is a program and its arguments; it gets each event on its standard input.
	Command []string `yaml:"command,omitempty"`
}

func (a *Alerts) validate() error {
	switch {
	case a == nil:
		return nil
	case a.Webhook == "" && len(a.Command) == 0:
		return errors.New("alerts: give webhook, command or both")
	case a.Webhook == "" && a.HeaderFile != "":
		return errors.New("alerts: webhook_header_file requires webhook")
	case len(a.Command) > 0 && a.Command[0] == "":
		return errors.New("alerts: command: the program has no name")
	case a.Webhook != "":
		if err := alert.CheckWebhook(a.Webhook); err != nil {
			return fmt.Errorf("alerts: %w", err)
		}
	}
	return nil
}

// checkSilence wants the names of sources that there are.
func (f *File) checkSilence() error {
	var errs []error
	for _, id := range slices.Sorted(maps.Keys(f.Silence)) {
		if id != sensorio.PushID && !slices.ContainsFunc(f.Sources, func(s sources.Spec) bool { return s.ID == id }) {
			errs = append(errs, fmt.Errorf("silence: there is no source %q; what is posted to /v1/detections is %q", id,
				sensorio.PushID))
		}
		if f.Silence[id] < 0 {
			errs = append(errs, fmt.Errorf("silence: %s: the time is negative", id))
		}
	}
	return errors.Join(errs...)
}

// Timing overrides the node's times; what is not set keeps its default.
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

// Clock is a sensor clock that runs faster than real time: at the real time At it shows Base. All nodes of an
// exercise must have the same three.
type Clock struct {
	At    time.Time `yaml:"at"`
	Base  time.Time `yaml:"base"`
	Speed float64   `yaml:"speed"`
}

// MaxSize bounds node.yaml: MaxNations peers with a few addresses each.
const MaxSize = 64 << 10

// Parse reads node.yaml strictly. The error lists every problem.
func Parse(b []byte) (*File, error) {
	f := new(File)
	switch err := strictYAML(b, f); {
	case errors.Is(err, io.EOF):
		return nil, errors.New("the file is empty: write one with truceline node init")
	case err != nil:
		return nil, err
	}
	return f, f.Validate()
}

// Inputs are the sources of a configuration, and the inventory that they take places from.
type Inputs struct {
	Inventory string         `yaml:"inventory"`
	Sources   []sources.Spec `yaml:"sources"`

	Node *File `yaml:"-"` // that they are part of; nil: none
}

// Sources are the inputs of a node.yaml, all of which must be right, or of a file that has nothing else.
func Sources(b []byte) (in Inputs, err error) {
	var fields map[string]any
	if len(b) <= MaxSize && yamltext.Keys(b) == nil && yaml.Unmarshal(b, &fields) == nil &&
		(fields["nation"] != nil || fields["accord"] != nil) {
		f, err := Parse(b)
		if f == nil {
			return in, err
		}
		return Inputs{f.Inventory, f.Sources, f}, err
	}
	if err := strictYAML(b, &in); err != nil {
		return in, err
	}
	if len(in.Sources) == 0 {
		return in, errors.New("there are no sources in it")
	}
	return in, checkSources(in.Sources, in.Inventory != "")
}

// strictYAML reads one document whose every field must be known. io.EOF: there is none.
func strictYAML(b []byte, into any) error {
	if len(b) > MaxSize {
		return fmt.Errorf("%w: %d bytes, at most %d", treaty.ErrTooLarge, len(b), MaxSize)
	}
	if err := yamltext.Check(b); err != nil && len(bytes.TrimSpace(b)) > 0 {
		return err
	}
	err := yamltext.Decode(b, into)
	if err == nil || errors.Is(err, io.EOF) {
		return err
	}
	text := yamltext.Message(err)
	return errors.New(text + unseen(b, text))
}

// unseen names a tab or a no-break space, which look like spaces in an editor, where the YAML library found a problem.
// The line that it tells may be one off.
func unseen(b []byte, problem string) string {
	at, number := 0, 0
	_, _ = fmt.Sscanf(strings.TrimSpace(problem), "line %d:", &at) // without a line it is the first
	for line := range bytes.Lines(b) {
		number++
		if number < at-1 || number > at+1 {
			continue
		}
		if indent := line[:len(line)-len(bytes.TrimLeft(line, " \t"))]; bytes.ContainsRune(indent, '\t') {
			return fmt.Sprintf("; line %d is indented with a tab: use spaces", number)
		}
		if bytes.ContainsRune(line, '\u00a0') {
			return fmt.Sprintf("; line %d holds a no-break space, as text copied from a page does: type a plain one",
				number)
		}
	}
	return ""
}

// Validate reports all problems.
func (f *File) Validate() error {
	var errs []error
	bad := func(is bool, format string, args ...any) {
		if is {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	bad(!f.Nation.Valid(), "nation: %q is not three capital letters", f.Nation)
	_, err := treaty.ParseHash(f.Accord)
	bad(err != nil, "accord: %q is not the accord's digest, 64 hexadecimal characters (truceline accord verify --json)",
		f.Accord)
	bad(f.Founding == "", "founding: name the founding document")
	bad(f.Keys == "", "keys: name the keys' folder")
	bad(f.Data == "", "data: name the data folder")
	bad(len(f.Listen) == 0, "listen: give at least one multiaddress, such as /ip4/0.0.0.0/tcp/4701")
	for _, k := range slices.Sorted(maps.Keys(f.Peers)) {
		bad(!k.Valid(), "peers: %q is not three capital letters", k)
		bad(len(f.Peers[k]) == 0, "peers: %s has no address", k)
	}
	if _, err := Proxies(f.TrustedProxies); err != nil {
		errs = append(errs, err)
	}
	for _, k := range slices.Sorted(maps.Keys(f.Observers)) {
		u, err := url.Parse(f.Observers[k])
		bad(!k.Valid(), "observers: %q is not three capital letters", k)
		bad(err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https",
			"observers: %s: %q is not an address of a page, such as https://example.org", k, f.Observers[k])
	}
	if err := checkSources(f.Sources, f.Inventory != ""); err != nil {
		errs = append(errs, err)
	}
	if err := errors.Join(f.checkSilence(), f.Alerts.validate()); err != nil {
		errs = append(errs, err)
	}
	errs = append(errs, f.OperatorTLS.validate("operator", f.Operator), f.SensorsTLS.validate("sensors", f.Sensors))
	if _, err := f.KeepSeals(); err != nil {
		errs = append(errs, err)
	}
	t := f.Timing
	bad(min(t.Heartbeat, t.Election, t.Lease, t.Commit, t.Round, t.Inclusion, t.CatchUp, t.Stagger) < 0,
		"timing: a time is negative")
	if k := f.Clock; k != nil {
		bad(k.At.IsZero() || k.Base.IsZero(),
			"clock: give at (real time) and base (what the clock shows then), in full: 2026-11-23T08:00:00Z")
		bad(!(k.Speed > 0 && k.Speed <= sensorio.MaxSpeed), "clock: speed is %v, must be above 0, at most %d", k.Speed,
			sensorio.MaxSpeed)
	}
	return errors.Join(errs...)
}

// checkSources reports what is wrong with sources, before anything outside of the file is read.
func checkSources(list []sources.Spec, inventory bool) error {
	if inventory {
		var err error
		if list, err = sources.Builtin().Placed(list, nil, 0); err != nil {
			return err
		}
	}
	return sources.Builtin().Check(list, sensorio.PushID)
}

const sourcesComment = "Inputs other than POST /v1/detections on the operator's listener. " +
	"truceline sensor sources lists formats and transports.\n" +
	"sources:\n  - {id: array-1, format: ndjson, transport: {type: file, path: /run/array-1.pipe}, identity: {trust: " +
	"channel, sensors: [\"acoustic:1*\"]}}\n" +
	"  - {id: sky, format: firms, transport: {type: file, path: firms.csv}, identity: {sensors: " +
	"[\"firms:*\"]}, mode: REAL}"

const (
	alertsComment = `Receivers of alerts: CloudEvents in JSON, by HTTP POST, or on the standard input of a program that runs without
a shell. truceline node alert sends one to try it.`
	alertsExample = `
alerts:
  webhook: https://alarm.example/truceline
  webhook_header_file: webhook.header # one line, such as Authorization: Bearer SECRET
  command: [/usr/local/bin/page, duty]`
)

// Encode writes node.yaml with a word on every field, as truceline node init does. Sources, timing and clock are
// written where they are set, and shown as comments where not.
func (f *File) Encode() []byte {
	var b bytes.Buffer
	put := func(comment string, v any) {
		for l := range strings.SplitSeq(comment, "\n") {
			fmt.Fprintf(&b, "# %s\n", l)
		}
		if v != nil {
			y, err := yaml.Marshal(v)
			if err != nil {
				panic(fmt.Sprintf("nodefile: write node.yaml: %v", err)) // plain data; a bug of ours
			}
			b.Write(y)
		}
		b.WriteString("\n")
	}
	one := func(k string, v any) map[string]any { return map[string]any{k: v} }
	put("One node of Truceline. Relative paths start at this file's folder. Unknown fields are refused.", nil)
	put("Whose node this is.", one("nation", f.Nation))
	put("The digest of the accord this node was set up for. Another founding document is refused: changing it by hand\nputs this nation's signature under another agreement.", one("accord", f.Accord))
	put("The accord with all nations' signatures (truceline accord merge).", one("founding", f.Founding))
	put("The folder of treaty.key, cosign.key and node.key, readable by this account alone; or agent:SOCKET, an ssh-agent that has them.", one("keys", f.Keys))
	put("The node's stored data. Never start a node from an old copy while a newer one exists.",
		one("data", f.Data))
	const copyComment = "An existing folder on another disk. The node keeps a second copy of cited evidence there, which no other nation has."
	if f.EvidenceCopy != "" {
		put(copyComment, one("evidence_copy", f.EvidenceCopy))
	} else {
		put(copyComment+"\nevidence_copy: /mnt/second/truceline", nil)
	}
	put(f.archiveSettings())
	const skipComment = "true: do not copy the ledgers of accords from before this nation joined. Its pages then lack their verdicts."
	if f.SkipEarlierLedgers {
		put(skipComment, one("skip_earlier_ledgers", true))
	} else {
		put(skipComment+"\nskip_earlier_ledgers: true", nil)
	}
	if f.Before != "" {
		put("The folder of this nation's node under the predecessor accord. "+
			"That node runs until its accord has ended; this node takes over its sensors.", one("before", f.Before))
	}
	put("Where the other nations reach this node: libp2p multiaddresses, TCP and QUIC.", one("listen", f.Listen))
	if len(f.Peers) > 0 {
		put("Where this node reaches the others. One direction is enough for each pair.", one("peers", f.Peers))
	} else {
		put("Where this node reaches the others. One direction is enough for each pair.\npeers:\n  DEU: [/dns4/node.deu.example/tcp/4701, /dns4/node.deu.example/udp/4701/quic-v1]", nil)
	}
	put("The public, read-only API for observers; empty: none.", one("observe", f.Observe))
	if len(f.TrustedProxies) > 0 {
		put("Addresses or networks of reverse proxies whose X-Forwarded-For header is trusted.",
			one("trusted_proxies", f.TrustedProxies))
	} else {
		put("Addresses or networks of reverse proxies whose X-Forwarded-For header is trusted. Without this, "+
			"all their readers share one rate limit.\ntrusted_proxies: [127.0.0.1]", nil)
	}
	if len(f.Observers) > 0 {
		put("Where readers find other nations' nodes, to compare them with this one.", one("observers", f.Observers))
	} else {
		put("Where readers find other nations' nodes, to compare them with this one: the addresses of their observers' pages.\nobservers: {DEU: \"https://observe.deu.example\"}", nil)
	}
	if f.Basemap != "" {
		put("The observers' map: PMTiles or GeoJSON.", one("basemap", f.Basemap))
	} else {
		put("The observers' map: PMTiles or GeoJSON. The built-in map is detailed around Ukraine only.\nbasemap: land.pmtiles", nil)
	}
	if f.Places != "" {
		put("More place names: CSV with name, lat, lon.", one("places", f.Places))
	} else {
		put("More place names: CSV with name, lat, lon.\nplaces: places.csv", nil)
	}
	put("The operator's own listener: status, review, sensors' input. Keep it on loopback or a guarded network; empty: none.", one("operator", f.Operator))
	put(f.OperatorTLS.encoded("operator"))
	put("true: reviews, notices and remarks need the token that the node writes to operator.token in this folder.\nfalse: anybody who reaches the operator's listener can act for the nation.", one("operator_token", f.OperatorToken))
	put("true: the public listener shows none of the node's metrics, which tell when its sensors hear something,\n"+
		"and the operator's listener shows where they stand only with the token.", one("hide_sensors", f.HideSensors))
	if f.Sensors != "" {
		put("A listener for sensors and observers' phones alone; the operator's takes their input too.",
			one("sensors", f.Sensors))
	} else {
		put("A listener for sensors and observers' phones alone, so that they need not reach the operator's.\nsensors: 192.0.2.1:8703", nil)
	}
	put(f.SensorsTLS.encoded("sensors"))
	put("true: nothing is attested before the duty officer approves it (truceline node review).",
		one("review", f.Review))
	if f.Inventory != "" {
		put("The nation's sensors and where they stand (truceline sensor inventory).", one("inventory", f.Inventory))
	} else {
		put("The nation's sensors and where they stand (truceline sensor inventory).\ninventory: sensors.yaml", nil)
	}
	if len(f.Sources) > 0 {
		put("Inputs other than POST /v1/detections on the operator's listener.", one("sources", f.Sources))
	} else {
		put(sourcesComment, nil)
	}
	if len(f.Silence) > 0 {
		put("How long a source may be silent before the duty officer is alerted; 0s: no limit.",
			one("silence", f.Silence))
	} else {
		put("How long a source may be silent before the duty officer is alerted; 0s: no limit. "+
			"The default is 15 minutes for\n"+
			"live sources, and for http (posted detections) if there is no other source. "+
			"Other sources have no limit.\nsilence: {http: 5m}", nil)
	}
	if f.Alerts != nil {
		put(alertsComment, one("alerts", f.Alerts))
	} else {
		put(alertsComment+alertsExample, nil)
	}
	if f.Timing != (Timing{}) {
		put("Overrides of the node's times.", one("timing", f.Timing))
	} else {
		put("Overrides of the node's times; these are the defaults, which fit a wide-area network.\ntiming: {heartbeat: 3s, election: 3s, lease: 2s, commit: 500ms, round: 2s, inclusion: 20s, catch_up: 3s, stagger: 250ms}", nil)
	}
	if f.Clock != nil {
		put("The sensor clock: at the real time \"at\" it shows \"base\". Exercises only; the same on all nodes.",
			one("clock", f.Clock))
	} else {
		put("Under an exercise accord only: a sensor clock that runs faster than real time, the same on all nodes.\nclock: {at: 2026-11-23T08:00:00Z, base: 2026-11-22T22:00:00Z, speed: 10}", nil)
	}
	if f.Adversary != "" {
		put("This node is HOSTILE: it attacks the others as truceline testnet adversaries describes. Exercises only.",
			one("adversary", f.Adversary))
	}
	put("DEBUG, INFO, WARN or ERROR.", one("log_level", f.LogLevel.String()))
	return bytes.TrimRight(b.Bytes(), "\n")
}
