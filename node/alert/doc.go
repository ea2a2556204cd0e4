// Package alert sends each of the node's conditions (faults, tasks and news for the duty officer) to a webhook or a
// command.
//
// Each receiver is notified of a condition only once while it lasts, even if the node restarts. Delivery is retried
// until it succeeds. An alert is stored before it is sent, so after a crash it may arrive twice with the same id. Text
// that users wrote reaches a command only on its standard input.
package alert
