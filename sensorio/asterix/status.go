package asterix

import (
	"errors"

	"truceline/treaty"
)

// The words of treaty.SensorStatus.
const (
	statusOK      = "OK"
	statusWarning = "WARNING"
	statusError   = "ERROR"
	statusGoodbye = "GOODBYE"
)

func (p *report) status(system string) error {
	p.d.Class, p.d.Confidence, p.d.Status = treaty.ClassOther, treaty.Certain,
		&treaty.SensorStatus{System: system, Clock: p.clock(), RangeM: int64(p.s.ReachM)}
	return p.add(nil)
}

// clock is what the time source validity says, which I034/050 and I065/040 have.
func (p *report) clock() string {
	switch {
	case p.Record == nil: // a silence
	case p.flag("050/COM/TSV", "040/TSV"):
		return "UNLOCKED"
	case p.Has("050/COM"), p.Has("040"):
		return "LOCKED"
	}
	return ""
}

// radarStatus reads category 034. It gives a status once a turn, and with each report or end of a fault. Only item 050
// can show that a radar is healthy.
func (p *report) radarStatus() error {
	typ, ok := p.Get("000")
	if !ok {
		return errors.New("/000 is missing: it says what kind of message this is")
	}
	before := p.faults[p.s.Source]
	reported, revoked := p.statedFaults()
	now := before&^revoked | reported
	p.faults[p.s.Source] = now

	sector, _ := p.Get("020")
	newTurn := typ == northMarker || typ == sectorCrossing && sector == 0
	switch {
	case now == 0 && !p.Has("050/COM"):
		return p.pass("it does not give the radar's status")
	case !newTurn && reported == 0 && now == before:
		return p.pass("it is the radar's routine status of each turn")
	case now == 0:
		return p.status(statusOK)
	}
	p.d.AddOriginal(treaty.Original{Field: "status.system", Value: now.String()})
	if now&(inhibited|primaryOff) != 0 {
		return p.status(statusError)
	}
	return p.status(statusWarning)
}

// services are what I065/050 says of a service, by its number.
var services = [...]string{
	1: statusWarning, 2: statusOK, 3: statusError, 4: statusError, 5: statusError, 6: statusWarning, 7: statusGoodbye,
	8: statusError,
	9: statusOK, 10: statusOK, 11: statusWarning, 12: statusError, 13: statusOK, 14: statusWarning, 15: statusOK,
	16: statusError,
}

// centreStatus reads category 065.
func (p *report) centreStatus() error {
	const system, batch, service = 1, 2, 3
	typ, _ := p.Get("000")
	nogo, said := p.Get("040/NOGO")
	report, told := p.Get("050")
	switch {
	case typ == batch:
		return p.pass("it is the end of a batch")
	case typ == system && said:
		word := [...]string{statusOK, statusWarning, statusError, statusWarning}[nogo]
		if word == statusOK && p.flag("040/OVL", "040/TSV") {
			word = statusWarning
		}
		return p.status(word)
	case typ == service && told && report > 0 && int(report) < len(services):
		return p.status(services[report])
	}
	return errors.New("/000: neither the status of a system with its item 040, the end of a batch, nor a service report with its item 050")
}
