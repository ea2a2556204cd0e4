package scenario

import (
	"testing"
	"time"

	"truceline/treaty"
)

// Two weapons fire from one place. Would catch microphones that separate blasts however closely they follow, and ones
// that lose a blast after the reverberation has faded.
func TestOverlappingBlastsMerge(t *testing.T) {
	t.Parallel()
	heard := func(second Kind, after time.Duration) (n int) {
		s := Default()
		s.Duration, s.Faults, s.Noise = time.Minute, nil, Noise{}
		s.Events = []EventSpec{{ID: "first", Kind: KindArtillery, Side: "A", At: time.Second, AlongKm: 12, OffM: 1500}}
		if second != "" {
			e := s.Events[0]
			e.ID, e.Kind, e.At = "second", second, e.At+after
			s.Events = append(s.Events, e)
		}
		night, err := s.Play([]treaty.Nation{"AUT", "BEL", "CZE", "DNK"})
		if err != nil {
			t.Fatal(err)
		}
		for _, all := range night.Feed {
			for _, item := range all {
				if d := item.Detection; d.Arrival != nil && d.Modality == treaty.ModalityAcoustic {
					n++
				}
			}
		}
		return n
	}
	one := heard("", 0)
	apart := map[Kind]int{KindArtillery: heard(KindArtillery, time.Second), KindMortar: heard(KindMortar, time.Second)}
	if apart[KindArtillery] < one*18/10 || apart[KindMortar] < one*12/10 {
		t.Errorf("one shot has %d arrivals, and two that are a second apart %v", one, apart)
	}
	const ms = time.Millisecond
	for kind, after := range map[Kind]time.Duration{KindArtillery: 100 * ms, KindMortar: 250 * ms} {
		if got := heard(kind, after); got < one || got > one*11/10 {
			t.Errorf("a shot has %d arrivals, and %d if a weapon of kind %s follows after %v", one, got, kind, after)
		}
	}
}
