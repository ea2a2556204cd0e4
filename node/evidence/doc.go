// Package evidence stores the state that a node needs after a crash and that the ledger lacks: batches, its own signed
// records, pending reviews and the operator's notes.
//
// A write is on disk when its function returns nil. Even across a crash, a record number is never reused, and the
// nation never attests twice to one incident. Nor does it use one detection for a BREACH in two cases (a case is an
// incident with its amendments). This nation's own batches are not served to peers before Reveal. A corrupt value is an
// error.
//
// All keys begin with the byte 'e':
//
//	e v                          format version, nation, accord (schema)
//	e b digest                   a batch's bytes
//	e h digest                   window: our own batch, not yet revealed
//	e w window nation digest     empty: batches by time
//	e k digest                   window: until then the batch is kept for a case that cites it, or for its sightings
//	e l                          last number signed, last number final, last window sealed (numbers)
//	e o number                   our record's bytes, until final
//	e a incident                 our attestation's record id
//	e c seal index               incident on which we last called a breach over this detection
//	e r incident                 an attestation that waits for the duty officer (Pending)
//	e n number                   an operator's note (Note)
//	e d incident                 the duty officer's decision (Decision)
//	e q time                     where fire was covered in the quarter-hour from then on, until it is filed
//	e u time                     where evidence went unjudged in that quarter-hour, until it is filed
//	e u 2^63-1, e u 2^63-2       blind sectors, and contested ground that the ledger lacks (ground.go)
//	e p                          the predecessor and its notices, as package judging encodes them
//
// Numbers in keys are big-endian, so that key order is number order.
package evidence
