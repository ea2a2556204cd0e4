// Package sensorthings reads Observations, the single measurements of the OGC SensorThings API 1.1.
// docs/integrators/formats.md has the interpretation.
//
//	{"phenomenonTime":"2026-11-22T22:10:00Z","result":21.4,"Datastream":{"@iot.id":7}}
//
// A file holds one Observation on each line, or a service's response {"value":[...]}. Each Observation belongs to a
// Datastream (a series of measurements), which the configuration names by its address, such as Datastreams(7). The
// address may appear in the Observation, its links, the MQTT topic or the path, and all must agree. The package never
// follows links over the network.
//
// The time is phenomenonTime, or else resultTime, and an interval counts as its middle. A posted Observation without
// either is dated by its arrival. The position is an expanded FeatureOfInterest in WGS 84, or else the configured one.
// A score below 0.5, or a resultQuality such as "suspect", makes the class UNDETERMINED.
package sensorthings
