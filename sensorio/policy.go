package sensorio

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// The errors with which the intake's checks reject a detection. The first word of each error's text, such as
// "identity", appears in the reason that the dead letter records.
var (
	// ErrIdentity means that the sensor is not listed for this source.
	ErrIdentity = errors.New("identity: the sensor is not in this source's list")
	// ErrClaimed means that the sensor belongs to another source, or to another sender of this source.
	ErrClaimed = errors.New("identity: the sensor is claimed by another")
	// ErrFuture means that the detection's time is later than its arrival by more than the allowed clock error.
	ErrFuture = errors.New("future: the detection's time is later than its arrival")
	// ErrReplayReal means that a source that replays recordings delivered a detection marked as REAL.
	ErrReplayReal = errors.New("exercise: a replay transport may not deliver REAL detections")
	// ErrSignature means that the message was not signed with the sensor's key, or was changed after signing.
	ErrSignature = errors.New("signature: it is not by the sensor's key: check who sends for the sensor, and whether its key was changed")
	// errNoDecoder means that the raw log holds a message of a source that is no longer configured.
	errNoDecoder = errors.New("no decoder: no configured source has this id or media type; configure one and redrive")
	// errPanic means that a decoder panicked. The panic must be recovered: the message is already in the raw log, and
	// would otherwise crash the node at every start.
	errPanic = errors.New("the decoder crashed on this message: report it, " +
		"and redrive with a version that corrects it")
)

// decodeAndCheck decodes a message and applies all checks that do not depend on earlier messages. It is a pure function
// of the message and the source's configuration. A posted message is decoded twice, first for the HTTP response and
// later from the raw log, and so gives the same result both times, even across a crash.
func decodeAndCheck(c *SourceConfig, maxClockError time.Duration, r Raw) (ok []treaty.Detection, err error) {
	decode := func(r Raw) ([]treaty.Detection, error) { return Read(c.Decoder, r) }
	switch r.MediaType {
	case MediaLoss:
		decode = c.gaps
	case MediaUnread:
		decode = decodeUnread
	}
	ds, err := tryDecode(decode, r)
	errs := []error{err}
	trust := c.Trust
	if strings.HasSuffix(r.Peer, withoutCredential) { // an IP address is weak proof of identity
		trust = max(trust, treaty.TrustNetwork)
	}
	for i := range ds {
		d := &ds[i]
		if trust != 0 && d.Trust < trust { // a lower value means higher trust
			d.Trust = trust
		}
		if err := checkPolicy(c, maxClockError, &r, d); err != nil {
			errs = append(errs, fmt.Errorf("detection %d of sensor %q: %w", i, d.Sensor, err))
			continue
		}
		ok = append(ok, *d)
	}
	return ok, errors.Join(errs...)
}

func checkPolicy(c *SourceConfig, maxClockError time.Duration, r *Raw, d *treaty.Detection) error {
	if err := d.Check(); err != nil {
		return err
	}
	peer := r.Peer
	if r.MediaType == MediaLoss {
		peer = c.peerFor(d.Sensor)
	}
	if err := c.speaksFor(peer, d.Sensor); err != nil {
		return err
	}
	// Check a position against the inventory only if the sensor reported that position itself. The position in a report
	// of lost messages comes from the node's configuration, and so does a position in c.Surveyed.
	if r.MediaType != MediaLoss && d.Pose != c.Surveyed[d.Sensor] {
		if err := c.Inventory.Check(d.Sensor, d.Time.Value, d.Pose); err != nil {
			return placeError{d.Sensor, err}
		}
	}
	if err := c.checkPlace(r, d); err != nil {
		return err
	}
	if c.Replay && d.Mode == treaty.ModeReal {
		return ErrReplayReal
	}
	// Compare with the arrival time in the raw log, not with the current time, so that decoding the message again gives
	// the same result.
	if ahead := d.Time.Value.Sub(r.Recv); ahead > maxClockError {
		return fmt.Errorf("%w by %s, at most %s is allowed: set the sensor's clock, or the node's",
			ErrFuture, ahead, maxClockError)
	}
	return nil
}

// reasonOf returns the metric label for err. The set of labels is fixed, so that senders cannot create an unbounded
// number of metrics.
func reasonOf(err error) string {
	for _, r := range []struct {
		err  error
		word string
	}{
		{ErrUnidentified, "unidentified"},
		{ErrIdentity, "identity"},
		{ErrClaimed, "claimed"},
		{ErrFuture, "future"},
		{ErrReplayReal, "exercise"},
		{ErrSignature, "signature"},
		{inventory.ErrPlace, "place"},
		{ErrNowhere, "place"},
		{errJump, "place"},
		{ErrFar, "far"},
		{errNoDecoder, "no_decoder"},
		{errNoStation, "no_station"},
		{errUnread, "unread"},
		{errPanic, "panic"},
		{treaty.ErrTooLarge, "too_large"},
	} {
		if errors.Is(err, r.err) {
			return r.word
		}
	}
	return "malformed"
}

// isPolicy reports whether a label from reasonOf means that a detection was decoded but failed one of the intake's
// checks, rather than that decoding failed.
func isPolicy(reason string) bool {
	return slices.Contains([]string{
		"unidentified", "identity", "claimed", "future", "exercise", "signature", "place",
		"far",
	}, reason)
}
