// Package casefile presents one nation's evidence on an incident to its duty officer, as data, as text and as a
// drawing. Outside text is escaped in all three.
package casefile

import "truceline/treaty"

// File is the short name of CaseFile. The long one also names the embedded field of node.Briefing.
type File = CaseFile

// CaseFile holds all data on one incident: the proposal, this node's assessment, the nations' attestations, the cited
// detections and the map.
type CaseFile struct {
	Incident treaty.Hash     `json:"incident"`
	Exercise bool            `json:"exercise"`
	Proposer treaty.Nation   `json:"proposer"`
	Proposed treaty.Incident `json:"proposed"`
	// Verdict and Outcome identify the latest verdict on this incident. Both are zero while it is open.
	Verdict treaty.Hash    `json:"verdict,omitzero"`
	Outcome treaty.Finding `json:"outcome,omitzero"`
	// Withdrawn reports whether the nations have withdrawn the finding in its case.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// Own is this nation's assessment, or nil until it is computed. Signed is false while it waits for review.
	Own    *treaty.Assessment `json:"own,omitempty"`
	Signed bool               `json:"signed"`
	// Nations are the attestations that count, in roster order.
	Nations []NationSays `json:"nations"`
	// Cited lists the detections that Own, or else the proposal, cites. They are in time order, unavailable ones last.
	Cited []CitedDetection `json:"cited"`
	// Notices lists the notices that cover the incident's time, and were filed early enough to count.
	Notices []Notice           `json:"notices"`
	Line    []treaty.Position  `json:"line"`
	LineSD  int64              `json:"line_sigma_mm"`
	Parties []treaty.PartyInfo `json:"parties"`
	Zones   []treaty.Zone      `json:"zones"`
}

// NationSays summarizes one nation's attestation.
type NationSays struct {
	Nation     treaty.Nation   `json:"nation"`
	Finding    treaty.Finding  `json:"finding"`
	Party      treaty.Party    `json:"party,omitempty"`
	Clause     treaty.ClauseID `json:"clause,omitempty"`
	Position   treaty.Position `json:"position"`
	Likelihood treaty.PPM      `json:"likelihood_ppm"`
}

// CitedDetection is one detection behind an incident. Detection is nil if its batch was never revealed to this node, or
// has been pruned.
type CitedDetection struct {
	Seal      treaty.Hash       `json:"seal"`
	Index     uint32            `json:"index"`
	Nation    treaty.Nation     `json:"nation,omitempty"`
	Late      bool              `json:"late"` // sealed after others were revealed, so not independent
	Detection *treaty.Detection `json:"detection,omitempty"`
}

// Notice is a filed notice, with its progress towards the required number of filings.
type Notice struct {
	// ID is the hash of the notice, which is the same for all nations that file it.
	ID     treaty.Hash     `json:"id"`
	Notice treaty.Notice   `json:"notice"`
	Filed  []treaty.Filing `json:"filed"` // in ledger order; empty if filed under an earlier accord
	// Needed is the required number of filings. Since is the ledger time at which it was reached, or zero.
	Needed int         `json:"needed"`
	Since  treaty.Time `json:"since,omitzero"`
	// Covers is the earliest time at which the notice excuses an act under some clause, or zero if it excuses none yet.
	Covers treaty.Time `json:"covers,omitzero"`
	// Accord is the earlier accord under which the notice was filed, or zero for this accord.
	Accord treaty.Hash `json:"accord,omitzero"`
}
