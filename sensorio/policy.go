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

// The reasons for which policy keeps a detection from the sealer; dead letters begin with them and metrics carry them.
var (
	// ErrIdentity: the sensor is not one of those that may report over this source.
	ErrIdentity = errors.New("identity: the sensor is not in this source's list")
	// ErrClaimed: the sensor is another source's, or another peer's of this source.
	ErrClaimed = errors.New("identity: the sensor is claimed by another")
	// ErrFuture: measured after it came in, by more than clocks may differ.
	ErrFuture = errors.New("future: the detection's time is later than its arrival")
	// ErrReplayReal: a replay transport offered a detection as REAL.
	ErrReplayReal = errors.New("exercise: a replay transport may not deliver REAL detections")
	// ErrSignature: somebody else than the sensor has signed, or what it signed was changed.
	ErrSignature = errors.New("signature: it is not by the sensor's key: check who sends for the sensor, and whether its key was changed")
	// errNoDecoder: the raw log holds a message of a source that is no longer configured.
	errNoDecoder = errors.New("no decoder: no configured source has this id or media type; configure one and redrive")
	// errPanic: a decoder has a bug. The message is in the raw log by then: a node that ended of it would end of it at
	// each start.
	errPanic = errors.New("the decoder crashed on this message: report it, " +
		"and redrive with a version that corrects it")
)

// judge decodes a message and applies every rule that needs no memory. It is a pure function of the message and the
// source's configuration: the handler asks it for its answer, and the consumer gets the same after a crash.
func judge(c *SourceConfig, maxClockError time.Duration, r Raw) (ok []treaty.Detection, err error) {
	decode := func(r Raw) ([]treaty.Detection, error) { return Read(c.Decoder, r) }
	switch r.MediaType {
	case MediaLoss:
		decode = c.gaps
	case MediaUnread:
		decode = unread
	}
	ds, err := tryDecode(decode, r)
	errs := []error{err}
	trust := c.Trust
	if strings.HasSuffix(r.Peer, withoutCredential) { // an address proves little
		trust = max(trust, treaty.TrustNetwork)
	}
	for i := range ds {
		d := &ds[i]
		if trust != 0 && d.Trust < trust { // best first
			d.Trust = trust
		}
		if err := permit(c, maxClockError, &r, d); err != nil {
			errs = append(errs, fmt.Errorf("detection %d of sensor %q: %w", i, d.Sensor, err))
			continue
		}
		ok = append(ok, *d)
	}
	return ok, errors.Join(errs...)
}

func permit(c *SourceConfig, maxClockError time.Duration, r *Raw, d *treaty.Detection) error {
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
	// The position of a loss, and a surveyed one, are the configuration's.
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
	// The comparison is with the arrival here, written down in the raw log, never with a clock: it must come out the
	// same when the message is decoded again.
	if ahead := d.Time.Value.Sub(r.Recv); ahead > maxClockError {
		return fmt.Errorf("%w by %s, at most %s is allowed: set the sensor's clock", ErrFuture, ahead, maxClockError)
	}
	return nil
}

// reasonOf is the metric label of an error: few values, whatever a sensor sends.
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

// isPolicy reports whether an error is a rule's and not a decoder's.
func isPolicy(reason string) bool {
	return slices.Contains([]string{
		"unidentified", "identity", "claimed", "future", "exercise", "signature", "place",
		"far",
	}, reason)
}
