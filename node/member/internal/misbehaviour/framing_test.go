package misbehaviour

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// simulation runs nations, and collects every statement that any of them sends, as an attacker could.
type simulation struct {
	t       *testing.T
	f       *treatytest.Fixture
	rng     *rand.Rand
	hostile map[treaty.Nation]bool
	sent    map[treaty.Nation][][]byte
	seen    map[string]bool
	// amnesia makes nodes lose their stored state at a restart. It is the fault that the test must detect.
	amnesia bool
	crashes int
	refused int // the second attestations that the store refused
}

func newSimulation(t *testing.T, n int, seed uint64, amnesia bool) *simulation {
	s := &simulation{
		t: t, f: treatytest.New(n), rng: rand.New(rand.NewPCG(seed, 11)), hostile: map[treaty.Nation]bool{},
		sent: map[treaty.Nation][][]byte{}, seen: map[string]bool{}, amnesia: amnesia,
	}
	for _, k := range s.f.Net.Nations()[n-s.f.Net.F:] {
		s.hostile[k] = true
	}
	return s
}

// publish makes a statement available to the attacker.
func (s *simulation) publish(k treaty.Nation, raw []byte) {
	if !s.seen[string(raw)] {
		s.seen[string(raw)] = true
		s.sent[k] = append(s.sent[k], raw)
	}
}

// anySide picks one of two forks, usually the first: if the nations always disagreed, none would be certified.
func (s *simulation) anySide() int { return max(0, s.rng.IntN(5)-3) }

// voter is a nation's finality machine. Only its persisted state survives a crash.
type voter struct {
	s      *simulation
	nation treaty.Nation
	m      *finality.Machine
	side   int // the fork that it has applied, which may change at a restart
	disk   *finality.State
	last   *treaty.Certificate
	inbox  []finality.Message
	others []*voter
}

func (v *voter) checkpoint(size uint64) treaty.Checkpoint {
	base := uint64(0)
	if v.last != nil {
		base = v.last.Checkpoint.Size
	}
	size += base
	return treaty.Checkpoint{
		Size: size, Root: treaty.HashOf(fmt.Appendf(nil, "%d on side %d", size, v.side)),
		Index: size, Term: 1,
	}
}

func (v *voter) Frontier() treaty.Checkpoint { return v.checkpoint(5) }
func (v *voter) Boundaries() []treaty.Checkpoint {
	return []treaty.Checkpoint{v.checkpoint(3), v.checkpoint(5)}
}

func (v *voter) Holds(c treaty.Checkpoint) bool { return c == v.checkpoint(3) || c == v.checkpoint(5) }

func (v *voter) Objection(treaty.Checkpoint) string { return "" }

func (v *voter) start(now time.Duration) {
	cfg := finality.Config{Net: v.s.f.Net, Self: v.nation, View: v, Timeout: time.Second, State: v.disk, Last: v.last}
	if v.s.amnesia {
		cfg.State = nil
	}
	var err error
	if v.m, err = finality.New(cfg, now); err != nil {
		v.s.t.Fatal(err)
	}
}

// perform executes effects in order, as the finalizer does, and may crash before any of them.
func (v *voter) perform(now time.Duration, effects []finality.Effect) {
	for len(effects) > 0 {
		e := effects[0]
		effects = effects[1:]
		if v.s.rng.IntN(40) == 0 {
			v.s.crashes++
			v.side = v.s.anySide()
			v.inbox = nil
			v.start(now)
			return
		}
		switch {
		case e.Persist != nil:
			state, err := finality.DecodeState(e.Persist.Encode())
			if err != nil {
				v.s.t.Fatal(err)
			}
			v.disk = state
		case e.Say != nil:
			effects = append(effects, v.say(now, e.Say)...)
		case e.Certified != nil:
			v.last = e.Certified
			if err := v.s.f.Net.VerifyCertificate(v.last); err != nil {
				v.s.t.Fatal(err)
			}
			cosig, err := v.s.f.Net.Cosign(v.nation, v.s.f.Keys[v.nation].Cosign, v.last.Checkpoint, 1)
			if err != nil {
				v.s.t.Fatal(err)
			}
			effects = append(effects, v.m.Settled(now, e.Certified, cosig)...)
		}
	}
}

