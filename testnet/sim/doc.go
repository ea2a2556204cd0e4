// Package sim runs whole networks in virtual time (testing/synctest): real nodes, Raft and libp2p over a simulated
// wire, with Pebble on an in-memory disk that can lose power. Nodes connect over TCP unless a test needs QUIC.
//
// A World is the network of one accord. At the end it heals all faults, stops the nodes, reopens their disks and runs
// testnet.Check on the stored data. Options.Hostile gives nations a behaviour of testnet/adversary. Identical
// computations of several nodes are shared (node.SharedWork). A test of one mechanism drives a World by hand.
//
// A bubble is one synctest run with its own virtual clock. A seat is one nation's disk and node, numbered in roster
// order. A night is one simulated run of a scenario. A cast is the list of a nation's hostile behaviours.
//
// Raft's timers and QUIC's keys are not seeded, so runs with one seed are similar but not identical. Tests therefore
// check invariants, and never compare with a recorded run.
//
// A campaign plays one rehearsal for each seed. It starts the test harness inside the program (Run.Alone), because
// virtual time needs it:
//
//	truceline testnet campaign --seeds 1000 --n 4,5,6,7
//	truceline testnet campaign --rehearsal --tier protocol --seeds 1 --seed 17
//
// A rehearsal follows a plot (docs/developers/rehearsal.md), and its story is the log of its occurrences. Each nation
// runs node/changeover on a computer. Below internal, package plot draws the true events, package people acts through
// commands, package promise checks the result, and package model is the judge of the protocol tier.
//
// Without --rehearsal the plots are brief (plot.Brief). They have up to f nations with any behaviours, wrong clocks, a
// burst of four to eight faults, and one round. Raft's timeouts are short, and a thin link carries QUIC.
//
// The plot of a whole ceasefire draws:
//
//   - The network: rules 2 to 4 or the newest, either value of `publish`, the trigger, and the terms for answers.
//     Sometimes a link is thin, or the horizon is so short that nodes prune, or the leader changes every few seconds.
//     Most nations keep a second copy of their evidence, and half read their sensors from a broker.
//   - The line: stretches of 25 km with four to seven watchers each. Four is the least that an accord allows, so they
//     can be a minority from nine nations on.
//   - Acts: single rounds, barrages by up to three weapons with two misheard blasts, announced exercises, drone
//     strikes, air defence, deep strikes, clutter, thunder, quarries and demolitions.
//   - Movements, in the protocol tier: vehicles, drones, missiles and aircraft that cross the line in either direction,
//     with true, false or no markings, and parked tanks.
//   - An attack on the ground: 6 or 18 unmarked tanks cross the line, both parties fire beside them, and the sensors
//     of up to 22 km are destroyed. Officers take up the inquiry that opens by itself.
//   - Faults, in two or three independent lanes: an outage of all links for up to 20 minutes, partitions, one-way cuts,
//     slow links, power cuts of some or all nations, pauses, wrong clocks, rolling restarts, a new machine with an
//     empty disk or an old image, a lost exhibit or file of the archive or the raw log, dead sensors, unreadable and late
//     messages, a low or full disk, a locked key agent, and a clock so fast that its node stops sealing. Brief power
//     cuts come in the middle of a write, right after an acknowledgement or a seal, and during a handover.
//   - Defects of equipment, which excuse no delay: a failed second copy, an unmounted archive, a disconnected source,
//     deleted key files, a missed backup, an expired certificate and drifting clocks.
//   - A change of accord: a nation may join or leave, the line may move, and the draft may fail.
//   - Hostile nations: up to f, and one in a stretch. Their nodes have a behaviour of testnet/adversary, their sensors
//     may lie, and their officers work against the others. They may also go dark, or help with no verdict.
//     In the protocol tier, under rules 6 and without a change of accord, one may be an adversary.Glutton instead.
//   - Officers, who report harm, review events, file notices, request consultations, withdraw verdicts (also an ended
//     accord's), and hold inquiries: early, late, twice, on the same subject, and without a result.
//   - An auditor, who checks a saved ledger and the witnesses' recordings.
//   - Administrators, who give the officers tokens with roles. At the end one revokes an officer, reads the audit log,
//     and takes an encrypted backup.
//   - Governments, which export, verify and answer consultations: with and without a mandate, too late, or twice. A
//     third get a page of an unknown format.
//   - Readers, who read pages, downloads and proofs when there is news, and from a node that is starting.
//
// Its faults overlap, also during a change of accord, and consecutive seeds take the 23 kinds of main fault in turn. A
// paused process exchanges nothing, but its timers go on. One seed in four starts shortly before midnight, and two in
// seven have an attack on the ground. Every episode of the full tier has an unannounced demolition beside real fire.
// Every run ends with a power cut of all machines, and a second audit. In odd seeds of the protocol tier with a short
// horizon no node then runs for a day, which every site must show as not monitored.
//
// In such a plot a replaced accord ends after a few minutes instead of 31 days, and the nodes search every 20 s, as
// those of a large network do. Every accord has ML-DSA-44 keys. The disks are inspected at the end of each accord.
//
// To extend a whole ceasefire:
//
//   - An act: plot/acts.go draws it, package model judges it in the protocol tier, and promise's modelFinds says when
//     it is due.
//   - A fault: plot/faults.go draws it, rehearsalfaults.go causes it, and promise's dueAlarms names its alarm.
//   - A person's habit goes into package people, and a check into package promise.
//
// A new draw changes the plots of all seeds unless it uses drawer.variants, so check the seeds in promise/known.go and
// .ci/run afterwards.
//
// In every run, voteaudit.go checks the honest nations' votes against the rules of finality. It sees a missing sync
// only if a power cut leads to a conflicting statement.
//
// To find liveness faults, use silent adversaries and one-way cuts, and repeat a failing seed many times. Virtual time
// stands still during a retry without a pause, and while a goroutine waits for a mutex whose holder sleeps. A campaign's
// run then fails, and prints all stacks.
package sim
