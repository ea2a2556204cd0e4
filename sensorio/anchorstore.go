package sensorio

import (
	"encoding/json"
	"fmt"
	"log/slog"

	"truceline/treaty"
)

// PositionStore keeps the positions of fixed sensors across restarts. Its methods are not called at once.
type PositionStore interface {
	// Load returns what was saved last, or nil.
	Load() ([]byte, error)
	// Save returns when b survives a power cut.
	Save(b []byte) error
}

// loadAnchors reads the anchors of earlier runs.
func (in *Intake) loadAnchors() error {
	in.anchors.of, in.anchors.refused = map[string]anchor{}, map[treaty.SensorID]treaty.Time{}
	if in.cfg.Positions == nil {
		return nil
	}
	b, err := in.cfg.Positions.Load()
	if err != nil || b == nil {
		return err
	}
	if json.Unmarshal(b, &in.anchors.of) != nil || in.anchors.of == nil {
		return fmt.Errorf("%w: the saved positions of sensors are corrupt: restore data/sources/positions.json from a "+
			"backup, or remove it and the node learns them again", treaty.ErrMalformed)
	}
	return nil
}

// saveAnchors syncs the anchors if they have changed. A full disk must not stop the intake: they stay unsaved, and the
// next batch tries again.
func (in *Intake) saveAnchors() {
	a := &in.anchors
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.unsaved || in.cfg.Positions == nil {
		return
	}
	b, err := json.Marshal(a.of)
	if err == nil {
		err = in.cfg.Positions.Save(b)
	}
	if err != nil {
		in.cfg.Log.Warn("the sensors' positions are not saved; trying again", slog.Any("error", err))
	}
	a.unsaved = err != nil
}
