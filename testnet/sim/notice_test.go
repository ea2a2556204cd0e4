package sim

import (
	"slices"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/fullset"
	"truceline/node/peer"
	"truceline/treaty"
)

// fileNotice has the given seats file a notice for party B that covers the ten minutes after from.
func (w *World) fileNotice(kind treaty.ExceptionKind, from treaty.Time, is ...int) {
	w.t.Helper()
	for _, i := range is {
		r, err := w.seats[i].node.Filer().Notice(w.t.Context(), w.wideNotice(kind, "B", from, from.Add(10*time.Minute)),
			true)
		if err != nil {
			w.t.Errorf("%s files a notice: %v", w.seats[i].nation, err)
			continue
		}
		w.acknowledge(w.seats[i], w.seats[i].node, r.Record.ID)
	}
}

// A gun fires under an accord that allows announced exercises, and leaves claims of return fire to the governments. Of
// four nations, two must file a notice. Would catch a single liar whose notice excuses a breach, a late notice that
// counts, a notice that counts only at some nations, and a breach that is judged before its notices are due.
func TestNotices(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	for _, c := range []struct {
		name          string
		kind          treaty.ExceptionKind
		before, after []int // the seats that file before the shot, and after it
		want          treaty.Finding
		rules         uint32
	}{
		{"training that two nations announce", treaty.ExceptExercise, []int{0, 2}, nil, treaty.NoBreach, 0},
		{"training without an area under rules 4", treaty.ExceptExercise, []int{0, 2}, nil, treaty.NoBreach, 4},
		{"training that the second announces after it", treaty.ExceptExercise, []int{1}, []int{3}, treaty.Breach, 0},
		{"return fire that two nations are told of", treaty.ExceptReturnFire, nil, []int{0, 1}, treaty.Inconclusive, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			forEachSeed(t, func(t *testing.T, seed uint64) {
				w := New(t, Options{Seed: seed, Accord: func(a *treaty.Accord) {
					a.Policy.Rules = c.rules
					for i := range a.Clauses {
						if a.Clauses[i].ID.Parent() == "" {
							a.Clauses[i].Exceptions = []treaty.Exception{
								{Kind: treaty.ExceptExercise, AheadNs: int64(10 * time.Second)},
								{Kind: treaty.ExceptReturnFire, AfterNs: int64(time.Minute)},
							}
						}
					}
				}})
				w.StartAll()
				w.Ready()
				from := treaty.TimeOf(time.Now())
				w.fileNotice(c.kind, from, c.before...)
				night := w.Play()
				shot := night.Truth[0].Time
				time.Sleep(shot.Sub(treaty.TimeOf(time.Now())) + 5*time.Second)
				w.fileNotice(c.kind, from, c.after...)
				if c.want == treaty.Breach {
					w.expectVerdicts(night)
				} else {
					time.Sleep(4 * time.Minute)
					w.Settle(3 * time.Minute)
				}
				for i := range w.seats {
					for _, v := range w.Verdicts(i) {
						excepted := slices.Contains(v.Verdict.Reasons, treaty.ReasonException)
						if v.Verdict.Outcome != c.want || excepted != (c.want != treaty.Breach) ||
							len(v.Verdict.Attesters) < w.Net.Q {
							t.Errorf("%s has %s", w.seats[i].nation, v.Verdict.Summary)
						}
						if excepted && len(v.Notices) != 1 {
							t.Errorf("%s shows notices %v", w.seats[i].nation, v.Notices)
						}
						f, err := w.seats[i].node.Inspector().CaseFile(v.Verdict.Incident)
						if err != nil || len(f.Notices) != 1 || len(f.Notices[0].Filed) != len(c.before)+len(c.after) ||
							(f.Notices[0].Since != 0) != (len(f.Notices[0].Filed) > w.Net.F) {
							t.Errorf("%s: case file: %v, notices %v", w.seats[i].nation, err, f.Notices)
						}
					}
					if len(w.Verdicts(i)) != 1 {
						t.Errorf("%s has %d verdicts", w.seats[i].nation, len(w.Verdicts(i)))
					}
				}
				w.End()
			})
		})
	}
}

// Two nations claim a party's return fire, and its gun fires. Would catch a notice that one nation ends, or that an end
// signed after the shot revokes by being backdated; and one that still excuses the party after two others have
// ended it.
func TestEndOfNotice(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for _, c := range []struct {
		name      string
		before    []int // the seats that sign the end before the shot
		backdated bool  // the second filer signs it after the shot
		want      treaty.Finding
	}{
		{"one filer", []int{3}, false, treaty.Inconclusive},
		{"the second end is backdated", []int{1}, true, treaty.Inconclusive},
		{"two that have not filed", []int{1, 2}, false, treaty.Breach},
	} {
		t.Run(c.name, func(t *testing.T) {
			forEachSeed(t, func(t *testing.T, seed uint64) {
				w := New(t, Options{Seed: seed, Nations: 4, Timing: realTiming, Accord: func(a *treaty.Accord) {
					a.Policy.Rules = 6
					for i := range a.Clauses {
						a.Clauses[i].Exceptions = []treaty.Exception{
							{Kind: treaty.ExceptReturnFire, AfterNs: int64(10 * time.Second)},
						}
					}
				}})
				w.StartAll()
				w.Ready()
				w.fileNotice(treaty.ExceptReturnFire, w.now(), 0, 3)
				time.Sleep(10 * time.Second)
				end := w.seats[0].node.Filer().Notices()[0].Notice
				end.End = true
				for _, i := range c.before {
					if _, err := w.seats[i].node.Filer().Notice(t.Context(), &end, false); err != nil {
						t.Fatal(err)
					}
				}
				time.Sleep(w.Net.Accord.Policy.SealAhead())
				shot := w.Play(3).Truth[0].Time
				if c.backdated {
					time.Sleep(w.until(shot.Add(time.Second)))
					w.signAndStop(3, shot.Add(-time.Hour), &end)
				}
				time.Sleep(w.until(shot.Add(2 * time.Minute)))
				if got := w.Verdicts(0); len(got) != 1 || got[0].Verdict.Outcome != c.want {
					t.Errorf("the verdicts are %+v, want one %s", got, c.want)
				}
				if n := w.seats[0].node.Filer().Notices()[0]; (n.Ended != 0) != (c.backdated || len(c.before) > 1) {
					t.Errorf("the list shows %+v", n)
				}
				w.playing.Wait()
				w.Close()
			})
		})
	}
}

// signAndStop has a nation send a record with a false date, and stops its node before that signs the same number.
func (w *World) signAndStop(i int, dated treaty.Time, body treaty.Body) {
	s := w.seats[i]
	var last uint64
	s.node.Member().Tally(func(t *tally.State) { last = t.LastSeq(s.nation) })
	key := w.keys[s.nation].Treaty
	signer := treaty.Signer{Nation: s.nation, Accord: w.Net.Digest, Epoch: w.Net.Accord.Epoch, Key: key}
	r, err := signer.SignRecord(last+1, dated, body)
	if err != nil {
		w.t.Fatal(err)
	}
	for _, k := range w.Net.Missing([]treaty.Nation{s.nation}) {
		s.node.Member().Send(k, peer.Records, r.Raw())
	}
	time.Sleep(time.Second / 4)
	w.Stop(i)
}
