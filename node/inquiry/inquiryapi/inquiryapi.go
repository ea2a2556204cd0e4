// Package inquiryapi defines the JSON of the operator's routes below /v1/inquiries.
package inquiryapi

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"truceline/node/inquiry/exhibit"
	"truceline/node/inquiry/exhibit/analysis"
	"truceline/treaty"
)

// Summary is an inquiry in a list.
type Summary struct {
	ID     treaty.Hash `json:"id"`
	Accord treaty.Hash `json:"accord"`
	treaty.Inquiry
}

// Pending reports whether the inquiry is requested or open.
func (s *Summary) Pending() bool {
	return s.State == treaty.InquiryRequested || s.State == treaty.InquiryOpen
}

// Case is everything that a node knows of an inquiry.
type Case struct {
	Summary
	Nation treaty.Nation `json:"nation"` // the nation whose node sends this response
	// Needs lists in plain words the steps that a requested or open inquiry still needs for a verdict.
	Needs []string `json:"needs,omitempty"`
	// Subject is the verdict in question, or the verdict that has superseded it during the inquiry. It is nil for an
	// inquiry into an area.
	Subject *Verdict `json:"subject,omitempty"`
	// EarlierCounts lists the verdicts on an incursion that Subject has replaced with new numbers, newest first.
	EarlierCounts []treaty.Hash `json:"earlier_counts,omitempty"`
	// Covered lists the further breaches that a pending inquiry now covers. Uncovered counts the other breaches of the
	// subject's event.
	Covered   []treaty.Hash `json:"covered,omitempty"`
	Uncovered int           `json:"uncovered,omitempty"`
	// Harm is the harm that nations have reported in an inquiry into an area.
	Harm *treaty.HarmCount `json:"harm,omitempty"`
	// Decision is the inquiry's verdict.
	Decision       *Verdict         `json:"decision,omitempty"`
	Exhibits       []Exhibit        `json:"exhibits"`
	Determinations []Determination  `json:"determinations"` // each nation's latest
	Silent         []treaty.Nation  `json:"silent"`
	Replies        []Reply          `json:"replies,omitempty"`
	Report         *analysis.Report `json:"report,omitempty"`
	// Lapsed lists the nations whose only determination concerns a verdict that has since been superseded.
	Lapsed []treaty.Nation `json:"lapsed,omitempty"`
	// Sources is set if the largest group of agreeing nations finds a breach.
	Sources  *Sources  `json:"sources,omitempty"`
	Overlaps []Overlap `json:"overlaps,omitempty"`
}

// Concerns reports whether a verdict is the inquiry's subject, or an earlier count of it.
func (k *Case) Concerns(verdict treaty.Hash) bool {
	return k.Subject != nil && k.Subject.ID == verdict || slices.Contains(k.EarlierCounts, verdict)
}

// Sources are the origins of the evidence against a party, as the tally counts them.
type Sources struct {
	Party   treaty.Party    `json:"party"`
	Nations []treaty.Nation `json:"nations"`
	Subject bool            `json:"subject"` // whether the sensors' verdict in question counts as a source
	Needed  int             `json:"needed"`
	// Remaining is the number of sources without the exhibits that are retracted by now.
	Remaining int `json:"remaining"`
}

// Reduced reports whether retractions have removed a source that the tally counted.
func (s *Sources) Reduced() bool {
	return s.Remaining < len(s.Nations) || s.Subject && s.Remaining == len(s.Nations)
}

// String returns the sources in plain words.
func (s *Sources) String() string {
	var names []string
	for _, k := range s.Nations {
		names = append(names, string(k))
	}
	if s.Subject {
		names = append(names, "the sensors' verdict")
	}
	text := fmt.Sprintf("Sources against %s: %s (%d of %d needed).", s.Party,
		cmp.Or(strings.Join(names, ", "), "none"), len(names), s.Needed)
	if s.Reduced() {
		text += fmt.Sprintf(" Sources that remain after retractions: %d.", s.Remaining)
	}
	return text
}

