package treaty

import (
	"crypto/rand"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"

	"truceline/treaty/internal/sigcache"
)

var zip215 = &voi.Options{Verify: voi.VerifyOptionsZIP_215}

// minBatch is the smallest number of signatures for which batch verification is faster than verifying each alone.
const minBatch = 4

// treatySignature is an unverified signature that claims to be by a member's key of RoleTreaty.
type treatySignature struct {
	by           *Guarantor
	message, sig []byte
}

// verifySignatures reports for each Ed25519 signature whether it is valid by the rules of ZIP-215.
func (n *Network) verifySignatures(sigs ...treatySignature) []bool {
	valid, ids := make([]bool, len(sigs)), make([]sigcache.ID, len(sigs))
	var unknown []int
	for i, s := range sigs {
		ids[i] = sigcache.IDOf("ZIP-215", s.by.treaty, s.message, s.sig)
		valid[i] = n.verified.Has(ids[i])
		if !valid[i] {
			unknown = append(unknown, i)
		}
	}
	allValid := false
	if len(unknown) >= minBatch {
		batch := voi.NewBatchVerifierWithCapacity(len(unknown))
		for _, i := range unknown {
			batch.AddExpandedWithOptions(sigs[i].by.expanded, sigs[i].message, sigs[i].sig, zip215)
		}
		allValid = batch.VerifyBatchOnly(rand.Reader)
	}
	for _, i := range unknown {
		valid[i] = allValid || voi.VerifyExpandedWithOptions(sigs[i].by.expanded, sigs[i].message, sigs[i].sig, zip215)
		if valid[i] {
			n.verified.Add(ids[i])
		}
	}
	return valid
}
