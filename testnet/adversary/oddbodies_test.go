package adversary

import (
	"fmt"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/fullset"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a record that the pool admits and the tally refuses: every node would wait for it, and object to every
// checkpoint without it. Also catches the opposite, a record that only a dishonest leader could bring into the ledger.
func TestPoolAdmitsWhatTheTallyApplies(t *testing.T) {
	fullset.InCI(t)
	const recordTypes = 14
	for rules := range uint32(treaty.NewestRules + 1) {
		for _, consults := range []bool{false, true} {
			t.Run(fmt.Sprintf("rules=%d,consultations=%t", rules, consults), func(t *testing.T) {
				f := treatytest.NewWith(4, func(a *treaty.Accord) {
					if consults {
						treatytest.Consulting(a)
						a.Follows, a.Epoch = treaty.Hash{1}, 2 // give the accord a predecessor
					}
					a.Policy.Rules = rules
					if consults && a.Policy.AllowsInquiries() {
						treatytest.Inquiring(a)
					}
				})
				waiting, state := pool.New(f.Net), tally.New(f.Net)
				bodies, seen := newOddBodies(self(f, 0)), map[treaty.ContentType]bool{}
				for i := range 1000 {
					author, now := f.Net.Nations()[i%4], treatytest.Founded.Add(time.Duration(i)*time.Second)
					signed, err := f.Signers[author].SignRecord(state.LastSeq(author)+1, now, bodies.next(now))
					if err != nil {
						t.Fatal(err)
					}
					r, err := treaty.ParseRecord(signed.Raw())
					if err != nil {
						t.Fatal(err)
					}
					seen[r.Type()] = true
					admitted, err := waiting.Add(r, now.Std())
					if res := state.Apply(r); admitted != res.Taken {
						t.Fatalf("%s: the pool returns %t, %v, and the tally %+v", r.Type(), admitted, err, res)
					}
					waiting.Applied(author, state.LastSeq(author))
				}
				_, err := tally.Decode(f.Net, state.Encode())
				if err != nil {
					t.Errorf("the tally cannot be reopened: %v", err)
				}
				if len(seen) != recordTypes {
					t.Errorf("%d record types were generated, want %d", len(seen), recordTypes)
				}
			})
		}
	}
}
