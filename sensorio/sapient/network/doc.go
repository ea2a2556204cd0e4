// Package network carries SAPIENT sessions over TCP and TLS. Server listens for edge nodes, and Client connects to a
// middleware.
//
//	accept or dial ─▶ reader (per link) ─▶ session ─▶ Read ─▶ raw log, synced ─▶ Ack ─▶ writer (per link)
//	                          ticker ───────┘  └── refusals, heartbeats, tasks ────────▶ writer
//
// A message is answered only after it is synced. TCP throttles a fast peer, and a peer that does not read its answers
// is disconnected. With TLS a peer's name is "tls:" and the SHA-256 of its certificate. Without TLS it is its address,
// which is weak authentication. No node is reported as silent while the raw log is blocked.
package network
