package sensorio

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"

	"truceline/treaty"
)

// The sensors' listener accepts lines without a credential at POST /v1/detections. They become dead letters, unless the
// configuration allows the sender's address to report for the sensors that the lines name. This check runs when a line
// is decoded, so the operator can add the address later and have the dead letters decoded again.

// ErrUnidentified means that the sender presented no credential, and that its address is not configured.
var ErrUnidentified = errors.New("credential: the sender is unknown")

const withoutCredential = " without a credential"

// UnidentifiedPeer returns the sender's name (Raw.Peer) for a request without a credential. `remote` is the request's
// address, as HOST:PORT.
func UnidentifiedPeer(remote string) string {
	host, _, err := net.SplitHostPort(remote)
	if err != nil {
		host = remote
	}
	if a, err := netip.ParseAddr(host); err == nil {
		host = a.Unmap().WithZone("").String()
	}
	return host + withoutCredential
}

// unidentified returns ErrUnidentified for a sender's address, wrapped in a text that tells the operator how to admit
// that sender.
func unidentified(address string) error {
	return fmt.Errorf("%w: %s has no token. truceline sensor letters shows the entry for node.yaml that lets it in; with that, "+
		"truceline sensor redrive takes this line", ErrUnidentified, address)
}

// suggestEntry returns YAML that the operator can add under the key "sources" in node.yaml. The YAML admits the senders
// of those given messages that came without a credential, each for the sensors that its messages name. suggestEntry
// returns "" if there are no such senders.
func suggestEntry(raws []Raw) string {
	senders := map[string]map[treaty.SensorID]bool{}
	for i := range raws {
		address, ok := strings.CutSuffix(raws[i].Peer, withoutCredential)
		if !ok || raws[i].SourceID != PushID {
			continue
		}
		ds, _ := tryDecode(NDJSON{}.Decode, raws[i]) // an undecodable line names no sensor
		for k := range ds {
			// A trailing "*" would be a wildcard in node.yaml, which an unknown sender must not be able to suggest.
			if strings.HasSuffix(string(ds[k].Sensor), "*") {
				continue
			}
			if senders[address] == nil {
				senders[address] = map[treaty.SensorID]bool{}
			}
			senders[address][ds[k].Sensor] = true
		}
	}
	if len(senders) == 0 {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "- id: %s\n  format: ndjson\n  transport: posted\n  identity:\n    peers:\n", PushID)
	for _, address := range slices.Sorted(maps.Keys(senders)) {
		var names []string
		for _, s := range slices.Sorted(maps.Keys(senders[address])) {
			names = append(names, fmt.Sprintf("%q", string(s)))
		}
		fmt.Fprintf(&b, "      %q: [%s]\n", address, strings.Join(names, ", "))
	}
	return b.String()
}
