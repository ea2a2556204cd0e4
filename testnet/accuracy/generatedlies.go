package accuracy

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"truceline/testnet/accuracy/internal/lie"
)

// liesPerScene is the number of lies that are told in one scene.
const liesPerScene = 20

// toldLie is a lie with its effect. A lie that breaks the promise is shrunk to its fewest steps.
type toldLie struct {
	lie.Lie
	effect
	scene  string // the kind of scene, its seed and its number of watchers
	proven bool   // the others prove a breach in the scene
}

// tellLies plays one scene with n lies. Three lies in four vary an earlier one that has changed some verdict, because
// a lie that works is usually near one that nearly does.
func tellLies(ctx context.Context, kind lieScene, seed uint64, nations, n int) (told []toldLie, err error) {
	p, err := newPairedScene(kind.scenario(seed, nations), nations)
	if err != nil {
		return nil, err
	}
	r, scene := rand.New(rand.NewPCG(seed, 145)), fmt.Sprintf("%q, %d, %d", kind.name, seed, nations)
	var promising []lie.Lie
	for len(told) < n && ctx.Err() == nil {
		l := lie.New(r)
		if len(promising) > 0 && r.IntN(4) > 0 {
			l = promising[r.IntN(len(promising))].Vary(r)
		}
		e := p.effectOf(p.tell(l))
		if e.stirred {
			promising = append(promising, l)
		}
		if e.breaksPromise() && !slices.ContainsFunc(told, toldLie.breaksPromise) {
			l = l.Shrink(func(part lie.Lie) bool { return p.effectOf(p.tell(part)).breaksPromise() })
		}
		told = append(told, toldLie{l, e, scene, len(p.absent.named) > 0})
	}
	return told, ctx.Err()
}

// generatedLies tells about n lies, a fifth of them by two liars among seven watchers, and the rest by one among four.
func (r *run) generatedLies(ctx context.Context, n int) ([]Row, error) {
	scenes := make([][]toldLie, max(1, n/liesPerScene))
	var done atomic.Int64
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for i := range scenes {
		workers.Go(func() (err error) {
			if err = ctx.Err(); err == nil {
				scenes[i], err = tellLies(ctx, lieScenes[i%len(lieScenes)], r.seed(i), 4+3*one(i%5 == 4), liesPerScene)
			}
			r.progress(int(done.Add(1)), len(scenes))
			return err
		})
	}
	if err := workers.Wait(); err != nil {
		return nil, err
	}
	told := slices.Concat(scenes...)
	return []Row{
		lieRow(told, "generated lies in scenes that the others prove", func(l toldLie) bool { return l.proven }, 0).reported(),
		lieRow(told, "lies that lose a breach", func(l toldLie) bool { return l.lost }, listedLies).atMost(0),
		lieRow(told, "lies that complete an honest nation's excuse", func(l toldLie) bool { return l.excused }, 0).reported(),
		lieRow(told, "lies that double a breach", func(l toldLie) bool { return l.doubled }, listedLies).atMost(0),
		lieRow(told, "lies that invent a breach", func(l toldLie) bool { return l.invented }, listedLies).atMost(0),
		lieRow(told, "lies that complete the proof of a true breach", func(l toldLie) bool { return l.completed }, 0).reported(),
	}, nil
}

// listedLies is the most failing scenes that a row lists.
const listedLies = 20

// lieRow returns the share of the lies that satisfy a predicate. Its note has the first such lie of up to `listed` scenes.
func lieRow(told []toldLie, what string, is func(toldLie) bool, listed int) Row {
	found := slices.DeleteFunc(slices.Clone(told), func(l toldLie) bool { return !is(l) })
	row := with(share(len(found), len(told)), what).ofActs(len(told) / liesPerScene)
	found = slices.CompactFunc(found, func(a, b toldLie) bool { return a.scene == b.scene })
	var notes []string
	for _, l := range found[:min(len(found), listed)] {
		notes = append(notes, fmt.Sprintf("{%s, lie.Lie%v}", l.scene, l.Lie))
	}
	row.Note = strings.Join(notes, ", ")
	return row
}
