package view

import (
	"slices"

	"truceline/publish/barrage"
	"truceline/publish/events"
	"truceline/publish/standing"
)

// maxGrouped is the number of verdicts that Barrages reads. The command truceline verdict list --barrages reads more.
const maxGrouped = 2000

// BarrageList groups verdicts into barrages, as an aid to reading. The nations have not signed the grouping.
type BarrageList struct {
	Note     string `json:"note"`
	Exercise bool   `json:"exercise"`
	Size     uint64 `json:"size"`
	// Verdicts counts the verdicts that were read, including superseded ones, which belong to no barrage.
	Verdicts int `json:"verdicts"`
	barrage.Reading
	// Corrections sums up the fallen breaches among the verdicts.
	Corrections []events.Correction `json:"corrections,omitempty"`
}

// Barrages groups the newest verdicts.
func (r *Reader) Barrages() (*BarrageList, error) {
	size := r.Index.Indexed()
	verdicts, err := r.Index.Recent(0, size, 0, maxGrouped)
	if err != nil {
		return nil, err
	}
	var judged []barrage.Judged
	var results []standing.Result
	for _, v := range slices.Backward(verdicts) {
		result, err := standing.Of(r.Index, v.Entry())
		if err != nil {
			return nil, err
		}
		results = append(results, result)
		if later, _ := r.Index.LaterSuccessor(v.ID); later.ID.IsZero() {
			judged = append(judged, barrage.Judged{ID: v.ID, Verdict: v.Verdict})
		}
	}
	reading, err := barrage.Read(barrage.Of(judged))
	if err != nil {
		return nil, err
	}
	corrections := events.CorrectionsOf(results...)
	return &BarrageList{barrage.Note, r.Accord().Exercise, size, len(verdicts), *reading, corrections}, nil
}
