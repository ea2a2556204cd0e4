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
	"truceline/treaty"
)

// Options are the settings of a format or a transport: a pointer to a struct with yaml tags.
type Options interface {
	// Validate reports all problems. It looks at nothing but the settings.
	Validate() error
}

// Format is one standard that sensors speak.
type Format struct {
	// Name is the word in a configuration.
	Name string
	// About says in a sentence what it is.
	About string
	// Sample is the value of format in a configuration, as YAML.
	Sample string
	// Extensions are those of its files, with the dot, in small letters.
	Extensions []string
	// Sniff reports whether a file or a message that begins with head (up to SniffBytes) is of this format; nil: it cannot
	// be told.
	Sniff func(head []byte) bool
	// Files: it can be cut out of files and streams, OpenFormat.Cut. Folder: a recording of it is a folder,
	// OpenFormat.Folder.
	Files, Folder bool
	// NeedsMode: it does not say itself whether it is of the world, so the configuration must.
	NeedsMode bool
	// Signs: its decoder verifies the signatures of sensors, and says itself how far each detection is to be trusted.
	// Of any other format nothing is trusted as signed by its sensor, whatever it says.
	Signs bool
	// Placed are the fields of its sensors' entries that the inventory can give; empty but not nil: it places them by
	// something else. Of formats without, the detections say where they were made.
	Placed []string
	// Options makes the default options; nil: it has none.
	Options func() Options
	// New makes what reads it. It may read files that the options name, and starts nothing.
	New func(Options, Params) (OpenFormat, error)
}

// SniffBytes is how much of a file is looked at to tell its format.
const SniffBytes = 4096

// Params is what a format is told beside its own options.
type Params struct {
	// Dir is where relative paths start.
	Dir string
	// Mode of detections of a format that does not say it.
	Mode treaty.Mode
	// Trust is the best that the transport allows; TrustManual where nothing was said.
	Trust treaty.Trust
	// Look: somebody looks at a file, and nothing of it goes to a node. Who measured and where may be left unsaid then.
	Look bool
	// Undated, with Look, returns a stand-in for the start of sound that has neither a time nor channels; nil: such
	// sound is refused.
	Undated func(cause error) treaty.Time
	// File: it is read from a file, at whose end nobody falls silent.
	File bool
	// Reach is how far a sensor hears a howitzer by the inventory, metres; 0, and nil: nobody knows.
	Reach func(treaty.SensorID) int64
	// Log is for what a format leaves out of the files that its options name; nil: nobody reads it.
	Log *slog.Logger

	// speaksFor reports whether a peer may report for a sensor. Formats that keep state between messages need it before
	// the intake checks identities. It is nil for a file that is only inspected.
	speaksFor func(peer string, sensor treaty.SensorID) bool
}

// reach is Reach, or nothing where nobody knows any.
func (p *Params) reach(id treaty.SensorID) int64 {
	if p.Reach == nil {
		return 0
	}
	return p.Reach(id)
}

// OpenFormat is a format that is set up.
type OpenFormat struct {
	Decoder   sensorio.Decoder
	MediaType string
	// Cut cuts a file, a pipe or a program's output into messages. What it gets from a file has its Name, as an
	// *os.File does.
	Cut func(io.Reader) sensorio.Cutter
	// Wrap makes of what the transport brings what the decoder reads, for formats that need what came before; nil: it
	// is that.
	Wrap func(sensorio.Source) (sensorio.Source, error)
	// Stations are the sensors that the format's options list, for what the transport has to say about them; nil: it
	// lists none.
	Stations []sensorio.Station
	// Folder cuts a recording.
	Folder func(path string) (sensorio.Cutter, error)

	airborne bool // all its sensors fly
	// surveyed are the configured positions of sensors that also state their own.
	surveyed map[treaty.SensorID]treaty.Pose
}

// Reading is OpenFormat.
//
// Deprecated: use OpenFormat.
type Reading = OpenFormat

