package member

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/finality"
	"truceline/internal/kv"
	"truceline/node/finalize"
	"truceline/node/member/internal/doublesign"
	"truceline/node/peer"
)

// Would catch a node that shows its last certificate to a peer in backup mode although it may have lost later ones,
// and a refusal that is anything but the ordinary one, which older releases ignore.
func TestOnlyVotersAreWitnesses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		ks := c.fix.Net.Nations()
		caller, witness := ks[0], ks[1]
		check := func(state string, wantRefusal, wantBackupMode bool) {
			t.Helper()
			time.Sleep(15 * time.Second)
			n := c.nodes[caller]
			req := doublesign.Request(doublesign.Instance(n.instance), 0, doublesign.Backup)
			_, err := n.mesh.Call(t.Context(), witness, peer.MethodMemory, req)
			_, refused := errors.AsType[*peer.RefusedError](err)
			if refused != wantRefusal || refused != (err != nil) || doublesign.PeerInBackupMode(err) != wantBackupMode {
				t.Errorf("a node that %s replies with error %v", state, err)
			}
		}
		check("votes", false, false)

		for _, k := range ks[1:] {
			c.stop[k]()
		}
		c.start(witness)
		check("waits for its peers", true, false)

		c.stop[witness]()
		db, ahead := openStoreOn(t, c.cfg[witness].FS), finality.State{Height: 1000}
		if err := errors.Join(db.Set(finalize.KeyVoted, ahead.Encode(), kv.Sync), db.Close()); err != nil {
			t.Fatal(err)
		}
		c.start(witness)
		c.start(ks[2])
		<-c.nodes[witness].signing.allowed
		check("has voted beyond its ledger", true, false)

		c.stop[witness]()
		cfg := c.cfg[witness]
		cfg.FromBackup = true
		c.cfg[witness] = cfg
		c.start(witness)
		check("is in backup mode", true, true)
	})
}
