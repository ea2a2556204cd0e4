package cases

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/judging/internal/incursion"
	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// start is second zero of every history.
var start = treatytest.Founded.Add(time.Hour)

// world surrounds the machine of nation a with a real tally and a real store of signed records. The history supplies
// the results of searches and assessments, and the records of the other nations.
type world struct {
	secondPending bool // the result of AwaitsSecondSearch

	t       testing.TB
	fix     *treatytest.Fixture
	self    treaty.Nation
	stagger time.Duration
	machine *Machine
	store   *evidence.Store
	now     time.Time
	out     strings.Builder

	tally, final *tally.State
	log          []*treaty.Record // in ledger order
	finalSize    int
	outbox       []*treaty.Record // all own records
	holding      bool             // while set, own records are not ordered
	queueFull    bool
	behind       bool

	seals    map[treaty.Hash]Seal
	sealOf   map[treaty.Nation]treaty.Hash
	searched treaty.Time
	backlog  struct{ from, sealed treaty.Time }
	pending  struct{ from, until treaty.Time } // the period whose search is outstanding
	asked    map[Search]bool                   // the requests that were printed since the last search
	term     Term
	adjacent *Adjacent
	givenUp  struct { // a batch that the search has skipped
		at      treaty.Time
		missing bool
	}

	events    []scriptedEvent        // sorted by time
	evidence  []attribution.Evidence // the detections of all events so far, sorted by time
	counts    []incursion.Count
	incidents []*treaty.Record
	names     map[treaty.Hash]string
	verdicts  map[treaty.Hash]*treaty.Verdict // by id
	shown     map[treaty.Hash]State           // nil while no state is printed
	allStates bool
}

// scriptedEvent is an event and the result of its assessment.
type scriptedEvent struct {
	name   string
	event  event
	result Assessment
}

