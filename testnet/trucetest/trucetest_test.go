package trucetest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node/inspect"
	"truceline/node/observe"
	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/testnet/trucetest"
	"truceline/treaty"
)

const gun = `
name: gun
like: breach
duration: 1m
events:
  - {id: g, kind: artillery, side: B, at: 5s, along_km: 14, off_m: 2600}
`

func settled(v *observe.VerdictView) bool { return v.Settled }

// A gun in a user's own scenario must become a settled breach. Would catch a component that is not connected to the
// next.
func TestGun(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	net := trucetest.Start(t, trucetest.Options{Speed: 10})
	net.Play(gun)
	if v := net.Wait("a verdict", time.Minute, settled); v.Verdict.Outcome != treaty.Breach || v.Verdict.Party != "B" {
		t.Errorf("%s", v.Verdict.Summary)
	}
}

// Half of the nations send their detections only after the others have attested INCONCLUSIVE. Would catch a first
// verdict that is marked as settled while its replacement is under way.
func TestSettled(t *testing.T) {
	fullset.Only(t, "runs a network in real time")
	net := trucetest.Start(t, trucetest.Options{Speed: 10})
	s, err := scenario.Parse([]byte(gun))
	if err != nil {
		t.Fatal(err)
	}
	night, err := s.Play(net.Net.Net.Nations())
	if err != nil {
		t.Fatal(err)
	}
	night.Postpone(net.Clock.Now().Sub(treaty.TimeOf(s.Start)))
	for _, k := range net.Net.Net.Nations()[:2] {
		for i := range night.Feed[k] {
			night.Feed[k][i].At = night.Feed[k][i].At.Add(50 * time.Second)
		}
	}
	if err := testnet.Play(t.Context(), testnet.Playback(night.Feed), net.Clients, net.Clock, nil); err != nil {
		t.Fatal(err)
	}
	if v := net.Wait("a verdict", time.Minute, settled); v.Verdict.Outcome != treaty.Breach {
		t.Errorf("%s", v.Verdict.Summary)
	}
}

// Runs the example of docs/integrators/testing.md, which uses only HTTP, in real time. Would catch a request or
// response format that no longer matches the example, and a node that cannot explain the verdict.
func TestExample(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("there is no python3")
	}
	net := trucetest.Start(t, trucetest.Options{})
	var nations []map[string]string
	for _, c := range net.Clients {
		nations = append(nations, map[string]string{
			"nation": string(c.Nation), "observe": "http://" + c.Observe, "operator": "http://" + c.Operator,
		})
	}
	b, err := json.Marshal(map[string]any{"nations": nations})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "net.json")
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), python, "../example/gun.py")
	cmd.Env = append(os.Environ(), "NETWORK="+file)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	v := net.Wait("the breach", time.Minute, settled)
	res, err := http.Get(nations[1]["operator"] + "/v1/why?near=45.18,61.58,2&at=" + v.Verdict.Time.String())
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	var why inspect.Why
	if err := json.NewDecoder(res.Body).Decode(&why); err != nil {
		t.Fatal(err)
	}
	if len(why.Heard) != 4 || len(why.Events) != 1 || why.Events[0].Verdict != v.ID {
		t.Errorf("why: %+v", why)
	}
}

// failing is a testing.TB that records its output and cleanups instead of failing the real test.
type failing struct {
	testing.TB
	said  strings.Builder
	ended []func()
	fails bool
}

func (f *failing) Cleanup(do func())          { f.ended = append(f.ended, do) }
func (f *failing) Failed() bool               { return f.fails }
func (f *failing) Logf(s string, args ...any) { fmt.Fprintf(&f.said, s+"\n", args...) }
func (f *failing) Fatalf(s string, args ...any) {
	f.Logf(s, args...)
	f.fails = true
	panic(f)
}

// Would catch a Wait that times out without reporting what it awaited, the verdicts so far, and the nodes' log.
func TestWaitsInVain(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	f := &failing{TB: t}
	func() {
		defer func() {
			if recover() != f {
				t.Error("Wait returned instead of failing the test")
			}
		}()
		trucetest.Start(f, trucetest.Options{}).Wait("rain", time.Second, func(*observe.VerdictView) bool {
			return false
		})
	}()
	for _, end := range f.ended {
		end()
	}
	for _, want := range []string{"waited 1s for rain", "FINAL so far: nothing", "the nodes' log ends with\ntime="} {
		if !strings.Contains(f.said.String(), want) {
			t.Errorf("it does not say %q:\n%s", want, f.said.String())
		}
	}
}
