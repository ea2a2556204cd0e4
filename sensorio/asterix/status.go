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

// radarStatus reads category 034. A radar says how it is in item 050, which not every message has: those without say
// nothing here, for alive is not yet well. One status a turn is enough while all is well: that of north.
func (p *report) radarStatus() error {
	const north, crossing = 1, 2
	typ, ok := p.Get("000")
	if !ok {
		return errors.New("/000 is missing: it says what kind of message this is")
	}
	if typ != north && typ != crossing || !p.Has("050/COM") {
		return p.pass("it does not give the radar's status")
	}
	switch {
	case p.flag("050/COM/NOGO"):
		return p.status(statusError)
	case p.flag("050/COM/OVLRDP", "050/COM/OVLXMT", "050/COM/TSV", "050/PSR/OVL", "050/SSR/OVL", "050/MDS/OVLSUR"):
		return p.status(statusWarning)
	}
	if sector, _ := p.Get("020"); typ == crossing && sector != 0 {
		return p.pass("it is the radar's routine status of each turn")
	}
	return p.status(statusOK)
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
