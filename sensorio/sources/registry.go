package sources

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/sensorio/textio"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

// A Format describes one standard for sensors' messages.
type Format struct {
	// Name is the format's name in node.yaml.
	Name string
	// About is a one-sentence description.
	About string
	// Sample is an example value for the key "format" in node.yaml.
	Sample string
	// SampleSensors matches the sensors that the format's messages name by themselves, if they have a fixed prefix.
	SampleSensors treaty.SensorID
	// SampleTransport is the example's transport, if a pipe does not suit the format.
	SampleTransport string
	// Extensions are the format's file name extensions, in lower case and with the dot.
	Extensions []string
	// Sniff reports whether a file or message has this format, given up to SniffBytes of its first bytes. Sniff is nil
	// if the format cannot be recognised by its content.
	Sniff func(head []byte) bool
	// `Files` is true if files and streams of this format can be split into messages with OpenFormat.Cut. `Folder` is
	// true if a recording of this format is a whole folder, which OpenFormat.Folder reads.
	Files, Folder bool
	// NeedsMode means that the messages do not state whether they are real or, for example, from an exercise. The
	// source's configuration must then set the key "mode".
	NeedsMode bool
	// Signs means that the decoder verifies sensors' signatures, and sets each detection's trust level itself. Only
	// such a format can mark a detection as signed by its sensor.
	Signs bool
	// Placed lists the YAML fields of a sensor, such as "lat" and "lon", that the nation's sensor inventory can fill
	// in. If Placed is empty but not nil, the format's options give the sensors' positions in another way. If it is
	// nil, each message states its sensor's position.
	Placed []string
	// Options returns the default options. It is nil if the format has none.
	Options func() Options
	// New sets up the format's decoder and splitter. It may read files that the options name, but starts nothing.
	New func(Options, Params) (OpenFormat, error)
}

// SniffBytes is the number of bytes from which a file's format is detected.
const SniffBytes = 4096

// Params are the settings that a format receives in addition to its own options.
type Params struct {
	// Dir is the base of relative paths.
	Dir string
	// Mode is the mode of the detections, for formats that do not state one.
	Mode treaty.Mode
	// Trust is the highest trust level (how well a sensor is authenticated) that the transport allows. The default is
	// TrustManual.
	Trust treaty.Trust
	// Look means that a file is only being inspected, not sent to a node. Sensors and positions may then be omitted.
	Look bool
	// Undated returns the start time to assume for a sound file whose start time is unknown. It is called only if the
	// file is merely being inspected (see `Look`) and no microphones are configured. If Undated is nil, such a file is
	// refused.
	Undated func(cause error) treaty.Time
	// File means that the input is a file. The end of a file must not be reported as a sensor falling silent.
	File bool
	// Reach, if not nil, returns the range in metres at which a sensor detects a howitzer, or 0 if unknown.
	Reach func(treaty.SensorID) int64
	// Log, if not nil, receives warnings about unusable parts of the files that the options name.
	Log *slog.Logger

	// speaksFor reports whether a sender may report for a sensor. Formats that keep state between messages need this
	// check, because they update their state before the intake checks the sender. speaksFor is nil for a file that is
	// only inspected.
	speaksFor func(peer string, sensor treaty.SensorID) bool
}

// reach calls p.Reach, or returns 0 if it is nil.
func (p *Params) reach(id treaty.SensorID) int64 {
	if p.Reach == nil {
		return 0
	}
	return p.Reach(id)
}

// An OpenFormat is a format that has been set up with its options.
type OpenFormat struct {
	Decoder   sensorio.Decoder
	MediaType string
	// Cut returns a Splitter for a file, a pipe or a program's output. The reader for a file has a Name method, like an
	// *os.File.
	Cut func(io.Reader) sensorio.Splitter
	// Wrap, if not nil, wraps the transport to make each message self-contained, for formats whose messages depend on
	// earlier ones.
	Wrap func(sensorio.Source) (sensorio.Source, error)
	// Stations are the sensors that the format's options list. If the transport loses messages or its connection, the
	// node reports the input of these sensors as lost.
	Stations []sensorio.Station
	// Folder returns a Splitter for a recording that is a folder.
	Folder func(path string) (sensorio.Splitter, error)

	airborne bool // all sensors are on aircraft, so their positions are not checked for jumps
	// `surveyed` holds the configured positions of sensors whose messages also state a position. The intake checks each
	// stated position against the configured position.
	surveyed map[treaty.SensorID]treaty.Pose
}

// A Transport describes one way in which messages arrive.
type Transport struct {
	// `Name` is the transport's name in node.yaml, `About` is a one-sentence description, and `Sample` is an example
	// value for the key "transport".
	Name, About, Sample string
	// Streams means that the transport delivers a byte stream. It can then carry only formats that can split a stream
	// into messages (Format.Files).
	Streams bool
	// Formats, if not nil, lists the only formats that the transport can carry.
	Formats []string
	// Trust is the highest trust level (how well a sensor is authenticated) that the transport can give. If it is 0,
	// the key "identity.trust" in node.yaml decides.
	Trust treaty.Trust
	// ID, if not empty, is the id that a source with this transport must have. The node always runs such a source, and
	// its entry in node.yaml only configures who may send to it.
	ID string
	// Once means that at most one source may use the transport.
	Once bool
	// Placed lists the YAML fields of a sensor that the inventory can fill in, as Format.Placed does.
	Placed []string
	// Options returns the default options. It is nil if the transport has none.
	Options func() Options
	// New builds the source. It may read files that the options name, but starts nothing.
	New func(Options, OpenFormat, Env) (Input, error)
}

