package sapient

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/treaty"
)

// ICD is the version of the SAPIENT standard (the interface control document) that our registration declares.
const ICD = "BSI Flex 335 v2.0"

// writer builds one protobuf message.
type writer []byte

func (w *writer) number(n protowire.Number, v uint64) {
	*w = protowire.AppendVarint(protowire.AppendTag(*w, n, protowire.VarintType), v)
}

func (w *writer) single(n protowire.Number, v float32) {
	*w = protowire.AppendFixed32(protowire.AppendTag(*w, n, protowire.Fixed32Type), math.Float32bits(v))
}

func (w *writer) bytes(n protowire.Number, b []byte) {
	*w = protowire.AppendBytes(protowire.AppendTag(*w, n, protowire.BytesType), b)
}

func (w *writer) text(n protowire.Number, s string) {
	if s != "" {
		w.bytes(n, []byte(s))
	}
}

func (w *writer) texts(n protowire.Number, ss []string) {
	for _, s := range ss {
		w.bytes(n, []byte(s))
	}
}

func (w *writer) message(n protowire.Number, fill func(*writer)) {
	var in writer
	fill(&in)
	w.bytes(n, in)
}

func (w *writer) flag(n protowire.Number, v bool) {
	var bit uint64
	if v {
		bit = 1
	}
	w.number(n, bit)
}

// Append appends the encoding of m to `to`, without a length prefix. It encodes only the fields that Truceline sends as
// a receiver of reports. For detection reports and alerts it copies m.Body unchanged.
func Append(to []byte, m *Message) []byte {
	w := writer(to)
	w.message(1, func(w *writer) {
		at := m.Time.Std()
		w.number(1, uint64(at.Unix()))
		if n := at.Nanosecond(); n > 0 {
			w.number(2, uint64(n))
		}
	})
	w.text(2, m.Node)
	w.text(3, m.Destination)
	w.message(protowire.Number(m.Kind), m.fill)
	w.text(13, m.Info)
	return w
}

func (m *Message) fill(w *writer) {
	switch m.Kind {
	case KindRegistration:
		m.Registration.fill(w)
	case KindRegistrationAck:
		w.flag(1, m.RegistrationAck.Accepted)
		w.texts(3, m.RegistrationAck.Reasons)
	case KindStatusReport:
		w.text(1, m.Status.ReportID)
		w.number(2, uint64(m.Status.System))
		w.number(3, uint64(m.Status.Info))
		w.text(5, m.Status.Mode)
		if m.Status.place != nil {
			w.bytes(7, m.Status.place)
		}
	case KindTask:
		w.text(1, m.Task.ID)
		w.number(6, uint64(m.Task.Control))
		if m.Task.Request != "" {
			w.message(8, func(w *writer) { w.text(1, m.Task.Request) })
		}
	case KindTaskAck:
		w.text(1, m.TaskAck.ID)
		w.number(2, uint64(m.TaskAck.Status))
		w.texts(5, m.TaskAck.Reasons)
	case KindAlertAck:
		w.text(1, m.AlertAck.ID)
		w.texts(4, m.AlertAck.Reasons)
		w.number(5, uint64(m.AlertAck.Status))
	case KindError:
		w.bytes(1, m.Error.Packet)
		w.text(2, m.Error.Text)
		w.texts(3, m.Error.Messages)
	default:
		*w = append(*w, m.Body...) // forward a sensor's content unchanged
	}
}

// fill encodes Truceline's own registration as a fusion node (a receiver of reports) that reports no detections and
// accepts no tasks. It writes the fields that the standard, BSI Flex 335 v2, makes mandatory, with minimal content.
func (p *Registration) fill(w *writer) {
	const (
		seconds, permanent, area = 4, 1, 1
		latLonDegrees, ellipsoid = 1, 1
	)
	for _, t := range p.Types {
		w.message(1, func(w *writer) { w.number(1, uint64(t)) })
	}
	w.text(2, p.ICD)
	w.text(3, p.Name)
	w.message(5, func(w *writer) { w.text(1, "Fusion"); w.text(2, "Verification") })
	w.message(6, func(w *writer) {
		w.message(1, func(w *writer) { w.number(1, seconds); w.single(3, float32(p.Interval.Seconds())) })
	})
	w.message(7, func(w *writer) {
		w.text(1, DefaultMode)
		w.number(2, permanent)
		w.message(4, func(w *writer) { w.number(1, seconds); w.single(3, 0) })
		w.message(11, func(w *writer) {
			w.message(2, func(w *writer) {
				w.bytes(1, []byte{area}) // a packed repeated field
				w.message(3, func(w *writer) { w.number(1, latLonDegrees); w.number(3, ellipsoid) })
			})
		})
	})
	w.message(10, func(w *writer) {
		for i, t := range p.Config[:min(len(p.Config), 5)] {
			w.text(protowire.Number(i+1), t)
		}
	})
}

// DefaultMode is the only operating mode that Truceline declares in its own SAPIENT registration.
const DefaultMode = "Default"

// crockford is Crockford's base-32 alphabet, in which [ULID] writes identifiers.
const crockford = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"

// ULID returns a unique identifier that sorts by time, in the ULID format that SAPIENT requires. The identifier
// consists of the given time and a hash. The hash covers a counter and the name `of`, such as our node_id. No random
// bits are used, so that a session's outputs are deterministic.
func ULID(at treaty.Time, of string, count uint64) string {
	sum := sha256.Sum256(binary.BigEndian.AppendUint64([]byte(of), count))
	var b [16]byte
	binary.BigEndian.PutUint64(b[:], uint64(at.Std().UnixMilli())<<16)
	copy(b[6:], sum[:10])
	high, low := binary.BigEndian.Uint64(b[:]), binary.BigEndian.Uint64(b[8:])
	var out [26]byte
	for i := 25; i >= 0; i-- {
		out[i] = crockford[low&31]
		low, high = low>>5|high<<59, high>>5
	}
	return string(out[:])
}

// OwnRegistration returns the registration that Truceline sends to a middleware (a SAPIENT message broker). It declares
// Truceline a fusion node: a receiver of sensors' reports.
func OwnRegistration(name string, interval time.Duration) *Registration {
	const fusionNode = 20
	return &Registration{
		Types: []int{fusionNode}, ICD: ICD, Name: name, Interval: interval,
		Config: []string{"Truceline", "node"},
	}
}
