// Package peer maintains the full mesh between the nations of one accord. Each pair of nations has one long-lived
// stream for each class of traffic and each direction, and short-lived streams for requests.
//
// Only the roster's node keys can connect, and every message is attributed to the key that opened its stream. Frames
// and queues are bounded, Send never blocks, and a slow peer delays no other. Protocol violations are counted by nation
// and reason.
//
// A message may arrive twice or not at all, so senders must repeat and receivers must be idempotent. Raft's streams
// (consensus/raftnet) share only the host.
package peer
