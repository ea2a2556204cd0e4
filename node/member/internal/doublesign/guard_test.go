package doublesign

import (
	"fmt"
	"testing"

	"truceline/treaty"
)

// Each history is a series of polls by one of 4 nations. A mistake here lets a node sign from a stale disk or beside
// its own copy, or lets one hostile peer stop it.
func TestGuardHistories(t *testing.T) {
	type poll struct {
		reports []Report
		disk    Disk
		want    Decision
	}
	// from returns the same report from each peer whose letter is in `peers`.
	from := func(peers string, r Report) (reports []Report) {
		for _, letter := range peers {
			r.From = treaty.Nation(letter)
			reports = append(reports, r)
		}
		return reports
	}
	at := func(height uint64) Report { return Report{Answer: Answer{Height: height}} }
	sees := func(claim OtherInstances) Report { return Report{Answer: Answer{Instances: claim}} }
	restored, holdsVote := Report{InBackupMode: true}, Report{Answer: Answer{Unstored: "a vote"}}
	wait, allow, leave := Decision{}, Decision{Action: AllowSigning}, Decision{Action: LeaveBackup}
	stop := Decision{Action: StopForOlderInstance}

	for _, h := range []struct {
		name   string
		backup bool
		polls  []poll
	}{
		{"q-1 different peers allow signing, once", false, []poll{
			{from("A", at(5)), Disk{}, Decision{Needed: 2}},
			{from("A", at(5)), Disk{}, Decision{Needed: 2}},
			{from("B", at(5)), Disk{LastStored: 3, LastInLedger: 3}, allow},
			{from("C", at(5)), Disk{}, wait},
		}},
		{"one peer proves the disk stale", false, []poll{
			{append(from("AB", at(5)), from("C", holdsVote)...), Disk{}, Decision{EnterBackup, "a vote", 0}},
		}},
		{"the ledger proves the disk stale", false, []poll{
			{nil, Disk{LastStored: 3, LastInLedger: 4}, Decision{
				Action: EnterBackup, Reason: "the ledger holds our record 4, but the last one on this disk is 3",
			}},
		}},
		{"the ledger proves the disk stale while the node signs", false, []poll{
			{from("AB", at(5)), Disk{LastStored: 3, LastInLedger: 3}, allow},
			{nil, Disk{LastStored: 6, LastInLedger: 5}, wait},
			{nil, Disk{LastStored: 6, LastInLedger: 9}, Decision{
				Action: EnterBackup, Reason: "the ledger holds our record 9, but the last one on this disk is 6",
			}},
		}},
		{"a restored peer's earlier answer does not count", false, []poll{
			{from("A", at(5)), Disk{}, Decision{Needed: 2}},
			{from("A", restored), Disk{}, Decision{Needed: 2}},
			{from("B", at(5)), Disk{}, Decision{Needed: 2}},
			{from("A", at(7)), Disk{}, allow},
		}},
		{"a restart waits until at most f peers remember the earlier process", false, []poll{
			{from("AB", sees(OtherInstanceRecent)), Disk{}, wait},
			{from("A", at(5)), Disk{}, allow},
		}},
		{"it takes f+1 peers to stop a signing node", false, []poll{
			{from("AB", at(5)), Disk{}, allow},
			{from("A", sees(OlderInstanceRuns)), Disk{}, wait},
			{from("B", sees(OlderInstanceRuns)), Disk{}, stop},
		}},
		{"the older of two processes goes on", false, []poll{
			{from("AB", at(5)), Disk{}, allow},
			{from("ABC", sees(NewerInstanceRuns)), Disk{}, wait},
		}},
		{"a copy stops in backup mode too", true, []poll{
			{from("AB", sees(OlderInstanceRuns)), Disk{}, stop},
		}},
		{"backup mode ends two heights above the highest of q answers", true, []poll{
			{from("AB", at(5)), Disk{Certified: 7}, Decision{Needed: 3}},
			{from("C", at(9)), Disk{Certified: 10}, wait},
			{from("ABC", at(20)), Disk{Certified: 11}, leave},
		}},
		{"restored nodes do not vouch for each other", true, []poll{
			{append(from("AB", at(5)), from("C", restored)...), Disk{Certified: 7}, Decision{Needed: 3}},
		}},
	} {
		t.Run(h.name, func(t *testing.T) {
			g := Guard{F: 1, Q: 3, Backup: h.backup}
			for i, p := range h.polls {
				before := fmt.Sprint(g)
				next, got := g.Step(p.reports, p.disk)
				if got != p.want {
					t.Fatalf("poll %d: got %+v, want %+v", i+1, got, p.want)
				}
				if fmt.Sprint(g) != before {
					t.Fatalf("poll %d modified the earlier state", i+1)
				}
				g = next
			}
		})
	}
}