func newWorld(t testing.TB, fix *treatytest.Fixture, stagger time.Duration) *world {
	w := &world{
		t: t, fix: fix, self: fix.Net.Nations()[0], stagger: stagger, now: time.Unix(1e9, 0), tally: tally.New(fix.Net),
		seals: map[treaty.Hash]Seal{}, sealOf: map[treaty.Nation]treaty.Hash{}, searched: start.Add(100 * time.Second),
		asked: map[Search]bool{}, names: map[treaty.Hash]string{}, verdicts: map[treaty.Hash]*treaty.Verdict{},
		shown: map[treaty.Hash]State{},
	}
	db := must(kv.Open(vfs.NewMem(), "db"))
	t.Cleanup(func() { _ = db.Close() })
	w.store = must(evidence.Open(evidence.Config{
		DB: db, Net: fix.Net, Nation: w.self, Log: slog.New(slog.DiscardHandler),
		Case: func(id treaty.Hash) treaty.Hash {
			if view, ok := w.tally.Incident(id); ok {
				return view.First
			}
			return id
		},
	}))
	w.store.BoundBy(func(id treaty.Hash) bool { return w.tally.Binds(id) })
	w.newMachine()
	policy := fix.Net.Accord.Policy
	window := treaty.WindowOf(start, policy.Window())
	for _, k := range fix.Net.Nations() {
		seal := &treaty.Seal{Window: window, Digest: treaty.HashOf([]byte(k)), Count: treaty.MaxDetections}
		if policy.SealsHaveRoots() {
			seal.Root = seal.Digest
		}
		r := w.say(k, window.End(policy.Window()), seal)
		w.seals[r.ID], w.sealOf[k] = Seal{Nation: k, Window: window}, r.ID
	}
	w.certify()
	return w
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (w *world) newMachine() {
	judge := must(attribution.New(attribution.Config{Net: w.fix.Net}))
	w.machine = New(Config{Net: w.fix.Net, Nation: w.self, Judge: judge, View: w, Stagger: w.stagger})
}

func (w *world) Tally(read func(*tally.State))               { read(w.tally) }
func (w *world) FinalTime() treaty.Time                      { return w.final.LedgerTime() }
func (w *world) Behind() bool                                { return w.behind }
func (w *world) Term() Term                                  { return w.term }
func (w *world) Adjacent(treaty.Hash, treaty.Time) *Adjacent { return w.adjacent }
func (w *world) Contested() treaty.Contests                  { return w.final.Contests() }

func (w *world) WithdrawnUnder(treaty.Hash, treaty.Time) []*treaty.Verdict { return nil }
func (w *world) Searched() treaty.Time                                     { return w.searched }
func (w *world) SearchSeq() uint64                                         { return 1 }

func (w *world) Covers(t treaty.Time, _ uint64) bool {
	return t < w.pending.from || t >= w.pending.until
}

func (w *world) AwaitsSecondSearch(_, _ treaty.Time) bool { return w.secondPending }

func (w *world) BacklogUntil(t treaty.Time) treaty.Time {
	if w.backlog.from > t {
		return 0
	}
	return w.backlog.sealed
}

func (w *world) GivenUp(_ treaty.WatcherSet, from, until treaty.Time) (missing bool, seq uint64) {
	if w.givenUp.at < from || w.givenUp.at > until {
		return false, 0
	}
	return w.givenUp.missing, w.SearchSeq()
}

func (w *world) Withdrawn() (found []*treaty.Verdict) {
	for _, id := range w.final.Withdrawn() {
		found = append(found, w.verdicts[id])
	}
	return found
}

func (w *world) Seal(id treaty.Hash) (Seal, bool) {
	s, known := w.seals[id]
	return s, known
}

func (w *world) Signed(id treaty.Hash) bool {
	_, err := w.store.Attested(id)
	return err == nil
}

func (w *world) Unspent(id treaty.Hash, cites treaty.Cites) (treaty.Cites, error) {
	return w.store.Unspent(id, cites)
}

func (w *world) printf(format string, args ...any) { fmt.Fprintf(&w.out, "    "+format+"\n", args...) }

// say signs a nation's record and orders it.
func (w *world) say(k treaty.Nation, at treaty.Time, body treaty.Body) *treaty.Record {
	if k == w.self {
		r := must(w.signOwn(at, body))
		w.flush()
		return r
	}
	r := w.sign(k, at, body)
	w.order(r)
	return r
}

func (w *world) sign(k treaty.Nation, at treaty.Time, body treaty.Body) *treaty.Record {
	return must(w.fix.Signers[k].SignRecord(w.tally.LastSeq(k)+1, max(at, w.tally.LedgerTime()), body))
}

func (w *world) signOwn(at treaty.Time, body treaty.Body) (*treaty.Record, error) {
	r, err := w.store.NextRecord(func(seq uint64) (*treaty.Record, error) {
		return w.fix.Signers[w.self].SignRecord(seq, max(at, w.tally.LedgerTime()), body)
	})
	if err == nil {
		w.outbox = append(w.outbox, r)
	}
	return r, err
}

// flush orders the own records that the tally lacks, and reports whether there were any.
func (w *world) flush() (flushed bool) {
	for !w.holding && int(w.tally.LastSeq(w.self)) < len(w.outbox) {
		w.order(w.outbox[w.tally.LastSeq(w.self)])
		flushed = true
	}
	return flushed
}

func (w *world) order(r *treaty.Record) {
	result := w.tally.Apply(r)
	if !result.Taken {
		w.t.Fatalf("the tally does not take record %d of %s", r.Seq, r.Nation)
	}
	w.log = append(w.log, r)
	if r.Incident != nil && !w.tally.Knows(r.ID) {
		w.printf("the tally refuses %s", w.names[r.ID])
	}
	w.deliver(r, len(w.log))
	for _, entry := range result.Derived {
		if v, err := w.fix.Net.ParseVerdict(entry); err == nil {
			w.verdicts[treaty.HashOf(entry)] = v
			w.printf("verdict on %s: %s%s", w.names[v.Incident],
				strings.TrimSpace(v.Outcome.String()+" "+string(v.Party)), describeIncursion(v.Incursion))
			w.step(VerdictOrdered{v})
		}
	}
}

func (w *world) deliver(r *treaty.Record, index int) {
	switch {
	case r.Incident != nil:
		w.step(IncidentOrdered{r, uint64(index)})
	case r.Attestation != nil && r.Nation == w.self:
		w.step(AnswerRestored{r.Attestation})
	}
}

func (w *world) certify() { w.final, w.finalSize = w.tally.Clone(), len(w.log) }

func (w *world) rollBack() { w.tally, w.log = w.final.Clone(), w.log[:w.finalSize] }

// restart replaces the machine by one that knows only the ledger.
func (w *world) restart() {
	w.newMachine()
	shown := w.shown
	w.shown = nil
	for i, r := range w.log {
		w.deliver(r, i+1)
	}
	for _, view := range w.tally.Kept() {
		if !view.Open() {
			w.step(VerdictOrdered{w.verdicts[view.Verdict]})
		}
	}
	w.shown = shown
	w.deliverEvents()
}

func (w *world) deliverEvents() {
	var found []event
	for _, e := range w.events {
		found = append(found, e.event)
	}
	w.step(EventsFound{Events: found, LiveFrom: w.searched.Add(-search.LiveDepth), Counts: w.counts})
}

// scripted returns the history's definition of one of the machine's events.
func (w *world) scripted(e *event) *scriptedEvent {
	return &w.events[slices.IndexFunc(w.events, func(s scriptedEvent) bool {
		return s.event.Time == e.Time && slices.Equal(s.event.Members, e.Members)
	})]
}

// settle steps the machine until it has nothing more to do at the present time.
func (w *world) settle() {
	for range 50 {
		before := w.out.Len()
		w.step(Tick{Grace: Grace(w.fix.Net.Accord.Policy)})
		for w.machine.Waits().NextAnswer {
			w.step(NextAnswer{})
		}
		if w.machine.Waits().Reconsider {
			w.step(Reconsider{})
		}
		w.step(WorkersFree{1})
		if !w.flush() && w.out.Len() == before {
			return
		}
	}
	w.t.Fatalf("the machine does not come to rest:\n%s", w.out.String())
}

// step applies an input, carries out its effects, and prints them and all changes of state.
func (w *world) step(in Input) {
	for _, effect := range w.machine.Step(w.now, in) {
		switch e := effect.(type) {
		case Assess:
			s := w.scripted(e.Event)
			w.printf("assess %s%s", s.name, w.describeFacts(e.Grounds.Facts))
			s.result.Phase, s.result.Evidence = e.Phase, w.evidence
			defer w.step(EventAssessed{e.Event, s.result})
		case Propose:
			w.propose(e.Incident)
		case Attest:
			w.attest(e)
		case Search:
			if !w.asked[e] {
				w.asked[e] = true
				w.printf("search again at %s, for %s", e.Time.Sub(start), w.letter(e.For))
			}
		case Dismiss:
			w.printf("dismiss %s", w.scripted(e.Event).name)
		case Fault:
			w.printf("fault: %v", e.Err)
		}
	}
	w.showStates()
}

func (w *world) showStates() {
	for _, r := range w.incidents {
		state := w.machine.State(r.ID)
		if w.shown == nil || state == w.shown[r.ID] {
			continue
		}
		w.shown[r.ID] = state
		if w.allStates || state == Refused || state == Amendable || state == Upheld {
			w.printf("%s is %s", w.names[r.ID], state)
		}
	}
}

func (w *world) propose(in *treaty.Incident) {
	r := must(w.signOwn(0, in))
	own := 1
	for _, other := range w.incidents {
		if other.Nation == w.self {
			own++
		}
	}
	w.incidents, w.names[r.ID] = append(w.incidents, r), fmt.Sprint("own", own)
	amends := ""
	if !in.Amends.IsZero() {
		amends = " amends=" + w.names[in.Amends]
	}
	w.printf("propose %s %s%s", w.names[r.ID], w.describeCites(in.Cites), amends)
	w.step(ProposalSigned{in, r.ID})
}

func (w *world) attest(e Attest) {
	id, a := e.Attestation.Incident, &e.Attestation.Assessment
	text := a.Finding.String() + describeIncursion(a.Incursion)
	switch {
	case a.Finding == treaty.Breach:
		text += " " + string(a.Party) + " " + w.describeCites(a.Cites)
	case slices.Contains(a.Reasons, treaty.ReasonNotConfirmed):
		text += ", not confirmed"
	}
	for _, other := range e.Replaces {
		text += ", replaces the vote on " + w.names[other]
	}
	w.printf("attest %s %s", w.names[id], text)
	if w.queueFull {
		w.printf("the review queue is full")
		w.step(AnswerPostponed{id})
		return
	}
	if _, err := w.signOwn(0, e.Attestation); err != nil {
		w.printf("the store refuses to sign")
	}
}
