// Package changeover runs one nation's nodes while accords succeed one another. Each accord has its own network, so
// around a change the nation's process runs one node per accord. `truceline node run` and the simulator both call
// [Run]. The package reaches storage only through a [Folder] and reads the time only from a [Clock].
//
// # Roles
//
// The node of exactly one accord is active: it has the machine's sensors and listeners. The folder records which.
// The node of every other accord is a standby: a full member of its network, without sensors of its own. An accord
// that has ended has an archive instead, which serves the ledger and needs no keys. Two accords are adjacent if one
// names the other as its predecessor.
//
// # Rules
//
// Running (run.go, standby.go):
//
//  1. The process lives as long as the active node. A standby or archive that fails is retried every minute, unless
//     its store has failed. The status shows the reason, and the other nodes continue.
//  2. A standby starts after the active node, whose listeners answer for both. A standby sends no alerts before its
//     accord is in force, or after the governments have handed its accord over.
//  3. The folder is polled every 5 seconds. When an accord was added or removed, all nodes are closed and reopened.
//     Reopened nodes keep the process's identity, so they sign at once.
//  4. The operator's FromBackup and VoteAnyway apply only to the first start of each node, before any reopening.
//  5. A standby whose accord has ended (node.Node.Ended) is marked so in the folder and replaced by an archive.
//
// Exchange between the nodes (siblings.go):
//
//  6. A node with an adjacent accord shares its detections with all other nodes that have not ended. Sharing never
//     blocks: the latest 100,000 detections wait per node, in memory, and older ones are dropped and logged. After a
//     crash, a standby recovers from the active node's last batches the detections that it had not sealed.
//  7. A node learns how far the adjacent networks have closed their windows. It delays its reveals until then, because
//     a nation could otherwise copy detections from one network into the other.
//  8. A node gets the terms and notices of an adjacent accord from that accord's node, and the unfinished
//     consultations from its predecessor's node.
//  9. The raw messages behind shared detections are in the active node's raw log. For the active node they are in its
//     predecessor's.
//
// Changing over (switch.go):
//
//  10. A successor is ready when it has taken over from the active accord (node.Node.TakenOverBy) and its network has
//     closed a window after its start.
//  11. The nation with index i in the successor's roster changes over 10·i seconds after it first saw the successor
//     ready, so that the nations do not all pause at once. The delay is measured on the machine's clock, because
//     ledger time on a quiet line jumps over all turns in one step.
//  12. To change over, the process closes all nodes, records the new active accord in the folder and reopens them.
//     After a crash it continues with whichever accord the folder records.
//  13. If the new active node cannot be opened, for example because an address is in use, the change is rolled back.
//     The status shows the reason, and the next attempt is an hour later.
//
// History (run.go):
//
//  14. node.History runs every archive, and fetches what it lacks from the active node's peers. An earlier accord that
//     has no folder here gets an archive that starts empty.
//
// The networks, not this package, decide which accord follows (consensus/tally/succession) and which accord judges an
// act (node/judging).
package changeover
