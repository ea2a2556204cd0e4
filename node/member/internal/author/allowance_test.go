package author

import (
	"errors"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func init() { tally.MaxAllowance = 4 << 20 } // so that it is spent quickly

// hostileOrder is AUT's Author under a leader that delays its records, rolls them back, and has them rejected.
type hostileOrder struct {
	t           *testing.T
	fix         *treatytest.Fixture
	author      *Author
	final, live *tally.State
	signed      []*treaty.Record // AUT's records that are not FINAL
	isFinal     map[treaty.Hash]bool
	lastSeal    *treaty.Record
}

// unknownCites returns citations of n seals that no tally knows.
func unknownCites(n int) (cites treaty.Cites) {
	for i := range n {
		cites = append(cites, treaty.SealCite{Seal: treaty.Hash{1, byte(i >> 8), byte(i)}, Indexes: []uint32{0}})
	}
	return cites
}

var signedAt = treatytest.Founded.Add(time.Hour)

func (h *hostileOrder) apply(k treaty.Nation, b treaty.Body) *treaty.Record {
	r, err := h.fix.Signers[k].SignRecord(h.live.LastSeq(k)+1, signedAt, b)
	if err != nil || !h.live.Apply(r).Taken {
		h.t.Fatalf("%s's record is not taken: %v", k, err)
	}
	return r
}

// newHostileOrder returns a ledger in which AUT has between `left` and 400 bytes more of its allowance, as a program
// without the check can leave it.
func newHostileOrder(t *testing.T, left int) *hostileOrder {
	fix := treatytest.NewWith(4, treatytest.ConsultingNewest)
	h := &hostileOrder{t: t, fix: fix, live: tally.New(fix.Net), isFinal: map[treaty.Hash]bool{}}
	var last *treaty.Record
	for _, k := range []treaty.Nation{"BEL", "CZE", "DNK", "AUT"} {
		last = h.apply(k, &treaty.Remark{Text: "ledger time begins"})
	}
	for excess := func() int { return h.live.Allowance("AUT").Left - left }; excess() > 400; {
		cites := unknownCites(min(treaty.MaxCitedSeals, 1+(excess()-400)/40))
		last = h.apply("AUT", &treaty.Incident{Time: signedAt, Class: treaty.ClassOther, Cites: cites})
	}
	h.final = h.live.Clone()
	h.author = newAuthorOf(t, fix, func(id treaty.Hash) bool { return h.isFinal[id] })
	cfg := &h.author.cfg
	cfg.Clock, cfg.FinalTime = func() treaty.Time { return signedAt }, func() treaty.Time { return h.final.LedgerTime() }
	cfg.Tally = func(read func(*tally.State)) { read(h.live) }
	if err := errors.Join(cfg.Store.Keep(last), cfg.Store.MarkFinal(last.Seq)); err != nil {
		t.Fatal(err)
	}
	go func() { _ = h.author.Run(t.Context()) }()
	return h
}

// submit reports whether the Author signs b.
func (h *hostileOrder) submit(b treaty.Body) bool {
	r, err := h.author.Submit(h.t.Context(), b)
	if err != nil && !errors.Is(err, tally.ErrAllowance) {
		h.t.Fatal(err)
	}
	if err == nil {
		h.signed = append(h.signed, r)
	}
	return err == nil
}

// seal submits the seal of AUT's next window, which has ended.
func (h *hostileOrder) seal() {
	s := &treaty.Seal{Window: treaty.WindowOf(treatytest.Founded, 2*time.Second)}
	if h.lastSeal != nil {
		s.Window, s.Prev = h.lastSeal.Seal.Window+1, h.lastSeal.ID
	}
	if !h.submit(s) {
		h.t.Fatal("a timely seal is held back")
	}
	h.lastSeal = h.signed[len(h.signed)-1]
}

// order applies AUT's waiting records.
func (h *hostileOrder) order() {
	for _, r := range h.signed {
		if h.live.Apply(r); h.live.Allowance("AUT").PausedUntil != 0 {
			h.t.Fatalf("record %d has got AUT paused", r.Seq)
		}
	}
}

func (h *hostileOrder) finalize() {
	h.order()
	for _, r := range h.signed {
		h.isFinal[r.ID] = true
	}
	h.final, h.signed = h.live.Clone(), nil
	h.author.NotifyFinal()
	synctest.Wait()
}

// The leader shows a seal, has AUT's incidents on it accepted, and rolls that back, so that they are rejected. Would
// catch an Author that overlooks unordered or tentative records, and one that holds back a timely seal.
func TestHonestNationIsNeverPaused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h, rng := newHostileOrder(t, 5_000), rand.New(rand.NewPCG(1, 2))
		var bait *treaty.Record
		var index uint32
		outcomes := map[bool]int{}
		for range 1500 {
			switch k := rng.IntN(20); {
			case bait == nil:
				prev, window, _ := h.live.LastSeal("DNK")
				window = max(window+1, treaty.WindowOf(treatytest.Founded, 2*time.Second))
				digest := treaty.Hash{1, byte(index >> 8), byte(index)}
				bait = h.apply("DNK", &treaty.Seal{
					Window: window, Prev: prev, Count: treaty.MaxDetections, Digest: digest, Root: digest,
				})
			case k < 10:
				index++
				cites := treaty.NewCites([]treaty.Ref{{Seal: bait.ID, Index: index}})
				outcomes[h.submit(&treaty.Incident{Time: signedAt, Class: treaty.ClassOther, Cites: cites})]++
			case k < 13:
				h.seal()
			case k < 18:
				h.order()
			default:
				index++
				h.live, bait = h.final.Clone(), nil
				h.finalize()
			}
		}
		if outcomes[true] < 100 || outcomes[false] < 100 {
			t.Errorf("%d incidents are signed and %d held back: too few to test", outcomes[true], outcomes[false])
		}
	})
}

