package doublesign

import "testing"

// Would catch a node that vouches for a disk that may be stale, starting nodes that wait for each other for ever, and a
// node in backup mode that no longer reports second instances to a signing one.
func TestCheckWitness(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		own, caller Mode
		want        error
	}{
		{Signing, Starting, nil},
		{Signing, Backup, nil},
		{Signing, Signing, nil},
		{Starting, Starting, nil},
		{Starting, Backup, errNotVoting},
		{Starting, Signing, nil},
		{Backup, Starting, errBackupMode},
		{Backup, Backup, errBackupMode},
		{Backup, Signing, nil},
	} {
		if got := CheckWitness(c.own, Request(Instance{1}, 0, c.caller)); got != c.want {
			t.Errorf("mode %d, caller in mode %d: got %v, want %v", c.own, c.caller, got, c.want)
		}
	}
	if CheckWitness(Signing, nil) == nil {
		t.Error("an empty request is accepted")
	}
}
