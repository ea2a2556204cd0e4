package sensorio

import (
	"encoding/json"
	"fmt"
	"log/slog"

	"truceline/treaty"
)

// A PositionStore keeps the positions of fixed sensors across restarts. Its methods are never called concurrently.
type PositionStore interface {
	// Load returns the bytes that were last saved, or nil if there are none.
	Load() ([]byte, error)
	// Save stores b, and returns once it is durable.
	Save(b []byte) error
}

// loadAnchors reads the sensors' reference positions that earlier runs saved.
func (in *Intake) loadAnchors() error {
	in.anchors.byName, in.anchors.refused = map[string]anchor{}, map[treaty.SensorID]treaty.Time{}
	if in.cfg.Positions == nil {
		return nil
	}
	b, err := in.cfg.Positions.Load()
	if err != nil || b == nil {
		return err
	}
	if json.Unmarshal(b, &in.anchors.byName) != nil || in.anchors.byName == nil {
		return fmt.Errorf("%w: the saved positions of sensors are corrupt: restore data/sources/positions.json from a "+
			"backup, or remove it and the node learns them again", treaty.ErrMalformed)
	}
	return nil
}

// saveAnchors saves the sensors' reference positions if they have changed. It only logs a failure, because a full disk
// must not stop the intake. The next call then tries again.
func (in *Intake) saveAnchors() {
	a := &in.anchors
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.unsaved || in.cfg.Positions == nil {
		return
	}
	b, err := json.Marshal(a.byName)
	if err == nil {
		err = in.cfg.Positions.Save(b)
	}
	if err != nil {
		in.cfg.Log.Warn("the sensors' positions are not saved; trying again", slog.Any("error", err))
	}
	a.unsaved = err != nil
}
