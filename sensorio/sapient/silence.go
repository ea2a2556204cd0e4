package sapient

import (
	"fmt"
	"time"

	"truceline/treaty"
)

// A Silence is a message stating that a SAPIENT sensor has timed out. Package session creates it. It is stored in the
// raw log like a sensor's message, and decodes to a status that the sensor is down. No SAPIENT message has this form.
type Silence struct {
	Node string
	// Last is when the sensor's last message arrived or, if none has, when the session began to wait for one. At is
	// when the sensor timed out.
	Last, At treaty.Time
	// Interval is the node's declared time between status reports.
	Interval time.Duration
}

const silenceForm = "node %s last %d at %d interval %d"

// String returns the text that is stored in the raw log, with times in nanoseconds.
func (s Silence) String() string {
	return fmt.Sprintf(silenceForm, s.Node, int64(s.Last), int64(s.At), int64(s.Interval))
}

// ParseSilence parses the output of Silence.String, and rejects any other text.
func ParseSilence(b []byte) (s Silence, err error) {
	const most = 256
	if len(b) > most {
		return s, fmt.Errorf("%w: a record of silence of %d bytes, at most %d", treaty.ErrTooLarge, len(b), most)
	}
	var last, at, interval int64
	_, err = fmt.Sscanf(string(b), silenceForm, &s.Node, &last, &at, &interval)
	s.Last, s.At, s.Interval = treaty.Time(last), treaty.Time(at), time.Duration(interval)
	if err != nil || s.String() != string(b) || !isUUID4(s.Node) || s.At < s.Last {
		return Silence{}, fmt.Errorf("%w: not a record of silence: only a session writes them", treaty.ErrMalformed)
	}
	return s, nil
}
