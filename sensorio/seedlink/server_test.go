package seedlink

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// server is a small SeedLink server that follows the specification of version 4 and the conventions of version 3. It
// has a ring buffer for each station, accepts commands in any letter case, and replies OK or ERROR.
type server struct {
	four      bool        // support version 4
	after     bool        // resume after the number that DATA names, as some servers do
	mute      atomic.Bool // do not answer INFO
	rejects   string      // a command to refuse
	greetings []string

	mu       sync.Mutex
	rings    map[string][]stored // by NET_STA
	changed  chan struct{}
	commands []string
	conns    []net.Conn
	done     sync.WaitGroup
}

type stored struct {
	seq    uint64
	at     treaty.Time
	record []byte
	format string
}

func newServer(four bool) *server {
	return &server{four: four, rings: map[string][]stored{}, changed: make(chan struct{})}
}

// add appends a record to its station's ring.
func (s *server) add(station string, seq uint64, record []byte, format string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := treaty.Time(0)
	if r, err := miniseed.Parse(record); err == nil {
		at = r.Start
	}
	s.rings[station] = append(s.rings[station], stored{seq, at, record, format})
	close(s.changed)
	s.changed = make(chan struct{})
}

// dial implements Config.Dial.
func (s *server) dial(context.Context) (net.Conn, error) {
	client, conn := net.Pipe()
	s.mu.Lock()
	s.conns = append(s.conns, conn)
	s.mu.Unlock()
	s.done.Add(1)
	go func() {
		defer s.done.Done()
		defer conn.Close()
		s.serve(conn)
	}()
	return client, nil
}

// hang closes all connections.
func (s *server) hang() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.conns {
		c.Close()
	}
	s.conns = nil
}

func (s *server) cut() {
	s.hang()
	s.done.Wait()
}

// heard returns the commands received since the last call.
func (s *server) heard() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.commands
	s.commands = nil
	return c
}

// asked is a station that a client has requested.
type asked struct {
	station string
	next    int // the index in the ring of the next record to send
	started bool
}

func (s *server) serve(conn net.Conn) {
	r := bufio.NewReader(conn)
	four := false
	var wants []*asked
	for {
		text, err := r.ReadString('\n')
		if err != nil {
			return
		}
		text = strings.TrimRight(text, "\r\n")
		s.mu.Lock()
		s.commands = append(s.commands, text)
		s.mu.Unlock()
		w := strings.Fields(text)
		if len(w) == 0 {
			continue
		}
		reply := "OK"
		switch cmd := strings.ToUpper(w[0]); {
		case cmd == s.rejects:
			reply = "ERROR UNSUPPORTED not here"
		case cmd == "HELLO":
			reply = "SeedLink v3.1 (test) :: SLPROTO:3.1 CAP\r\nTest"
			if s.four {
				reply = "SeedLink v4.0 (test) :: SLPROTO:3.1 SLPROTO:4.0\r\nTest"
			}
			if s.greetings != nil {
				reply = strings.Join(s.greetings, "\r\n")
			}
		case cmd == "SLPROTO":
			if four = s.four && len(w) == 2 && w[1] == "4.0"; !four {
				reply = "ERROR ARGUMENTS"
			}
		case cmd == "USERAGENT" && four, cmd == "SELECT" && len(w) == 2 && len(wants) > 0:
		case cmd == "STATION":
			id := ""
			if four && len(w) == 2 {
				id = w[1]
			} else if !four && len(w) == 3 {
				id = w[2] + "_" + w[1]
			}
			s.mu.Lock()
			if _, ok := s.rings[id]; !ok {
				reply = "ERROR ARGUMENTS no such station"
			}
			s.mu.Unlock()
			wants = append(wants, &asked{station: id})
		case (cmd == "DATA" || cmd == "TIME") && len(wants) > 0:
			if !s.start(wants[len(wants)-1], four, w) {
				reply = "ERROR ARGUMENTS"
			}
		case cmd == "END":
			s.stream(conn, r, four, wants)
			return
		default:
			reply = "ERROR UNEXPECTED"
		}
		if _, err := fmt.Fprintf(conn, "%s\r\n", reply); err != nil {
			return
		}
	}
}

