package asterix

import (
	"errors"

	"truceline/treaty"
)

// The values of treaty.SensorStatus.System.
const (
	statusOK      = "OK"
	statusWarning = "WARNING"
	statusError   = "ERROR"
	statusGoodbye = "GOODBYE"
)

func (p *report) status(system string) error {
	p.d.Class, p.d.Confidence, p.d.Status = treaty.ClassOther, treaty.Certain,
		&treaty.SensorStatus{System: system, Clock: p.clock(), RangeM: int64(p.sensor.ReachM)}
	return p.add(nil)
}

// clock returns the state of the sensor's clock from the record's flag for an invalid time source (TSV). It returns ""
// if the record lacks the flag, which is in item 050 of category 034 and in item 040 of category 065.
func (p *report) clock() string {
	switch {
	case p.Record == nil: // the status comes from a timeout, so there is no ASTERIX record
	case p.anySet("050/COM/TSV", "040/TSV"):
		return "UNLOCKED"
	case p.Has("050/COM"), p.Has("040"):
		return "LOCKED"
	}
	return ""
}

// radarStatus interprets a radar's service message (category 034). It yields a status once per antenna turn, and
// whenever a fault is reported or ends. The status is OK only if the message includes the radar's system status (item
// 050).
func (p *report) radarStatus() error {
	typ, ok := p.Get("000")
	if !ok {
		return errors.New("/000 is missing: the message type is unknown")
	}
	before := p.faults[p.sensor.Source]
	reported, revoked := p.statedFaults()
	now := before&^revoked | reported
	p.faults[p.sensor.Source] = now

	sector, _ := p.Get("020")
	newTurn := typ == northMarker || typ == sectorCrossing && sector == 0
	switch {
	case now == 0 && !p.Has("050/COM"):
		return p.skip("it does not give the radar's status")
	case !newTurn && reported == 0 && now == before:
		return p.skip("it is the radar's routine status of each turn")
	case now == 0:
		return p.status(statusOK)
	}
	p.d.AddOriginal(treaty.Original{Field: "status.system", Value: now.String()})
	if now&(inhibited|primaryOff) != 0 {
		return p.status(statusError)
	}
	return p.status(statusWarning)
}

// serviceStatuses maps each code in a tracking system's service status report (item 050 of category 065) to a sensor
// status.
var serviceStatuses = [...]string{
	1: statusWarning, 2: statusOK, 3: statusError, 4: statusError, 5: statusError, 6: statusWarning, 7: statusGoodbye,
	8: statusError,
	9: statusOK, 10: statusOK, 11: statusWarning, 12: statusError, 13: statusOK, 14: statusWarning, 15: statusOK,
	16: statusError,
}

// sdpsStatus interprets a record of category 065, the status of a surveillance data processing system.
func (p *report) sdpsStatus() error {
	const system, batch, service = 1, 2, 3
	typ, _ := p.Get("000")
	nogo, hasNOGO := p.Get("040/NOGO")
	report, hasReport := p.Get("050")
	switch {
	case typ == batch:
		return p.skip("it is the end of a batch")
	case typ == system && hasNOGO:
		word := [...]string{statusOK, statusWarning, statusError, statusWarning}[nogo]
		if word == statusOK && p.anySet("040/OVL", "040/TSV") {
			word = statusWarning
		}
		return p.status(word)
	case typ == service && hasReport && report > 0 && int(report) < len(serviceStatuses):
		return p.status(serviceStatuses[report])
	}
	return errors.New("/000: neither the status of a system with its item 040, the end of a batch, nor a service report with its item 050")
}
