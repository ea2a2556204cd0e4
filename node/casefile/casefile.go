// Package casefile presents one nation's evidence on an incident to its duty officer, as data, as text and as a
// drawing. Outside text is escaped in all three.
package casefile

import "truceline/treaty"

// File is the short name of CaseFile. The long one also names the embedded field of node.Briefing.
type File = CaseFile

// CaseFile holds all data on one incident: what was proposed, what this node computed, what the nations say,
// the detections behind it, and the map.
type CaseFile struct {
	Incident treaty.Hash     `json:"incident"`
	Exercise bool            `json:"exercise"`
	Proposer treaty.Nation   `json:"proposer"`
	Proposed treaty.Incident `json:"proposed"`
	// Verdict is the latest on this incident, and Outcome what it says; none while it is open.
	Verdict treaty.Hash    `json:"verdict,omitzero"`
	Outcome treaty.Finding `json:"outcome,omitzero"`
	// Withdrawn reports whether the nations have withdrawn the finding in its case.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// Own is this nation's assessment, none before it is computed; Signed says whether it was attested or waits for
	// review.
	Own    *treaty.Assessment `json:"own,omitempty"`
	Signed bool               `json:"signed"`
	// Nations are the attestations that count, in roster order.
	Nations []NationSays `json:"nations"`
	// Cited are the detections that Own cites, or the proposal where there is no Own, by time; unknown ones last.
	Cited []CitedDetection `json:"cited"`
	// Notices are those that cover its moment and were filed in time to be weighed.
	Notices []Notice           `json:"notices"`
	Line    []treaty.Position  `json:"line"`
	LineSD  int64              `json:"line_sigma_mm"`
	Parties []treaty.PartyInfo `json:"parties"`
	Zones   []treaty.Zone      `json:"zones"`
}

// NationSays is one nation's attestation in short.
type NationSays struct {
	Nation     treaty.Nation   `json:"nation"`
	Finding    treaty.Finding  `json:"finding"`
	Party      treaty.Party    `json:"party,omitempty"`
	Clause     treaty.ClauseID `json:"clause,omitempty"`
	Position   treaty.Position `json:"position"`
	Likelihood treaty.PPM      `json:"likelihood_ppm"`
}

// CitedDetection is one detection behind an incident. Detection is nil where its batch was never revealed to this node,
// or is gone by its age.
type CitedDetection struct {
	Seal      treaty.Hash       `json:"seal"`
	Index     uint32            `json:"index"`
	Nation    treaty.Nation     `json:"nation,omitempty"`
	Late      bool              `json:"late"` // sealed when others may have been seen: evidence, but not independent
	Detection *treaty.Detection `json:"detection,omitempty"`
}

// Notice is a notice that some nation has filed, and how far it has got.
type Notice struct {
	// ID is the hash of the notice's bytes: the same whoever files it.
	ID     treaty.Hash     `json:"id"`
	Notice treaty.Notice   `json:"notice"`
	Filed  []treaty.Filing `json:"filed"` // in the ledger's order; none: under an earlier accord
	// Needed is how many nations must file it; Since the ledger time from which on it counts, zero while it does not.
	Needed int         `json:"needed"`
	Since  treaty.Time `json:"since,omitzero"`
	// Covers is the first moment of which it excuses an act under some clause; zero: of none, or not yet.
	Covers treaty.Time `json:"covers,omitzero"`
	// Accord is an earlier one in whose ledger it counts; zero: it was filed under this one.
	Accord treaty.Hash `json:"accord,omitzero"`
}