// start sets the position in the ring at which a station's stream begins.
func (s *server) start(a *asked, four bool, w []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	ring := s.rings[a.station]
	a.started, a.next = true, len(ring)
	from := func(layout, text string) bool {
		at, err := time.Parse(layout, text)
		if err != nil {
			return false
		}
		if a.next = slices.IndexFunc(ring, func(x stored) bool { return x.at >= treaty.TimeOf(at) }); a.next < 0 {
			a.next = len(ring)
		}
		return true
	}
	switch {
	case w[0] == "TIME":
		return !four && len(w) == 2 && from("2006,01,02,15,04,05", w[1])
	case len(w) == 1:
		return true
	case four && w[1] == "ALL":
		return len(w) == 3 && from("2006-01-02T15:04:05.999999Z", w[2])
	}
	base := 16
	if four {
		base = 10
	}
	seq, err := strconv.ParseUint(w[1], base, 64)
	if err != nil {
		return false
	}
	if i := slices.IndexFunc(ring, func(x stored) bool { return x.seq == seq }); i >= 0 {
		a.next = i
		if s.after {
			a.next++
		}
	}
	return true
}

// stream sends packets until the connection ends.
func (s *server) stream(conn net.Conn, r *bufio.Reader, four bool, wants []*asked) {
	info := make(chan bool)
	gone := make(chan struct{})
	defer close(gone)
	go func() {
		defer close(info)
		for {
			if _, err := r.ReadString('\n'); err != nil {
				return
			}
			select {
			case info <- true:
			case <-gone:
				return
			}
		}
	}()
	for {
		s.mu.Lock()
		changed := s.changed
		var out [][]byte
		for _, a := range wants {
			ring := s.rings[a.station]
			for ; a.started && a.next < len(ring); a.next++ {
				out = append(out, frame(four, a.station, ring[a.next]))
			}
		}
		s.mu.Unlock()
		for _, b := range out {
			if _, err := conn.Write(b); err != nil {
				return
			}
		}
		select {
		case <-changed:
		case _, ok := <-info:
			if !ok {
				return
			}
			answer := frame(four, "", stored{record: []byte(`{"software":"test","organization":"test"}`), format: "JI"})
			if !four {
				answer = append([]byte("SLINFO  "), make([]byte, record3)...)
			}
			if s.mute.Load() {
				continue
			}
			if _, err := conn.Write(answer); err != nil {
				return
			}
		}
	}
}

// frame encodes a record as a packet of version 3 or 4.
func frame(four bool, station string, x stored) []byte {
	if !four {
		return append(fmt.Appendf(nil, "SL%06X", x.seq), x.record...)
	}
	b := append([]byte("SE"), x.format...)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(x.record)))
	b = binary.LittleEndian.AppendUint64(b, x.seq)
	b = append(b, byte(len(station)))
	return append(append(b, station...), x.record...)
}

// wave returns a station's record of one second at 100 Hz, whose samples encode number.
func wave(t testing.TB, network, station string, number int, version uint8) []byte {
	t.Helper()
	h := miniseed.Header{
		Source:  miniseed.SourceID{Network: network, Station: station, Band: "H", Source: "H", Subsource: "Z"},
		Quality: 'D',
		Start:   treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, number, 0, time.UTC)), Rate: 100, Encoding: miniseed.Steim2,
		TimingQuality: miniseed.NoQuality,
	}
	x := make([]int32, 100)
	for i := range x {
		x[i] = int32(number)
	}
	b, n, err := miniseed.Format2{}.Append2(nil, h, miniseed.Samples{Ints: x})
	if version == 3 {
		b, n, err = miniseed.Append3(nil, h, miniseed.Samples{Ints: x}, 512)
	}
	if err != nil || n != 100 {
		t.Fatal(n, err)
	}
	return b
}
