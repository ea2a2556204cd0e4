// Package search turns evidence into assessments. The nodes use it, and so do the commands `truceline why`, `truceline
// evaluate` and `truceline accord plan`. The published accuracy is therefore measured with the code that the nodes run.
//
//	batches ──► Store ──Live, Backfill──► Snapshot ──Searcher.Find──► events ──Searcher.Assess──► Assessment
//
// A [Store] holds the last minutes of evidence. A [Snapshot] is the evidence of one search. [Settled] decides when an
// assessment may be signed, and [Overlaps] and [Continues] decide when two events are the same. [Replay] runs all of
// this over a recording, as one honest node would without a network.
//
// The package uses these terms:
//
//   - The live search covers the last minutes, and is repeated as windows complete.
//   - A backfill searches an older period again, from disk.
//   - The second search repeats a [Period] without some watchers, to find the breaches that they have hidden.
//   - An arrival is a sound's detection at one sensor. A plot is one radar position of an airborne object.
//   - A sighting is a detection of people or vehicles on the ground.
//   - A nation's share is the number of its measurements that a search considers for each 20 s, in each stretch or
//     zone that it watches.
//   - An event's last look is its final assessment, shortly before it leaves the live search (see [Phase]).
//
// The package is pure. Its callers own the clock, the disk and all goroutines.
//
// # Limits
//
// buffer.go has the shares. A search also stops at these limits, which the status reports as `search-limit`:
//
//   - In one part of the line, about 30 km, it tries 4,000 possible sources of sound and 20 more for each sound, but at
//     most 100 more for each second of new evidence. It finds at most 4,096 new events. Dense fire has a similar budget
//     of its own.
//   - It takes 1,024 reports of one nation's other sensors, and finds 256 shots that no microphone heard.
//   - It holds 512 open tracks of one radar, and 1,024 crossings of one nation. It finds 64 acts of people and
//     vehicles, and 16 from one sensor.
package search
