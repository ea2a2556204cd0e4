package view

import (
	"context"
	"errors"

	"truceline/consensus/ledger"
	"truceline/internal/messages"
	"truceline/internal/wgs84"
	"truceline/publish/events"
	"truceline/publish/incursiontext"
)

// Prelude returns incursiontext.PreludeOf an event. It reads only that period and area. The result is nil while the
// node lacks a part of the period, since the counts could then favour either party.
func (r *Reader) Prelude(ctx context.Context, lang *messages.Catalogue, e *events.Event) (*incursiontext.Prelude, error) {
	if e.Party == "" {
		return nil, nil
	}
	reachKm := float64(incursiontext.PreludeKm)
	if e.Hit != nil {
		reachKm += wgs84.Apart(e.Position, e.Hit.Position) / 1000
	}
	lat, lon := e.Position.Degrees()
	list, err := r.Events(ctx, &Filter{
		Status: events.Breach, From: e.Time.Add(-incursiontext.PreludePeriod), Until: e.Time,
		Near: &Near{Lat: lat, Lon: lon, Km: 1.01 * reachKm}, // a filter measures on a sphere
	})
	if errors.Is(err, ledger.ErrIncomplete) {
		return nil, nil
	}
	return incursiontext.PreludeOf(lang, r.Accord(), e, list), err
}
