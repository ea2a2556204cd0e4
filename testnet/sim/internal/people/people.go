// Package people plays the officers, governments and readers of a rehearsal. They use only commands and HTTP routes.
//
// Each person follows a few habits with seeded delays, and knows only as much of the true events as a local eyewitness
// would. No person waits for a fault, or for another person's mistake. An officer of a hostile nation uses the same
// commands against the others. A command may fail at any time, because nodes fail. So the people report each record
// that a node has acknowledged to the checker (package promise).
package people

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/sim/internal/promise"
	"truceline/treaty"
)

// Config holds the plot (the rehearsal's true events), and the tools that the people use.
type Config struct {
	Plot    *plot.Plot
	Tools   *access.Tools
	Checker *promise.Checker
	// Dir is an empty folder for the people's files.
	Dir string
	// Say adds a line to the readable account of the rehearsal.
	Say func(format string, args ...any)
	// Fail reports a mistake of the rehearsal itself.
	Fail func(format string, args ...any)
	// Cue is called at once when a nation's node has acknowledged something, so that a fault can follow.
	Cue func(treaty.Nation, plot.Cue)
}

// People are all the people of one rehearsal.
type People struct {
	Config
	working sync.WaitGroup
	files   atomic.Int64 // numbers the files in Dir
	// signing serializes each government's answers, as its one signing machine does.
	signing map[treaty.Nation]chan struct{}
}

// New writes each accord's founding document and the governments' keys into the folder.
func New(cfg Config) (*People, error) {
	p := &People{Config: cfg, signing: map[treaty.Nation]chan struct{}{}}
	for _, a := range cfg.Plot.Accords {
		if err := os.WriteFile(p.founding(a), a.Founding(), 0o644); err != nil {
			return nil, err
		}
		for _, k := range a.Nations {
			p.signing[k] = make(chan struct{}, 1)
			key := treaty.KeyFile{Nation: k, Role: treaty.RoleGovernment, Private: a.Keys[k].Government}
			if a.Net.Index(k)%4 == 1 { // this government has lost its first key
				key.Role, key.Private = treaty.RoleSpare, a.Keys[k].Spare
			}
			if err := os.Mkdir(p.governmentKeys(a, k), 0o700); err != nil {
				return nil, err
			}
			if err := os.WriteFile(filepath.Join(p.governmentKeys(a, k), key.Role.String()+".key"), key.Encode(),
				0o600); err != nil {
				return nil, err
			}
		}
	}
	return p, nil
}

func (p *People) founding(a *plot.Accord) string {
	return filepath.Join(p.Dir, a.Net.Digest.Short()+".cbor")
}

func (p *People) governmentKeys(a *plot.Accord, k treaty.Nation) string {
	return filepath.Join(p.Dir, a.Net.Digest.Short()+"-"+string(k))
}

// newPath returns an unused path in the folder.
func (p *People) newPath(name string) string {
	return filepath.Join(p.Dir, fmt.Sprintf("%d-%s", p.files.Add(1), name))
}

// Run runs the people until ctx ends, and returns when all have stopped. Those of a brief plot stop by themselves.
func (p *People) Run(ctx context.Context) {
	first := p.person(ctx, 0)
	if p.Plot.Brief != nil {
		first.followBrief()
		return
	}
	first.spawn(person.watchVerdicts)
	first.spawn(person.watchConsultations)
	first.spawn(person.browse)
	first.spawn(person.keepLog)
	first.spawn(person.review)
	first.spawn(person.reconsider)
	first.spawn(person.followActs)
	p.working.Wait()
}

// person is one simulated officer, government or reader: a goroutine with its own random generator.
type person struct {
	*People
	*rand.Rand
	ctx context.Context
}

func (p *People) person(ctx context.Context, stream uint64) person {
	return person{p, rand.New(rand.NewPCG(p.Plot.Seed, stream)), ctx}
}

// spawn runs a task concurrently, as a new simulated person with a separate random generator.
func (p person) spawn(task func(person)) {
	other := p.person(p.ctx, p.Uint64())
	p.working.Go(func() { task(other) })
}

// everyNation runs a task as a new person for each member of the accord in force.
func (p person) everyNation(task func(person, treaty.Nation)) {
	for _, k := range p.accord().Nations {
		p.spawn(func(p person) { task(p, k) })
	}
}

// pause waits for a random time in the given range. It returns false if the rehearsal has stopped its people. In the
// short plots of the model judge, people work three times as fast, and in brief plots twenty times.
func (p person) pause(least, most time.Duration) bool {
	if p.Plot.Modelled {
		least, most = least/3, most/3
	} else if p.Plot.Brief != nil {
		least, most = least/20, most/20
	}
	return sleep.For(p.ctx, least+time.Duration(p.Int64N(int64(most-least))))
}

func (p person) chance(probability float64) bool { return p.Float64() < probability }

func (p person) accord() *plot.Accord { return p.Plot.InForce(now()) }

// honestNations returns the honest members in a random order.
func (p person) honestNations() []treaty.Nation { return p.shuffled(p.Plot.Honest(p.accord())) }

// around returns a number of nations for a threshold: one too few, just enough, or all that there are.
func (p person) around(threshold, all int) int {
	return min(all, []int{threshold - 1, threshold, threshold, all}[p.IntN(4)])
}

func (p person) shuffled(nations []treaty.Nation) []treaty.Nation {
	nations = slices.Clone(nations)
	p.Shuffle(len(nations), func(i, k int) { nations[i], nations[k] = nations[k], nations[i] })
	return nations
}

// receipt is the output of a command that signs a record.
type receipt struct{ Record, Inquiry, Notice treaty.Hash }

// wrongUsage is the exit code of a command that is malformed.
const wrongUsage = 2

// sign runs a command that signs a record in a nation's name.
func (p person) sign(k treaty.Nation, args ...string) (r receipt, err error) {
	err = p.Tools.RunAt(p.ctx, k, &r, args...)
	f, failed := errors.AsType[*access.Failure](err)
	mayBeStale := p.Plot.IsHostile(k) || slices.Contains(args, "--adopt")
	if failed && f.Code == wrongUsage && strings.Contains(f.Messages, "--") && !mayBeStale {
		p.Fail("%s gives a wrong flag, so this habit tests nothing: %v", k, err)
	}
	if err == nil && !r.Record.IsZero() {
		p.acknowledged(k, r.Record, slices.Equal(args[:2], []string{"inquiry", "add"}))
	}
	return r, err
}

func (p *People) acknowledged(k treaty.Nation, record treaty.Hash, isExhibit bool) {
	p.Checker.Acknowledged(k, record)
	if isExhibit {
		p.Cue(k, plot.OnExhibit)
	}
	p.Cue(k, plot.OnStatement)
}

// insist is like sign, but tries again after a failure. It logs a command that never succeeds.
func (p person) insist(k treaty.Nation, args ...string) (r receipt, ok bool) {
	attempts := 6
	if p.Plot.Brief != nil { // these officers pause less, and must outlast hostile leaders
		attempts = 300
	}
	for attempt := 1; ; attempt++ {
		r, err := p.sign(k, args...)
		if err == nil {
			return r, true
		}
		if attempt == attempts {
			p.Say("%s gives up: %s", k, err)
		}
		if attempt == attempts || !p.pause(5*time.Second, 25*time.Second) {
			return r, false
		}
	}
}

func now() treaty.Time { return treaty.TimeOf(time.Now()) }

func stamp(t treaty.Time) string { return t.Std().UTC().Format(time.RFC3339) }
