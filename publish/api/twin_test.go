package api_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/publish/api"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

const oneDay = 24 * time.Hour

var twinSeeds = flag.Uint64("histories", 2, "the number of random histories on which caches are compared with a twin")

// history makes random acts and corrections under one accord, and then under its successor too.
type history struct {
	*apitest.World // of the accord in force
	random         *rand.Rand
	worlds         []*apitest.World
	unsourced      []treaty.Hash
}

func (h *history) place() treaty.Position {
	return ledgertest.Place(47.97+0.05*float64(h.random.IntN(2)), 37.9+0.3*float64(h.random.IntN(2)))
}

func (h *history) party() treaty.Party { return []treaty.Party{"A", "B"}[h.random.IntN(2)] }

// standing returns a random verdict that stands, with its entry. It prefers breaches.
func (h *history) standing() (chosen index.FinalVerdict, entry []byte) {
	for _, w := range h.worlds {
		x := w.Server.Index
		for _, v := range ledgertest.Must(x.Recent(0, index.End, 0, 1000)) {
			stands := ledgertest.Must(x.Status(v)).Stands() && !v.Verdict.Withdrawn
			if stands && (entry == nil || v.Verdict.Party != "" && h.random.IntN(3) == 0) {
				chosen, entry = v, w.Net.VerdictEntry(v.Verdict)
			}
		}
	}
	return chosen, entry
}

func (h *history) fire() {
	at, party := h.place(), h.party()
	for range 1 + h.random.IntN(3) {
		h.Judge(treaty.Breach, party, at, treaty.Hash{})
	}
}

// steps lists what can happen. Each step but the first two changes what the site says about an earlier act.
func (h *history) steps() map[string]func() {
	return map[string]func(){
		"fire": h.fire,
		"fire at midnight": func() {
			h.Watch(treaty.DayOf(h.Now).Add(2*oneDay - 3*time.Second).Sub(h.Now))
			h.fire()
		},
		"amendment": func() {
			at := h.place()
			first := h.Judge(treaty.Breach, h.party(), at, treaty.Hash{})
			h.Judge(treaty.NoBreach, "", at, first.ID)
		},
		"withdrawal": func() {
			if v, entry := h.standing(); v.Verdict.Outcome != treaty.Inconclusive {
				h.Withdraw(entry)
			}
		},
		"inquiry": func() {
			_, entry := h.standing()
			d := h.OpenInquiry(&treaty.InquiryRequest{Verdict: entry, Question: "Who fired, and when?"})
			d.Time = d.Time.Add(-time.Duration(h.random.IntN(2)) * 3 * oneDay)
			if h.random.IntN(3) == 0 {
				h.Decide(d, treaty.NoBreach, "")
			} else {
				h.FindBreach(d, h.party(), "1.2")
			}
		},
		"retraction": func() {
			d := h.OpenInquiry(h.AreaRequest())
			h.FindBreach(d, h.party(), "1.2")
			h.Watch(2 * oneDay)
			h.compare("the finding before a retraction")
			for _, cited := range d.Exhibits {
				for _, nation := range h.Net.Nations() {
					h.Submit(nation, (&treaty.ExhibitNote{Exhibit: cited.ID, Retracts: true, Text: "Staged."}).Remark())
				}
			}
		},
		"sources lost without an entry": func() {
			for _, v := range ledgertest.Must(h.Server.Index.Recent(0, index.End, 0, 1000)) {
				if standing.CanLoseSources(v.Verdict) {
					h.unsourced = []treaty.Hash{v.ID}
					h.Server.Index.NoteUnsourced(h.unsourced)
					h.check("another list of lost sources")
				}
			}
		},
		"harm": func() {
			v, _ := h.standing()
			text := fmt.Sprintf("HARM killed=%d source=own-patrol", 1+h.random.IntN(9))
			for _, nation := range h.Net.Nations()[:2] {
				h.Submit(nation, &treaty.Remark{About: v.ID, Text: text})
			}
		},
		"restoration": func() {
			h.Watch(2 * oneDay)
			gun, crossing := ledgertest.Place(48.08, 38.6), ledgertest.Place(48, 38.6)
			breach, _ := h.TallyVerdict(h.Judge(treaty.Breach, "A", gun, treaty.Hash{}).ID)
			column := treaty.Incursion{CameFrom: "B", Vehicles: 20, Armoured: 16, DepthM: 1500, Major: true}
			counted, _ := h.TallyVerdict(h.Cross(crossing, column))
			verdict := func(id treaty.Hash) *view.Verdict { return new(ledgertest.Must(h.Server.Views.Verdict(id))) }
			h.Advance(3 * oneDay)
			h.compare("an incursion")
			first := verdict(breach).StandingChange()
			h.Withdraw(h.Net.VerdictEntry(verdict(counted).Verdict))
			if h.Publish(); first != standing.SetAside || !verdict(breach).StandingChange().Stands() {
				h.T.Fatalf("the breach was %s, and is %s", first, verdict(breach).StandingChange())
			}
		},
		"coverage": func() { h.Cover(treaty.DayOf(h.Now.Add(-2*oneDay)), 20, 3) },
	}
}