// Transport is one way for messages to come.
type Transport struct {
	// Name, About and Sample are as in Format.
	Name, About, Sample string
	// Streams: what it brings must be cut into messages, so only formats with Files fit.
	Streams bool
	// Formats are the only ones that it can carry; nil: all.
	Formats []string
	// Trust is the best that it can give; 0: what identity says.
	Trust treaty.Trust
	// ID is the only one that its source can have: it is part of the node, and the entry says who may use it; "": any.
	ID string
	// Once: at most one source may use it.
	Once bool
	// Placed is as in Format.
	Placed []string
	// Options makes the default options; nil: it has none.
	Options func() Options
	// New makes the source. It may read files that the options name, and starts nothing.
	New func(Options, OpenFormat, Env) (Input, error)
}

// Input is the transport's part of a source.
type Input struct {
	// Source is nil where messages are pushed.
	Source sensorio.Source
	// Decoder is the format's with what the transport knows around it, such as which topic may speak for whom; nil: the
	// format's.
	Decoder sensorio.Decoder
	// Stations are the sensors that have a gap when the source says that something was lost, or is not connected; nil:
	// the format's.
	Stations []sensorio.Station
	// Lossy: it loses messages while it is connected too, and must have stations whose gap that is.
	Lossy bool
	// Live is nil where senders wait; Build gives it its Memory.
	Live *sensorio.Live
	// Sensors are those that its options let speak, beside the identity's.
	Sensors []treaty.SensorID
	// Anybody is heard who reaches it: nothing is asked for that says who he is.
	Anybody bool
	// Authenticate is for what is pushed.
	Authenticate func(*http.Request) (peer string, err error)
}

// Env is what sources get from the node.
type Env struct {
	// ID is the source's; Build sets it.
	ID string
	// Mode of the source's detections, 0 where the format says it; Build sets it.
	Mode treaty.Mode
	// Dir is where relative paths start: the folder of node.yaml.
	Dir string
	// State is the folder for what sources must remember; it exists when the node runs.
	State string
	Stdin io.ReadCloser
	// Inventory is the nation's; nil: it has none. What holds at the time At is used.
	Inventory *inventory.Inventory
	At        treaty.Time
	Log       *slog.Logger
}

// Registry is a list of formats and transports.
type Registry struct {
	Formats    []Format
	Transports []Transport
}

// Format finds one by its name.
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

// Transport finds one by its name.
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

// Open sets up a format for reading files, with options as in WithOptions.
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

// Guess tells the format of one message, such as a datagram; "" where no format knows it.
func (r *Registry) Guess(message []byte) string {
	for i := range r.Formats {
		if f := &r.Formats[i]; f.Sniff != nil && f.Sniff(message[:min(len(message), SniffBytes)]) {
			return f.Name
		}
	}
	return ""
}

// Detect tells a file's format from its first bytes, and where those say nothing from its name. A folder is told by the
// only formats that come as folders.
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
		return nil, fmt.Errorf("%s: the format cannot be detected from content or name: give --format, see truceline sensor sources", name)
	}
	return byName, nil
}

// SampleOfFormat is an entry of sources in node.yaml with the format, on the plainest transport that carries it.
func (r *Registry) SampleOfFormat(f *Format) string {
	for i := range r.Transports {
		t := &r.Transports[i]
		if t.Name == "file" && f.Files {
			return sample(f, t)
		}
	}
	for i := range r.Transports {
		if t := &r.Transports[i]; carries(t, f) {
			return sample(f, t)
		}
	}
	return "# for truceline sensor inspect and replay\n" + "format: " + f.Sample
}

// SampleOfTransport is an entry with the transport, and the first format that it carries.
func (r *Registry) SampleOfTransport(t *Transport) string {
	for i := range r.Formats {
		if f := &r.Formats[i]; carries(t, f) {
			return sample(f, t)
		}
	}
	return "transport: " + t.Sample
}

func sample(f *Format, t *Transport) string {
	id, identity := f.Name+"-1", `{trust: network, sensors: ["east:*"]}`
	if t.ID != "" {
		id, identity = t.ID, `{peers: {"192.0.2.7": ["east:*"]}}`
	}
	s := fmt.Sprintf("- id: %s\n  format: %s\n  transport: %s\n  identity: %s", id, f.Sample, t.Sample, identity)
	if f.NeedsMode {
		s += "\n  mode: REAL"
	}
	return s
}

// carries reports whether a transport and a format go together.
func carries(t *Transport, f *Format) bool {
	return (t.Formats == nil || slices.Contains(t.Formats, f.Name)) && (!t.Streams || f.Files) && (f.Files || !f.Folder)
}
