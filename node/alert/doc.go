// Package alert sends each of the node's conditions to a webhook or a command.
//
// Each receiver gets a condition once while it lasts, also across restarts. Delivery is retried until it succeeds. An
// alert is stored before it is sent, so after a crash it may arrive twice with the same id. Users' text reaches a
// command only on its standard input.
package alert