// Would catch a record that hostile nations can provoke and that uses the allowance of findings, and a finding, a count
// or an officer's act that is held back without need.
func TestProvokedRecordsStopEarly(t *testing.T) {
	t.Parallel()
	var incidents byte
	vote := func(f treaty.Finding, why treaty.Reason, in *treaty.Incursion) treaty.Body {
		incidents++
		a := treaty.Assessment{
			Finding: f, Class: treaty.ClassMortar, Time: signedAt, Confidence: treaty.ConfidenceLow, Cites: unknownCites(1),
			Covariance: treaty.Covariance{EE: 1, NN: 1}, Control: treaty.PartyOdds{Neither: treaty.Certain},
			Reasons: []treaty.Reason{why}, Incursion: in,
		}
		if in != nil {
			a.Class = in.Class()
		}
		return &treaty.Attestation{Incident: treaty.Hash{incidents}, Assessment: a}
	}
	for left, firstSigned := range map[int]int{
		tally.MaxAllowance/2 + 1000: 0, tally.MaxAllowance / 2: 1, tally.MaxAllowance / 16: 2, 0: 5,
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHostileOrder(t, max(0, left-100))
			for i, b := range []treaty.Body{
				vote(treaty.Inconclusive, treaty.ReasonNotConfirmed, nil),
				vote(treaty.Inconclusive, treaty.ReasonSingleNation, nil),
				vote(treaty.NoBreach, treaty.ReasonNotFire, nil),
				vote(treaty.Inconclusive, treaty.ReasonOwnerUnknown, &treaty.Incursion{
					CameFrom: "A", Vehicles: 12, CountedAt: signedAt,
				}),
				&treaty.Incident{Time: signedAt, Class: treaty.ClassOther, Cites: unknownCites(10)},
			} {
				if got := h.submit(b); got != (i >= firstSigned) {
					t.Errorf("with %d bytes left, record %d is signed: %v", left, i, got)
				}
			}
		})
	}
}

// Would catch a seal that is exempt although the tally will reject it, and an Author that trusts a ledger which lacks
// the nation's latest records.
func TestAllowanceCoversTheUnknown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newHostileOrder(t, 0)
		early := &treaty.Seal{Window: treaty.WindowOf(signedAt, 2*time.Second), Prev: treaty.Hash{1}}
		if h.submit(early); h.submit(early) { // the last bytes may suffice for one
			t.Error("seals of a window that has not ended are signed without an allowance")
		}
		if h.live = tally.New(h.fix.Net); h.submit(&treaty.Remark{Text: "the ledger is lost"}) {
			t.Error("a record is signed by the allowance of an empty ledger")
		}
	})
}
