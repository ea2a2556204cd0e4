// Package mqtt receives sensors' messages over MQTT 5. docs/integrators/README.md has the settings that a broker needs.
//
// It uses QoS 1 and a persistent session, and sends PUBACK only after the message is synced. Config.MaxInflight and
// Config.MaxMessage bound its memory. The messages that announce a sensor as online or offline (birth and last will)
// become status reports. A message that is too long, or that has QoS 0 and finds the queue of 16,384 messages or
// 16 MiB full, is reported as a sensorio.Loss. So is every outage of a source whose senders use QoS 0, and
// a backlog that overflows the broker's queue.
//
// A subscriber cannot know who published a message. The broker must therefore restrict each user to its own topics, and
// the node's configuration lists the sensors that may report on each topic.
//
// A broker that crashes can lose its last acknowledged messages. A sensor should therefore resend its latest detections
// after reconnecting; the intake drops duplicates.
package mqtt
