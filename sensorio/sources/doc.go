// Package sources lists the formats and transports that a node supports, and builds a source of sensor messages from an
// entry of node.yaml. Unknown options are rejected, all mistakes are reported together, and nothing starts before the
// intake runs.
//
// # Adding a format or a transport
//
// Write a sensorio.Decoder or sensorio.Source in its own package. Add an entry to Formats or Transports in builtin.go,
// with a name, a description, a sample configuration, its [Options], and a function New. `go generate ./cli` documents
// the options. The entry is then available in node.yaml and to `truceline sensor`. These fields are optional:
//
//   - Format.Sniff lets `sensor inspect` recognize the format in datagrams.
//   - OpenFormat.Stations names the sensors whose input is reported as lost after lost messages or a disconnection.
//   - Format.Placed lets the sensors take their positions from the inventory.
//   - Transport.Formats restricts a transport to certain formats.
package sources
