// Package member implements one nation's part in one network. It combines node/judging, node/finalize and node/peer,
// and numbers, signs and orders records.
//
// An acknowledged record is on disk and becomes FINAL. The nation never contradicts its own signatures, even after a
// power cut or a restore (backup.go). Listeners and sensors belong to package node, so that one machine can be a member
// of two networks.
//
// A ledger entry is tentative once Raft has applied it, certified (or final) once a quorum of q nations has committed
// it, and FINAL once a quorum has cosigned a checkpoint that covers it. Up to f nations may be hostile. A view is the
// tenure of one Raft leader.
//
// Only a node that votes replies to a peer in backup mode. That costs no progress, because the next certificate needs q
// voters anyway.
//
// Member connects its components in open.go. Besides those of the packages below internal, they are:
//
//	signingGuard     allows signing once peers have confirmed the disk; enters and leaves backup mode
//	witness          answers the signingGuard of a peer
//	dispatcher       routes incoming messages, and passes records to the recordVerifier
//	sender           sends messages
//	peerServer       answers requests for batches and ledgers; Peers makes such requests
//	proposer         packs records into Raft entries while this node leads
//	rollbacker       returns Raft and the ledger to the last certificate
//	finalWaiters     wakes the callers that wait for a record to become FINAL
//	catchUpSource    fetches missing certified entries, or a snapshot
//	backfillWorker   fetches the entries that a snapshot has skipped
//	maintainer       compacts the Raft log, and checks the clock and the progress of finality
//	statusReporter   assembles a Status, with the readings of diskMonitor and keyMonitor
//	backlogMonitor   measures how long records wait to become FINAL
//
// # A start from a snapshot
//
// A node with an archive stores the tally's state twice in every horizon, at the same entries as all other nodes. If
// such a node has an empty disk, or is about five hours behind, it continues as follows:
//
//  1. It takes the newest state that is older than the horizon and whose digest f+1 nations confirm. If fewer than f+1
//     other nations have an archive, it replays all entries instead.
//  2. It replays the entries since that state. It then votes, seals and judges.
//  3. It fetches the skipped entries without their uncited seals, newest first (backfill.go). A hostile peer can omit
//     cited seals, which remain in the archives, but no other entry.
//  4. Package node does the same for each earlier accord that the machine has no node for, the latest first.
//  5. The archiver copies the skipped seals, unless skip_old_seals is set. Nothing waits for that.
package member
