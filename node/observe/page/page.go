// Package page builds the pages that people read: the observers' page with its scripts and map, a verdict's dossier,
// and the daily report. It collects their content from the index; package report lays it out.
package page

import (
	"truceline/node/internal/index"
	"truceline/node/observe/report"
	"truceline/node/observe/view"
)

// A Builder builds the pages of one log. It is safe for concurrent use.
type Builder struct {
	views *view.Reader
	index *index.Index

	fronts  index.Cache[*report.Front] // by language
	homes   index.Cache[[]byte]        // by language
	sealers sealerCache
}

// NewBuilder returns a Builder for the log that views reads.
func NewBuilder(views *view.Reader) *Builder { return &Builder{views: views, index: views.Index} }
