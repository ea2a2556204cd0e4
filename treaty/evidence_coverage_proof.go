package treaty

// CoverageRecords is the file that proves a day's coverage. It holds the records in which the nations reported on that
// day, each with an inclusion proof under the same checkpoint.
type CoverageRecords struct {
	Day        string         `json:"day"`
	Exercise   bool           `json:"exercise"`
	Checkpoint string         `json:"checkpoint"` // cosigned, as GET /checkpoint returns it
	Records    []ProvenRecord `json:"records"`
}

// ProvenRecord is a ledger entry with its inclusion proof (RFC 6962): hashes in base64, from the leaf up.
type ProvenRecord struct {
	Index uint64   `json:"index"`
	Entry []byte   `json:"entry"`
	Path  []string `json:"path"`
}
