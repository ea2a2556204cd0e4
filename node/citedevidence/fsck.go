package citedevidence

import (
	"bytes"
	"errors"
	"fmt"

	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/treaty"
)

// StoreName names this package's data in the report of fsck.
const StoreName = "cited evidence"

// keyFormats gives each kind of key its length and its name in the report of fsck.
var keyFormats = map[byte]struct {
	key  int
	name string
}{
	kindState: {2, "state"}, kindBatch: {42, "batch of window"}, kindDetection: {46, "detection of window"},
	kindMessage: {42, "message of window"}, kindCheckpoint: {10, "checkpoint of size"},
	kindLocation: {10, "position in the raw logs of window"},
}

// Sound returns an error if a key or its value is invalid.
func Sound(k, v []byte) error {
	if len(k) < 2 || keyFormats[k[1]].key != len(k) {
		return errors.New("there is no such key")
	}
	wrong := false
	switch k[1] {
	case kindState:
		_, err := decodeState(v)
		return err
	case kindBatch:
		wrong = len(v) > 0 && treaty.HashOf(v) != treaty.Hash(k[10:])
	case kindDetection:
		wrong = len(v) > 0 && len(v) != len(treaty.Hash{})
	case kindMessage:
		_, err := decodeMessage(treaty.Hash(k[10:]), v)
		return err
	case kindCheckpoint:
		wrong = len(v) == 0 || len(v) > treaty.MaxCheckpointNote
	case kindLocation:
		wrong = len(v) != 16 && len(v) != 32
	}
	if wrong {
		return errors.New("its bytes are corrupt")
	}
	return nil
}

// Check validates every key, and adds the damage that it finds to `out`. It writes nothing.
func Check(db kv.DB, out *fsck.Report) error {
	if err := kv.Each(db, []byte{Prefix}, []byte{Prefix + 1}, func(k, v []byte) error {
		if len(k) < 2 || keyFormats[k[1]].key == 0 { // another release's key, which is harmless
			return nil
		}
		switch wrong := Sound(k, v); {
		case errors.Is(wrong, errFormat):
			out.Add(fsck.Finding{Store: StoreName, Key: keyFormats[k[1]].name, Wrong: wrong.Error()})
		case wrong != nil:
			out.Add(fsck.Finding{
				Store: StoreName, Key: fmt.Sprintf("%s %x", keyFormats[k[1]].name, k[2:min(len(k), 16)]),
				Wrong:  wrong.Error(),
				Repair: "remove it: it proves nothing any more", Remove: [][2][]byte{fsck.Key(bytes.Clone(k))},
			})
		}
		return nil
	}); err != nil {
		return fmt.Errorf("check %s: %w", StoreName, err)
	}
	return nil
}