// Input is the result of Transport.New: the transport's contribution to a source's configuration.
type Input struct {
	// Source reads the messages. It is nil if senders push their messages over HTTP instead.
	Source sensorio.Source
	// Decoder, if not nil, replaces the format's decoder, for example to enforce which topic may report for which
	// sensor.
	Decoder sensorio.Decoder
	// Stations are the sensors for which the node reports lost input when messages are lost or the transport is
	// disconnected. If the list is nil, OpenFormat.Stations is used.
	Stations []sensorio.Station
	// Lossy means that the transport can lose messages even while connected. The source must then list the sensors
	// (stations) for which such losses are reported.
	Lossy bool
	// Live is set if messages are lost while the transport is disconnected, and is nil if senders wait or resend. The
	// transport need not set the path Live.Memory, because Registry.Build fills it in.
	Live *sensorio.Live
	// TLS holds the transport's certificates, or is nil.
	TLS *tlsfiles.Set
	// Sensors are the sensors that the transport's options admit, in addition to those of the source's Identity.
	Sensors []treaty.SensorID
	// Anybody is true if the transport accepts messages from anybody, without authenticating the sender.
	Anybody bool
	// Authenticate identifies the sender of a request to a push source.
	Authenticate func(*http.Request) (peer string, err error)
}

// Env is the environment that the node provides to its sources.
type Env struct {
	// ID is the source's id. Build sets it.
	ID string
	// Mode is the mode of the source's detections, or 0 if the format states it. Build sets it.
	Mode treaty.Mode
	// Dir is the base of relative paths: the folder of node.yaml.
	Dir string
	// State is the folder for the sources' persistent state. It exists while the node runs.
	State string
	// TLSInUse, if set, returns the value of tlsfiles.Files.InUse for a source.
	TLSInUse func(id string) string
	Stdin    io.ReadCloser
	// Inventory is the nation's list of sensors, or nil.
	Inventory *inventory.Inventory
	// At is the time for which the inventory's entries are looked up.
	At  treaty.Time
	Log *slog.Logger
}

// Registry is a list of formats and transports.
type Registry struct {
	Formats    []Format
	Transports []Transport
}

// Format returns the format with the given name.
func (r *Registry) Format(name string) (*Format, error) {
	var names []string
	for i := range r.Formats {
		if r.Formats[i].Name == name {
			return &r.Formats[i], nil
		}
		names = append(names, r.Formats[i].Name)
	}
	return nil, fmt.Errorf("format %q is unknown: use one of %s", name, strings.Join(names, ", "))
}

// Transport returns the transport with the given name.
func (r *Registry) Transport(name string) (*Transport, error) {
	var names []string
	for i := range r.Transports {
		if r.Transports[i].Name == name {
			return &r.Transports[i], nil
		}
		names = append(names, r.Transports[i].Name)
	}
	return nil, fmt.Errorf("transport %q is unknown: use one of %s", name, strings.Join(names, ", "))
}

// Open sets up the named format for reading files. `options` is a YAML mapping, and may be empty.
func (r *Registry) Open(name, options string, p Params) (OpenFormat, error) {
	f, err := r.Format(name)
	if err != nil {
		return OpenFormat{}, err
	}
	part, err := WithOptions(name, options)
	if err != nil {
		return OpenFormat{}, fmt.Errorf("format %s: %w", name, err)
	}
	o, err := part.read("format", f.Options)
	if err != nil {
		return OpenFormat{}, err
	}
	reading, err := f.New(o, p)
	if err != nil {
		return OpenFormat{}, fmt.Errorf("format %s: %w", name, err)
	}
	return reading, nil
}

// Guess returns the name of the format of one message, such as a datagram, or "" if no format recognises it.
func (r *Registry) Guess(message []byte) string {
	for i := range r.Formats {
		if f := &r.Formats[i]; f.Sniff != nil && f.Sniff(message[:min(len(message), SniffBytes)]) {
			return f.Name
		}
	}
	return ""
}

// Detect returns the format of a file, judged by its first bytes or else by its name. For a folder it returns the first
// format whose recordings are folders.
func (r *Registry) Detect(name string, head []byte, folder bool) (*Format, error) {
	if err := textio.Foreign(head); err != nil {
		return nil, fmt.Errorf("%s cannot be read: %w", name, err)
	}
	lower := strings.ToLower(name)
	var byName *Format
	for i := range r.Formats {
		f := &r.Formats[i]
		switch {
		case folder && f.Folder:
			return f, nil
		case folder || !f.Files:
		case f.Sniff != nil && f.Sniff(head):
			return f, nil
		}
		for _, e := range f.Extensions {
			if byName == nil && !folder && f.Files && strings.HasSuffix(lower, e) {
				byName = f
			}
		}
	}
	if byName == nil {
		if err := textio.WideText(head); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		return nil, fmt.Errorf("%s: the format cannot be detected from content or name: give --format, see truceline sensor sources", name)
	}
	return byName, nil
}

// carries reports whether the transport t can carry the format f.
func carries(t *Transport, f *Format) bool {
	return (t.Formats == nil || slices.Contains(t.Formats, f.Name)) && (!t.Streams || f.Files) && (f.Files || !f.Folder)
}
