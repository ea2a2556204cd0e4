package nodefile

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"truceline/treaty"
)

// Part is what a node.yaml has of one accord. A node's folder has a node.yaml for the machine and, for each accord that
// was joined later, one with these settings alone.
type Part struct {
	Nation   treaty.Nation              `yaml:"nation"`
	Accord   string                     `yaml:"accord"`
	Founding string                     `yaml:"founding"`
	Keys     string                     `yaml:"keys"`
	Data     string                     `yaml:"data"`
	Listen   []string                   `yaml:"listen"`
	Peers    map[treaty.Nation][]string `yaml:"peers,omitempty"`
}

// Part takes from a node.yaml what it has of its accord.
func (f *File) Part() Part {
	return Part{f.Nation, f.Accord, f.Founding, f.Keys, f.Data, f.Listen, f.Peers}
}

// Under is the machine's settings with another accord.
func (f *File) Under(p Part) *File {
	g := *f
	g.Nation, g.Accord, g.Founding, g.Keys, g.Data = p.Nation, p.Accord, p.Founding, p.Keys, p.Data
	g.Listen, g.Peers = p.Listen, p.Peers
	return &g
}

// CheckPart refuses settings of the machine in the node.yaml of one accord, where they would have no effect.
func (f *File) CheckPart() error {
	if !reflect.DeepEqual(f, new(File).Under(f.Part())) {
		return errors.New("only nation, accord, founding, keys, data, listen and peers count here: " +
			"everything else belongs in the node.yaml of the node's folder")
	}
	return nil
}

// Encode writes the node.yaml of one accord.
func (p Part) Encode() []byte {
	b := bytes.NewBufferString("# This node's settings for one accord. " +
		"The machine's settings are in the folder's node.yaml.\n" +
		"# A nation without an address under peers must connect to an address under listen.\n")
	y, err := yaml.Marshal(p)
	if err != nil {
		panic(fmt.Sprintf("nodefile: write node.yaml: %v", err)) // plain data; a bug of ours
	}
	b.Write(y)
	return b.Bytes()
}

var port = regexp.MustCompile(`/(tcp|udp)/([0-9]+)`)

// NextPorts are multiaddresses with ports one higher: where the same nodes are reached under the next accord, since
// both run together for a while.
func NextPorts(addresses []string) []string {
	out := make([]string, len(addresses))
	for i, a := range addresses {
		out[i] = port.ReplaceAllStringFunc(a, func(s string) string {
			m := port.FindStringSubmatch(s)
			n, err := strconv.ParseUint(m[2], 10, 16)
			if err != nil || n == 0 || n == 1<<16-1 { // 0 leaves the choice to the system
				return s
			}
			return fmt.Sprintf("/%s/%d", m[1], n+1)
		})
	}
	return out
}

// Taken names the listener of the machine that has a TCP port which one of these multiaddresses asks for; "" for none.
func (f *File) Taken(listen []string) string {
	for _, own := range []struct{ setting, address string }{
		{"observe", f.Observe}, {"operator", f.Operator}, {"sensors", f.Sensors},
	} {
		host, number, err := net.SplitHostPort(own.address)
		if err != nil || number == "0" {
			continue
		}
		for _, l := range listen {
			part := strings.Split(l, "/") // as in /ip4/0.0.0.0/tcp/4702
			if len(part) != 5 || part[3] != "tcp" || part[4] != number {
				continue
			}
			if part[2] == host || everywhere(part[2]) || everywhere(host) {
				return own.setting
			}
		}
	}
	return ""
}

// everywhere reports whether a listener with this host has the port on all addresses.
func everywhere(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || ip != nil && ip.IsUnspecified()
}
