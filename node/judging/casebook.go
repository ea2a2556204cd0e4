package judging

import (
	"context"
	"time"

	"truceline/attribution"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// caseBook is what this nation has to say on the incidents before the nations, and has said: it proposes events as
// incidents, answers every incident once, and proposes to amend what came out otherwise than this nation finds now. An
// incident and those that amend it, or one another, are a case. The pipeline's goroutine owns it.
type caseBook struct {
	cfg      *Config
	batches  *batchCollector
	finder   *eventFinder
	mustSeal func() bool // a window is to be sealed, before more is said
	officer  *officer

	withdrawals *withdrawals

	incidents  map[treaty.Hash]*trackedIncident // by record id
	byTime     []*trackedIncident               // by latest; see incidents.go
	unanswered []*trackedIncident               // and some that were answered since
	citedBy    incidentsByRef                   // by each detection that they cite
	answeredBy incidentsByRef                   // by each arrival of the events that we have answered with
	breaches   []*trackedIncident               // that we have called one, by the time of ownBreach
	// an incident about each event that has one, as far as that was asked
	proposedAs map[*attribution.Event]*trackedIncident
	cases      map[treaty.Hash][]*trackedIncident // by firstOfCase
	retrySoon  bool                               // an event waits to be proposed, or an incident to be answered
	// an event waits until nobody can hear it any more, or all notices that count for it are final
	awaitingTime     bool
	reopenDue        bool        // events or verdicts are new since reopen last ran
	reopening        pause       // between two of its runs
	searchedAtReopen treaty.Time // eventFinder.searchedTime when reopen last ran
	before           *predecessor
	beside           map[treaty.Time]*otherTerms // the accords beside this one that are known, by the time of the change
}

// trackedIncident is an incident, and what this nation has answered to it. The fields from answered on are about that
// answer.
type trackedIncident struct {
	id          treaty.Hash
	incident    *treaty.Incident
	proposer    treaty.Nation
	searchSeq   uint64      // eventSearches.seq when all that it cites was here; 0 before
	index       uint64      // its place in the ledger, once it is ordered
	firstOfCase treaty.Hash // the first incident of its case, once it is ordered
	refused     bool        // by the tally: our own proposal, or the order was taken anew
	retryAt     time.Time   // real time; the review queue was full
	seenAt      time.Time   // real time
	halfTimeAt  time.Time   // real time when half the time to its deadline was over
	orderedAt   treaty.Time // ledger time when it was ordered
	latest      treaty.Time // that, or the end of the last window that it cites
	answered    bool
	ownFinding  treaty.Finding // what we attested, and on how many detections
	ownMembers  int
	// the detections of the event that we answered with; none if we found no such event
	ownCites       treaty.Cites
	ownBreach      *treaty.Assessment // our answer, if it was a breach
	amendableSince time.Time          // when late evidence first made it a breach for us
	eventTime      treaty.Time        // of the event that it is about, until it is clear whether to reopen it
	triedMembers   int                // the most detections an event had when we reopened this, or saw no reason to
	nothingNew     bool               // we saw no reason to reopen this
	hadLastLook    bool               // its event was assessed once more when it was lastLook old
	verdict        *treaty.Verdict
	event          *attribution.Event // that it is about; see eventOf
	matched        bool               // event is of the events that are known
}

// inconclusive says whether an incident came to nothing.
func (c *trackedIncident) inconclusive() bool {
	return c.verdict != nil && c.verdict.Outcome == treaty.Inconclusive
}

func newCaseBook(cfg *Config, batches *batchCollector, finder *eventFinder, mustSeal func() bool) *caseBook {
	return &caseBook{
		cfg: cfg, batches: batches, finder: finder, mustSeal: mustSeal, incidents: map[treaty.Hash]*trackedIncident{},
		citedBy: incidentsByRef{}, answeredBy: incidentsByRef{}, proposedAs: map[*attribution.Event]*trackedIncident{},
		cases: map[treaty.Hash][]*trackedIncident{}, officer: &officer{cfg: cfg},
		beside: map[treaty.Time]*otherTerms{}, withdrawals: &withdrawals{cfg: cfg},
	}
}

// times is when the events were of the incidents that this nation has found one for: others are anybody's say.
func (b *caseBook) times() (ts []treaty.Time) {
	for _, c := range b.incidents { // in any order
		if c.ownCites.Len() > 0 {
			ts = append(ts, c.incident.Time)
		}
	}
	return ts
}

// work proposes, answers and amends what it is time for. It is called after everything that was judged, and every
// judgeEvery.
func (b *caseBook) work(ctx context.Context) error {
	b.retrySoon, b.awaitingTime = false, false
	if b.finder.job == nil && b.before.news.Swap(false) { // what is computed now has not heard of it
		b.lookAgain()
	}
	if err := b.propose(ctx); err != nil {
		return err
	}
	if err := b.attest(ctx); err != nil {
		return err
	}
	// Time alone is a reason too: an event may have become lastLook old.
	if !b.reopenDue && b.searchedAtReopen == b.finder.searchedTime() {
		return nil
	}
	if b.reopening.left() > 0 {
		b.retrySoon = true
		return nil
	}
	b.reopenDue, b.searchedAtReopen = false, b.finder.searchedTime()
	b.reopening.start(reopenEvery)
	defer b.reopening.end(longestPause)
	return b.reopen(ctx)
}

// reopenEvery is the real time between two looks at what there may be to amend, at least. It takes a look at every
// event in sight, and is in less of a hurry than answers are.
const reopenEvery = 250 * time.Millisecond

// waits says whether something will be due soon, though nothing more may come in.
func (b *caseBook) waits() bool { return b.retrySoon }

// waitsForTime says whether an event can only be proposed, or an incident answered, once ledger time has moved on.
func (b *caseBook) waitsForTime() bool { return b.awaitingTime }

// eventsChanged notes that events were searched for.
func (b *caseBook) eventsChanged() {
	b.reopenDue = true
	clear(b.proposedAs)
	for _, c := range b.incidents {
		c.matched = false
	}
}

// takeIncident takes an ordered incident in, unless the tally refused it.
func (b *caseBook) takeIncident(r *treaty.Record, index uint64) {
	known, attested := false, false
	var view tally.IncidentView
	b.cfg.Tally(func(s *tally.State) {
		view, known = s.Incident(r.ID)
		attested = s.Attested(r.ID, b.cfg.Nation)
	})
	if c := b.incidents[r.ID]; c != nil { // our own proposal, or the order was taken anew
		c.index, c.refused = index, !known
		b.setCase(c, view.First)
		if amended := b.incidents[r.Incident.Amends]; c.refused && amended != nil {
			amended.triedMembers = 0 // it was none
		}
		if view.Open() {
			c.verdict = nil
		}
	}
	now := b.cfg.Ledger.TentativeLedgerTime()
	if known {
		b.keepCited(r.Incident, view.OrderedAt)
	}
	if !known || b.incidents[r.ID] != nil {
		return
	}
	c := &trackedIncident{
		id: r.ID, incident: r.Incident, proposer: r.Nation, index: index, firstOfCase: view.First,
		seenAt: time.Now(), orderedAt: now,
	}
	// After a restart: what was answered is answered, and what was decided while we were away and whose evidence is
	// gone is not ours to doubt.
	c.answered = attested || !view.Open() && r.Incident.Time < now.Add(-keepEvidence)
	b.track(c)
	if b.cfg.Review {
		b.restoreReview(r.ID)
	}
}

// keepCited keeps the batches that an ordered incident cites until its verdict, and all that may amend it, are over.
func (b *caseBook) keepCited(in *treaty.Incident, ordered treaty.Time) {
	policy := b.cfg.Net.Accord.Policy
	until := treaty.WindowOf(ordered.Add(policy.Deadline()), policy.Window())
	b.batches.keep(in.Cites, until)
}

// takeVerdict notes a derived verdict.
func (b *caseBook) takeVerdict(l ledger.Leaf) {
	v, err := b.cfg.Net.ParseVerdict(l.Entry)
	if err != nil {
		return
	}
	c := b.incidents[v.Incident]
	if c == nil {
		return
	}
	c.verdict, b.reopenDue = v, true // it may be amended now

	for _, other := range b.cases[c.firstOfCase] { // what the case is about may be another thing now
		other.matched = false
	}
}

// restoreAnswer takes up again, after a restart, what this nation has answered.
func (b *caseBook) restoreAnswer(a *treaty.Attestation) {
	c, said := b.incidents[a.Incident], a.Assessment
	if c == nil || c.ownFinding != 0 {
		return
	}
	if c.answered, c.ownFinding = true, said.Finding; said.Finding == treaty.Inconclusive {
		return
	}
	if b.answerWith(c, said.Cites); said.Finding == treaty.Breach {
		b.callBreach(c, &said)
	}
}