// Overlap is a valid verdict or another open inquiry that may concern the same act as this inquiry.
type Overlap struct {
	ID treaty.Hash `json:"id"`
	// Exactly one of Verdict and Inquiry is set.
	Verdict *treaty.Verdict `json:"verdict,omitempty"`
	Inquiry *treaty.Inquiry `json:"inquiry,omitempty"`
	Text    string          `json:"text"`
}

// Exhibit is a filed exhibit.
type Exhibit struct {
	ID     treaty.Hash   `json:"id"`
	Record treaty.Hash   `json:"record"`
	Nation treaty.Nation `json:"nation"`
	*treaty.InquiryExhibit
	Status FileStatus `json:"status"`
	// Content is set if the node holds the file.
	Content *exhibit.Description `json:"content,omitempty"`
	// Holders lists the nations that held the file when this node last asked them.
	Holders []treaty.Nation `json:"holders"`
	// HeldBy is the chain of custody before the exhibit was filed, oldest first.
	HeldBy []string `json:"held_by,omitempty"`
	// Retracted is true if the filer has retracted the exhibit, and Retraction is its reason.
	Retracted  bool   `json:"retracted,omitempty"`
	Retraction string `json:"retraction,omitempty"`
	// RetractedLater is true if the exhibit was retracted after the inquiry had ended. The inquiry's verdict then
	// remains valid until a quorum withdraws it.
	RetractedLater bool `json:"retracted_later,omitempty"`
	// NotCounted is the reason why the exhibit does not count as a source of evidence (see Case.Sources).
	NotCounted string `json:"not_counted,omitempty"`
}

// FileStatus is the state of an exhibit's file on one node, with the progress of its transfer.
type FileStatus struct {
	State    string `json:"state"` // held, fetching or absent
	Received int64  `json:"received"`
	Size     int64  `json:"size"`
	Problem  string `json:"problem,omitempty"`
}

// Held reports whether the node has the whole file.
func (s FileStatus) Held() bool { return s.State == "held" }

// Determination is a filed determination.
type Determination struct {
	Record treaty.Hash   `json:"record"`
	Nation treaty.Nation `json:"nation"`
	*treaty.Determination
	// Lapsed is true, under rules 3, if the determination concerns a verdict that is now superseded. A node cancels
	// such a determination by filing a placeholder (see treaty.PlaceholderReasons), and Lapsed is true for that
	// placeholder too.
	Lapsed bool `json:"lapsed,omitempty"`
}

// Reply is a party's reply to the inquiry or to the verdict in question. At least f+1 nations have filed its text.
type Reply struct {
	Party   treaty.Party    `json:"party"`
	Text    string          `json:"text"`
	Nations []treaty.Nation `json:"nations"`
}

// Open requests an inquiry into a verdict, or into an area and a period.
type Open struct {
	Verdict  treaty.Hash   `json:"verdict,omitzero"`
	Area     treaty.Circle `json:"area,omitzero"`
	From     treaty.Time   `json:"from,omitempty"`
	Until    treaty.Time   `json:"until,omitempty"`
	Question string        `json:"question"`
	// Event selects the whole event of Verdict: its main verdict is the subject, and its other breaches are covered.
	Event bool `json:"event,omitempty"`
}

// Add is a request to submit an uploaded file as an exhibit. Details that are absent are read from the file.
type Add struct {
	File        treaty.Hash        `json:"sha256"`
	Name        string             `json:"name"`
	Kind        treaty.ExhibitKind `json:"kind,omitempty"`
	Producer    string             `json:"producer,omitempty"`
	From        treaty.Time        `json:"from,omitempty"`
	Until       treaty.Time        `json:"until,omitempty"`
	Position    *treaty.Position   `json:"position,omitempty"`
	DerivedFrom []treaty.Hash      `json:"derived_from,omitempty"` // ids of exhibits
	// Original states that the objects marked in the file are the submitting nation's own observation, and were not
	// read from imagery of others.
	Original bool     `json:"original,omitempty"`
	HeldBy   []string `json:"held_by,omitempty"` // see Exhibit
}

