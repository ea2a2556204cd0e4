package testnet

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"truceline/internal/durable"
	"truceline/internal/postquantum"
	"truceline/node"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// Founding holds the parameters of a new testnet.
type Founding struct {
	// Dir is the testnet's folder. Existing files in it are never overwritten.
	Dir     string
	Nations int
	// Scenario supplies the accord's fictional parties, line, zones and clauses.
	Scenario *scenario.Scenario
	// Founded is the time at which the accord begins. It must not be later than any event to be judged.
	Founded treaty.Time
	// NodeFile returns a nation's node.yaml for `truceline node run`. If NodeFile is nil, no such file is written.
	NodeFile func(Seat) ([]byte, error)
	// Hosts returns the addresses of a nation's node. If it is nil, all nodes use 127.0.0.1.
	Hosts func(treaty.Nation) (Hosts, error)
	// Publish selects the entries that the accord makes public. treaty.PublishFindings raises the rules to at least 2.
	Publish treaty.Publish
}

// Seat is one nation's place in a testnet: its folder, keys, ports and peers.
type Seat struct {
	Nation treaty.Nation
	Name   string
	// Dir is the nation's folder: node.yaml, founding.cbor, keys/, data/.
	Dir   string
	Ports Ports
	Peers map[treaty.Nation][]string
	// Observers are the addresses of all nations' observers' pages.
	Observers map[treaty.Nation]string
	Keys      node.Keys
	// Hostile describes the node's attacks on the others. It is zero for an honest nation.
	Hostile Hostile
}

// Testnet is a founded network.
type Testnet struct {
	Dir   string
	Net   *treaty.Network
	Seats []Seat // in the order of the accord's members
	// Policy is the content of the policy file, against which observers verify proofs.
	Policy []byte
}

// Names of the files in a testnet's folder and in each nation's folder.
const (
	AccordName   = "accord.yaml"
	FoundingName = "founding.cbor"
	PolicyName   = "policy.txt"
	NodeName     = "node.yaml"
	KeysName     = "keys"
	DataName     = "data"
	// GovernmentName is the folder of the keys with which the government signs its answers. In production these keys
	// are on a separate machine.
	GovernmentName = "government"
	stateName      = "testnet.yaml"
)

// Validate reports all problems.
func (c Founding) Validate() error {
	var errs []error
	if c.Dir == "" {
		errs = append(errs, errors.New("testnet: no folder: set Dir"))
	}
	if c.Nations < treaty.MinNations || c.Nations > len(nations) {
		errs = append(errs, fmt.Errorf("testnet: %d nations: must be %d to %d", c.Nations, treaty.MinNations,
			len(nations)))
	}
	if c.Scenario == nil {
		errs = append(errs, errors.New("testnet: no scenario to take the line from: set Scenario"))
	}
	return errors.Join(errs...)
}

// Found performs the founding ceremony in one folder: it generates each nation's keys, signs the accord with all of
// them, and writes a folder from which each node can start. In production each nation does its own part, with the
// commands of truceline accord.
func Found(c Founding) (*Testnet, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("testnet: make its folder: %w", err)
	}
	ports, err := freePorts(c.Nations)
	if err != nil {
		return nil, fmt.Errorf("testnet: %w", err)
	}
	t := &Testnet{Dir: c.Dir}
	members := roster(c.Nations)
	for i := range members {
		roles := []treaty.KeyRole{treaty.RoleTreaty, treaty.RoleCosign, treaty.RoleNode}
		if c.Scenario.Terms.Answers != nil {
			roles = append(roles, treaty.RoleGovernment, treaty.RoleSpare)
		}
		seat, err := newSeat(c.Dir, &members[i], roles)
		if err != nil {
			return nil, err
		}
		seat.Ports = ports[i]
		if c.Hosts != nil {
			if seat.Ports.Hosts, err = c.Hosts(seat.Nation); err != nil {
				return nil, err
			}
		}
		t.Seats = append(t.Seats, seat)
	}
	slices.SortFunc(t.Seats, func(a, b Seat) int { return strings.Compare(string(a.Nation), string(b.Nation)) })
	land := *c.Scenario
	land.Terms.NoIncursion = true // other scenarios may be played on this testnet
	accord, err := land.Accord(members, c.Founded)
	if err != nil {
		return nil, fmt.Errorf("testnet: %w", err)
	}
	if c.Scenario.Terms.NoIncursion && c.Scenario.Terms.Pack == "" {
		exceptReturnFire(accord)
	}
	if accord.Policy.Publish = c.Publish; accord.Policy.HasPublicLog() {
		accord.Policy.Rules = max(accord.Policy.Rules, 2)
	}
	translateParties(accord)
	founding, err := t.sign(accord)
	if err != nil {
		return nil, err
	}
	t.Policy = t.Net.Policy()
	for _, f := range []struct {
		name string
		data []byte
	}{
		{AccordName, accordfile.Format(accord)}, {FoundingName, founding}, {PolicyName, t.Policy},
	} {
		if err := create(filepath.Join(c.Dir, f.name), f.data, 0o644); err != nil {
			return nil, err
		}
	}
	return t, t.writeSeats(founding, c.NodeFile)
}

