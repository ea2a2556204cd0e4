package treaty

import "strings"

// ExhibitNote is a nation's retraction of one of its exhibits, or the exhibit's chain of custody. It is filed as a
// Remark (a free-text record), so that it is valid under every version of the rules that has inquiries.
type ExhibitNote struct {
	Exhibit Hash `json:"exhibit"`
	// Retracts is true if the nation retracts the exhibit, and Text is then the reason. Otherwise Text lists the
	// earlier holders of the object, one on each line.
	Retracts bool   `json:"retracts,omitempty"`
	Text     string `json:"text"`
}

// These prefixes begin the text of an ExhibitNote's remark. They must not change, because they appear in signed
// records, and under rules 4 the tally parses retractions.
const (
	custodyPrefix    = "EXHIBIT HELD BY "
	retractionPrefix = "EXHIBIT RETRACTED "
)

// Remark returns the note as the body of a record.
func (n *ExhibitNote) Remark() *Remark {
	if n.Retracts {
		return &Remark{About: n.Exhibit, Text: retractionPrefix + n.Text}
	}
	return &Remark{About: n.Exhibit, Text: custodyPrefix + n.Text}
}

// ReadExhibitNote returns the note in a remark, if it has one. The caller must check that the remark's author filed
// the exhibit.
func ReadExhibitNote(r *Remark) (ExhibitNote, bool) {
	if r == nil || r.Withdraws != nil {
		return ExhibitNote{}, false
	}
	if reason, ok := strings.CutPrefix(r.Text, retractionPrefix); ok {
		return ExhibitNote{r.About, true, reason}, true
	}
	if holders, ok := strings.CutPrefix(r.Text, custodyPrefix); ok {
		return ExhibitNote{r.About, false, holders}, true
	}
	return ExhibitNote{}, false
}
