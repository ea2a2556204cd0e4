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

// Lines can be posted without a credential (POST /v1/detections). From the node's own machine they are its operator's.
// From anywhere else nobody knows whose they are: they become dead letters, unless the configuration of the source says
// for which sensors that address speaks. It is decided when a line is decoded, so a redrive takes what such an entry
// was made for.

// ErrUnidentified: the sender brought no credential, and the configuration does not name his address.
var ErrUnidentified = errors.New("credential: the sender is unknown")

const withoutCredential = " without a credential"

// UnidentifiedPeer is the peer of a request that brought no credential, by its HOST:PORT.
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

// unidentified errors say what to do.
func unidentified(address string) error {
	return fmt.Errorf("%w: %s has no token. truceline sensor letters shows the entry for node.yaml that lets it in; with that, "+
		"truceline sensor redrive takes this line", ErrUnidentified, address)
}

// letIn is the entry of sources in node.yaml that lets senders in whom nobody knows, each for the sensors of its dead
// letters; "": there are none.
func letIn(raws []Raw) string {
	senders := map[string]map[treaty.SensorID]bool{}
	for i := range raws {
		address, ok := strings.CutSuffix(raws[i].Peer, withoutCredential)
		if !ok || raws[i].SourceID != PushID {
			continue
		}
		ds, _ := tryDecode(NDJSON{}.Decode, raws[i]) // what cannot be read names no sensor
		for k := range ds {
			// in a list that stands for many: no stranger gets to suggest it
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
