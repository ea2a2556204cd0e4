// Package view decides who leads the order: a pacemaker, as in PBFT. It is a pure state machine: no I/O, and its time
// is passed in.
//
// Views are numbered, and each has one leader: the nations take turns, in the roster's order. All the rules there are:
//
//   - A nation signs a change to the next view when a record has waited too long under this leader, or finality has
//     stood still too long, when the leader is silent, when others hold another order of its, or when its time is up.
//     It also does when the leader itself asks to go, which an honest one does at most once in the time of n silent
//     leaders.
//   - A signature for a view counts for every view up to it. A nation joins the highest view that f+1 have reached, and
//     enters the highest that q have reached. The signatures of these q prove the view to anybody.
//   - What was signed is repeated until its nation has entered; who is behind is sent the proof. Until then it follows
//     the leader it has.
//   - Each view begins at the last certificate: what stands above it is thrown away, and ordered again (node/member).
//     So whatever a lying leader has told whom is over with its view.
//
// By default too long is 10 s for a record (half of timing: inclusion in node.yaml) and 30 s for finality, and a
// leader's time is up after 10 minutes.
//
// From these follows, while at most f nations lie:
//
//   - f liars end the view of no honest leader: among f+1 signatures is one of an honest nation, which had a reason.
//   - What one honest nation enters all enter: q signatures hold f+1 of honest nations, which make all others join.
//   - f leaders in a row can lie or be dead. Each costs its patience, once: a leader's time runs from when its view
//     began, and what it is given grows only after more than f views in a row in which nothing became FINAL. By default that is 5 s for each that is
//     dead, 14 s for one that leaves a record out or shows different orders, and 34 s for one that keeps finality from its quorum
//     (testnet/sim/inclusion.go).
package view