// connect gives each accord's configuration access to the other accords' servers.
func connect(configs []*api.Config, server func(int) *api.Server) {
	for i, c := range configs {
		if i > 0 {
			c.Before = func(read func(*view.Reader) error) error { return read(server(i - 1).Views) }
		}
		if i+1 < len(configs) {
			c.Later = func() []*index.Index { return []*index.Index{server(i + 1).Index} }
		}
	}
}

func (h *history) succeed() {
	old := h.World
	h.World = apitest.NewWith(h.T, treatytest.NextOf(old.Fixture, old.Now.Add(time.Minute), old.Net.Nations(), nil))
	h.Advance(old.Now.Add(time.Hour).Sub(h.Now))
	h.worlds, h.unsourced = append(h.worlds, h.World), nil
	connect([]*api.Config{&old.Config, &h.Config}, func(i int) *api.Server { return h.worlds[i].Server })
	old.Restart()
	h.Restart()
}

func (h *history) compare(after string) {
	h.Publish()
	h.check(after)
}

// check compares the servers with twins that have read nothing before, and whose indexes are new.
func (h *history) check(after string) {
	db := ledgertest.Must(kv.Open(vfs.NewMem(), ""))
	older := ledgertest.Must(kv.Open(vfs.NewMem(), ""))
	defer db.Close()
	defer older.Close()
	var twins []*api.Server
	var configs []*api.Config
	for i, w := range h.worlds {
		c := w.Config
		c.DB, c.Registerer = []kv.DB{older, db}[i], nil
		configs = append(configs, &c)
	}
	connect(configs, func(i int) *api.Server { return twins[i] })
	for _, c := range configs {
		twin := ledgertest.Must(api.New(*c))
		if err := twin.Index.CatchUp(h.T.Context()); err != nil {
			h.T.Fatal(err)
		}
		twins = append(twins, twin)
	}
	twins[len(twins)-1].Index.NoteUnsourced(h.unsourced)
	first := treatytest.Founded.Date()
	paths := []string{
		"/", "/period?from=" + first, "/v1/events?from=" + first, "/v1/events?party=A&near=48.02,37.9,3&from=" + first,
		"/v1/events.atom?status=breach", "/v1/verdicts?current=true",
	}
	for day := 0; day < 12; day += 3 {
		paths = append(paths, "/report/"+treatytest.Founded.Add(time.Duration(day)*oneDay).Date()+"?format=json")
	}
	for i, w := range h.worlds {
		for _, path := range paths {
			got, want := w.Request("GET", path), httptest.NewRecorder()
			twins[i].Handler().ServeHTTP(want, httptest.NewRequest("GET", path, nil))
			if got.Code != want.Code || got.Code >= 500 || got.Body.String() != want.Body.String() {
				h.T.Fatalf("after %s, accord %d answers %s with %d, and its twin with %d:\n%s", after, i, path, got.Code,
					want.Code, firstDifference(got.Body.String(), want.Body.String()))
			}
		}
	}
}

func firstDifference(got, want string) string {
	a, b := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("line %d: %.400s\nwant: %.400s", i+1, a[i], b[i])
		}
	}
	return fmt.Sprintf("%.400s", got)
}

// Would catch an answer or a stored day that outlives a correction, also across a restart or a change of accord.
func TestNothingCachedOutlivesACorrection(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for seed := range *twinSeeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
				treatytest.Consulting(a)
				treatytest.Inquiring(a)
				ledgertest.ForbidAttacks(a)
				if a.Policy.Rules = 6; seed%2 == 0 {
					a.Policy.Publish = treaty.PublishFindings
				}
			}))
			h := &history{World: w, random: rand.New(rand.NewPCG(seed, 1)), worlds: []*apitest.World{w}}
			for range 4 {
				h.fire()
				h.Watch(oneDay)
			}
			h.compare("the first days")
			run := func(names []string) {
				h.random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
				for _, name := range names {
					if h.steps()[name](); h.random.IntN(4) == 0 {
						h.Restart()
						h.Server.Index.NoteUnsourced(h.unsourced)
					}
					h.compare(name)
				}
			}
			run(slices.Sorted(maps.Keys(h.steps())))
			run([]string{"harm", "withdrawal", "inquiry", "sources lost without an entry"})
			h.succeed()
			h.compare("the change of accord")
			run([]string{"fire", "withdrawal", "inquiry"})
		})
	}
}
