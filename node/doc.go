// Package node opens, connects and stops the parts of one nation's machine: its member of the network, its sensors and
// its listeners. docs/operators/storage.md describes the files that an operator handles.
//
// # The order of writes
//
// A statement that binds the nation is on disk before it is sent. Each line below gives a sequence of steps, and the
// one function that performs them in that order. Tests cut the power at every write:
//
//	store a sensor's message, acknowledge it                     sensorio: Intake.store
//	store detections and seal, send, advance the raw log         node/judging: ownWindows.seal
//	store an own record and its number, send                     node/member: Author.publish
//	store a vote, send                                           node/finalize: Finalizer.perform
//	store entries, certificate and cosignature together, send    node/finalize: Finalizer.commitCertificate
//	mark a batch as revealed, send it                            node/judging: ownWindows.reveal
//	store cited evidence, prune the batches                      node/citedevidence: Keeper.read
//	store old seals in the archive, delete them                  consensus/ledger: Ledger.Prune
//	store the proof of a view, follow its leader                 node/member: Pacemaker.enter
//
// The tally can refuse a seal that is late or has a wrong time. Its detections are then sealed again. A power cut at
// that moment seals them twice, and a node that stops before it learns of the refusal does not seal them again.
//
// # The other files
//
//	last-backup                    the time of the last complete backup
//	uncopied-keys                  the accord whose new keys have no offline copy; deleting it ends the alarm
//	running.json                   the addresses of the running node; its modification time is the heartbeat
//	LOCK                           keeps a second process out; also in keys/ and data/
//	keys/*.key                     PKCS#8, mode 0600, never overwritten
//	accords/current                the accord that has the listeners and sensors; without this file, the first
//	accords/ended                  the accords that have ended
//	accords/DIGEST/node.yaml       absent if the nation is not a member of that accord
//	data/raw/raw-*.seg             the sensors' messages as they arrived
//	data/raw/dead-*.seg            rejected messages with the reasons
//	data/raw/checkpoint            the position up to which messages are sealed
//	data/sources/invited.json      the observers who have a link
//	data/sources/pseudonyms.key    the secret behind the observers' pseudonyms
//	data/sources/positions.json    the positions and sources of the fixed sensors that have reported
//	data/sources/ID.done           the files that a folder source has processed
//	data/sources/ID.heard          its modification time is that of a live source's last message
//	data/sources/ID.qos0           empty; its modification time is that of a sender's last use of MQTT's QoS 0
//	data/store.{new,cut,repaired}  the stages of a running repair
//	data/exhibits/                 see node/inquiry/exhibitstore
//	data/addresses                 the peers' signed addresses; learned again if lost
//	data/disk-usage.json           a week of hourly samples for the disk's forecast; measured again if lost
//	data/sensor-faults.json        recent losses and rejections of messages, and when the clock was in doubt
//	data/evidence-lost.json        when cited evidence was found missing; its alarm ends early if the file is lost
//	data/archive.json              the archive's last marker and the progress of its check, which restarts if lost
//	data/place                     an empty file whose inode reveals that the folder was copied or restored
//	data/reserve/                  space for a full disk, see node/diskreserve
//	data/backup                    exists while a backup is being taken
//
// The disk's forecast uses the mean or the median daily growth of that week, whichever is larger.
//
// # The database
//
// data/store is a Pebble database. The first byte of a key names its owner, and each owning package lists its keys. The
// last column gives the consequence of losing them:
//
//	l     ledger, certificates, the tally's state       consensus/ledger     fetched from peers
//	p     public log                                    consensus/ledger     derived again
//	r     Raft log, proof of the present view           consensus/raftlog    fetched from peers
//	e     detections, own record numbers, unsent        node/evidence        backup mode
//	      records, reviews and notes
//	c     this nation's cited evidence                  node/citedevidence            only the second copy has it
//	v/    votes, lock, cosignature, backup mode         node/finalize        backup mode
//	s/    records that were rolled back, until their    node/member
//	      height is certified
//	n     each log's last post-quantum note of a day    publish/pqcheckpoint  the latest is fetched from peers
//	o, q  indexes of the ledger and the public log      publish/index  derived again
//	O-R   partial indexes, while history is missing     publish/index  derived again
//
// # The parser of exhibits
//
// A program that embeds a node is itself started as the parser's child process (node/inquiry/exhibit/sandbox). Its main
// function does not run there, but the init functions of unrelated packages may. With cgo the child needs the system
// call seccomp(2). A node that is loaded as a shared library parses without a child process, and without limits.
package node
