// Package cases decides which events one nation proposes as incidents, how it answers each incident, and which
// verdicts it asks to amend. An incident and its amendments form a case. An answer is this nation's attestation, and
// counts as its vote. An event's arrivals are the detections that the search has assigned to it.
//
// It is a pure state machine: [Machine.Step] takes the time and one [Input], reads a [View], and returns effects. It
// does no I/O, signs nothing, assesses nothing and reads no clock; the driver (node/judging) does. The files in
// testdata/histories test each rule by its number. Package search holds the predicates that search.Replay shares with
// these rules, and package sameshot defines when two observations are one shot.
//
// # The life of an incident
//
//	            ordered        this node answers          verdict             reassessed
//	Proposed ──────────► Open ──────────────────► Answered ──────► Decided ───┬──────────► Upheld
//	    │                 ▲                                          ▲        │               │ more evidence
//	    ▼                 │ ordered again                            │        ▼               │
//	 Refused ─────────────┘                      amendment proposed  └─── Amendable ◄─────────┘
//
// Another nation's incident starts Open. An incident is Refused when the tally rejects it, or a rollback of the Raft
// log removes it from any state. An Open incident stays Open after its verdict, since a late answer still counts.
// Incidents are forgotten at the accord's horizon.
//
// An event is growing while its sound may still reach more sensors, and then complete. 130 s after its origin it gets
// a last look: a final assessment before it leaves the live search, which covers the last minutes of evidence. An
// assessment is settled when it may be signed. Up to 30 s after the last look, a second search without some watchers
// may replace the event, or add one that they have hidden.
//
// # Assessing
//
//	S1  An event is assessed once the notices that can excuse it are final, so all nations weigh the same notices.
//	S2  An assessment is settled when its event is complete. A BREACH is settled earlier if its time is known to
//	    0.5 s and it already tolerates the required number of lying nations. A BREACH whose place is uncertain by
//	    more than 500 m is settled only at the last look, and none is settled early in dense fire.
//	S3  An accord judges the acts committed while it is in force. Within 10 s of a change of accord, both accords
//	    must find the BREACH, so a nation that is leaving never attests it.
//	S4  A withdrawn finding is final: its act is not proposed, confirmed or amended again. Under rules 6 a BREACH
//	    by a party that the finding did not accuse is excepted, and amends the withdrawal as in M3.
//	S5  An assessment that failed leads to no record until the next search.
//	S6  A strike cites the verdict on its passage. Without one it is settled only at the last look.
//	S7  Heavy fire that is a BREACH only if its projectile is heard to land is INCONCLUSIVE until the last
//	    look, and settled only then. A round that radars tracked is also assessed when its impact is due, and a
//	    BREACH that rests on the track is settled at once.
//	S8  Stretches take turns at the assessments. Within a stretch, they begin in the order in which they were needed.
//
// # Proposing
//
//	P1  A settled event without an incident is proposed, highest score first. Nations take turns, in a
//	    pseudorandom order.
//	P2  An event with nothing to judge, such as thunder or noise, is passed over until it gains evidence,
//	    becomes complete, or reaches its last look.
//	P3  An incident belongs to the event that contains most of the detections that it cites, if the incident can
//	    still lead to a finding on that event. An event is not proposed if its incident would belong to another event.
//	    An incident with a finding belongs to the event that this node assessed for it. If that event has split, it
//	    belongs to the part with the detections of most nations.
//	P4  A proposal omits the detections of another event's case, for which the tally would refuse it.
//	P5  A Refused incident blocks a new proposal of its event for one minute. Then the event is proposed again.
//	P6  An event that continues this node's breach, such as a tank that has not moved, is not a new incident.
//	P7  After a restart, nothing is proposed or amended until the node has the ledger that its peers had by then. A
//	    second incident on a judged shot would end INCONCLUSIVE beside the BREACH.
//	P8  An event behind the horizon is not proposed, because its incident may have been forgotten.
//	P9  An event that leaves the live search without an incident, before it was passed over at its last look, is
//	    searched for again. After an outage the live search can leap past that look.
//
// # Answering
//
//	A1  Each incident is answered once: those about a known event first, then in ledger order.
//	A2  The answer is the settled assessment of the incident's event. An INCONCLUSIVE assessment waits until the
//	    cited windows have been searched, any window that may hold a backlog from its time, the windows up to the
//	    end of the last outage, and every batch that a watcher sealed while the event could be heard. Without an
//	    event the answer is INCONCLUSIVE, once the cited evidence and the following minute have been searched. The
//	    proposer's own date is not trusted.
//	A3  After half the deadline and a short grace, an incident is answered with whatever is known.
//	A4  One event gets one finding, and one case is about one event. Other incidents get INCONCLUSIVE. Only a BREACH
//	    that cannot amend the event's NO_BREACH gets a case of its own.
//	A5  Until there is a verdict, this node's vote may move to another incident of the same event. The other incident
//	    must either cite the evidence of more than f additional nations, or have more BREACH votes than the present
//	    one, and more than f of them. A tie goes to the earlier incident.
//	A6  Within a case, a finding is not repeated while an earlier answer is undecided, nor once it is the verdict.
//	A7  A BREACH cites no detection that another BREACH of this node cites. The answer is INCONCLUSIVE if the
//	    BREACH counts a shot again (attribution.Judge.Repeats).
//	A8  If the duty officer's queue is full, or the allowance too low for a finding or a count, the incident is Open
//	    again and waits for ten seconds.
//	A9  An INCONCLUSIVE answer waits for the second searches that were due when the incident was ordered.
//
// # Amending
//
//	M1  An INCONCLUSIVE incident is reassessed when its event gains arrivals, at the last look, and when the
//	    predecessor's notices arrive. It is amended if this node now finds a BREACH. So a deadline can delay
//	    evidence but never exclude it.
//	M2  If this node has already attested a BREACH, it amends only if q nations have done so, and at most twice.
//	M3  A finding is amended, at most twice, if new arrivals give another finding or party and the tally would count
//	    it. An INCONCLUSIVE assessment amends nothing, because a single liar can cause one.
//	M4  Nothing is amended while an incident of the event can still lead to a finding. Nations take turns as in P1.
//	M5  If an event leaves the live search before its INCONCLUSIVE verdict, the minute around it is searched again.
//	M6  An INCONCLUSIVE strike is reassessed when an earlier passage gets a verdict. In a backlog the strike can be
//	    judged first, or before the verdict on its passage is amended.
//	M7  An INCONCLUSIVE incident is reassessed when a second search has found its event.
//
// # Incursions
//
// An incursion is counted beside the search (package incursion). It has no event, so it follows these rules instead:
//
//	G1  A count that the ledger lacks is proposed, if the accord forbids incursions. Nations take turns as in P1.
//	    Under rules 5 a few vehicles are neither proposed nor attested (incursion.Attestable).
//	G2  The answer is this node's own count at that place and time, whatever the proposer has cited.
//	G3  A higher count is proposed as an amendment: at once if it has graver consequences, and otherwise after a pause.
//	    A node does not propose a count that it has already attested.
//	G4  An incursion that grows during a change of accord is reported under both accords, so that it gets its inquiry.
//
// # Known weaknesses
//
//   - If honest nations split between INCONCLUSIVE and BREACH and the hostile ones abstain, the incident is amended
//     only after its deadline. That is why a node waits for sealed batches (A2, A3), so a watcher that withholds them
//     delays INCONCLUSIVE verdicts by up to half the deadline.
//   - A crashed nation delays the reveal by 30 s during its first two minutes of absence.
//   - A shot that is proposed twice gets a second verdict, which accuses nobody and counts as `unconfirmed`. The tally
//     cannot refuse it, because it sees no detections.
package cases
