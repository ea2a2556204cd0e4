package observe

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/treaty"
)

// Filter chooses verdicts. A zero field leaves the choice open, and the zero Filter takes all.
type Filter struct {
	Party   treaty.Party
	Clause  treaty.ClauseID // and what refines it
	Outcome treaty.Finding
	// Withdrawn chooses withdrawals. Their outcome is INCONCLUSIVE in the ledger, but that Outcome leaves them out.
	Withdrawn bool
	// From and Until bound the time of the act: From is the first moment, Until the first after.
	From, Until treaty.Time
	Box         *Box
	Near        *Near
}

// Box is from south to north and from west to east. One whose west is greater than its east goes over 180 degrees.
type Box struct{ West, South, East, North float64 }

// Near is all within so many kilometres of a point.
type Near struct{ Lat, Lon, Km float64 }

// FilterNames are the parameters that ParseFilter reads.
var FilterNames = []string{"party", "clause", "outcome", "from", "until", "bbox", "near"}

// ParseFilter reads a filter from a query, and passes over parameters that are not of it.
func ParseFilter(q url.Values) (f Filter, err error) {
	var errs []error
	read := func(name string, into func(string) error) {
		switch v := q[name]; {
		case len(v) > 1:
			errs = append(errs, fmt.Errorf("%s is given %d times, once is enough", name, len(v)))
		case len(v) == 1:
			if err := into(v[0]); err != nil {
				errs = append(errs, fmt.Errorf("%s is %q: %w", name, v[0], err))
			}
		}
	}
	read("party", func(s string) error { f.Party = treaty.Party(s); return some(s, "a party's code, such as A") })
	read("clause", func(s string) error {
		f.Clause = treaty.ClauseID(s)
		return some(s, "a clause's number, such as 1.2")
	})
	read("outcome", func(s string) error {
		f.Withdrawn = s == "WITHDRAWN"
		if !f.Withdrawn && f.Outcome.UnmarshalText([]byte(s)) != nil {
			return fmt.Errorf("use %s, %s, %s or WITHDRAWN", treaty.Breach, treaty.NoBreach, treaty.Inconclusive)
		}
		return nil
	})
	read("from", func(s string) (err error) { f.From, _, err = parseMoment(s); return err })
	read("until", func(s string) (err error) { _, f.Until, err = parseMoment(s); return err })
	read("bbox", func(s string) error {
		n, err := parsePlaces(s, "WEST,SOUTH,EAST,NORTH in degrees", 180, 90, 180, 90)
		if err == nil {
			if f.Box = (&Box{n[0], n[1], n[2], n[3]}); f.Box.South > f.Box.North {
				return errors.New("the south must not be above the north: write WEST,SOUTH,EAST,NORTH")
			}
		}
		return err
	})
	read("near", func(s string) error {
		n, err := parsePlaces(s, "LATITUDE,LONGITUDE,KILOMETRES", 90, 180, 20_100)
		if err == nil {
			if f.Near = (&Near{n[0], n[1], n[2]}); f.Near.Km <= 0 {
				return errors.New("the distance must be above 0 km")
			}
		}
		return err
	})
	if f.From != 0 && f.Until != 0 && f.Until <= f.From {
		errs = append(errs, fmt.Errorf("until %s is not after from %s", f.Until, f.From))
	}
	return f, errors.Join(errs...)
}

func some(s, want string) error {
	if s == "" {
		return errors.New("give " + want + ", or leave it out")
	}
	return nil
}

// parseMoment reads a day or a moment. A day is all of it: it begins at the first time given back and is over at the
// second.
func parseMoment(s string) (begins, over treaty.Time, err error) {
	if day, err := time.Parse(time.DateOnly, s); err == nil {
		begins, over = treaty.TimeOf(day), treaty.TimeOf(day.AddDate(0, 0, 1))
		return begins, over, inYears(day)
	}
	for _, layout := range []string{time.RFC3339Nano, "2006-01-02T15:04Z07:00"} {
		if at, err := time.Parse(layout, s); err == nil {
			return treaty.TimeOf(at), treaty.TimeOf(at), inYears(at)
		}
	}
	if strings.Contains(s, " ") {
		return 0, 0, errors.New("there is a space in it: in an address, write a + as %2B")
	}
	return 0, 0, errors.New("write a day as 2026-12-20, or a moment as 2026-12-20T03:00:00Z (UTC)")
}

