// Package node is one nation's machine: its disk, its sensors, its listeners, when it starts and stops. What the nation
// does in a network of nations is in package member below it.
//
// # The folder
//
// A node keeps everything in one folder:
//
//	node.yaml          settings; sensors.yaml: the inventory of sensors, if node.yaml names one
//	operator.token     who has it speaks for the nation. To change it, remove it and start the node again
//	founding.cbor      the accord and every member's signature
//	keys/              treaty.key, cosign.key, node.key: Ed25519, PKCS#8, mode 0600, never overwritten
//	data/store/        one Pebble database, below
//	data/raw/          raw-*.seg: sensors' messages as they came; dead-*.seg: those that could not be read, and why;
//	                   checkpoint: up to where they are sealed
//	data/sources/      invited.json: observers with links; ID.done: what a folder source has brought already;
//	                   ID.heard: its time says until when a live source was heard; positions.json: where fixed
//	                   sensors stand that the inventory does not list; pseudonyms.key: the secret behind the
//	                   observers' pseudonyms
//	data/addresses     the addresses that the nations have signed; learned again if it is lost
//	data/place         an empty file whose inode tells a copied or restored folder from the first one
//	LOCK               here, in keys/ and in data/: refuses a second process
//	accords/DIGEST/    an accord that was joined later: founding.cbor, keys/, data/, and a node.yaml with its ports and
//	                   peers; without node.yaml this nation is no member of it
//	next-keys/         new keys, from the card until the successor is joined
//	earlier/DIGEST/    a replica of an earlier accord's ledger (History); fetched again if it is lost
//	accords/current    the accord that has the machine's listeners and sensors; without it that of node.yaml
//	accords/ended      accords that have nothing more to do
//
// data/store.damaged-N is a store that a repair has replaced. store.new, store.cut and store.mended belong to a repair:
// if they are left, run it again. data/backup exists while a backup is taken.
//
// The first byte of a key in the database says whose it is; each package lists its keys in its comment or beside its
// store:
//
//	l   consensus/ledger                     entries, Merkle hashes, certificates, checkpoints, the tally's state
//	r   consensus/raftlog                    Raft's log and term, the proof of the present view
//	e   node/evidence                        detections, own record numbers, unsent records, reviews, notes
//	c   node/kept                            what incidents cite of this nation's evidence
//	v/  node/finalize, node/member/backup.go votes, lock and cosignature; backup mode
//	s/  node/member/abandoned.go             records that were applied and thrown away, until the height is settled
//	o   node/observe                         an index for observers, made again from the ledger when it is gone
//	p   consensus/ledger                     the public log, if the accord has one; made again from the ledger too
//	q   node/observe                         the index of the public log
//
// # The order of writes
//
// What binds the nation is on disk before anybody hears of it. Each order of writes is one function, and tests cut the
// power at every write:
//
//	a sensor's message, raw log, acknowledge it                 sensorio: Intake.keep
//	detections, signed seal, send, the raw log's checkpoint     node/judging: ownWindows.seal
//	own record and its number, send                             node/member: author.publish
//	vote, send                                                  node/finalize: Finalizer.perform
//	records, tree, certificate, cosignature in one batch, send  node/finalize: Finalizer.commitCertificate
//	"revealed", the detections leave                            node/judging: ownWindows.reveal
//	what an incident cites, prune the batches                   node/kept: Keeper.read
//	proof of a view, follow its leader                          node/member: pacemaker.enter
//
// A seal can be refused, because it came too late or its clock was wrong. Its detections are then sealed again; a power
// cut just then seals them twice, and a node that stops before it hears of the refusal does not seal them again.
package node
