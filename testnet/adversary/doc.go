// Package adversary defines hostile behaviours for exercises. A hostile nation runs the real node with
// node.Config.Tamper, and has only its own keys. Behaviours are seeded, and compose with All. A cast is the list of one
// nation's behaviours.
//
// False detections need no hostile node, and enter like any sensor's. Attacks on Raft use raftnet.Tamper; malformed
// frames are tested in consensus/raftnet.
package adversary
