package peer

import (
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	ma "github.com/multiformats/go-multiaddr"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// start runs the mesh of nation i of a fixture at an address, with addresses of some nations only.
func (w *wire) start(f *treatytest.Fixture, i, at int, peers map[treaty.Nation][]string, saved *[]byte) *member {
	m := &member{nation: f.Net.Nations()[i]}
	m.host = w.host(f, m.nation, at)
	var err error
	m.mesh, err = New(Config{
		Host: m.host, Net: f.Net, Nation: m.nation, Peers: peers, Handler: m.take, Log: quiet(),
		Registerer: prometheus.NewRegistry(), Addresses: *saved, SaveAddresses: func(b []byte) { *saved = b },
	})
	if err == nil {
		err = m.mesh.Start()
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return m
}

// Two nations know only a third one's address. They find each other, also after one has moved, and after a restart
// without the third.
func TestNationsFindEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWire(t, 4)
		defer w.sim.Close()
		hubOnly := map[treaty.Nation][]string{"AUT": {addr(0)}}
		var saved [3][]byte
		hub := w.start(w.fix, 0, 0, nil, &saved[0])
		b, c := w.start(w.fix, 1, 1, hubOnly, &saved[1]), w.start(w.fix, 2, 2, hubOnly, &saved[2])
		expect := func(when string, at int) {
			t.Helper()
			time.Sleep(2 * time.Minute)
			if s := b.status("CZE"); !s.Connected || s.Address != addr(at) {
				t.Errorf("%s: %+v", when, s)
			}
		}
		expect("at first", 2)
		c.close()
		c = w.start(w.fix, 2, 7, hubOnly, new([]byte))
		expect("after a move", 7)
		hub.close()
		b.close()
		b = w.start(w.fix, 1, 8, hubOnly, &saved[1])
		expect("after a restart", 7)
		b.close()
		c.close()
	})
}

// A nation that keeps its keys has one identity under two accords.
func TestOtherAccordIsNoConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWire(t, 4)
		defer w.sim.Close()
		rival := treatytest.NewWith(4, func(a *treaty.Accord) { a.Name += " again" })
		var record []byte
		a := w.start(w.fix, 0, 0, map[treaty.Nation][]string{"BEL": {addr(1)}}, new([]byte))
		b := w.start(rival, 1, 1, nil, &record)
		time.Sleep(time.Minute)
		if s := a.status("BEL"); s.Connected {
			t.Errorf("%+v", s)
		}
		b.close()
		padded := append(slices.Clone(b.mesh.addresses.records["BEL"].signed), 15<<3, 1) // an unsigned field
		if newer, err := b.mesh.addresses.add(padded); newer || err != nil {
			t.Errorf("a record replaces itself: %v", err)
		}
		if _, err := a.mesh.addresses.merge(record); err == nil || record == nil {
			t.Error("an address record of another accord is accepted")
		}
		a.close()
	})
}

func TestKnownAddressesAreExempt(t *testing.T) {
	limits, err := newResourceManager(4, []netip.Addr{netip.MustParseAddr("192.0.2.1")})
	if err != nil {
		t.Fatal(err)
	}
	defer limits.Close()
	open := func(ip string) error {
		_, err := limits.OpenConnection(network.DirInbound, true, ma.StringCast("/ip4/"+ip+"/tcp/1"))
		return err
	}
	refused := 0
	for ip := netip.MustParseAddr("198.18.0.1"); refused < 100; ip = ip.Next() {
		if open(ip.String()) != nil {
			refused++
		}
	}
	if err := open("192.0.2.1"); err != nil {
		t.Errorf("while strangers are refused, so is a member: %v", err)
	}
}
