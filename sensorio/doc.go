// Package sensorio receives sensors' messages, stores them, and decodes them into detections for the sealer.
//
// A message passes through Source.Read, a bounded queue and the raw log. After the sync it is acknowledged, decoded,
// checked against the policy, thinned (thinning.go) and handed to the sealer. Sources only move bytes, and decoders are
// pure functions of one message.
//
// An acknowledged message is handed over exactly once, even across crashes, unless it only repeats a track or becomes
// a dead letter. Known losses and disconnections are sealed as gaps (Loss, Live). Malformed input never stops a source.
// When a queue is full, the sensor waits; datagrams are dropped and counted.
//
// Each format and transport has a subpackage, and package sources lists them. docs/integrators/formats.md describes the
// formats, and metrics.go lists the metrics.
package sensorio