// Retract retracts one of the nation's own exhibits.
type Retract struct {
	Exhibit treaty.Hash `json:"exhibit"`
	Reason  string      `json:"reason"`
}

// Lacks returns the details that neither the officer nor the file supplies.
func (a *Add) Lacks(content *exhibit.Description) []string {
	given := map[string]bool{
		"kind": a.Kind != 0, "producer": a.Producer != "", "time": a.From != 0, "place": a.Position != nil,
	}
	return slices.DeleteFunc(slices.Clone(content.Missing), func(detail string) bool { return given[detail] })
}

// Fetch starts the transfer of exhibits' files. The response has a FileStatus for each.
type Fetch struct {
	Exhibits []treaty.Hash `json:"exhibits"`
}

// Determine is a request to submit a determination. Absent fields are taken from the determination named by Adopt, or
// from the inquiry's subject.
type Determine struct {
	// Adopt names another nation's determination to copy. It is the id of a record and not a nation, so that the author
	// cannot change the determination after the officer has read it.
	Adopt      treaty.Hash       `json:"adopt,omitzero"`
	Finding    treaty.Finding    `json:"finding,omitempty"`
	Party      treaty.Party      `json:"party,omitempty"`
	Clause     treaty.ClauseID   `json:"clause,omitempty"`
	Class      treaty.EventClass `json:"class,omitempty"`
	Time       treaty.Time       `json:"time,omitempty"`
	Position   *treaty.Position  `json:"position,omitempty"`
	Confidence treaty.Confidence `json:"confidence,omitempty"`
	Exhibits   []treaty.Hash     `json:"exhibits,omitempty"`
	Reasons    string            `json:"reasons,omitempty"`
	// Subject is the id of the verdict under inquiry, as the officer last saw it. If Subject is set and that verdict
	// has since been superseded, the node refuses the request.
	Subject treaty.Hash `json:"subject,omitzero"`
	// SameAct and OtherAct sort the verdicts and inquiries in Case.Overlaps: SameAct lists those that concern the same
	// act as this inquiry, and OtherAct those that do not. An element is an id, its first eight or more characters, or
	// "all".
	SameAct  []string `json:"same_act,omitempty"`
	OtherAct []string `json:"other_act,omitempty"`
	// Occupied is the exhibit that shows the occupied ground, and Polygon the number of the polygon in it, from 1. For
	// a clause on occupation, both default to the only polygon in Exhibits.
	Occupied treaty.Hash `json:"occupied,omitzero"`
	Polygon  int         `json:"polygon,omitempty"`
	// EndedAt is when the incursion or occupation ended.
	EndedAt treaty.Time `json:"ended_at,omitempty"`
}

// Receipt confirms that a record is signed and stored.
type Receipt struct {
	Inquiry treaty.Hash `json:"inquiry"`
	Exhibit treaty.Hash `json:"exhibit,omitzero"`
	Record  treaty.Hash `json:"record"`
	// Final is false if the record is still on its way into the ledger.
	Final bool `json:"final"`
	// Notes lists in plain words the differences between the record and the officer's request.
	Notes []string `json:"notes,omitempty"`
}

// Proofs holds the entries of an inquiry, with inclusion proofs under one cosigned checkpoint of the members' ledger.
type Proofs struct {
	Checkpoint []byte  `json:"checkpoint"`
	Entries    []Proof `json:"entries"`
}

// Proof is a ledger entry and its RFC 6962 inclusion proof.
type Proof struct {
	Index uint64        `json:"index"`
	Entry []byte        `json:"entry"`
	Path  []treaty.Hash `json:"path"`
}
