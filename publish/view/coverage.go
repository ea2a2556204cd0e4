package view

import (
	"truceline/attribution/cover"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/treaty"
)

// Coverage states where fire would have been detected on a day, according to a quorum of nations. It gives only the
// number of covered hours. Gaps recur every night, so naming the hours would give a timetable for shooting unheard.
type Coverage struct {
	Day      string `json:"day"`
	Exercise bool   `json:"exercise"`
	PieceM   int64  `json:"piece_m"` // the length of each piece of the line
	// FoundPercent is a lower bound on the share of simulated shots from covered places that got the right verdict.
	// FoundDespiteLiars is the same with as many liars nearby as a finding must tolerate.
	FoundPercent      int            `json:"found_percent"`
	FoundDespiteLiars int            `json:"found_percent_despite_liars"`
	Classes           []CoveredClass `json:"classes"`
	// Rows combines Classes with the day's verdicts, as the daily report does.
	Rows  []report.CoveredPieces `json:"rows"`
	Links CoverageLinks          `json:"links"`
}

// CoveredClass is a day's coverage of one class of fire.
type CoveredClass struct {
	Class treaty.EventClass `json:"class"`
	// FromM and ToM are the distances from the line that bound the covered strip on each side.
	FromM int64 `json:"from_m"`
	ToM   int64 `json:"to_m"`
	// Hours is the number of covered hours for each 10 km piece of the line. Zero means only that the nations claim no
	// coverage.
	Hours []int `json:"hours"`
	// DenseHours is the number of hours, for each 10 km piece of the line, in which fire of any class was too dense to
	// judge.
	DenseHours []int `json:"too_dense_hours,omitempty"`
	// Nations counts the nations that reported.
	Nations int `json:"nations"`
}

// CoverageLinks has the path of the records that prove a Coverage.
type CoverageLinks struct {
	Records string `json:"records"`
}

func checkCoverageDue(x *index.Index, day treaty.Time) error {
	if due := (&treaty.Coverage{Day: day}).Due(); x.Log().FinalLedgerTime() < due {
		return notFound("the nations report a day's coverage one day after it ends: ask again after %s", due)
	}
	return nil
}

// Coverage returns a day's coverage, once the nations' reports are due.
func (r *Reader) Coverage(day treaty.Time) (Coverage, error) {
	if err := checkCoverageDue(r.Index, day); err != nil {
		return Coverage{}, err
	}
	size := r.Index.Indexed()
	classes, err := r.CoveredClasses(day, size)
	if err != nil {
		return Coverage{}, err
	}
	judged, err := r.Judged(day, day.Add(treaty.CoverageDay), size)
	return Coverage{
		Day: day.Date(), Exercise: r.Accord().Exercise, PieceM: treaty.CoveragePieceMm / 1000,
		FoundPercent: cover.FoundHonest, FoundDespiteLiars: cover.FoundLiars, Classes: classes,
		Rows:  report.Covered(r.Accord(), day, ReportClasses(classes), judged),
		Links: CoverageLinks{Records: "/v1/coverage/" + day.Date() + "/records"},
	}, err
}

// CoveredClasses counts the coverage reports for a day among the first `size` entries.
func (r *Reader) CoveredClasses(day treaty.Time, size uint64) (classes []CoveredClass, err error) {
	indexes, err := r.Index.Coverage(day, size)
	if err != nil {
		return nil, err
	}
	reports := map[treaty.EventClass][]*treaty.Record{}
	for _, i := range indexes {
		record, err := r.Index.Record(i)
		if err != nil {
			return nil, err
		}
		if c, ok := treaty.ReadCoverage(record.Record); ok {
			reports[c.Class] = append(reports[c.Class], record.Record)
		}
	}
	net := r.Index.Net()
	dense := net.CountTooDense(day, reports[0]) // reports of dense fire have no class
	for _, k := range cover.Kinds {
		c := CoveredClass{
			Class: k.Class, FromM: k.FromMm / 1000, ToM: k.ToMm / 1000, Nations: len(reports[k.Class]),
			Hours: []int{}, DenseHours: dense,
		}
		for _, hours := range net.CountCoverage(day, k.Class, reports[k.Class]) {
			c.Hours = append(c.Hours, int(hours))
		}
		classes = append(classes, c)
	}
	return classes, nil
}

// ReportClasses converts coverage to the input of package report.
func ReportClasses(classes []CoveredClass) (out []report.CoveredClass) {
	for _, c := range classes {
		out = append(out, report.CoveredClass{Class: c.Class, Hours: c.Hours, DenseHours: c.DenseHours})
	}
	return out
}
