package testnet

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"go.yaml.in/yaml/v3"

	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// state is the content of testnet.yaml, from which later commands reopen a testnet that runs as processes.
type state struct {
	Clock *ClockBase  `yaml:"clock,omitempty"`
	Seats []seatState `yaml:"seats"`
	// UntilExit stores Processes.UntilExit.
	UntilExit int `yaml:"until_exit,omitempty"`
}

type seatState struct {
	Nation treaty.Nation `yaml:"nation"`
	Ports  Ports         `yaml:"ports"`
	// Hostile lists the nation's hostile behaviours, in the syntax of ParseHostile.
	Hostile string `yaml:"hostile,omitempty"`
}

// ClockBase defines an accelerated clock that several processes share. At the real time `At`, the clock shows the time
// `Base`.
type ClockBase struct {
	At    time.Time `yaml:"at"`
	Base  time.Time `yaml:"base"`
	Speed float64   `yaml:"speed"`
}

// wrongBy returns a clock that differs from c by d. A nil *ClockBase stands for real time, both as receiver and as
// result.
func (c *ClockBase) wrongBy(d time.Duration, now time.Time) *ClockBase {
	if d == 0 {
		return c
	}
	wrong := ClockBase{At: now, Base: now, Speed: 1}
	if c != nil {
		wrong = *c
	}
	wrong.Base = wrong.Base.Add(d)
	return &wrong
}

// clock returns the sensor clock that c defines, or the real clock if c is nil.
func (c *ClockBase) clock() (*sensorio.Clock, error) {
	if c == nil {
		return sensorio.RealClock(), nil
	}
	return sensorio.NewClock(c.At, treaty.TimeOf(c.Base), c.Speed)
}

const (
	maxState     = 64 << 10
	landName     = "scenario.yaml"
	maxLand      = 1 << 20
	pidName      = "node.pid"
	logName      = "node.log"
	runningName  = "running.json" // exists while truceline node run has the node open
	maxPIDDigits = 32
)

// Open opens a testnet that Up has created in dir.
func Open(dir string) (*Processes, error) {
	b, err := durable.ReadFile(filepath.Join(dir, stateName), maxState)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: there is no testnet in this folder; start one with truceline testnet up --dir %s",
			err, dir)
	}
	if err != nil {
		return nil, err
	}
	var st state
	d := yaml.NewDecoder(bytes.NewReader(b))
	d.KnownFields(true)
	if err := d.Decode(&st); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, stateName), err)
	}
	founding, err := durable.ReadFile(filepath.Join(dir, FoundingName), treaty.MaxFounding)
	if err != nil {
		return nil, err
	}
	p := &Processes{Testnet: Testnet{Dir: dir}, UntilExit: st.UntilExit}
	if p.Net, err = treaty.VerifyFounding(founding); err != nil {
		return nil, err
	}
	if p.Policy, err = durable.ReadFile(filepath.Join(dir, PolicyName), treaty.MaxPolicy); err != nil {
		return nil, err
	}
	for _, s := range st.Seats {
		m, ok := p.Net.Member(s.Nation)
		if !ok {
			return nil, fmt.Errorf("%s names %s, which is not a member of the accord", filepath.Join(dir, stateName),
				s.Nation)
		}
		seat := Seat{Nation: s.Nation, Name: m.Name, Dir: filepath.Join(dir, string(s.Nation)), Ports: s.Ports}
		if s.Hostile != "" {
			if seat.Hostile, err = ParseHostile(s.Hostile, p.Net); err != nil {
				return nil, fmt.Errorf("%s: %s: %w", filepath.Join(dir, stateName), s.Nation, err)
			}
		}
		p.Seats = append(p.Seats, seat)
	}
	if p.Clock, err = st.Clock.clock(); err != nil {
		return nil, err
	}
	land, err := durable.ReadFile(filepath.Join(dir, landName), maxLand)
	if err != nil {
		return nil, err
	}
	if p.Land, err = scenario.Parse(land); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, landName), err)
	}
	return p, nil
}

// save writes testnet.yaml and scenario.yaml, which Open reads.
func (p *Processes) save(clock *ClockBase, land []byte) error {
	st := state{Clock: clock, UntilExit: p.UntilExit}
	for _, s := range p.Seats {
		st.Seats = append(st.Seats, seatState{s.Nation, s.Ports, s.Hostile.String()})
	}
	b, err := yaml.Marshal(st)
	if err != nil {
		return err
	}
	if err := create(filepath.Join(p.Dir, landName), land, 0o644); err != nil {
		return err
	}
	return create(filepath.Join(p.Dir, stateName), b, os.FileMode(0o644))
}
