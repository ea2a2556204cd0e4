// Package session implements the exchange of SAPIENT messages (BSI Flex 335 v2, clauses 4.4 to 4.9 and 6.2) as a pure
// state machine. Fusion is the role that edge nodes connect to, and Child the role that connects to a middleware.
//
//	edge node                      Fusion                     raw log
//	   | Registration ------------->|  known, from its peer? ---->|
//	   |<-------- RegistrationAck   |<------------- stored -------|
//	   | StatusReport, every interval; DetectionReport ---------->|
//	   | Alert -------------------->|---------------------------->|
//	   |<--------------- AlertAck   |<------------- stored -------|
//	   |<------------------- Task   |                             |
//	   | TaskAck ------------------>|---------------------------->|
//	   | (three missed intervals)   | silence record ------------>|  status: the sensor is down
//	   | StatusReport GOODBYE ----->|---------------------------->|
//
// The caller must store Output.Keep before it sends Output.Send. A node is accepted only from its bound peer, and only
// after its registration. An unexpected message gets an Error, and an Error is never answered. The state is bounded by
// the configured nodes, the links and MaxTasks.
package session
