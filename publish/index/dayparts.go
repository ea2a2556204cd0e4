package index

import (
	"bytes"
	"math"

	"github.com/fxamacker/cbor/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// A DayPart names something that readers compute from a day's entries and store in the index. Each is stored with the
// Stamp of all its inputs, and is returned only for that stamp. Nothing is therefore ever invalidated.
type DayPart byte

// The parts of a day.
const (
	DayEvents   DayPart = 'e' // []StoredEvent
	DayPlaces   DayPart = 'p' // Places
	DayKinds    DayPart = 'n' // Kinds
	DaySketches DayPart = 'k' // []Sketch
	DaySummary  DayPart = 's' // what the pages of periods add up
	DayQuarters DayPart = 'q' // what the daily reports add up
)

// StoredEvent is an events.Event that a reader can skip without decoding it.
type StoredEvent struct {
	_     struct{} `cbor:",toarray"`
	Time  treaty.Time
	Event []byte
}

// partMode reads whatever EncodePart wrote. Unlike treaty.DecodeStored it does not check that the encoding is
// canonical, which would double the time.
var partMode, _ = cbor.DecOptions{ // the options are valid
	MaxArrayElements: math.MaxInt32, MaxMapPairs: math.MaxInt32, UTF8: cbor.UTF8DecodeInvalid,
}.DecMode()

// EncodePart encodes a part of a day, or one of its events.
func EncodePart(v any) ([]byte, error) { return cbor.Marshal(v) }

// DecodePart decodes the result of EncodePart.
func DecodePart(b []byte, v any) error { return partMode.Unmarshal(b, v) }

func (x *Index) partKey(day treaty.Time, part DayPart) []byte {
	return x.key(kindDayPart, dayKey(day), []byte{byte(part)})
}

// LoadPart decodes a part of a day into v, and reports whether it is stored with the given stamp.
func (x *Index) LoadPart(day treaty.Time, part DayPart, stamp treaty.Hash, v any) (bool, error) {
	stored, err := kv.Get(x.db, x.partKey(day, part))
	encoded, current := bytes.CutPrefix(stored, stamp[:])
	return current && DecodePart(encoded, v) == nil, err
}

// StorePart replaces a part of a day. It needs no sync, because a lost part is computed again. A partial index stores
// nothing.
func (x *Index) StorePart(day treaty.Time, part DayPart, stamp treaty.Hash, v any) error {
	if x.LacksHistory() {
		return nil
	}
	encoded, err := EncodePart(v)
	if err != nil {
		return err
	}
	return x.db.Set(x.partKey(day, part), append(stamp[:], encoded...), kv.NoSync)
}
