// Package sensorthings takes in Observations of the OGC SensorThings API 1.1 (18-088): how civil agencies publish what
// their weather stations, sound level meters and fire cameras measure. They come over MQTT, from a broker of such a
// service, or by POST, from sensors that write to one:
//
//	{"phenomenonTime":"2026-11-22T22:10:00Z","result":21.4,"Datastream":{"@iot.id":7}}
//
// Files hold one on each line, or are what a service answers: {"value":[...]}, a page of them.
//
// An Observation says neither where its sensor stands nor, without asking the service, what its number means. The
// configuration says it, by the Datastream's address, Datastreams(7) or MultiDatastreams(3). That is found in the
// entity that the Observation holds (by its id or expanded), in its links, in the topic or path that it came by, and
// all must agree.
//
// It promises: an Observation is of its phenomenonTime, or else of its resultTime; one without either is of the moment
// at which its sensor posted it, and refused where it came in another way; numbers are read from their digits; an
// interval is its middle with its width as uncertainty; a result of another kind or count than the configuration says
// is refused; parameters.mode, as SensorThings has no flag of its own, can take REAL away.
//
// What an Observation says of itself:
//
//	time    phenomenonTime, or else resultTime, with their offset or interval: read
//	unit    of an expanded Datastream: refused unless it is that of the configuration
//	place   of an expanded FeatureOfInterest: read; in another system than WGS 84: refused
//	kind    by the configuration; parameters such as "mode":"test" or "simulated":true take REAL away
//	doubt   an event is true, false, a number or a plain word, else refused; a score or confidence under 0.5, or a
//	        resultQuality such as "suspect": UNDETERMINED. A forecast (resultTime before phenomenonTime): refused
//
// It does not serve queries, create entities, follow links over the network, or read a structured resultQuality; all
// of it stays in the raw log. What a service corrects later, under the same id, is taken for the same and passed over.
package sensorthings
