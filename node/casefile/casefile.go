// Package casefile presents one nation's evidence on an incident to its duty officer, as data, as text and as a
// drawing. Text from untrusted sources is escaped in all three forms.
package casefile

import "truceline/treaty"

// File is a short name for CaseFile. The long name must stay, because node.Briefing embeds the type and so has a field
// named CaseFile.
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
	// Withdrawn reports whether the nations have withdrawn the finding on this incident, or on another incident of the
	// same case (an incident and its amendments).
	Withdrawn bool `json:"withdrawn,omitempty"`
	// Own is this nation's assessment, or nil until it is computed. Signed is false while the assessment waits for the
	// duty officer's review.
	Own    *treaty.Assessment `json:"own,omitempty"`
	Signed bool               `json:"signed"`
	// Basis is how Own names its party. JSON omits the basis "measured".
	Basis treaty.Basis `json:"basis,omitzero"`
	// Nations are the attestations that count, in roster order.
	Nations []NationSays `json:"nations"`
	// Cited lists the detections that this nation's assessment cites or, if it has confirmed nothing, that the
	// proposal cites. They are in time order, with the unavailable ones last.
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
	Late      bool              `json:"late"` // sealed after other batches were revealed, so it may be a copy
	Detection *treaty.Detection `json:"detection,omitempty"`
}

// Notice is a filed notice, with its progress towards the required number of filings.
type Notice struct {
	// ID is the hash of the notice, which is the same for all nations that file it.
	ID     treaty.Hash     `json:"id"`
	Notice treaty.Notice   `json:"notice"`
	Filed  []treaty.Filing `json:"filed"` // in ledger order; empty if filed under an earlier accord
	// Nations omits those that have retracted their filing, or have filed only to sign the end.
	Nations []treaty.Nation `json:"nations,omitempty"`
	// Needed is the number of nations that must file the notice, or sign its end. Since is the ledger time at which that
	// many had filed it, or zero.
	Needed int         `json:"needed"`
	Since  treaty.Time `json:"since,omitzero"`
	// Covers is the earliest time at which the notice excuses an act under some clause, or zero if it excuses none yet.
	Covers treaty.Time `json:"covers,omitzero"`
	// Ending lists the nations that have signed the end of a notice that counts. Ended is the time at which the end
	// takes effect, or zero while they are too few.
	Ending []treaty.Nation `json:"ending,omitempty"`
	Ended  treaty.Time     `json:"ended,omitzero"`
	// Accord is the earlier accord under which the notice was filed, or zero for this accord.
	Accord treaty.Hash `json:"accord,omitzero"`
}
