// Package sensorio receives sensors' messages, stores them, and decodes them into detections for the sealer.
//
// A message passes from Source.Read through a bounded queue into the raw log, and is acknowledged once it is synced to
// disk. One goroutine, the consumer, then decodes it and applies the intake's checks (policy.go). It drops radar plots
// that add nothing to their track (thinning.go), and hands the remaining detections to the sealer. Sources only move
// bytes, and decoders are pure functions of one message.
//
// A message that cannot be decoded, or that fails a check, is stored as a dead letter. To redrive a dead letter is to
// decode it again after the cause has been corrected.
//
// An acknowledged message is handed over exactly once, even across crashes, unless it only repeats a track or becomes a
// dead letter. Known losses and disconnections are sealed as gaps (see Loss and Live). A gap is a detection that states
// that a sensor's input was lost for a time. Malformed input never stops a source. When a queue is full, the sensor
// must wait. UDP senders cannot wait, so their datagrams are dropped and counted.
//
// Each format and transport has a subpackage, and package sources lists them. docs/integrators/formats.md describes the
// formats, and metrics.go lists the metrics.
package sensorio
