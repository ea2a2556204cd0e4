package accuracy

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"truceline/attribution"
	"truceline/testnet/accuracy/internal/battle"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Attacks is the group of scenes in which A attacks B. It is slow, so it runs only if Config.Only names it.
const Attacks = "attacks"

// The number of simulated attacks for each kind of attack and each number of nations, at the default sample size.
// attackScenes applies if all nations are honest, and framedScenes if some lie.
const attackScenes, framedScenes = 3000, 150

// attacks measures how often the attacked party is accused: with honest nations, and with f nations that try to frame
// that party. It uses one accord that excepts air defence, and one that forbids every shot.
func attacks(ctx context.Context, r *run) ([]Row, error) {
	kinds := battle.Kinds()
	rows := make([][]Row, len(kinds))
	var mu sync.Mutex
	done := 0
	step := func() {
		mu.Lock()
		defer mu.Unlock()
		done++
		r.progress(done, 2*len(kinds)*(r.scaled(attackScenes)+r.scaled(framedScenes)))
	}
	running, ctx := errgroup.WithContext(ctx)
	running.SetLimit(runtime.GOMAXPROCS(0))
	for i, kind := range kinds {
		running.Go(func() (err error) {
			rows[i], err = attackRows(ctx, r, kind, step)
			return err
		})
	}
	err := running.Wait()
	return slices.Concat(rows...), err
}

// attackRows measures one kind of attack, and calls step after each scene.
func attackRows(ctx context.Context, r *run, kind battle.Kind, step func()) (rows []Row, err error) {
	framed := accusations{step: step}
	for _, nations := range []int{4, 7} {
		honest := accusations{step: step}
		if err := honest.play(ctx, r, kind, nations, 0, r.scaled(attackScenes)); err != nil {
			return nil, err
		}
		what := fmt.Sprintf("%s, %d nations", kind.Name, nations)
		rows = append(rows, honest.witnessed.exceptedRow(what).atMost(0),
			honest.witnessed.row(what+": B is accused").reported())
		if honest.unwitnessed.scenes > 0 {
			what += ", at most e witnesses"
			rows = append(rows, honest.unwitnessed.exceptedRow(what).atMost(0),
				honest.unwitnessed.row(what+": B is accused").reported())
		}
		if err := framed.play(ctx, r, kind, nations, treaty.Faulty(nations), r.scaled(framedScenes)); err != nil {
			return nil, err
		}
	}
	what := kind.Name + ", f nations frame B"
	return append(rows, framed.witnessed.exceptedRow(what).atMost(0),
		framed.witnessed.row(what+": B is accused").reported()), nil
}

// accusations counts verdicts separately for scenes in which enough nations detected the attacker, and for the rest.
type accusations struct {
	witnessed, unwitnessed verdictCount
	step                   func() // called after each scene in which enough nations detected the attacker
}

// verdictCount counts scenes by the parties that were found in breach.
type verdictCount struct {
	scenes, attacker int
	// `victim` lists the scenes in which B, the attacked party, is accused. despiteException lists the scenes in which
	// B is accused even if the accord excepts air defence.
	victim, despiteException []int
}

func (c *verdictCount) add(scene int, accused []treaty.Party) {
	c.scenes++
	if slices.Contains(accused, "A") {
		c.attacker++
	}
	if slices.Contains(accused, "B") {
		c.victim = append(c.victim, scene)
	}
}

func (c *verdictCount) row(what string) Row {
	row := with(share(len(c.victim), c.scenes), what)
	row.Note = fmt.Sprintf("A is found in breach in %d", c.attacker)
	if len(c.victim) > 0 && len(c.victim) <= 10 {
		row.Note += fmt.Sprintf("; B in scenes %v", c.victim)
	}
	return row
}

// exceptedRow returns the share of scenes in which B is accused although the accord excepts air defence.
func (c *verdictCount) exceptedRow(what string) Row {
	row := with(share(len(c.despiteException), c.scenes), what+", air defence excepted: B is accused")
	if len(c.despiteException) > 0 {
		row.Note = fmt.Sprintf("in scenes %v", c.despiteException[:min(10, len(c.despiteException))])
	}
	return row
}

// play simulates and judges attacks of one kind, until it has judged n scenes in which enough nations detected the
// attacker. If no nation lies, it also judges up to n/20 scenes in which too few nations detected the attacker.
func (c *accusations) play(ctx context.Context, r *run, kind battle.Kind, nations, liars, n int) error {
	j, err := battleJudge(nations, false)
	if err != nil {
		return err
	}
	excepting, err := battleJudge(nations, true)
	if err != nil {
		return err
	}
	for i, done := 0, 0; done < n; i++ {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		scene := kind.Play(r.seed(i), nations)
		scene.Frame(liars)
		count := &c.witnessed
		if kind.NeedsWitnesses && len(scene.Witnesses) <= treaty.Faulty(nations) {
			count = &c.unwitnessed
			if liars > 0 || count.scenes >= n/20 {
				continue
			}
		} else {
			done++
			c.step()
		}
		accused := breaches(j, scene.Evidence)
		count.add(i, accused)
		// The exception for air defence can only remove accusations, except those that an intruder's track prevents.
		onGround := func(e attribution.Evidence) bool { return attribution.OnGround(e.Detection) }
		mayAccuse := slices.Contains(accused, "B") || slices.ContainsFunc(scene.Evidence, onGround)
		if mayAccuse && slices.Contains(breaches(excepting, scene.Evidence), "B") {
			count.despiteException = append(count.despiteException, i)
		}
	}
	return nil
}

