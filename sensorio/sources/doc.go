// Package sources lists the formats and transports that a node supports, and builds an input from an entry of
// node.yaml. Options are read strictly, all mistakes are reported together, and nothing starts before the intake runs.
//
// # Adding a format or a transport
//
// Write a sensorio.Decoder or sensorio.Source in its own package. Add an entry to Formats or Transports in builtin.go,
// with a name, a description, a sample configuration, an options struct with a Validate method, and New. node.yaml and
// `truceline sensor` then find it.
//
//   - Sniff lets `sensor inspect` recognize the format in datagrams.
//   - OpenFormat.Stations names the sensors for which losses and disconnections become gaps.
//   - Placed lets the sensors take their positions from the inventory.
//   - Transport.Formats restricts a transport to certain formats.
package sources
