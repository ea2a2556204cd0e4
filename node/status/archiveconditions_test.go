package status

import (
	"strings"
	"testing"

	"truceline/consensus/ledger"
	"truceline/node/alert"
	"truceline/node/archiver"
	"truceline/treaty"
)

// Would catch a lost file of an earlier accord that raises no alarm, and a running copy or a warning that fails status.
func TestArchiveConditions(t *testing.T) {
	t.Parallel()
	s := healthy()
	s.Archive = archiver.Status{
		Wanted: 9, Holdings: &archiver.Holdings{Needed: 2, Scarce: []ledger.Range{{From: 256, To: 512}}},
	}
	if all := Conditions(s, noon); !Quiet(all) || len(all) != 1 || !strings.Contains(all[0].What, "256 to 511") {
		t.Errorf("with too few holders: %+v", all)
	}
	earlier := treaty.HashOf([]byte("earlier"))
	s.Archive = archiver.Status{}
	s.Accords = []Accord{{Accord: earlier, Ended: true, Archive: &archiver.Status{Wanted: 1, Unavailable: "007.gz"}}}
	if all := Conditions(s, noon); Quiet(all) || all[0].Kind != alert.Archive || all[0].About != earlier.String() {
		t.Errorf("with a lost file: %+v", all)
	}
}
