package treatytest

import (
	"crypto/ed25519"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Next returns a network of n nations with new keys. Its accord succeeds the accord of `before`, 30 days after that
// accord was founded.
func Next(before *Fixture, n int, change func(*treaty.Accord)) *Fixture {
	return NextOf(before, before.Net.Accord.Founded.Add(30*24*time.Hour), Names[:n], change)
}

// NextOf returns a network of the given nations with new keys. Its accord succeeds the given network's accord at the
// given time.
func NextOf(before *Fixture, at treaty.Time, nations []treaty.Nation, change func(*treaty.Accord)) *Fixture {
	a := before.Net.Accord.Successor(at)
	a.Policy.Rules = before.Net.Accord.Policy.Rules
	f := &Fixture{Keys: map[treaty.Nation]Keys{}, Signers: map[treaty.Nation]*treaty.Signer{}}
	for _, k := range nations {
		m, ks := treaty.Member{Nation: k, Name: "Nation " + string(k)}, Keys{}
		for _, x := range []struct {
			role treaty.KeyRole
			key  *ed25519.PrivateKey
		}{
			{treaty.RoleTreaty, &ks.Treaty},
			{treaty.RoleCosign, &ks.Cosign},
			{treaty.RoleNode, &ks.Node},
			{treaty.RoleGovernment, &ks.Government},
			{treaty.RoleSpare, &ks.Spare},
		} {
			*x.key = key(fmt.Sprintf("%s %d", x.role, a.Epoch), k)
			m.Keys = append(m.Keys, treaty.Key{
				Role: x.role, Kind: treaty.KindEd25519,
				Public: x.key.Public().(ed25519.PublicKey),
			})
		}
		a.Members, f.Keys[k] = append(a.Members, m), ks
	}
	if change != nil {
		change(a)
	}
	var err error
	if f.Net, err = treaty.NewNetwork(a); err != nil {
		panic(err)
	}
	for _, k := range nations {
		f.Signers[k] = &treaty.Signer{Nation: k, Accord: f.Net.Digest, Epoch: a.Epoch, Key: f.Keys[k].Treaty}
	}
	return f
}

// Founding returns the founding document signed by the given nations, or by all if none is given. It works even for
// rules that this program does not support.
func (f *Fixture) Founding(by ...treaty.Nation) []byte {
	if len(by) == 0 {
		by = f.Net.Nations()
	}
	doc := &treaty.Founding{Accord: treaty.Encode(f.Net.Accord)}
	for _, k := range by {
		sig, err := f.Signers[k].Sign(treaty.TypeAccord, treaty.Encode(map[int]treaty.Hash{1: f.Net.Digest}))
		if err == nil {
			err = doc.Merge(sig)
		}
		if err != nil {
			panic(err)
		}
	}
	return doc.Encode()
}

// Prove returns the proof and the checkpoint of a ledger that holds only the given entry. `signers` is the number of
// nations that cosign the checkpoint.
func (f *Fixture) Prove(entry []byte, signers int) (proof, checkpoint []byte) {
	var cosigs []*treaty.Cosignature
	for _, k := range f.Net.Nations()[:signers] {
		c, err := f.Net.Cosign(k, f.Keys[k].Cosign,
			treaty.Checkpoint{Size: 1, Root: treaty.Hash(tlog.RecordHash(entry))}, 946684800)
		if err != nil {
			panic(err)
		}
		cosigs = append(cosigs, c)
	}
	note, err := f.Net.CheckpointNote(cosigs)
	if err != nil {
		panic(err)
	}
	return treaty.FormatProof(0, nil, note), note
}

// LinkTo returns a link to the given successor, proven by a Successor entry in f's ledger.
func (f *Fixture) LinkTo(next *Fixture) *treaty.Link {
	a := next.Net.Accord
	entry := f.Net.SuccessorEntry(&treaty.Successor{
		Accord: next.Net.Digest, From: a.Founded, Supporters: f.Net.Nations()[:f.Net.Q],
		LedgerTime: a.Founded.Add(-48 * time.Hour), Exercise: a.Exercise, Summary: "It follows.",
	})
	proof, _ := f.Prove(entry, f.Net.N)
	return &treaty.Link{Founding: next.Founding(), Entry: entry, Proof: proof}
}

// HandOver returns a link to the given successor, proven only by handover statements that the given number of
// governments have signed.
func (f *Fixture) HandOver(next *Fixture, governments int) *treaty.Link {
	last := []byte("the last entry")
	l := &treaty.Link{Founding: next.Founding()}
	_, l.Checkpoint = f.Prove(last, f.Net.Q)
	for _, k := range f.Net.Nations()[:governments] {
		raw, err := treaty.SignHandover(f.Net, k, f.Keys[k].Government,
			&treaty.Handover{Accord: next.Net.Digest, Size: 1, Root: treaty.Hash(tlog.RecordHash(last))})
		if err != nil {
			panic(err)
		}
		l.Handovers = append(l.Handovers, raw)
	}
	return l
}
