package cases

import (
	"fmt"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/judging/internal/incursion"
	"truceline/treaty"
)

// Config configures a Machine.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Judge  *attribution.Judge // used only to compare events; the caller of Step runs the assessments
	View   View
	// Stagger is the real time between the turns of two nations to propose the same event.
	Stagger time.Duration
}

// View is the machine's read-only access to the ledger, the evidence and this nation's signed records. No method
// changes anything. The ledger may advance between two calls.
type View interface {
	// Tally calls the given function with the tally of all ordered records. That function must not call the View.
	Tally(read func(*tally.State))
	// FinalTime returns the ledger time of the last certificate.
	FinalTime() treaty.Time
	// Behind reports whether this node still lacks entries that were already final when it restarted.
	Behind() bool
	// Term returns the period in which the accord is in force.
	Term() Term
	// Adjacent returns the accord with the given fingerprint, which precedes or follows this accord at the time
	// `change`. It returns nil while that accord is unknown.
	Adjacent(accord treaty.Hash, change treaty.Time) *Adjacent
	// Withdrawn returns the final findings that a quorum has withdrawn under this accord.
	Withdrawn() []*treaty.Verdict
	// WithdrawnUnder is like Withdrawn for the predecessor or successor.
	WithdrawnUnder(accord treaty.Hash, change treaty.Time) []*treaty.Verdict
	// Contested returns the ground on which an invaded party is not accused.
	Contested() treaty.Contests

	// Seal looks up an ordered seal by its record id. Seals without detections are unknown.
	Seal(id treaty.Hash) (s Seal, known bool)
	// Searched returns the time until which all sealed evidence has been searched for events.
	Searched() treaty.Time
	// BacklogUntil returns the end of the last unsearched window that may hold a measurement from t or earlier, or 0.
	// It ignores windows beyond the first open one, which a Byzantine nation could seal far ahead. After an outage of
	// the network the result is at least the outage's end, because a witness may have been unable to seal until then.
	BacklogUntil(t treaty.Time) treaty.Time
	// GivenUp describes the batches that the search has skipped because they were not revealed in time. It considers
	// those that the watch's nations sealed in the given period. `missing` is true if one has not arrived yet.
	// Otherwise `seq` is the result of SearchSeq after the last one arrived, or 0 if none was skipped.
	GivenUp(w treaty.WatcherSet, from, until treaty.Time) (missing bool, seq uint64)
	// SearchSeq returns a sequence number that increases as evidence arrives.
	SearchSeq() uint64
	// Covers reports whether the period around t has been searched with all the evidence that had arrived when
	// SearchSeq returned the number `seq`.
	Covers(t treaty.Time, seq uint64) bool
	// AwaitsSecondSearch reports whether a second search is unfinished that was due by the given ledger time, and may
	// find an event at t.
	AwaitsSecondSearch(t, due treaty.Time) bool

	// Signed reports whether this nation has signed an attestation to an incident.
	Signed(incident treaty.Hash) bool
	// Unspent returns the given detections, except those that this nation has already cited for a BREACH in another
	// case (another incident and its amendments).
	Unspent(incident treaty.Hash, cites treaty.Cites) (treaty.Cites, error)
}

// Seal describes an ordered seal: its author, its window, and whether its batch is outstanding.
type Seal struct {
	Nation  treaty.Nation
	Window  treaty.Window
	Awaited bool // its batch is missing and may still arrive
	// Backlog is the time from the batch's earliest measurement to the end of its window, up to treaty.MaxBehind.
	Backlog time.Duration
}

// Waits lists the reasons for which the caller must call Machine.Step again, even if nothing new has arrived.
type Waits struct {
	Soon       bool // a Tick is due shortly, in real time
	LedgerTime bool // progress needs ledger time to advance, so the node must keep sending seals
	NextAnswer bool // more incidents may be ready for this node's attestation
	Reconsider bool // events, verdicts or the searched time have changed since the last Reconsider
}

