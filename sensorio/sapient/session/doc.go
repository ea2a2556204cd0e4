// Package session implements the exchange of SAPIENT messages (BSI Flex 335 v2, clauses 4.4 to 4.9 and 6.2) as a pure
// state machine. A node here is a SAPIENT node, usually a sensor (edge node). Fusion is the server to which sensors
// connect. Child is the client that connects to a middleware (a message broker).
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
// The caller must store the message in Output.Keep before it sends the replies in Output.Send. A sensor's messages are
// accepted only from the peer that is configured for it, and only after its registration. An unexpected message is
// answered with an Error, and an Error is never answered. Memory is bounded by the numbers of configured sensors and
// open connections, and by MaxTasks.
package session
