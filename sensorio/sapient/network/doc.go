// Package network carries SAPIENT sessions over TCP and TLS. Server listens for sensors (edge nodes), and Client
// connects to a middleware (a SAPIENT message broker).
//
//	accept or dial ─▶ reader (per link) ─▶ session ─▶ Read ─▶ raw log, synced ─▶ Ack ─▶ writer (per link)
//	                          ticker ───────┘  └── refusals, heartbeats, tasks ────────▶ writer
//
// A message is answered only after it is synced to disk. TCP throttles a fast peer, and a peer that does not read its
// answers is disconnected. With TLS a peer's name is "tls:" and the SHA-256 of its certificate. Without TLS the name is
// the peer's address, which is weak authentication. No sensor is reported as silent while writes to the raw log are
// blocked.
package network
