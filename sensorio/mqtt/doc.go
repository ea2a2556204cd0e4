// Package mqtt receives sensors' messages over MQTT 5. docs/integrators/README.md has the settings that a broker
// needs.
//
// It uses QoS 1 and a persistent session, and sends PUBACK only after the message is synced. Config.MaxInflight and
// Config.MaxMessage bound its memory. A sensor's birth and last-will messages become statuses.
//
// A subscriber cannot know who published a message, so the broker must bind users to topics, and the configuration
// binds topics to sensors. A broker that crashes can lose its last acknowledged messages. A sensor should therefore
// resend its latest detections after reconnecting; the intake drops duplicates.
package mqtt
