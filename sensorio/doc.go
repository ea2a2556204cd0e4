// Package sensorio receives sensors' messages, stores them, and decodes them into detections for the sealer.
//
// A message passes through Source.Read, a bounded queue and the raw log. After the sync it is acknowledged. One
// goroutine, the consumer, then decodes it, checks it against the policy, thins it (thinning.go) and hands it to the
// sealer. Sources only move bytes, and decoders are pure functions of one message.
//
// A message that cannot be decoded, or that the policy rejects, is stored as a dead letter. To redrive a dead letter is
// to decode it again after the cause has been corrected.
//
// An acknowledged message is handed over exactly once, even across crashes, unless it only repeats a track or becomes a
// dead letter. Known losses and disconnections are sealed as gaps (Loss, Live): records that a sensor was not heard for
// a time. Malformed input never stops a source. When a queue is full, the sensor waits; datagrams are dropped and
// counted.
//
// Each format and transport has a subpackage, and package sources lists them. docs/integrators/formats.md describes the
// formats, and metrics.go lists the metrics.
package sensorio
