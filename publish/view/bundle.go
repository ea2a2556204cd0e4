package view

import "truceline/publish/index"

// A Bundle holds entries of one kind, so that a verifier needs few requests for a busy day.
type Bundle struct {
	Exercise bool          `json:"exercise"`
	Entries  []BundleEntry `json:"entries"`
	// Checkpoint is the cosigned checkpoint to which the entries' paths lead, if they have paths.
	Checkpoint string `json:"checkpoint,omitempty"`
}

// BundleEntry is an entry of the log. Path is its inclusion proof (RFC 6962, in base64), unless hourly counts prove it.
type BundleEntry struct {
	Index uint64   `json:"index"`
	Entry []byte   `json:"entry"`
	Path  []string `json:"path,omitzero"`
}

// MaxBundle is the most entries in a Bundle.
const MaxBundle = 500

// Bundle returns entries whose log index is in [from, before). The kinds "verdicts" and "others" are the two lists
// that a treaty.HourlyCount covers, oldest first. The kind "latest" is the verdicts, newest first and with proofs.
func (p *Prover) Bundle(kind string, from, before uint64) (b Bundle, err error) {
	x := p.index
	before = min(before, p.size)
	from = min(from, before)
	var indexes []uint64
	switch kind {
	case "verdicts":
		indexes, err = x.Verdicts(from, before, MaxBundle)
	case "others":
		indexes, err = x.Derived(from, before, MaxBundle)
	case "latest":
		b.Checkpoint = string(p.Note)
		indexes, err = x.LatestVerdicts(from, before, MaxBundle)
	default:
		err = notFound("no such kind of entries: use verdicts, others or latest")
	}
	if err != nil {
		return b, err
	}
	b.Exercise = x.Net().Accord.Exercise
	b.Entries, err = index.Load(indexes, func(i uint64) (BundleEntry, error) {
		if b.Checkpoint == "" {
			entry, err := x.Log().Entry(i)
			return BundleEntry{Index: i, Entry: entry}, err
		}
		entry, path, err := p.inclusion(i)
		return BundleEntry(NewProvenRecord(i, entry, path)), err
	})
	return b, err
}
