// Package tally derives verdicts from the ordered records.
//
// It is a pure function. Nodes that Apply the same records in the same order hold the same bytes (State.Encode) and
// derive the same entries. The tally reads no clock, uses integers only, does not depend on map order, and never panics
// on a record.
//
// # Terms
//
// docs/reference/glossary.md defines n, f, q, e, seal, incident, attestation, finding and horizon. In addition:
//
//   - A record is taken if it becomes a leaf of the ledger, and refused if not. A taken record without effect is
//     rejected.
//   - A case is the first incident about an event together with the incidents that amend it.
//   - A verdict stands until another supersedes it.
//   - A finding carries if it has a quorum and meets the conditions in count.go.
//   - A window is closed once its batches may be revealed. A seal is timely if it was ordered before that, and late
//     otherwise.
//   - A remark is a nation's free-text statement in the ledger.
//   - "Under rules N" includes all later rules.
//
// # Guarantees
//
// With at most f Byzantine nations (treaty.Faulty):
//
//   - A BREACH or NO_BREACH needs q attestations. A BREACH also needs evidence that enough nations sealed before it
//     could be copied (count.go).
//   - Ledger time, and the place, time and likelihood of a verdict with a quorum, lie within the honest nations' values
//     (internal/verdicts).
//   - Only a finding of q nations on the same event supersedes a finding (verdict.go, attestations.go).
//   - No nation can evict another's seals or notices, or use up another's quota. A leader that omits records for less
//     than Policy.SealWait makes no seal late (seals.go, notices.go).
//   - A nation's BREACH on a detection counts in one case at a time, and each case has one standing verdict
//     (citations.go).
//   - Late evidence is never excluded: it reopens an INCONCLUSIVE, or amends a finding (verdict.go).
//   - Only a nation's own signatures convict it of misbehaviour (misbehaviour.go).
//   - Under rules 2, only a place's watchers and their neighbours count as independent (count.go), the withdrawal of a
//     finding is final (withdrawals.go), and remarks have a quota (remarks.go).
//   - Under rules 2, a strike can be a BREACH only by the party that is blamed for its passage, and each passage has
//     one strike (flights.go). From rules 3 a strike can also be a presumed BREACH by the party from whose ground it
//     came.
//   - From rules 3 on, f nations can neither open, block nor decide an inquiry, and one nation's files cannot prove a
//     breach (package inquiry).
//   - Under rules 5, an incursion needs q attestations, and no BREACH of the sensors stands against the invaded party
//     on contested ground (incursions.go).
//   - Under rules 6, only a major incursion contests ground, and the breaches that it set aside are restored when it is
//     withdrawn or cleared (keptbreaches.go).
//   - Under rules 6, fire in one stretch cannot use up the quotas of another (quotas.go), and a nation's rejected
//     records cannot fill the ledger (allowance.go).
//   - Under rules 6, an incident's first proposer cannot prevent the amendment of a finding (sameevent.go), and a
//     withdrawal does not protect the other party (closedacts.go).
//   - With a public log, no derived entry has an exact ledger time, a sequence number or the name of a nation that
//     supplied evidence, and entries are released at whole minutes (publication.go).
//
// # Weaknesses of rules 0 to 3
//
// Ledger time jumps when a backlog of records is ordered, which makes the witnesses' seals late:
//
//   - A hostile leader can order the witnesses' backlog last, or first. It may come from an outage or an earlier
//     leader.
//   - After an outage even an honest leader waits only 5 s for a witness to reconnect.
//   - A node that restarts during an outage signs nothing until its peers answer. If half of the nodes restart, ledger
//     time cannot follow the backlog, and the other witnesses can be late too.
//   - If all nodes stand still for minutes, or are starved of processor time, the shots of that period can be lost.
//
// Rules 3 lack safeguards of inquiries, which honest nodes after version 1.1.0 apply to what they sign. Gaps remain:
//
//   - A hostile vote on a superseded subject counts if it comes before the honest nodes have replaced theirs.
//   - A node signs again after an exhibit is retracted, but the breach may be decided first.
//   - A copy that is filed as derived can disqualify its original.
//   - A contrary sensor verdict can count as a source, if the officers rely on different exhibits.
//   - Marked objects count as an original unless another nation's imagery was filed before them.
//
// # Weaknesses of rules 0 to 5
//
// docs/governments/older-rules.md lists the main ones, and treaty/accord_ruleset.go what each later rule has changed.
//
//   - Before rules 6 a group on foot contests 5 km, for weapons up to a mortar, until it has gone back or for 7 days.
//     So do vehicles, unless the incursion is major or six are armoured.
//   - Under rules 5 contested ground sets breaches aside only as far back as the horizon, which a hearing usually
//     exceeds, and a cleared incursion's inquiry stays open. If a major incursion opens a request that lists breaches,
//     the nodes ignore that inquiry, and open a plain one beside it.
//   - Before rules 5 only [MaxWithdrawals] of a nation's withdrawals can await a quorum.
//   - Under rules 0 to 3 a detection that is sealed over 200 s late can count as independent.
//   - Under rules 3 a notice for the whole line is signed as several circles, each of which counts towards the nation's
//     quota. If the clause sets no distance, they cover 20 km on each side.
//   - Rules 0 and 1 call CONTESTED_GROUND and AIR_DEFENCE by the names OWNER_UNKNOWN and EXCEPTION_CLAIMED.
//   - Rules 0 and 1 cannot withdraw an earlier accord's verdict, and a quorum needs version 1.0 to withdraw their own.
//   - Rules 0 have no hourly counts, and therefore no post-quantum proofs and no record of outages.
//
// # Changing a rule
//
// Add a method of treaty.Policy that switches the rule on under a new number (treaty/accord_ruleset.go), and change
// count.go. TestHistories prints each verdict that changes, and -rewrite accepts them. testdata/README explains how to
// write a history.
//
// # Limits
//
// The caller verifies each record's signature. The tally never sees detections, so the attesting nations must judge
// whether a cited detection is plausible. In particular the tally cannot recognize a copied detection that was sealed
// on time in a later window (docs/governments/trust.md#independent-evidence).
//
// A retracted filing can still complete a notice that others file within two minutes. If the ledger stalls after an
// honest nation has signed a notice's end, the last signer can date the end back into that stall.
//
// What one nation can add to the state is bounded. With horizon H and window W, it has at most
// (H + heartbeat + 1 min)/W + 2 seals of about 200 bytes, treaty.MaxFilings notices, and MaxMisbehaviour misbehaviours
// of each kind. quotas.go bounds its incidents, which have n attestations of about 250 bytes each, and its citations of
// about 60 bytes. Breaches, withdrawals and inquiries' verdicts need a quorum, and grow with the fire. One Apply costs
// at most MaxCites lookups of n*MaxUses incidents, or two signature checks.
package tally
