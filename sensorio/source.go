package sensorio

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio/inventory"
	"truceline/sensorio/rawlog"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

// Raw is one message of a source, byte for byte.
type Raw = rawlog.Raw

var (
	// ErrEnd means that the source will never deliver another message, as at the end of a file.
	ErrEnd = errors.New("end of the source")
	// ErrNotConnected means that the source has lost its connection, and Connect must be called again.
	ErrNotConnected = errors.New("not connected")
)

// A Source is a transport of messages. One goroutine calls Connect, Read and Close. Only an Ack may be called from
// another goroutine.
type Source interface {
	// Connect is retried with backoff until it returns nil.
	Connect(ctx context.Context) error
	// Read blocks until the next message arrives. It returns a malformed message like any other, for the decoder to
	// reject, and reports lost messages as a [Loss]. The intake fills in Raw.SourceID, and also the arrival time
	// Raw.Recv if Read leaves it zero. Read may fail with ErrEnd, ErrNotConnected or the context's error. The intake
	// logs any other error, and calls Connect again.
	Read(ctx context.Context) (Raw, Ack, error)
	Close() error
}

// Measured is a source with metrics of its own. The intake registers them under the source's id.
type Measured interface {
	Measure(reg prometheus.Registerer, source string) error
}

// An Ack acknowledges one message, and is called exactly once. err is nil if the message is durable. Otherwise err
// explains why it was not stored, and the sender should resend it. A source that cannot acknowledge to its sender
// returns a nil Ack from Read.
type Ack func(ctx context.Context, err error) error

// A Decoder turns one message into detections. It must be a pure function of the message and its own configuration, so
// that the same bytes yield the same detections after a crash, or years later.
type Decoder interface {
	// Name returns the decoder's name and version, such as "ndjson/1". Dead letters record it.
	Name() string
	// Decode returns the detections that it could decode. For the rest of the message it returns an error that says how
	// to correct the problem. If it returns both detections and an error, the detections are used, and the message also
	// becomes a dead letter.
	Decode(Raw) ([]treaty.Detection, error)
}

// SourceConfig configures one source of sensor messages: its transport, its decoder, and who may send.
type SourceConfig struct {
	// ID names the source in metrics, logs and the raw log. Do not change it: stored messages are matched to their
	// decoder by this ID.
	ID string
	// Source is the transport. It is nil if messages are pushed through Intake.Handler or a PushInput.
	Source  Source
	Decoder Decoder
	// Replay marks a transport that plays recordings. Detections of mode REAL from it are rejected.
	Replay bool
	// Sensors lists the sensors for which any sender of this source may report. A name that ends in "*" matches by
	// prefix. If both `Sensors` and `Bindings` are empty, the source accepts any sensor that no other source lists.
	Sensors []treaty.SensorID
	// Bindings lists the sensors that are reserved for a particular sender.
	Bindings []Binding
	// Authenticate identifies the sender of an HTTP request that pushes messages to this source. It returns an error if
	// the request's credential is refused. If Authenticate is nil, all requests are accepted.
	Authenticate func(*http.Request) (peer string, err error)
	// Operators, if true, makes the source treat every sender as the node's operator, who may report for any sensor
	// that no other source lists. A sender without a credential is not treated so (see UnidentifiedPeer).
	Operators bool
	// `Anybody` means that the transport checks no credential, certificate or address. FreeNames means that messages
	// name their own sensors, and the format's options do not restrict the names. If both flags are true, anyone could
	// invent a sensor, so the source accepts only the sensors listed in `Sensors` and `Bindings`.
	Anybody, FreeNames bool
	// Trust is the highest trust level (how well a sensor is authenticated) that this transport can give. A detection
	// that states a higher level is lowered to this one. If Trust is 0, each detection keeps the level that it states.
	Trust treaty.Trust
	// QueueMessages and QueueBytes bound the messages that are read but not yet stored. The defaults are 1,000 and 8
	// MiB.
	QueueMessages int
	QueueBytes    int
	// Stations are the sensors whose input the node reports as lost when the source returns a Loss or is disconnected.
	Stations []Station
	// LearnsStations adds the fixed sensors that have reported through this source to Stations, also after a restart.
	LearnsStations bool
	// Inventory is the nation's list of sensors, against which their reported positions are checked.
	Inventory *inventory.Inventory
	// Surveyed holds sensor positions from the source's own configuration. A fixed sensor that is not in the inventory
	// is checked against its position here, or else against the first position that it reported.
	Surveyed map[treaty.SensorID]treaty.Pose
	// Unanchored disables the position check for sensors that are not in the inventory. Set it if all of the source's
	// sensors move, or if they take their positions from the configuration.
	Unanchored bool
	// Line returns the vertices of the contact line at a given time. Observers' reports must come from near that line.
	// If Line is nil, their positions are not checked.
	Line func(treaty.Time) []treaty.Position
	// Anywhere, if true, accepts observers' reports however far they are from the contact line.
	Anywhere bool
	// Live, if not nil, makes the intake report the times without a connection as lost input. It is nil if senders wait
	// or resend, as with files, folders and HTTP.
	Live *Live
	// TLS holds the transport's certificates, whose expiry the node watches. It may be nil.
	TLS *tlsfiles.Set

	all *claims // which source may report for which sensor; set by NewIntake
}

const (
	defaultQueueMessages = 1000
	defaultQueueBytes    = 8 << 20
)

func (c SourceConfig) withDefaults() SourceConfig {
	if c.QueueMessages == 0 {
		c.QueueMessages = defaultQueueMessages
	}
	if c.QueueBytes == 0 {
		c.QueueBytes = defaultQueueBytes
	}
	return c
}

// Validate reports all problems.
func (c SourceConfig) Validate() error {
	var errs []error
	if c.ID == "" || len(c.ID) > treaty.MaxName {
		errs = append(errs, fmt.Errorf("source %q: its id must have 1 to %d bytes", c.ID, treaty.MaxName))
	}
	if c.Decoder == nil {
		errs = append(errs, fmt.Errorf("source %q: no decoder", c.ID))
	}
	if c.QueueMessages < 0 || c.QueueBytes < 0 {
		errs = append(errs, fmt.Errorf("source %q: QueueMessages and QueueBytes must not be negative", c.ID))
	}
	if c.Trust != 0 && !c.Trust.Valid() {
		errs = append(errs, fmt.Errorf("source %q: unknown trust %d", c.ID, c.Trust))
	}
	if len(c.Stations) > MaxStations {
		errs = append(errs, fmt.Errorf("source %q: %d stations, at most %d: let one stand for a whole net", c.ID,
			len(c.Stations), MaxStations))
	}
	for _, s := range c.Stations {
		if err := s.Validate(); err != nil {
			errs = append(errs, fmt.Errorf("source %q: %w", c.ID, err))
		}
	}
	for _, m := range c.claims() {
		if m.sensor == "" || len(m.sensor) > treaty.MaxName {
			errs = append(errs, fmt.Errorf("%s: a sensor's name has 1 to %d bytes: correct %q", m.claimant(),
				treaty.MaxName, m.sensor))
		}
	}
	for _, b := range c.Bindings {
		if len(b.Sensors) == 0 {
			errs = append(errs, fmt.Errorf("source %q: peer %q has no sensors: list them, or remove it", c.ID, b.Peer))
		}
	}
	return errors.Join(errs...)
}
