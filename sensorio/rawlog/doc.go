// Package rawlog stores sensors' messages byte for byte, before they are acknowledged.
//
// When Append returns nil, the message survives a power cut. Undecodable messages are also stored as dead letters,
// until Redrive appends them to the log to be decoded again. Open truncates a partly written frame at the end of the
// log; that frame was never acknowledged. Other damage is reported and skipped.
//
// The folder holds:
//
//	raw-<base>.seg    messages; base is the position of the first byte, in 16 hexadecimal digits
//	dead-<base>.seg   dead letters, and marks for the redriven ones
//	checkpoint        the position up to which messages are sealed, as CBOR with a CRC
//
// A segment is "TLRAW01\n", the base (8 bytes, big-endian), and frames. A frame is the length (4 bytes, big-endian),
// the CRC-32C of length and payload, and the payload (frame.go). A position is the base plus the offset.
//
// Segments whose messages are all sealed are removed, oldest first, when the log exceeds Config.MaxBytes or free space
// is below Config.MinFree. If that is not enough, Append returns ErrBacklog or ErrLow. MaxDeadBytes bounds the dead
// letters.
//
// After a failed write or sync the log refuses all writes until it is reopened, because a second fsync may report
// success for lost pages. Files go through a pebble vfs.FS, so that tests can crash the disk at every write.
package rawlog