// inYears keeps a time within what an integer of nanoseconds holds.
func inYears(t time.Time) error {
	if y := t.Year(); y < 1971 || y > 2200 {
		return errors.New("the year must be 1971 to 2200")
	}
	return nil
}

// parsePlaces reads decimal numbers between commas, each within a bound.
func parsePlaces(s, want string, bounds ...float64) (out []float64, err error) {
	parts := strings.Split(s, ",")
	if len(parts) != len(bounds) {
		return nil, fmt.Errorf("%d numbers, not %d: write %s, each with a decimal point", len(parts), len(bounds), want)
	}
	for i, p := range parts {
		n, err := strconv.ParseFloat(strings.TrimSpace(p), 64)
		if err != nil || !(math.Abs(n) <= bounds[i]) {
			return nil, fmt.Errorf("%q is not a number from %g to %g: write %s", p, -bounds[i], bounds[i], want)
		}
		out = append(out, n)
	}
	return out, nil
}

// Takes reports whether a verdict is among those chosen.
func (f *Filter) Takes(v *treaty.Verdict) bool { r := rowOf(0, v, 0); return f.takes(&r) }

func (f *Filter) takes(r *verdictRow) bool {
	switch {
	case f.Outcome != 0 && (r.outcome != f.Outcome || r.withdrawal),
		f.Withdrawn && !r.withdrawal,
		f.Party != "" && r.party != f.Party,
		f.From != 0 && r.time < f.From,
		f.Until != 0 && r.time >= f.Until,
		f.Clause != "" && !covers(f.Clause, r.clause):
		return false
	}
	lat, lon := float64(r.latE7)/1e7, float64(r.lonE7)/1e7
	return (f.Box == nil || f.Box.holds(lat, lon)) && (f.Near == nil || f.Near.holds(lat, lon))
}

// covers reports whether a clause is another or one that refines it, as 1.2 refines 1.
func covers(clause, other treaty.ClauseID) bool {
	rest, ok := strings.CutPrefix(string(other), string(clause))
	return ok && (rest == "" || rest[0] == '.')
}

func (b *Box) holds(lat, lon float64) bool {
	if lat < b.South || lat > b.North {
		return false
	}
	if b.West <= b.East {
		return lon >= b.West && lon <= b.East
	}
	return lon >= b.West || lon <= b.East
}

// holds measures along the great circle on a sphere: at most 0.6 % off.
func (n *Near) holds(lat, lon float64) bool {
	const radiusKm, radian = 6371.009, math.Pi / 180
	if math.Abs(lat-n.Lat)*radian*radiusKm > n.Km {
		return false
	}
	up, across := math.Sin((lat-n.Lat)*radian/2), math.Sin((lon-n.Lon)*radian/2)
	h := up*up + math.Cos(lat*radian)*math.Cos(n.Lat*radian)*across*across
	return 2*radiusKm*math.Asin(math.Sqrt(min(1, h))) <= n.Km
}

// filterOf reads the filter of a request and holds it to the accord: a party that is none would find nothing and seem
// innocent.
func (s *Server) filterOf(q url.Values) (Filter, error) {
	f, err := ParseFilter(q)
	a := s.cfg.Net.Accord
	if f.Party != "" && a.Party(f.Party) < 0 {
		err = errors.Join(err, fmt.Errorf("the accord has no party %q; /v1/network lists them", f.Party))
	}
	if f.Clause != "" && !slices.ContainsFunc(a.Clauses, func(c treaty.Clause) bool { return c.ID == f.Clause }) {
		err = errors.Join(err, fmt.Errorf("the accord has no clause %q; /v1/network lists them", f.Clause))
	}
	return f, err
}

// matching returns the ledger indexes of up to limit verdicts below at that pass a filter, newest first. It scans the
// index on disk, so memory does not grow with the number of verdicts, and one order serves all filters.
func (s *Server) matching(f *Filter, at uint64, limit int) (out []uint64, err error) {
	rows := s.key(kindVerdict)
	it, err := s.cfg.DB.NewIter(&pebble.IterOptions{
		LowerBound: rows, UpperBound: s.key(kindVerdict, be64(min(at, s.indexed.Load()))),
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.Last(); ok && len(out) < limit; ok = it.Prev() {
		row, err := decodeVerdictRow(binary.BigEndian.Uint64(it.Key()[len(rows):]), it.Value())
		if err != nil {
			return nil, err
		}
		if f.takes(&row) {
			out = append(out, row.index)
		}
	}
	return out, it.Error()
}