func (v *voter) say(now time.Duration, say *finality.Say) []finality.Effect {
	msg := finality.Message{From: v.nation, Certificate: say.Certificate, Cosignature: say.Cosignature}
	var t treaty.ContentType
	var body any
	switch {
	case say.Status != nil:
		t, body = treaty.TypeStatus, say.Status
	case say.Proposal != nil:
		t, body = treaty.TypeProposal, say.Proposal
	case say.Vote != nil:
		t, body = treaty.TypeVote, say.Vote
	case say.RoundChange != nil:
		t, body = treaty.TypeRoundChange, say.RoundChange
	}
	if t != "" {
		msg = v.sign(t, body)
	}
	for _, o := range v.others {
		if o != v && (say.To == "" || say.To == o.nation) {
			o.inbox = append(o.inbox, msg)
			if v.s.hostile[v.nation] && say.Vote != nil { // a hostile nation also votes for the other fork
				other := *say.Vote
				other.Checkpoint.Root = treaty.HashOf(fmt.Appendf(nil, "%d on side %d", other.Checkpoint.Size,
					1-v.side))
				o.inbox = append(o.inbox, v.sign(treaty.TypeVote, &other))
			}
		}
	}
	if say.Vote == nil && say.RoundChange == nil {
		return nil
	}
	return v.m.Step(now, msg)
}

func (v *voter) sign(t treaty.ContentType, body any) finality.Message {
	raw, err := v.s.f.Signers[v.nation].Sign(t, treaty.Encode(body))
	if err != nil {
		v.s.t.Fatal(err)
	}
	v.s.publish(v.nation, raw)
	msg, err := finality.Open(v.s.f.Net, raw)
	if err != nil {
		v.s.t.Fatal(err)
	}
	return msg
}

// vote runs finality for a number of steps, with lost and reordered messages and random power cuts.
func (s *simulation) vote(steps int) (heights uint64) {
	var vs []*voter
	for _, k := range s.f.Net.Nations() {
		vs = append(vs, &voter{s: s, nation: k, side: s.anySide()})
	}
	for _, v := range vs {
		v.others = vs
		v.start(0)
	}
	now := time.Duration(0)
	for range steps {
		now += time.Duration(s.rng.IntN(60)) * time.Millisecond
		v := vs[s.rng.IntN(len(vs))]
		switch x := s.rng.IntN(10); {
		case x == 0:
			v.perform(now, v.m.Advance(now))
		case x == 1:
			v.perform(now, v.m.Tick(now))
		case len(v.inbox) > 0:
			i := s.rng.IntN(min(len(v.inbox), 4))
			msg := v.inbox[i]
			v.inbox = append(v.inbox[:i:i], v.inbox[i+1:]...)
			v.perform(now, v.m.Step(now, msg))
		}
		heights = max(heights, v.m.Height()-1)
	}
	return heights
}

// write makes an honest nation sign remarks, seals and attestations, with random power cuts between them.
func (s *simulation) write(k treaty.Nation, steps int) {
	var disk *vfs.MemFS
	var db kv.DB
	var store *evidence.Store
	open := func(fs *vfs.MemFS) {
		var err error
		if db, err = kv.Open(fs, "db"); err != nil {
			s.t.Fatal(err)
		}
		log := slog.New(slog.NewTextHandler(io.Discard, nil))
		if store, err = evidence.Open(evidence.Config{DB: db, Net: s.f.Net, Nation: k, Log: log}); err != nil {
			s.t.Fatal(err)
		}
		disk = fs
	}
	open(vfs.NewCrashableMem())
	clock := treatytest.Founded
	for i := range steps {
		clock = clock.Add(time.Duration(s.rng.IntN(5)-1) * time.Second) // the clock sometimes steps back
		if s.rng.IntN(6) == 0 {                                         // a crash may lose unsynced data
			s.crashes++
			fs := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: s.rng.IntN(101), RNG: s.rng})
			if s.amnesia {
				fs = vfs.NewCrashableMem()
			}
			_ = db.Close()
			open(fs)
		}
		var body treaty.Body
		switch s.rng.IntN(3) {
		case 0:
			body = &treaty.Remark{Text: fmt.Sprint("remark ", i)}
		case 1: // like a real node, never seal a window twice
			w := max(treaty.WindowOf(clock, 2*time.Second), store.Sealed()+1)
			body = &treaty.Seal{Window: w, Count: 1, Digest: treaty.HashOf(fmt.Appendf(nil, "batch %d", i))}
		case 2: // the assessment of an incident may change, but the signed attestation must not
			body = &treaty.Attestation{
				Incident: treaty.HashOf([]byte{byte(s.rng.IntN(4))}),
				Assessment: treaty.Assessment{
					Finding: treaty.NoBreach, Class: treaty.ClassThunder, Time: clock,
					Likelihood: treaty.PPM(s.rng.IntN(1_000_000)),
					Confidence: treaty.ConfidenceLow, Control: treaty.PartyOdds{Neither: treaty.Certain},
					Covariance: treaty.Covariance{EE: 1, NN: 1},
					Cites:      treaty.NewCites([]treaty.Ref{{Seal: treaty.HashOf([]byte("seal"))}}),
				},
			}
		}
		r, err := store.NextRecord(func(seq uint64) (*treaty.Record, error) {
			return s.f.Signers[k].SignRecord(seq, clock, body)
		})
		switch {
		case err == nil:
			s.publish(k, r.Raw())
		case errors.Is(err, evidence.ErrAttested): // the store refused it, so it is never sent
			s.refused++
		default:
			s.t.Fatal(err)
		}
	}
	_ = db.Close()
}

