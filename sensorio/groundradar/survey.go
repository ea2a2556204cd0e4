package groundradar

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

const (
	// A radar counts a column reliably up to this period and this error.
	slowest, coarsestM = 15 * time.Second, 100
	// tolerance allows for the measurement of the period, and for rounding.
	tolerance = 1.1
	// A radar's error is the median of its latest keptErrors plots, and is unknown before minErrors.
	keptErrors, minErrors = 64, 8
	// maxRadars bounds the radars of a survey. Further ones are ignored.
	maxRadars = 1024
)

// Survey finds the radars that are too slow or too coarse to count a column. The zero value is ready for use.
type Survey struct{ radars map[treaty.SensorID]*radar }

type radar struct {
	Scan
	errorsM []float64
}

// Unfit describes such a radar. Each figure is zero if it is within its limit.
type Unfit struct {
	Sensor treaty.SensorID `json:"sensor"`
	ScanS  int             `json:"scan_s,omitempty"`
	ErrorM int             `json:"error_m,omitempty"`
}

// Add notes a detection, if it is a radar's plot of what may be a vehicle.
func (s *Survey) Add(d *treaty.Detection) {
	drives := d.MotionClass() == treaty.ClassVehicle || d.Class == treaty.ClassTank || Unclassified(d)
	placed := d.Location != nil || d.RangeBearing != nil
	if d.Modality != treaty.ModalityRadar || !drives || !placed || AboveGround(d) > 0 {
		return
	}
	if s.radars == nil {
		s.radars = map[treaty.SensorID]*radar{}
	}
	r := s.radars[d.Sensor]
	if r == nil {
		if len(s.radars) == maxRadars {
			return
		}
		r = new(radar)
		s.radars[d.Sensor] = r
	}
	r.Note(SpotOf(d), d.Time.Value)
	r.errorsM = append(r.errorsM[max(0, len(r.errorsM)+1-keptErrors):], ErrorM(d))
}

// Unfit returns the radars that exceed a limit, by name.
func (s *Survey) Unfit() (all []Unfit) {
	for _, id := range slices.Sorted(maps.Keys(s.radars)) {
		r, u := s.radars[id], Unfit{Sensor: id}
		if r.Period.Seconds() > tolerance*slowest.Seconds() {
			u.ScanS = int(r.Period.Round(time.Second).Seconds())
		}
		errorsM := slices.Sorted(slices.Values(r.errorsM))
		if median := errorsM[len(errorsM)/2]; len(errorsM) >= minErrors && median > tolerance*coarsestM {
			u.ErrorM = int(median)
		}
		if u != (Unfit{Sensor: id}) {
			all = append(all, u)
		}
	}
	return all
}

func (u Unfit) String() string {
	var faults []string
	if u.ScanS > 0 {
		faults = append(faults, fmt.Sprintf("scans every %d s", u.ScanS))
	}
	if u.ErrorM > 0 {
		faults = append(faults, fmt.Sprintf("errs by %d m", u.ErrorM))
	}
	return fmt.Sprintf("radar %s %s, so it may miss a column of vehicles: a count needs a scan every %.0f s "+
		"and an error of at most %d m (docs/integrators/radars.md#ground-radars-and-cameras)",
		u.Sensor, strings.Join(faults, " and "), slowest.Seconds(), coarsestM)
}
