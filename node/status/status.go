// Package status describes the state of a node, and derives from it the conditions that need the duty officer's
// attention. The command line, alerts, metrics and the health check all use [Conditions], so they cannot disagree.
package status

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/cover"
	"truceline/consensus/tally"
	"truceline/internal/messages"
	"truceline/node/alert"
	"truceline/node/archiver"
	"truceline/node/citedevidence"
	"truceline/node/inquiry/exhibitstore"
	"truceline/node/internal/cosigner"
	"truceline/node/internal/pending"
	"truceline/node/judging"
	"truceline/node/member"
	"truceline/node/peer"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/sensorio"
	"truceline/treaty"
)

// Status is a snapshot of one node for its operator.
type Status struct {
	Network view.Network                 `json:"network"`
	Peers   []peer.PeerStatus            `json:"peers"`
	Sensors sensorio.Stats               `json:"sensors"`
	Refused map[string]map[string]uint64 `json:"refused"` // the number of refused Raft messages, by peer and reason
	Review  int                          `json:"review_waiting"`
	Term    uint64                       `json:"order_term"`
	Index   uint64                       `json:"order_index"`
	First   uint64                       `json:"order_first"`    // the oldest retained Raft entry
	Open    int                          `json:"open_incidents"` // incidents without a verdict
	Lead    Leader                       `json:"order_lead"`
	Hostile bool                         `json:"hostile,omitempty"` // this node attacks the others, for an exercise

	// Now is the wall clock, and Clock the clock by which sensor data is dated. They differ only in exercises.
	Now   time.Time `json:"now,omitzero"`
	Clock Clock     `json:"clock"`
	// FinalAt is when an entry last became FINAL, or zero if none has since the start. WaitsSince is the start of
	// the current wait for finality, or zero.
	FinalAt    time.Time `json:"final_at,omitzero"`
	WaitsSince time.Time `json:"final_waits_since,omitzero"`
	// Backfilling means that the node has yet to search an earlier period for events, as after an outage.
	Backfilling bool             `json:"backfilling,omitempty"`
	Problems    []member.Problem `json:"problems,omitempty"`
	// ElsewhereAt is when another node with this nation's keys was last seen.
	ElsewhereAt time.Time `json:"elsewhere_at,omitzero"`
	// Reviews lists the pending reviews, the most urgent first, at most maxReviews.
	Reviews []Review `json:"reviews,omitempty"`
	// WaitingEvents holds the event of each review that raises an alarm, by its incident.
	WaitingEvents map[treaty.Hash]WaitingEvent `json:"-"`
	// FollowingReviews marks the pending reviews that raise no alarm, because an earlier review of the same event has
	// raised one.
	FollowingReviews map[treaty.Hash]bool `json:"-"`
	Breaches         []Breach             `json:"breaches,omitempty"`
	Consultations    []Consultation       `json:"consultations,omitempty"`
	// Incursions lists the current incursions and occupations.
	Incursions treaty.Contests `json:"incursions,omitempty"`
	// ReturnFire lists the notices that answer the incursions and the blind sectors.
	ReturnFire []Offer `json:"return_fire,omitempty"`
	// Withdrawing lists the verdicts that some nations, but not yet a quorum, have withdrawn.
	Withdrawing []tally.Withdrawal `json:"withdrawing,omitempty"`
	// Inquiries lists the requested and open inquiries.
	Inquiries []Inquiry `json:"inquiries,omitempty"`
	// Unsourced lists the standing breaches of this and earlier accords that have lost their sources.
	Unsourced []Unsourced `json:"unsourced,omitempty"`
	// Floods lists the nations that add excessive data to the ledger.
	Floods []index.Flood `json:"floods,omitempty"`
	// Paused lists the nations whose records the tally has refused within the last hour, for lack of an allowance.
	Paused []treaty.Nation `json:"paused,omitempty"`
	// Overloads are the times and places of the last hour at which evidence was not judged.
	Overloads []judging.Overload `json:"overloads,omitempty"`
	// Founded is when this node's accord takes effect.
	Founded treaty.Time `json:"founded,omitempty"`
	// Successors lists the proposed successors that any nation supports, or for which this machine has set up a node.
	Successors []Successor `json:"successors,omitempty"`
	// Beside is true if this nation's node under another accord runs in the same process.
	Beside bool `json:"beside,omitempty"`
	// Accords lists the machine's other accords.
	Accords []Accord `json:"accords,omitempty"`
	// KeysAt is the location of this node's keys.
	KeysAt string `json:"keys_at,omitempty"`
	Disk   Disk   `json:"disk"`
	// DiskForecast is nil until the node has measured the disk for a day.
	DiskForecast *DiskForecast `json:"disk_forecast,omitempty"`
	// Archive says which ledger entries are in the store, and which in the archive.
	Archive archiver.Status `json:"archive"`
	// Cited is the size of the cited evidence, which is never pruned.
	Cited citedevidence.Usage `json:"cited_evidence"`
	// CitedCopy is the state of the second copy of the cited evidence. CitedLost lists the evidence that was found
	// missing within the last day.
	CitedCopy citedevidence.CopyStatus `json:"cited_evidence_copy"`
	CitedLost []citedevidence.Loss     `json:"cited_evidence_lost,omitempty"`
	// Exhibits lists the faults in the store of the inquiries' files.
	Exhibits exhibitstore.Health `json:"exhibits,omitzero"`
	// PostQuantum describes the checkpoints with ML-DSA-44 cosignatures.
	PostQuantum *cosigner.Status `json:"post_quantum,omitempty"`
	// Certificates lists the TLS certificates of the listeners and the officers.
	Certificates []Certificate `json:"certificates,omitempty"`
	Backup       Backup        `json:"backup,omitzero"`
	// KeysGone means that the keys' files are no longer at KeysAt.
	KeysGone bool `json:"keys_gone,omitempty"`
	// Coverage is the current sensor coverage, or nil if it is not known yet.
	Coverage *CoverageStatus `json:"coverage,omitempty"`
	// BlindSectors lists the parts of the line that have lost their coverage.
	BlindSectors []cover.BlindSector `json:"blind_sectors,omitempty"`
	// Lapse is the period that went unjudged because of an outage in the last day, if any.
	Lapse *judging.Lapse `json:"lapse,omitempty"`
	// Silence is how long each sensor source may send nothing before an alarm is raised, measured by Clock.
	Silence map[string]time.Duration `json:"silence_ns,omitempty"`
	// SensorFaults lists the recent losses and rejections of messages.
	SensorFaults []SensorFault `json:"sensor_faults,omitzero"`
	// Alerts is the state of alert delivery, or nil if no receiver is configured.
	Alerts  *alert.Status `json:"alerts,omitempty"`
	Version string        `json:"version,omitempty"`
}