// Machine holds the events and incidents that one nation knows. It is not safe for concurrent use.
type Machine struct {
	cfg  Config
	view View

	incidents *index
	events    *events
	queue     *assessQueue
	subjects  map[*incident]*event           // caches the event that each incident is about; nil means no event
	proposals map[*event]*incident           // caches the incident that isProposed has found
	adjacent  map[treaty.Time]*adjacentJudge // the predecessor and successor, by the time of the change of accord

	counts    []incursion.Count
	countsDue map[countKey]time.Time // since when each count has been fit to propose

	toAnswer       []*incident // the incidents awaiting attestation that the last Tick has not examined yet
	reconsideredAt treaty.Time // the result of View.Searched at the last Reconsider input
	horizon        treaty.Time // the Horizon of the last HorizonMoved input
	liveFrom       treaty.Time // the LiveFrom of the last EventsFound input
	waits          Waits

	now     time.Time
	grace   time.Duration
	effects []Effect
}

// New returns a machine that knows no events and no incidents.
func New(cfg Config) *Machine {
	return &Machine{
		cfg: cfg, view: cfg.View, incidents: newIndex(), events: newEvents(), queue: newAssessQueue(),
		subjects: map[*incident]*event{}, proposals: map[*event]*incident{},
		adjacent: map[treaty.Time]*adjacentJudge{},
	}
}

// Step applies one input at the real time `now`, and returns the effects that the caller must carry out, in order.
func (m *Machine) Step(now time.Time, input Input) []Effect {
	m.now = now
	switch in := input.(type) {
	case IncidentOrdered:
		m.onOrdered(in.Record, in.Index)
	case VerdictOrdered:
		m.onVerdict(in.Verdict)
	case AnswerRestored:
		m.onRestored(in.Attestation)
	case EventsFound:
		m.searchOutrunEvents(in.LiveFrom)
		m.onEvents(in.Events)
		m.counts = incursion.Attestable(in.Counts, m.cfg.Net.Accord.Policy)
	case EventAssessed:
		m.onAssessed(in.Event, in.Result)
	case WorkersFree:
		m.startAssessments(in.Assessments)
	case ProposalSigned:
		m.onSigned(in.Incident, in.ID)
	case ProposalPostponed: // as if the tally had rejected it (rule P5 in doc.go)
		id := treaty.HashOf(fmt.Append(treaty.Encode(in.Incident), m.now.UnixNano()))
		m.onSigned(in.Incident, id)
		m.refuse(m.incidents.byID[id])
	case AnswerPostponed:
		m.onPostponed(in.Incident)
	case PredecessorKnown:
		m.reassessInconclusive()
	case HorizonMoved:
		m.forget(in.Horizon)
	case Tick:
		m.grace = in.Grace
		m.waits.Soon, m.waits.LedgerTime = false, false
		m.proposeIncursions()
		m.propose()
		m.toAnswer = m.answerOrder()
		m.answerNext()
	case NextAnswer:
		m.answerNext()
	case Reconsider:
		m.waits.Reconsider, m.reconsideredAt = false, m.view.Searched()
		m.reconsider()
	default:
		panic(fmt.Sprintf("cases: unknown input %T", input))
	}
	effects := m.effects
	m.effects = nil
	return effects
}

func (m *Machine) emit(e Effect) { m.effects = append(m.effects, e) }

// Waits returns the conditions on which the machine is waiting.
func (m *Machine) Waits() Waits {
	w := m.waits
	w.NextAnswer = len(m.toAnswer) > 0
	// The search has advanced, so an event may be due for its final assessment.
	w.Reconsider = w.Reconsider || m.reconsideredAt != m.view.Searched()
	return w
}

// State returns the state of an incident, or zero if the machine does not know it.
func (m *Machine) State(id treaty.Hash) State {
	if c := m.incidents.byID[id]; c != nil {
		return c.state
	}
	return 0
}

// Case returns the ids of all incidents that belong with the given ordered incident: the original and its amendments.
// The result includes the given id.
func (m *Machine) Case(id treaty.Hash) (ids []treaty.Hash) {
	if c := m.incidents.byID[id]; c != nil {
		for _, other := range m.incidents.byCase[c.caseID] {
			ids = append(ids, other.id)
		}
	}
	return ids
}

// ConfirmedTimes returns the times of the events that this node has assessed for an incident. An incident's own time
// is only its proposer's claim.
func (m *Machine) ConfirmedTimes() (times []treaty.Time) {
	for _, c := range m.incidents.byTime {
		if c.answerCites().Len() > 0 {
			times = append(times, c.answer.time)
		}
	}
	return times
}

// ledgerTime returns the ledger time of all ordered records, final or not.
func (m *Machine) ledgerTime() (t treaty.Time) {
	m.view.Tally(func(s *tally.State) { t = s.LedgerTime() })
	return t
}
