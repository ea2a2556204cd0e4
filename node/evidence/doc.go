// Package evidence is what one node must still know after a crash that the ledger does not hold: the batches behind the
// seals, everything it has signed, what waits for its duty officer, and the operator's notes.
//
// It promises: what a function returned nil for is on disk; a record number is never used for two different records, a
// nation never attests twice to one incident nor calls a breach on one detection in two cases that count, not even over
// a crash at any instant; an own batch is not handed out as revealed before Reveal; a value that does not match its key
// or is not in its one encoding is an error, never an answer.
//
// It does not: check signatures or decide what is sealed, revealed or attested; keep what is final (the ledger does);
// share its keys: all of them begin with the byte 'e' of the node's one Pebble database, which the node opens and
// closes.
//
//	e v                          format version, nation, accord (schema)
//	e b digest                   a batch's bytes
//	e h digest                   window: our own batch, not yet revealed
//	e w window nation digest     empty: batches by time
//	e k digest                   window: until then the batch is kept for a case that cites it
//	e l                          last number signed, last number final, last window sealed (numbers)
//	e o number                   our record's bytes, until final
//	e a incident                 our attestation's record id
//	e c seal index               incident on which we last called a breach over this detection
//	e r incident                 an attestation that waits for the duty officer (Pending)
//	e n number                   an operator's note (Note)
//	e d incident                 what the duty officer decided about it (Decision)
//	e q time                     where fire was covered in the quarter-hour from then on, until it is filed
//	e u time                     where evidence went unjudged in that quarter-hour, until it is filed
//	e p                          the accord before and the notices that it leaves, as package judging writes them
//
// Numbers in keys are big-endian, so that key order is number order.
package evidence