func (s *simulation) isHonest(k treaty.Nation) bool { return !s.hostile[k] }
func (s *simulation) attacker() (liar *treaty.Signer) {
	return s.f.Signers[s.f.Net.Nations()[s.f.Net.N-1]]
}

func (s *simulation) forgeries(raw []byte) (out [][]byte) {
	m, err := treaty.ParseSigned(raw, treaty.MaxRecord)
	if err != nil {
		s.t.Fatal(err)
	}
	// Forge in two ways: sign an altered payload with the attacker's key, and alter a genuinely signed message.
	as := *s.attacker()
	as.Nation = m.Header.Claims.Issuer
	payload := append([]byte{}, m.Payload...)
	payload[s.rng.IntN(len(payload))] ^= byte(1 + s.rng.IntN(255))
	if f, err := as.Sign(m.Header.Type, payload); err == nil {
		out = append(out, f)
	}
	flipped := append([]byte{}, raw...)
	flipped[s.rng.IntN(len(raw))] ^= byte(1 + s.rng.IntN(255))
	return append(out, flipped)
}

var allKinds = []treaty.MisbehaviourKind{
	treaty.TwoVotes, treaty.TwoAttestations, treaty.TwoSeals, treaty.TwoHeads, treaty.TwoRecords, treaty.Censorship,
}

// attack submits every pair of a nation's statements and forgeries as proof of every kind of misbehaviour. It returns
// the convicted nations.
func (s *simulation) attack() map[treaty.Nation]string {
	convicted := map[treaty.Nation]string{}
	try := func(accused treaty.Nation, a, b []byte) {
		for _, kind := range allKinds {
			m, err := treaty.NewMisbehaviour(accused, kind, a, b)
			if err != nil {
				continue
			}
			if p, err := s.f.Net.CheckMisbehaviour(m); err == nil {
				convicted[accused] = p.Text
			}
		}
	}
	nations := s.f.Net.Nations()
	for _, k := range nations {
		all := s.sent[k]
		for _, raw := range s.sent[k][:min(len(s.sent[k]), 20)] {
			all = append(all[:len(all):len(all)], s.forgeries(raw)...)
		}
		for i, a := range all {
			for _, b := range all[i+1:] {
				try(k, a, b)
			}
			// Also mix the statements of two nations, and accuse others.
			o := nations[s.rng.IntN(len(nations))]
			if len(s.sent[o]) > 0 {
				b := s.sent[o][s.rng.IntN(len(s.sent[o]))]
				try(o, a, b)
				try(k, a, b)
				try(nations[s.rng.IntN(len(nations))], a, b)
			}
		}
	}
	return convicted
}

// Would catch two ways to frame an honest nation: a rule that its peers or a power cut can make it break, and a check
// that convicts without two signatures of the accused.
func TestHonestNationCannotBeFramed(t *testing.T) {
	t.Parallel()
	fullset.InCI(t)
	seeds := 12
	if testing.Short() {
		seeds = 4
	}
	crashes, refused, hostile, statements := 0, 0, 0, 0
	var heights uint64
	for seed := range seeds {
		s := newSimulation(t, 4+seed%4, uint64(seed), false)
		heights += s.vote(2_000)
		for _, k := range s.f.Net.Nations()[:2] {
			s.write(k, 30)
		}
		for k, text := range s.attack() {
			if s.isHonest(k) {
				t.Errorf("seed %d: honest %s is framed: %s", seed, k, text)
			} else {
				hostile++
			}
		}
		crashes += s.crashes
		refused += s.refused
		for _, sent := range s.sent {
			statements += len(sent)
		}
	}
	t.Logf("%d statements, %d crashes, %d heights, %d liars convicted", statements, crashes, heights, hostile)
	// Guard against a vacuous run.
	if crashes < 20*seeds || refused < seeds || heights < uint64(seeds) || hostile < seeds {
		t.Errorf("%d crashes, %d refused, %d heights, %d liars convicted in %d runs",
			crashes, refused, heights, hostile, seeds)
	}
}

// Would catch a simulation that cannot convict. Nations that lose their stored state contradict their own votes and
// records, and the attack must detect both.
func TestSimulationDetectsAmnesia(t *testing.T) {
	t.Parallel()
	fullset.InCI(t)
	votes, records := false, false
	for seed := uint64(0); seed < 20 && !(votes && records); seed++ {
		s := newSimulation(t, 4, seed, true)
		s.vote(2_000)
		for k := range s.attack() {
			votes = votes || s.isHonest(k)
		}
		s.sent = map[treaty.Nation][][]byte{}
		s.write("AUT", 30)
		records = records || s.attack()["AUT"] != ""
	}
	if !votes || !records {
		t.Errorf("amnesia detected in votes: %v, in records: %v; want both", votes, records)
	}
}
