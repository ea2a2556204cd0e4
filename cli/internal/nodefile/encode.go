package nodefile

import (
	"bytes"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
)

const sourcesComment = "Inputs other than POST /v1/detections on the operator's listener. " +
	"truceline sensor sources lists formats and transports.\n" +
	"sources:\n  - {id: array-1, format: ndjson, transport: {type: file, path: /run/array-1.pipe}, identity: {trust: " +
	"channel, sensors: [\"acoustic:1*\"]}}\n" +
	"  - {id: sky, format: firms, transport: {type: file, path: firms.csv}, identity: {sensors: " +
	"[\"firms:*\"]}, mode: REAL}"

const (
	alertsComment = "Receivers of alerts: " +
		"CloudEvents in JSON, by HTTP POST, or on the standard input of a program that runs without\n" +
		"a shell. truceline node alert sends one to try it."
	alertsExample = `
alerts:
  webhook: https://alarm.example/truceline
  webhook_header_file: webhook.header # one line, such as Authorization: Bearer SECRET
  command: [/usr/local/bin/page, duty]`
)

// Encode returns node.yaml with a comment on every field, as truceline node init writes it. Most optional fields that
// are unset appear as commented examples.
func (f *File) Encode() []byte {
	var b bytes.Buffer
	put := func(comment string, v any) {
		for l := range strings.SplitSeq(comment, "\n") {
			fmt.Fprintf(&b, "# %s\n", l)
		}
		if v != nil {
			y, err := yaml.Marshal(v)
			if err != nil {
				panic(fmt.Sprintf("nodefile: write node.yaml: %v", err)) // plain data always encodes
			}
			b.Write(y)
		}
		b.WriteString("\n")
	}
	one := func(k string, v any) map[string]any { return map[string]any{k: v} }
	put("One node of Truceline. Relative paths start at this file's folder. Unknown fields are refused.", nil)
	put("The nation that runs this node.", one("nation", f.Nation))
	put("The digest of the accord this node was set up for. "+
		"Another founding document is refused: changing it by hand\n"+
		"puts this nation's signature under another agreement.", one("accord", f.Accord))
	put("The accord with all nations' signatures (truceline accord merge).", one("founding", f.Founding))
	put("The folder of the node's keys, readable by this account alone; "+
		"or agent:SOCKET, an ssh-agent that has them.", one("keys", f.Keys))
	put("The node's stored data. Never start a node from an old copy while a newer one exists.",
		one("data", f.Data))
	const diskComment = "An existing folder on another disk, for backups, the archive and a second copy of cited evidence."
	if f.SecondDisk != "" {
		put(diskComment, one("second_disk", f.SecondDisk))
	} else {
		put(diskComment+"\nsecond_disk: /var/backups/truceline", nil)
	}
	if f.EvidenceCopy != "" {
		put("The folder for the second copy of cited evidence.", one("evidence_copy", f.EvidenceCopy))
	}
	put(f.archiveSettings())
	const coldComment = "true: do not fetch files that are older than the oldest in the archive, as with cold storage."
	if f.SkipOldSeals {
		put(coldComment, one("skip_old_seals", true))
	} else {
		put(coldComment+"\nskip_old_seals: true", nil)
	}
	put(f.Backup.encoded())
	const skipComment = "true: do not copy the ledgers of accords from before this nation joined. " +
		"Its pages then lack their verdicts."
	if f.SkipEarlierLedgers {
		put(skipComment, one("skip_earlier_ledgers", true))
	} else {
		put(skipComment+"\nskip_earlier_ledgers: true", nil)
	}
	if f.Before != "" {
		put("The folder of this nation's node under the predecessor accord. "+
			"That node runs until its accord has ended; this node takes over its sensors.", one("before", f.Before))
	}
	put("The addresses at which the other nations reach this node: libp2p multiaddresses, TCP and QUIC.",
		one("listen", f.Listen))
	if len(f.Peers) > 0 {
		put("The other nodes' addresses. Of any two nodes, only one needs the other's.", one("peers", f.Peers))
	} else {
		put("The other nodes' addresses. Of any two nodes, only one needs the other's.\npeers:\n"+
			"  DEU: [/dns4/node.deu.example/tcp/4701, /dns4/node.deu.example/udp/4701/quic-v1]", nil)
	}
	put("The public, read-only API for observers; empty: none.", one("observe", f.Observe))
	if len(f.TrustedProxies) > 0 {
		put("Addresses or networks of reverse proxies whose X-Forwarded-For header is trusted.",
			one("trusted_proxies", f.TrustedProxies))
	} else {
		put("Addresses or networks of reverse proxies whose X-Forwarded-For header is trusted. Default: loopback, "+
			"if observe listens there.\ntrusted_proxies: [10.1.0.0/16]", nil)
	}
	if len(f.Observers) > 0 {
		put("Where readers find other nations' nodes, to compare them with this one.", one("observers", f.Observers))
	} else {
		put("Where readers find other nations' nodes, to compare them with this one: "+
			"the addresses of their observers' pages.\nobservers: {DEU: \"https://observe.deu.example\"}", nil)
	}
	if f.Basemap != "" {
		put("The observers' map: PMTiles or GeoJSON.", one("basemap", f.Basemap))
	} else {
		put("The observers' map: PMTiles or GeoJSON. The built-in map is detailed around Ukraine only.\n"+
			"basemap: land.pmtiles", nil)
	}
	if f.DataLicence != "" {
		put("The licence of the data, as the public pages state it.", one("data_licence", f.DataLicence))
	} else {
		put("The licence of the data, as the public pages state it.\ndata_licence: CC BY 4.0", nil)
	}
	if f.Places != "" {
		put("More place names: CSV with name, lat, lon.", one("places", f.Places))
	} else {
		put("More place names: CSV with name, lat, lon.\nplaces: places.csv", nil)
	}
	put("The operator's own listener: status, review, sensors' input. "+
		"Beyond loopback it needs TLS; empty: none.", one("operator", f.Operator))
	put(f.OperatorTLS.encoded("operator"))
	if f.Sensors != "" {
		put("A listener for sensors and observers' phones alone; the operator's takes their input too.",
			one("sensors", f.Sensors))
	} else {
		put("A listener for sensors and observers' phones alone, so that they need not reach the operator's.\n"+
			"sensors: 192.0.2.1:8703", nil)
	}
	put(f.SensorsTLS.encoded("sensors"))
	if f.Plaintext {
		put("A VPN encrypts the traffic of these two listeners, so they need no TLS.", one("plaintext", true))
	}
	put("true: nothing is attested before the duty officer approves it (truceline node review).",
		one("review", f.Review))
	if f.Inventory != "" {
		put("The nation's sensors and their positions (truceline sensor inventory).", one("inventory", f.Inventory))
	} else {
		put("The nation's sensors and their positions (truceline sensor inventory).\ninventory: sensors.yaml", nil)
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
		put("Overrides of the node's timeouts.", one("timing", f.Timing))
	} else {
		put("Overrides of the node's timeouts; these are the defaults, which fit a wide-area network.\n"+
			"timing: {heartbeat: 3s, election: 3s, lease: 2s, commit: 500ms, round: 2s, inclusion: 20s, catch_up: "+
			"3s, stagger: 250ms}", nil)
	}
	if f.Clock != nil {
		put("The sensor clock: at the real time \"at\" it shows \"base\". Exercises only; the same on all nodes.",
			one("clock", f.Clock))
	} else {
		put("Under an exercise accord only: a sensor clock that runs faster than real time, the same on all nodes.\n"+
			"clock: {at: 2026-11-23T08:00:00Z, base: 2026-11-22T22:00:00Z, speed: 10}", nil)
	}
	if f.Adversary != "" {
		put("This node is HOSTILE: it attacks the others as truceline testnet adversaries describes. Exercises only.",
			one("adversary", f.Adversary))
	}
	put("DEBUG, INFO, WARN or ERROR.", one("log_level", f.LogLevel.String()))
	return bytes.TrimRight(b.Bytes(), "\n")
}
