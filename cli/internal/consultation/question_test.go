package consultation

import (
	"path/filepath"
	"testing"
	"time"

	"truceline/publish/casefolder"
	"truceline/publish/offline"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// askedCase returns the folder of a consultation that nations have requested in an otherwise empty ledger.
func askedCase(t *testing.T, f *treatytest.Fixture) string {
	at, exercise := treatytest.Founded.Add(time.Hour), f.Net.Accord.Exercise
	entries := [][]byte{
		f.Net.HourlyCountEntry(&treaty.HourlyCount{LedgerTime: at, Exercise: exercise}),
		f.Net.ConsultationEntry(&treaty.Consultation{
			Party: "A", Event: treaty.EventAsked, State: treaty.ConsultationOpen, Round: 1, LedgerTime: at,
			Exercise: exercise, Summary: "Nations ask.",
		}),
	}
	checkpoint, paths := f.Ledger(entries)
	proof := func(i int) []byte { return treaty.FormatProof(uint64(i), paths[i], checkpoint) }
	dir := filepath.Join(t.TempDir(), "case")
	if err := casefolder.Write(t.Context(), dir, &offline.Dossier{
		Policy: f.Net.Policy(), Accord: accordfile.Format(f.Net.Accord), Checkpoint: checkpoint,
		Excerpt: &offline.Excerpt{
			Opening: offline.Proven{Entry: entries[1], Proof: proof(1)}, Range: entries, RangeProof: proof(0),
		},
	}, nil); err != nil {
		t.Fatal(err)
	}
	return dir
}
