// Package node opens, connects and stops the parts of one nation's machine: its member of the network, its sensors and
// its listeners. docs/operators/storage.md describes the files and the database.
//
// # The order of writes
//
// A statement that binds the nation is on disk before it is sent. Each line below gives a sequence of steps, and the
// one function that performs them in that order. Tests cut the power at every write:
//
//	store a sensor's message, acknowledge it                     sensorio: Intake.keep
//	store detections and seal, send, advance the raw log         node/judging: ownWindows.seal
//	store an own record and its number, send                     node/member: Author.publish
//	store a vote, send                                           node/finalize: Finalizer.perform
//	store entries, certificate and cosignature together, send    node/finalize: Finalizer.commitCertificate
//	mark a batch as revealed, send it                            node/judging: ownWindows.reveal
//	store cited evidence, prune the batches                      node/kept: Keeper.read
//	store old seals in the archive, delete them                  consensus/ledger: Ledger.Prune
//	store the proof of a view, follow its leader                 node/member: Pacemaker.enter
//
// The tally can refuse a seal that is late or has a wrong time. Its detections are then sealed again. A power cut at
// that moment seals them twice, and a node that stops before it learns of the refusal does not seal them again.
package node