// newSeat generates and stores one nation's keys, and adds the public keys to m.
func newSeat(dir string, m *treaty.Member, roles []treaty.KeyRole) (Seat, error) {
	s := Seat{Nation: m.Nation, Name: m.Name, Dir: filepath.Join(dir, string(m.Nation))}
	if err := os.MkdirAll(filepath.Join(s.Dir, KeysName), 0o700); err != nil {
		return s, fmt.Errorf("testnet: make the folder of %s: %w", m.Nation, err)
	}
	for _, r := range roles {
		pub, priv, err := ed25519.GenerateKey(nil)
		if err != nil {
			return s, fmt.Errorf("testnet: make the %s key of %s: %w", r, m.Nation, err)
		}
		m.Keys = append(m.Keys, treaty.Key{Role: r, Kind: treaty.KindEd25519, Public: pub})
		file, folder := treaty.KeyFile{Nation: m.Nation, Role: r, Private: priv}, KeysName
		if r == treaty.RoleGovernment || r == treaty.RoleSpare {
			folder = GovernmentName
			if err := os.MkdirAll(filepath.Join(s.Dir, folder), 0o700); err != nil {
				return s, fmt.Errorf("testnet: make the folder of the government of %s: %w", m.Nation, err)
			}
		}
		if err := create(filepath.Join(s.Dir, folder, r.String()+".key"), file.Encode(), 0o600); err != nil {
			return s, err
		}
		s.Keys = withKey(s.Keys, r, priv)
	}
	key, err := postquantum.GenerateKey()
	if err != nil {
		return s, fmt.Errorf("testnet: make the ML-DSA-44 key of %s: %w", m.Nation, err)
	}
	m.Keys, s.Keys.PostQuantum = postquantum.WithKey(m.Keys, key), key
	path := filepath.Join(s.Dir, KeysName, postquantum.KeyFileName)
	return s, create(path, postquantum.EncodeKey(m.Nation, key), 0o600)
}

func withKey(k node.Keys, r treaty.KeyRole, priv ed25519.PrivateKey) node.Keys {
	switch r {
	case treaty.RoleTreaty:
		k.Treaty = priv
	case treaty.RoleCosign:
		k.Cosign = priv
	case treaty.RoleNode:
		k.Node = priv
	}
	return k
}

// sign signs the accord for every nation, verifies the founding document as a node does, and returns it.
func (t *Testnet) sign(accord *treaty.Accord) ([]byte, error) {
	f, err := treaty.NewFounding(accord)
	if err != nil {
		return nil, fmt.Errorf("testnet: %w", err)
	}
	var sigs [][]byte
	for _, s := range t.Seats {
		sig, err := treaty.SignAccord(accord, s.Nation, s.Keys.Treaty)
		if err != nil {
			return nil, fmt.Errorf("testnet: sign the accord as %s: %w", s.Nation, err)
		}
		sigs = append(sigs, sig)
	}
	if err := f.Merge(sigs...); err != nil {
		return nil, fmt.Errorf("testnet: %w", err)
	}
	raw := f.Encode()
	t.Net, err = treaty.VerifyFounding(raw)
	return raw, err
}

// writeSeats adds all nations' addresses to each Seat, and writes the founding document and node.yaml into each
// nation's folder.
func (t *Testnet) writeSeats(founding []byte, nodeFile func(Seat) ([]byte, error)) error {
	peers, observers := map[treaty.Nation][]string{}, map[treaty.Nation]string{}
	for _, s := range t.Seats {
		peers[s.Nation], observers[s.Nation] = s.Ports.Multiaddrs(), "http://"+s.Ports.ObserveAddr()
	}
	for i := range t.Seats {
		s := &t.Seats[i]
		s.Peers, s.Observers = peers, observers
		if err := create(filepath.Join(s.Dir, FoundingName), founding, 0o644); err != nil {
			return err
		}
		if nodeFile == nil {
			continue
		}
		b, err := nodeFile(*s)
		if err != nil {
			return fmt.Errorf("testnet: %s of %s: %w", NodeName, s.Nation, err)
		}
		if err := create(filepath.Join(s.Dir, NodeName), b, 0o600); err != nil {
			return err
		}
	}
	return nil
}

func create(path string, b []byte, perm os.FileMode) error {
	if err := durable.CreateNew(path, b, perm); err != nil {
		return fmt.Errorf("testnet: write %s: %w (is there a testnet in this folder? choose another)", path, err)
	}
	return nil
}

// exceptReturnFire adds the packs' exception, so that the officers of an exercise can answer an attack on the ground.
func exceptReturnFire(a *treaty.Accord) {
	for i := range a.Clauses {
		if c := &a.Clauses[i]; c.ID.Parent() == "" && (c.Act == treaty.ActFire || c.Act == treaty.ActPresence) {
			returnFire := treaty.Exception{Kind: treaty.ExceptReturnFire, AfterNs: int64(10 * time.Second)}
			c.Exceptions = append([]treaty.Exception{returnFire}, c.Exceptions...)
		}
	}
}