// Clock is a reading of the clock by which sensor data is dated, with its speed relative to real time.
type Clock struct {
	Now   treaty.Time `json:"now,omitempty"`
	Speed float64     `json:"speed,omitempty"`
}

// Leader describes the Raft leader, as this node sees it.
type Leader struct {
	// Tenure is the leader's time in office, in seconds. Complaining lists the nations that ask for a view change.
	Tenure      float64         `json:"tenure_seconds"`
	Complaining []treaty.Nation `json:"complaining,omitempty"`
	// Deposed is the previous leader. `About` is the reason why that leader was replaced, if known, and `At` is the
	// time.
	Deposed treaty.Nation `json:"deposed,omitempty"`
	About   string        `json:"deposed_about,omitempty"`
	At      time.Time     `json:"deposed_at,omitzero"`
	// Slow is the last leader under which records waited too long to become FINAL, and SlowSince is the start of that
	// wait. Both are zero while records become FINAL promptly.
	Slow      treaty.Nation `json:"slow,omitempty"`
	SlowSince time.Time     `json:"slow_since,omitzero"`
}

// Review is an assessment that awaits the duty officer's decision.
type Review struct {
	Incident treaty.Hash    `json:"incident"`
	Finding  treaty.Finding `json:"finding"`
	Since    treaty.Time    `json:"since"`
	// Deadline is when the attestations will be counted even if this nation has not voted. It is 0 if that time has
	// passed.
	Deadline treaty.Time `json:"deadline,omitempty"`
}

// WaitingEvent is an event with pending reviews. A decision on ID covers all of them.
type WaitingEvent struct {
	ID    treaty.Hash
	Title string
}

// maxReviews limits Status.Reviews.
const maxReviews = 200

// GroupReviews sets s.WaitingEvents and s.FollowingReviews. In each event, the review that has waited longest raises
// the alarm.
func GroupReviews(s *Status, accord *treaty.Accord, waiting []*treaty.Attestation) {
	since := map[treaty.Hash]treaty.Time{}
	for _, r := range s.Reviews {
		since[r.Incident] = r.Since
	}
	s.WaitingEvents, s.FollowingReviews = map[treaty.Hash]WaitingEvent{}, map[treaty.Hash]bool{}
	for _, e := range pending.Join(accord, waiting) {
		first := slices.MinFunc(e.Members, func(a, b *treaty.Attestation) int {
			return cmp.Compare(since[a.Incident], since[b.Incident])
		})
		for _, m := range e.Members {
			s.FollowingReviews[m.Incident] = m != first
		}
		s.WaitingEvents[first.Incident] = WaitingEvent{
			e.IDs()[slices.Index(e.Members, first)], report.EventTitle(messages.For("en"), accord, e.Public),
		}
	}
}

// MostUrgent sorts reviews by deadline, with overdue ones last, and returns as many as a Status lists.
func MostUrgent(reviews []Review) []Review {
	slices.SortFunc(reviews, func(a, b Review) int {
		return cmp.Or(cmp.Compare(cmp.Or(a.Deadline, math.MaxInt64), cmp.Or(b.Deadline, math.MaxInt64)),
			cmp.Compare(a.Since, b.Since), treaty.CompareHash(a.Incident, b.Incident))
	})
	return reviews[:min(len(reviews), maxReviews)]
}
