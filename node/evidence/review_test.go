package evidence

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
)

// TestReview would catch an attestation lost from the queue, in it after it was signed, or signed for another incident.
func TestReview(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := open(t, fs)
	for i := byte(1); i <= 4; i++ {
		if err := s.PutReview(attestation(i, true, uint32(i)), 5); err != nil {
			t.Fatal(err)
		}
	}
	p := must[*Pending](t)(s.Review(treaty.Hash{1, 1}))
	p.Attestation.Reviewed = true
	must[*treaty.Record](t)(s.NextRecord(attest(&p.Attestation)))
	if err := s.Expire(treaty.Hash{2, 1}, "thunder", 6); err != nil {
		t.Fatal(err)
	}
	// The attestation is signed without a review.
	must[*treaty.Record](t)(s.NextRecord(attest(attestation(3, true, 3))))
	if err := s.PutReview(attestation(5, true, 5), 5); err != nil {
		t.Fatal(err)
	}
	if err := s.Expire(treaty.Hash{5, 1}, "too late", 7); err != nil {
		t.Fatal(err)
	}
	for _, s := range []*Store{s, open(t, fs.CrashClone(vfs.CrashCloneCfg{}))} {
		if s.pendingReviews != 1 {
			t.Errorf("%d reviews are counted as pending, want 1", s.pendingReviews)
		}
		for p, err := range s.Reviews() {
			if err != nil || p.Attestation.Incident != (treaty.Hash{4, 1}) {
				t.Errorf("waits: %v %v", p, err)
			}
		}
		for _, i := range []byte{1, 2, 3, 5} {
			if _, err := s.Review(treaty.Hash{i, 1}); !errors.Is(err, ErrNotFound) {
				t.Errorf("incident %d: %v", i, err)
			}
			if err := s.Expire(treaty.Hash{i, 1}, "again", 8); !errors.Is(err, ErrNotFound) {
				t.Errorf("incident %d expires again: %v", i, err)
			}
		}
		var notes []string
		for n, err := range s.Notes() {
			if err != nil {
				t.Fatal(err)
			}
			notes = append(notes, n.Text)
		}
		if fmt.Sprint(notes) != "[expired: thunder expired: too late]" {
			t.Errorf("notes %q", notes)
		}
	}
}

// TestDecision would catch a decision that a crash loses or leaves half applied, a decision without a pending review,
// and an officer's name that a repair loses.
func TestDecision(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := open(t, fs)
	for i := byte(1); i <= 3; i++ {
		if err := s.PutReview(attestation(i, true, uint32(i)), 5); err != nil {
			t.Fatal(err)
		}
	}
	found := ClaimOf(&attestation(1, true, 1).Assessment)
	approved := &Decision{
		Incident: treaty.Hash{1, 1}, At: 6, Officer: "Maj. Nowak", Why: "heard it", Found: found,
		Signed: &found,
	}
	if err := errors.Join(
		s.Decide(approved), s.Decide(&Decision{Incident: treaty.Hash{2, 1}, At: 7, Why: "thunder", Found: found}),
		s.Decide(&Decision{Incident: treaty.Hash{3, 1}, Found: found, Signed: &found}), s.Undecide(treaty.Hash{3, 1}),
	); err != nil {
		t.Fatal(err)
	}
	for _, d := range []*Decision{{Incident: treaty.Hash{2, 1}}, {Incident: treaty.Hash{9, 1}, Signed: &found}} {
		if err := s.Decide(d); !errors.Is(err, ErrNotFound) {
			t.Errorf("a decision without a pending review: %v", err)
		}
	}
	for _, d := range []*Decision{
		{},
		{Incident: treaty.Hash{1, 1}, Officer: strings.Repeat("x", maxOfficer+1)},
		{Incident: treaty.Hash{1, 1}, Why: strings.Repeat("x", maxWhy+1)},
	} {
		if err := s.Decide(d); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%.30v: %v", d, err)
		}
	}
	for name, s := range map[string]*Store{
		"now": s, "after a power cut": open(t, fs.CrashClone(vfs.CrashCloneCfg{})),
		"after a repair": keep(t, rows(t, s.db), 0),
	} {
		var all []treaty.Hash
		for d, err := range s.Decisions() {
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, d.Incident)
		}
		if !slices.Equal(all, []treaty.Hash{{1, 1}, {2, 1}}) || s.pendingReviews != 2 {
			t.Errorf("%s: decided %v, %d wait", name, all, s.pendingReviews)
		}
		if d, err := s.Decision(treaty.Hash{1, 1}); err != nil || !reflect.DeepEqual(d, approved) {
			t.Errorf("%s: %+v, %v", name, d, err)
		}
		if _, err := s.Review(treaty.Hash{2, 1}); !errors.Is(err, ErrNotFound) {
			t.Errorf("%s: a declined incident waits: %v", name, err)
		}
	}
}

// Would catch false incidents that fill the review queue, so that the duty officer never sees a true breach.
func TestUnconfirmedLeaveRoomForFindings(t *testing.T) {
	s := open(t, vfs.NewCrashableMem())
	s.pendingReviews = MaxPending/2 - 1
	for i, want := range []error{nil, ErrFull} {
		a := attestation(byte(i+1), false, 0)
		a.Assessment.Finding = treaty.Inconclusive
		if err := s.PutReview(a, 5); !errors.Is(err, want) {
			t.Errorf("INCONCLUSIVE %d: %v, want %v", i, err, want)
		}
	}
	s.pendingReviews = MaxPending*3/4 - 1
	for i, want := range []error{nil, ErrFull} {
		a := attestation(byte(i+4), false, 0)
		in := &treaty.Incursion{CameFrom: "A", People: 40, CountedAt: a.Assessment.Time}
		a.Assessment.Finding, a.Assessment.Class, a.Assessment.Incursion = treaty.Inconclusive, in.Class(), in
		if err := s.PutReview(a, 5); !errors.Is(err, want) {
			t.Errorf("count %d: %v, want %v", i, err, want)
		}
	}
	if err := s.PutReview(attestation(3, true, 0), 5); err != nil {
		t.Errorf("the breach: %v", err)
	}
}
