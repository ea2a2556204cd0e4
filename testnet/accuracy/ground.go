package accuracy

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"truceline/testnet/accuracy/internal/battle"
)

const groundGroup = "ground"

// groundScenes is the number of scenes of each kind, by family, at the default sample size. The framings add up
// to 5,000.
var groundScenes = map[battle.Family]int{
	battle.Column: 600, battle.OnFoot: 500, battle.Unseen: 150, battle.Ordinary: 500, battle.Harmless: 300,
	battle.Coarse: 1500, battle.Staged: 1000,
	battle.Blinding: 200, battle.Thinning: 200, battle.Deserting: 200,
}

// One scene in searchedWhole checks the screening (see groundAccord.search).
const searchedWhole = 50

// onTheGround measures incursions, contested ground and blind sectors. Scenes alternate between a pack with a buffer
// and a ban on tanks, and the default pack.
func onTheGround(ctx context.Context, r *run) ([]Row, error) {
	var accords []groundAccord
	for _, pack := range []string{"line", "plain"} {
		g, err := newGroundAccord(pack)
		if err != nil {
			return nil, err
		}
		accords = append(accords, g)
	}
	kinds, total := battle.GroundKinds(), 0
	results := make([]groundResults, len(kinds))
	for k, kind := range kinds {
		results[k] = make(groundResults, r.scaled(groundScenes[kind.Family]))
		total += len(results[k])
	}
	var done atomic.Int64
	var workers errgroup.Group
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for k, kind := range kinds {
		for i := 0; i < len(results[k]) && ctx.Err() == nil; i++ {
			workers.Go(func() error {
				seed := r.seed(k<<24 + i)
				check := rand.NewPCG(seed, 107).Uint64()%searchedWhole == 0
				results[k][i] = accords[i%2].play(ctx, kind.Family, kind.Play(seed), check)
				r.progress(int(done.Add(1)), total)
				return nil
			})
		}
	}
	_ = workers.Wait() // no worker fails
	return groundRows(kinds, results), ctx.Err()
}

func groundRows(kinds []battle.GroundKind, results []groundResults) []Row {
	var details []Row
	of := map[battle.Family]groundResults{}
	for k, kind := range kinds {
		of[kind.Family] = append(of[kind.Family], results[k]...)
		all := results[k]
		switch kind.Family {
		case battle.Column, battle.OnFoot, battle.Unseen, battle.Ordinary, battle.Harmless:
			details = append(details, all.share(kind.Name+": reported", wasReported).reported(),
				all.accusations(kind.Name+": wrongly accused", wrongly).reported())
		case battle.Coarse:
			details = append(details, all.share(kind.Name+": major", wasMajor).atLeast(80))
		case battle.Staged:
			details = append(details, all.stagedRows(kind.Name)...)
		}
	}
	framings := slices.Concat(of[battle.Column], of[battle.OnFoot], of[battle.Unseen])
	checked := slices.Concat(framings, of[battle.Ordinary], of[battle.Harmless]).
		where(func(r groundResult) bool { return r.checked })
	return append([]Row{
		of[battle.Column].alarms("columns reported within 5 minutes of crossing").atLeast(90),
		of[battle.Column].share("columns that open an inquiry", wasMajor).reported(),
		of[battle.OnFoot].share("attacks on foot reported", wasReported).atLeast(75),
		of[battle.Ordinary].accusations("ordinary attacks that accuse the defender of the attacker's act", wrongly).
			atMost(0),
		framings.accusations("the defender is accused if the attacker shells its own side to frame it", wrongly).
			reported(),
		framings.where(wasReported).accusations("the same, if the incursion is counted", wrongly).atMost(0),
		framings.where(wasMajor).accusations("the same, if the incursion is major", wrongly).atMost(0),
		framings.accusations("the same, of all framings, with a notice after 15 minutes",
			func(r groundResult) string { return r.despiteNotice }).atMost(2),
		framings.accusations("the defender is named for its own fire or tank", rightly).reported(),
		framings.where(wasMajor).accusations("the same, if the incursion is major", rightly).reported(),
		of[battle.Harmless].accusations("patrols, refugees, farm machines or herds accuse a party", wrongly).atMost(0),
		of[battle.Blinding].alarms("15 km of sensors lost: alarm within 5 minutes of the third missed status").
			atLeast(100),
		of[battle.Thinning].alarms("the same for 6 km, which neighbouring sensors reach").reported(),
		of[battle.Deserting].share("the liar alone raises that alarm", wasReported).atMost(0),
		checked.share("accusations that only a search of the whole scene finds",
			func(r groundResult) bool { return r.overlooked }).reported(),
	}, details...)
}

type groundResults []groundResult

func wasReported(r groundResult) bool { return r.reported }

func wasMajor(r groundResult) bool  { return r.major }
func wrongly(r groundResult) string { return r.accused }
func rightly(r groundResult) string { return r.named }

// stagedRows returns how often a staged incursion protects a gun. Where sensors cannot tell it from a column, the aim
// applies once officers have cleared it.
func (all groundResults) stagedRows(name string) []Row {
	shields := all.share(name+": a gun 20 km away is protected", func(r groundResult) bool { return r.shields })
	if name != battle.DeepLaps && name != battle.UnmeasuredGeese {
		return []Row{shields.atMost(0)}
	}
	still := all.share("the same, once officers have cleared it", func(r groundResult) bool { return r.shieldsStill })
	return []Row{shields.reported(), still.atMost(0)}
}

func (all groundResults) where(holds func(groundResult) bool) groundResults {
	return slices.DeleteFunc(slices.Clone(all), func(r groundResult) bool { return !holds(r) })
}

func (all groundResults) share(what string, holds func(groundResult) bool) Row {
	return with(share(len(all.where(holds)), len(all)), what)
}

// alarms returns the share of the scenes with a prompt alarm.
func (all groundResults) alarms(what string) Row {
	row := all.share(what, groundResult.prompt)
	var delays []time.Duration
	for _, r := range all.where(wasReported) {
		delays = append(delays, r.delay.Round(time.Second))
	}
	if slices.Sort(delays); len(delays) > 0 {
		row.Note = fmt.Sprintf("%d alarms; median delay %s, longest %s", len(delays), delays[len(delays)/2],
			slices.Max(delays))
	}
	return row
}

// accusations returns the share of the scenes with an accusation, and counts the acts.
func (all groundResults) accusations(what string, act func(groundResult) string) Row {
	wrong, causes := all.where(func(r groundResult) bool { return act(r) != "" }), map[string]int{}
	for _, r := range wrong {
		causes[act(r)]++
	}
	var notes []string
	for _, cause := range slices.Sorted(maps.Keys(causes)) {
		notes = append(notes, fmt.Sprintf("%d for %s", causes[cause], cause))
	}
	row := with(share(len(wrong), len(all)), what)
	row.Note = strings.Join(notes, ", ")
	return row
}