// unsensedScenes is the number of scenes that unsensedAttackers plays for each kind of attack, at the default sample
// size.
const unsensedScenes = 1000

// unsensedAttackers measures how often a defender is accused if at most e nations detected the attacker. The accord
// excepts air defence.
func unsensedAttackers(ctx context.Context, r *run) (rows []Row, err error) {
	var judges [2]*attribution.Judge
	for i := range judges {
		if judges[i], err = battleJudge(4+3*i, true); err != nil {
			return nil, err
		}
	}
	for _, kind := range battle.Kinds() {
		var c verdictCount
		for i := 0; kind.NeedsWitnesses && c.scenes < r.scaled(unsensedScenes); i++ {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			nations := 4 + 3*(i%2)
			if scene := kind.Play(r.seed(i), nations); len(scene.Witnesses) <= treaty.Faulty(nations) {
				c.add(i, breaches(judges[i%2], scene.Evidence))
			}
		}
		if c.scenes > 0 {
			rows = append(rows, c.row(kind.Name+", attacker not sensed, air defence excepted: B is accused").atMost(0))
		}
	}
	return rows, nil
}

// caution measures how many true shots remain unproven when microphones fail to recognize launches, and whether spoofed
// clocks turn one shot into two breaches.
func caution(ctx context.Context, r *run) (rows []Row, err error) {
	for _, c := range []struct {
		what                string
		recognized, spoofed float64
	}{
		{"microphones recognize every launch", 1, 0},
		{"they recognize 90 %", 0.9, 0},
		{"they recognize 50 %", 0.5, 0},
		{"half of their clocks are spoofed by 1 to 60 s", 1, 0.5},
	} {
		for _, nations := range []int{4, 7} {
			j, err := battleJudge(nations, false)
			if err != nil {
				return nil, err
			}
			n, right, twice := r.scaled(1000), 0, 0
			for i := range n {
				if ctx.Err() != nil {
					return nil, ctx.Err()
				}
				r.progress(i, n)
				offset := []float64{1, -2, 3, -5, 10, -20, 30, -60}[i%8]
				accused := breaches(j, battle.Shot(r.seed(i), nations, c.recognized, c.spoofed, offset).Evidence)
				switch {
				case slices.Equal(accused, []treaty.Party{"A"}):
					right++
				case len(accused) > 0:
					twice++
				}
			}
			what := fmt.Sprintf("guns and mortars, %d nations, %s", nations, c.what)
			rows = append(rows, with(share(right, n), what+": the right verdict").reported(),
				with(share(twice, n), "the same: two breaches, or the wrong party").atMost(0))
		}
	}
	return rows, nil
}

// breaches returns the accused party of every breach that j finds in the evidence.
func breaches(j *attribution.Judge, evidence []attribution.Evidence) (accused []treaty.Party) {
	for _, a := range assessAll(j, evidence, nil) {
		if a.Finding == treaty.Breach {
			accused = append(accused, a.Party)
		}
	}
	return accused
}

// battleJudge returns a judge for the test accord, with added clauses against missiles, crossings and drones. If
// `excepted` is true, the accord permits fire in air defence.
func battleJudge(nations int, excepted bool) (*attribution.Judge, error) {
	net, err := treaty.NewNetwork(treatytest.Accord(nations, func(a *treaty.Accord) {
		if excepted {
			a.Policy.Rules, a.Clauses[0].Exceptions = 2, []treaty.Exception{{Kind: treaty.ExceptAirDefence}}
		}
		a.Clauses[0].Classes = append(a.Clauses[0].Classes, treaty.ClassMissile)
		a.Clauses = append(a.Clauses, treaty.Clause{
			ID: "2", Text: "Nobody crosses the line.", Act: treaty.ActCrossing,
			Classes: []treaty.EventClass{treaty.ClassVehicle, treaty.ClassPerson}, From: a.Founded,
		}, treaty.Clause{
			ID: "3", Text: "No drone within 20 km of the line.", Act: treaty.ActFlight,
			Classes: []treaty.EventClass{treaty.ClassUAV}, WithinMm: 20_000_000, From: a.Founded,
		})
	}))
	if err != nil {
		return nil, err
	}
	return attribution.New(attribution.Config{Net: net})
}
