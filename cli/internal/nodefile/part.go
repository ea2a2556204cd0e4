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

	"go.yaml.in/yaml/v3"

	"truceline/treaty"
)

// Part holds the settings in node.yaml that belong to one accord. A node's folder has a full node.yaml for the machine
// and its first accord, and one with only these settings for each accord joined later.
type Part struct {
	Nation   treaty.Nation              `yaml:"nation"`
	Accord   string                     `yaml:"accord"`
	Founding string                     `yaml:"founding"`
	Keys     string                     `yaml:"keys"`
	Data     string                     `yaml:"data"`
	Listen   []string                   `yaml:"listen"`
	Peers    map[treaty.Nation][]string `yaml:"peers,omitempty"`
}

// Part returns the accord-specific settings of f.
func (f *File) Part() Part {
	return Part{f.Nation, f.Accord, f.Founding, f.Keys, f.Data, f.Listen, f.Peers}
}

// Under returns a copy of f with its accord-specific settings replaced by p.
func (f *File) Under(p Part) *File {
	g := *f
	g.Nation, g.Accord, g.Founding, g.Keys, g.Data = p.Nation, p.Accord, p.Founding, p.Keys, p.Data
	g.Listen, g.Peers = p.Listen, p.Peers
	return &g
}

// CheckPart returns an error if f, the node.yaml of an accord's subfolder, has machine-wide settings, which would have
// no effect there.
func (f *File) CheckPart() error {
	if !reflect.DeepEqual(f, new(File).Under(f.Part())) {
		return errors.New("only nation, accord, founding, keys, data, listen and peers count here: " +
			"everything else belongs in the node.yaml of the node's folder")
	}
	return nil
}

// Encode returns the node.yaml for an accord's subfolder.
func (p Part) Encode() []byte {
	b := bytes.NewBufferString("# This node's settings for one accord. " +
		"The machine's settings are in the folder's node.yaml.\n" +
		"# A nation without an address under peers must connect to an address under listen.\n")
	y, err := yaml.Marshal(p)
	if err != nil {
		panic(fmt.Sprintf("nodefile: write node.yaml: %v", err)) // plain data always encodes
	}
	b.Write(y)
	return b.Bytes()
}

var port = regexp.MustCompile(`/(tcp|udp)/([0-9]+)`)

// NextPorts returns the multiaddresses with each port increased by one. These are the default addresses under a
// successor accord, which runs alongside its predecessor for a while.
func NextPorts(addresses []string) []string {
	out := make([]string, len(addresses))
	for i, a := range addresses {
		out[i] = port.ReplaceAllStringFunc(a, func(s string) string {
			m := port.FindStringSubmatch(s)
			n, err := strconv.ParseUint(m[2], 10, 16)
			if err != nil || n == 0 || n == 1<<16-1 { // port 0 lets the system choose
				return s
			}
			return fmt.Sprintf("/%s/%d", m[1], n+1)
		})
	}
	return out
}

// Taken returns the name of the HTTP listener setting whose TCP port conflicts with one of the multiaddresses in
// `listen`, or "" if none does.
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
			if part[2] == host || isWildcard(part[2]) || isWildcard(host) {
				return own.setting
			}
		}
	}
	return ""
}

// isWildcard reports whether a listener on host binds all of the machine's addresses.
func isWildcard(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || ip != nil && ip.IsUnspecified()
}
