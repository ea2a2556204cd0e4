package sim

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	"truceline/node/alert"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/node/status"
	"truceline/publish/view"
	"truceline/treaty"
)

// refuses fails the test unless a nation's node refuses a statement with the given reason.
func (q *inquiry) refuses(i int, below string, statement any, reason string) {
	q.t.Helper()
	time.Sleep(time.Second) // let the other nations' records arrive
	code, answer := q.operate(q.seats[i], q.seats[i].up(), q.path(below), "application/json",
		must(json.Marshal(statement)))
	if code != http.StatusBadRequest || !strings.Contains(string(answer), reason) {
		q.t.Fatalf("want a refusal with %q, got %d %s", reason, code, answer)
	}
}

func (q *inquiry) file(i int, a api.Add, content string) treaty.Hash {
	q.await(i, "the request", func(*api.Case) bool { return true })
	a.Name, a.Producer = fmt.Sprint("file of ", i), "a patrol"
	var receipt api.Receipt
	q.mustPost(i, "/v1/exhibit-files", []byte(content), &a)
	q.mustPost(i, q.path("/exhibits"), a, &receipt)
	return receipt.Exhibit
}

// Under rules 3 and 4, a network holds several inquiries into one act. Would catch an invalid source that counts, a
// second breach for the same act, and a verdict that lapsed votes overturn.
func TestOfficersAreProtected(t *testing.T) {
	fullset.InCI(t)
	for _, rules := range []uint32{3, 4} {
		t.Run(fmt.Sprint("rules ", rules), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := New(t, Options{Accord: func(a *treaty.Accord) {
					allowInquiries(a)
					a.Policy.Rules = rules
				}})
				w.StartAll()
				w.Ready()
				breach := proveOnce(w)
				outlastLapsedVotes(w, breach)
				w.End()
				w.fsckAll()
			})
		})
	}
}

// proveOnce holds an inquiry that has invalid sources and a duplicate inquiry into the same act, and returns its
// verdict.
func proveOnce(w *World) *api.Verdict {
	request, d := w.unseenAct()
	q := w.openInquiry(request, 0, 1)
	scene := q.file(3, api.Add{Kind: treaty.ExhibitSatellite}, "scene")
	denial := q.file(0, api.Add{Kind: treaty.ExhibitSubmission}, "We did not fire.")
	marks := q.file(1, api.Add{Kind: treaty.ExhibitSatellite}, "name,lat,lon,class\nGun,48.1,37.5,howitzer\n")
	d.Exhibits = []treaty.Hash{scene, denial, marks}
	fuse := q.file(2, api.Add{Kind: treaty.ExhibitWreckage, HeldBy: []string{"a farmer", "the police"}}, "fuse")
	withFuse := d
	withFuse.Exhibits = append(slices.Clone(d.Exhibits), fuse)
	q.determine(0, withFuse)
	q.determine(1, withFuse)
	q.await(0, "copies at nations that have not asked",
		func(k *api.Case) bool { return len(k.Exhibits[3].Holders) == 4 })
	q.refuses(0, "/retractions", api.Retract{Exhibit: fuse, Reason: "Forged."}, "which filed the exhibit")
	q.mustPost(2, q.path("/retractions"), api.Retract{Exhibit: fuse, Reason: "It is older."}, new(api.Receipt))
	time.Sleep(2 * upkeepWait)
	q.determine(2, withFuse)
	k := q.await(0, "a quorum", func(k *api.Case) bool { return len(k.Determinations) == 3 })
	uncounted := slices.DeleteFunc(slices.Clone(k.Exhibits), func(x api.Exhibit) bool { return x.NotCounted == "" })
	if !k.Pending() || len(k.Sources.Nations) != 1 || len(uncounted) != 3 || len(k.Exhibits[3].HeldBy) != 2 {
		w.t.Fatalf("%s with %+v and the exhibits %+v", k.State, k.Sources, k.Exhibits)
	}

	request.Question, request.Area.Centre.LatE7 = "Who fired at the school?", request.Area.Centre.LatE7+120_000
	twin := w.openInquiry(request, 0, 1)
	again := d
	again.Exhibits = []treaty.Hash{twin.add(0, "shard")}
	twin.refuses(0, "/determinations", again, q.id.String())
	again.SameAct = []string{q.id.Short()}
	twin.refuses(0, "/determinations", again, "already accuses")

	crater := q.file(1, api.Add{Kind: treaty.ExhibitCrater}, "crater")
	d.Exhibits = append(d.Exhibits, crater,
		q.file(3, api.Add{Kind: treaty.ExhibitDocument, DerivedFrom: []treaty.Hash{scene}}, "crater"))
	for i := range w.Net.Q {
		q.determine(i, d)
	}
	v := q.decision(0)
	twin.refuses(0, "/determinations", again, v.ID.String())
	return v
}

// upkeepWait exceeds the time in which a node reacts to a change in an inquiry.
const upkeepWait = 3 * time.Second

// outlastLapsedVotes confirms a breach while another inquiry still holds inconclusive votes on it. It then withdraws
// the breach while that inquiry holds accusing votes. Neither set of lapsed votes may produce a verdict.
func outlastLapsedVotes(w *World, breach *api.Verdict) {
	doubt := api.Determine{Finding: treaty.Inconclusive, Reasons: "No laboratory report yet."}
	early := w.openInquiry(api.Open{Verdict: breach.ID, Question: "Was it a gun?"}, 0, 1)
	early.determine(0, doubt)
	early.determine(1, doubt)
	accuse := func(q *inquiry) api.Determine {
		return api.Determine{
			Finding: treaty.Breach, Party: breach.Party, Clause: breach.Clause, Reasons: "The laboratory agrees.",
			Exhibits: []treaty.Hash{q.add(0, "report"), q.add(1, "second report")},
		}
	}
	late := w.openInquiry(api.Open{Verdict: breach.ID, Question: "What does the laboratory say?"}, 0, 1)
	confirm := accuse(late)
	for i := range w.Net.Q {
		late.determine(i, confirm)
	}
	confirmed := late.decision(3)
	stale := doubt
	stale.Subject = breach.ID
	early.determine(3, doubt)
	early.refuses(2, "/determinations", stale, "now concerns verdict "+confirmed.ID.Short())
	hasAlarm := func(i int) bool {
		s := w.seats[i].up().Status()
		return slices.ContainsFunc(status.Conditions(&s, s.Now),
			func(c alert.Condition) bool { return c.Kind == alert.VoteLapsed })
	}
	w.Wait("the alarm", time.Minute, func() bool { return hasAlarm(0) && hasAlarm(1) && !hasAlarm(2) })

	revive := accuse(early)
	early.determine(0, revive)
	early.determine(1, revive)
	w.Wait("the end of the alarm", time.Minute, func() bool { return !hasAlarm(0) })
	standing := w.Verdicts(0)
	at := slices.IndexFunc(standing, func(v view.Verdict) bool { return v.ID == confirmed.ID })
	if !standing[at].SupersededBy.IsZero() {
		w.t.Fatal("one nation has replaced a confirmed breach")
	}
	for i := range w.Net.Q {
		w.withdraw(i, &standing[at])
	}
	early.await(3, "the withdrawal", func(k *api.Case) bool { return k.Subject.Withdrawn })
	revive.OtherAct = []string{"all"}
	early.determine(3, revive)
	time.Sleep(upkeepWait)
	if k := early.await(2, "the inquiry", func(*api.Case) bool { return true }); !k.Pending() || len(k.Lapsed) != 2 {
		w.t.Errorf("the inquiry is %s, and the votes of %v have lapsed", k.State, k.Lapsed)
	}
}
