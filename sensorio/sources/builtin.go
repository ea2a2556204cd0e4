package sources

import (
	"slices"

	"truceline/sensorio"
	"truceline/sensorio/adapter"
	"truceline/sensorio/cot"
	"truceline/sensorio/directory"
	"truceline/sensorio/observer"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// Builtin returns the registry of all supported formats and transports. The package comment explains how to add one.
func Builtin() *Registry {
	return &Registry{
		Formats: slices.Concat([]Format{
			{
				Name: "ndjson", About: "canonical lines, one detection each: for adapters and people", Sample: "ndjson",
				Extensions: []string{".ndjson", ".jsonl"}, Sniff: sniffNDJSON, Files: true,
				New: func(Options, Params) (OpenFormat, error) {
					return OpenFormat{
						Decoder: sensorio.NDJSON{}, MediaType: sensorio.MediaNDJSON,
						Cut: sensorio.CutNDJSON,
					}, nil
				},
			},
			{
				Name: "cbor", About: "canonical detections in CBOR, each after its length in 4 bytes: for adapters that sign or hash", Sample: "cbor",
				Extensions: []string{".cbor"}, Files: true,
				New: func(Options, Params) (OpenFormat, error) {
					return OpenFormat{Decoder: CBOR{}, MediaType: mediaCBOR, Cut: CutCBOR}, nil
				},
			},
			{
				Name: "signed", About: "detections that sensors sign themselves: COSE_Sign1 over a line or CBOR, in files each after its length in 4 bytes",
				Sample:     `{type: signed, keys: {"east:7": keys/east-7.pub}}`,
				Extensions: []string{".cose"}, Files: true, Signs: true,
				Options: noDefaults[signedOptions], New: newSigned,
			},
		}, tableFormats(), []Format{
			{
				Name: "observer", About: "what patrols, posts and cameras report: OSCE-style tables in CSV or XLSX, or GeoJSON",
				Sample:        `{type: observer, zone: Europe/Kyiv, watch: 30s, places: {SMM camera in Zolote: "48.6903,38.6494"}}`,
				SampleSensors: "observer:*", SampleTransport: `{type: directory, path: /var/spool/reports, match: "*.csv"}`,
				Extensions: []string{".xlsx", ".geojson"}, Sniff: observer.Sniff, Files: true, NeedsMode: true,
				Options: observerDefaults, New: newObserver,
			},
			{
				Name: "cot", About: "Cursor on Target of TAK clients and servers: XML and protobuf",
				Sample: `{type: cot, stations: [{uid: DRONE-WATCH-1, sensor: "radar:watch-1", modality: radar, lat: 48.01, lon: 37.8, height_m: 210, ` +
					`pose_sigma_m: 5, ce: ce90, time_sigma: 50ms, time_source: GNSS, confidence: 0.7}]}`,
				Extensions: []string{".cot"}, Sniff: cot.Sniff, Files: true, NeedsMode: true, Placed: placedTimed,
				Options: noDefaults[cotOptions], New: newCoT,
			},
			{
				Name: "sapient", About: "SAPIENT, BSI Flex 335 v2: acoustic, seismic, radar, camera and human nodes, and fusion nodes",
				Sample: `{type: sapient, nodes: [{node_id: 3f1c2b9a-5a6b-4c7d-8e9f-0123456789ab, sensor: "acoustic:17", modality: acoustic, lat: 48.01, ` +
					`lon: 37.8, height_m: 210, pose_sigma_m: 2, time_source: GNSS, time_sigma: 1ms, sigma_per_error: 1, declination: 8.5, ` +
					`classes: {"cfv:shot": SHOT}}]}`,
				Files: true, NeedsMode: true, Placed: placedTimed, Options: noDefaults[sapientOptions], New: newSapient,
			},
			asterixFormat(),
			{
				Name: "waveform", About: "seismic, infrasound and acoustic channels of miniSEED: onsets are picked, " +
					"arrays give the direction",
				Sample: `{type: waveform, inventory: stations.xml, geoid_m: 24.5, pose_sigma_m: 5, clock: {source: GNSS, sigma: 1ms}, ` +
					`channels: [{channel: "FDSN:UA_AAA__H_H_Z", sensor: "seismic:aaa", as: seismic}]} ` +
					`# stations.xml: FDSN StationXML of these channels, from whoever runs them; geoid_m: sea level above the ellipsoid there`,
				NeedsMode: true, Placed: []string{}, Options: noDefaults[waveform.Options], New: newWaveform,
			},
			{
				Name: "wav", About: "sound recordings, WAV and RF64: pulses are found, and kept with the sound before and after them",
				SampleTransport: `{type: directory, path: /var/spool/sound, match: "*.wav"}`,
				Sample: `{type: wav, offset: Z, before: 100ms, after: 400ms, clock: {source: GNSS, sigma: 1ms}, ` +
					`channels: [{sensor: "acoustic:17", lat: 48.01, lon: 37.8, height_m: 210, pose_sigma_m: 2}]} ` +
					`# offset, or zone: Europe/Kyiv, of times in names that state none; without a time there, start, or a .json file beside it`,
				Extensions: []string{".wav"}, Sniff: sniffWAV, Files: true, NeedsMode: true,
				Placed: placed, Options: noDefaults[soundOptions], New: newWAV,
			},
			{
				Name: "pcm", About: "raw sound samples, live from a program such as arecord or from a pipe, or of a file",
				Sample: `{type: pcm, rate: 48000, encoding: s16le, start: arrival, clock: {source: NTP, sigma: 50ms}, ` +
					`channels: [{sensor: "acoustic:17", lat: 48.01, lon: 37.8, height_m: 210, pose_sigma_m: 2}]}`,
				Extensions: []string{".pcm"}, Files: true, NeedsMode: true, Placed: placed,
				Options: noDefaults[pcmOptions], New: newPCM,
			},
			{
				Name: "livefire", About: "a recording of a live-fire test: a folder, for replays", Sample: `{type: livefire, at: "48.001,38.0"}`,
				Folder: true, Options: func() Options { return &livefireOptions{At: "48.001,38.0"} }, New: newLivefire,
			},
			gmtiFormat(),
			klvFormat(),
			remoteIDFormat(),
			metcmFormat(),
			sensorThingsFormat(),
		}),
		Transports: []Transport{
			{
				Name: "http", About: "lines posted to /v1/sources/ID/detections on the operator's listener, each sender with its own token",
				Sample: "{type: http, tokens: {array-7: keys/array-7.token}}", Formats: []string{"ndjson"},
				Options: noDefaults[httpOptions], New: newHTTP,
			},
			{
				Name: "form", About: "a page for observers' phones, /v1/sources/ID/report on the operator's listener, each with a token",
				Sample: "{type: form, tokens: {patrol-7: keys/patrol-7.token}}", Formats: []string{"observer"},
				Options: noDefaults[httpOptions], New: newHTTP,
			},
			{
				Name: "posted", About: "lines posted to /v1/detections of the sensors' listener without a token: says which addresses speak for which sensors",
				Sample: "posted", Formats: []string{"ndjson"}, Trust: treaty.TrustNetwork, ID: sensorio.PushID,
				New: func(Options, OpenFormat, Env) (Input, error) { return Input{}, nil },
			},
			observationsTransport(),
			{
				Name: "file", About: "a named pipe, or a file that is read to its end, and again after a restart: " +
					"detections older than 10 minutes are then sealed twice, which transport directory avoids",
				Sample:  "{type: file, path: /run/array-1.pipe}",
				Streams: true, Options: noDefaults[fileOptions], New: newFile,
			},
			{
				Name: "directory", About: "files that other programs put into a folder. " +
					"Processed files are remembered, and stay there unless move_to is set. " +
					"A file is read once it stops growing (at once with renamed: true), " +
					"but not while it is called .*, *.tmp or *.part",
				Sample: `{type: directory, path: /var/spool/array-1, match: "*.ndjson", poll: 30s}`, Streams: true,
				Options: noDefaults[directory.Config], New: newDirectory,
			},
			{
				Name: "program", About: "a nation's own adapter, run and supervised by the node " +
					"(docs/integrators/README.md)",
				Sample:  "{type: program, command: [/usr/bin/python3, adapters/east.py, east.spool, east.done]}",
				Streams: true, Options: noDefaults[adapter.Config], New: newProgram,
			},
			{
				Name: "mqtt", About: "an MQTT 5 broker: messages are acknowledged once they are on disk; " +
					"each topic is bound to its sensors",
				Sample: `{type: mqtt, url: "mqtts://broker.example.org:8883", ca: ca.pem, cert: node.pem, key: node.key, client_id: node-1, ` +
					`topics: {"sensors/array-7/detections": ["east:7"]}, presence: [{topic: sensors/array-7/presence, up: online, down: offline, ` +
					`mode: REAL, sensors: [{sensor: "east:7", modality: acoustic, lat: 48.01, lon: 37.8, height_m: 210, pose_sigma_m: 2}]}]}`,
				Formats: []string{"ndjson", "cbor", "signed", "observer", "remoteid", "metcm", "sensorthings"},
				Placed:  placed, Options: noDefaults[mqttOptions], New: newMQTT,
			},
			{
				Name: "cot-server", About: "a listener for TAK clients, over TCP with client certificates; for datagrams there is udp",
				Sample:  `{type: cot-server, listen: "0.0.0.0:8089", ca: ca.pem, cert: node.pem, key: node.key}`,
				Formats: []string{"cot"}, Options: noDefaults[cotServerOptions], New: newCoTServer,
			},
			{
				Name: "cot-client", About: "a connection to a TAK server",
				Sample:  `{type: cot-client, address: "tak.example.org:8089", ca: ca.pem, cert: node.pem, key: node.key}`,
				Formats: []string{"cot"}, Options: noDefaults[cotClientOptions], New: newCoTClient,
			},
			{
				Name: "sapient-server", About: "a fusion node that SAPIENT edge nodes connect to, each with a client certificate",
				Sample: `{type: sapient-server, listen: "0.0.0.0:5020", node_id: 7d1e9a52-3c4b-4f60-9a8b-abcdef012345, interval: 10s, ` +
					`ca: ca.pem, cert: node.pem, key: node.key, peers: {3f1c2b9a-5a6b-4c7d-8e9f-0123456789ab: ` +
					`"tls:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"}}`,
				Formats: []string{"sapient"}, Options: sapientServerDefaults, New: newSapientServer,
			},
			{
				Name: "sapient-client", About: "a connection to a SAPIENT middleware, as a fusion node below it",
				Sample: `{type: sapient-client, address: "sapient.example.org:5004", node_id: 7d1e9a52-3c4b-4f60-9a8b-abcdef012345, name: verification, ` +
					`interval: 10s, ca: ca.pem, cert: node.pem, key: node.key} # Apex: a Parent port with forwardAll and icd_version BSI Flex 335 v2.0`,
				Formats: []string{"sapient"}, Options: sapientClientDefaults, New: newSapientClient,
			},
			{
				Name: "seedlink", About: "waveforms from a SeedLink server, version 3 or 4; " +
					"after a restart it resumes at the last stored record",
				Sample: "{type: seedlink, address: \"seedlink.example.org:18000\", stations: " +
					"[\"UA_AAA:00_HHZ,_BDF\", UA_BBB]} # NETWORK_STATION:LOCATION_CHANNEL; " +
					"format lists the channels to decode",
				Formats: []string{"waveform"}, Options: noDefaults[seedlinkOptions], New: newSeedLink,
			},
			{
				Name: "mseed", About: "waveforms from a file of miniSEED records, version 2 or 3",
				Sample:  "{type: mseed, path: day.mseed}",
				Formats: []string{"waveform"}, Options: noDefaults[mseedOptions], New: newMSEED,
			},
			{
				Name: "udp", About: "datagrams to this machine or a multicast group, one message each; " +
					"losses are sealed as gaps of the stations; source addresses can be forged, " +
					"so protect the network and name the peers",
				Sample: `{type: udp, listen: "239.2.3.1:6969", interface: eth1, peers: [192.0.2.0/24], plaintext: true, ` +
					`stations: [{sensor: "east:net", modality: acoustic, lat: 48.01, lon: 37.8, pose_sigma_m: 5000}]}`,
				Trust: treaty.TrustNetwork, Placed: placed, Options: noDefaults[udpOptions], New: newUDP,
			},
			{
				Name: "stdin", About: "the node's standard input", Sample: "stdin", Streams: true, Once: true,
				New: newStdin,
			},
		},
	}
}
