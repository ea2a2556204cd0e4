package search

import (
	"truceline/attribution"
	"truceline/internal/memo"
	"truceline/treaty"
)

// Analysis is a judge's view of one list of evidence. In a real node it is an *attribution.Prepared.
type Analysis interface {
	Search(last []attribution.Event, since treaty.Time) ([]attribution.Event, attribution.Unjudged)
	Examine(attribution.Event, *treaty.LedgerFacts, attribution.Context) (a treaty.Assessment, awaitsLanding bool)
}

// Model replaces Judge.Prepare in a simulation that knows the source of each detection. The judge supplies the accord.
type Model func(*attribution.Judge, []attribution.Evidence) Analysis

// prepared holds what the search and the assessments of one snapshot share.
type prepared struct {
	Analysis
	memo attribution.Memo
}

// prepare returns the prepared evidence of a snapshot.
func (s *Searcher) prepare(in *Snapshot) *prepared {
	return s.prepared.Get(memo.IDOf(in.Evidence), func(latest *prepared) *prepared {
		var similar Analysis
		if latest != nil {
			similar = latest.Analysis
		}
		return &prepared{Analysis: s.analyse(s.Judge, in.Evidence, similar)}
	})
}

// analyse returns the analysis of ev under a judge. `similar`, unless nil, is that judge's analysis of overlapping
// evidence, whose work is reused.
func (s *Searcher) analyse(j *attribution.Judge, ev []attribution.Evidence, similar Analysis) Analysis {
	if s.Model != nil {
		return s.Model(j, ev)
	}
	if last, ok := similar.(*attribution.Prepared); ok {
		return last.Next(ev)
	}
	return j.Prepare(ev)
}
