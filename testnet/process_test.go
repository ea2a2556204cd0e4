package testnet_test

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"truceline/internal/fullset"
	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// nodeYAML returns a node.yaml with the documented fields of truceline node run. The program's own writer is in package
// cli, which is not imported here.
func nodeYAML(s testnet.Seat, accord treaty.Hash, pace testnet.Pace, clock *testnet.ClockBase) ([]byte, error) {
	peers := map[string][]string{}
	for k, at := range s.Peers {
		if k != s.Nation {
			peers[string(k)] = at
		}
	}
	doc := map[string]any{
		"nation": string(s.Nation), "accord": accord.String(), "founding": testnet.FoundingName,
		"keys": testnet.KeysName,
		"data": testnet.DataName, "listen": s.Ports.Multiaddrs(), "peers": peers,
		"observe": s.Ports.ObserveAddr(), "operator": s.Ports.OperatorAddr(), "log_level": slog.LevelInfo.String(),
		"timing": map[string]any{
			"heartbeat": pace.Timing.Heartbeat.String(), "election": pace.Timing.Election.String(),
			"lease": pace.Timing.Lease.String(), "commit": pace.Timing.Commit.String(),
			"round": pace.RoundTimeout.String(),
		},
	}
	if s.Ports.API != "" {
		doc["plaintext"] = true // a link between network namespaces never leaves the machine
	}
	if s.Hostile.Cast != "" {
		doc["adversary"] = s.Hostile.Cast
	}
	if clock != nil {
		doc["clock"] = map[string]any{"at": clock.At, "base": clock.Base, "speed": clock.Speed}
	}
	return yaml.Marshal(doc)
}

// Would catch Up starting the test binary as its nodes, which would run the tests again recursively.
func TestNoTestIsNode(t *testing.T) {
	land, err := scenarios.Get("breach")
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "net")
	p, err := testnet.Up(testnet.UpConfig{Dir: dir, Nations: 4, Land: land, Speed: 1, NodeFile: nodeYAML})
	if err == nil || !strings.Contains(err.Error(), "truceline/testnet/trucetest") {
		t.Errorf("%v, %v", p, err)
	}
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("it has made a folder: %v", err)
	}
}

// startProcesses builds the program, starts a node for each nation, and waits until they have joined.
func startProcesses(t *testing.T, c testnet.UpConfig) (*testnet.Processes, *testnet.Session) {
	t.Helper()
	fullset.Only(t, "starts processes")
	bin := filepath.Join(t.TempDir(), "truceline")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", bin, "truceline/cli/truceline").CombinedOutput(); err != nil {
		t.Fatalf("build the program: %v\n%s", err, out)
	}
	dir := filepath.Join(t.TempDir(), "net")
	c.Dir, c.NodeFile, c.Program = dir, nodeYAML, bin
	if _, err := testnet.Up(c); err != nil {
		t.Fatal(err)
	}
	p, err := testnet.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	p.Program = bin
	t.Cleanup(func() {
		if err := p.Down(context.Background()); err != nil {
			t.Error(err)
		}
		for _, s := range p.Seats {
			if p.Running(s) {
				t.Errorf("%s still runs", s.Nation)
			}
			if _, err := os.Stat(filepath.Join(s.Dir, "running.json")); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("%s did not end cleanly: it left running.json (%v)", s.Nation, err)
			}
			if t.Failed() {
				showLog(t, s)
			}
		}
	})
	s := p.Session(testnet.Progress{Say: func(line string) { t.Log(line) }})
	t.Cleanup(s.Close)
	if err := s.Join(t.Context()); err != nil {
		t.Fatal(err)
	}
	return p, s
}

// With f of five processes killed by SIGKILL, the verdict must not change, and the killed node must catch up after a
// restart. Would catch a node that cannot start from a killed node's files, and a network that needs all its nodes.
func TestProcesses(t *testing.T) {
	land, err := scenarios.Get("breach")
	if err != nil {
		t.Fatal(err)
	}
	p, s := startProcesses(t, testnet.UpConfig{Nations: 5, Land: land, Speed: 30})
	victim := p.Seats[1]
	if err := p.Kill(t.Context(), victim); err != nil {
		t.Fatal(err)
	}
	r, err := s.Scenario(t.Context(), p.Land)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("\n%s", r.Table)
	if !r.OK() || r.Table.Count[scenario.ResultRight] != 1 {
		t.Errorf("with one nation of five dead: %s; %v %v", r.Table.Summary(), r.Proofs.Problems, r.Violations)
	}
	if len(r.Down) != 1 || r.Down[0] != victim.Nation {
		t.Errorf("down are %v, want %s", r.Down, victim.Nation)
	}
	if err := p.Restart(t.Context(), victim); err != nil {
		t.Fatal(err)
	}
	if err := s.Join(t.Context()); err != nil {
		t.Fatalf("after the restart: %v", err)
	}
	// All nodes, including the restarted one, must hold the same entries and serve valid proofs.
	if bad := testnet.Inspect(t.Context(), s.Net, s.Clients); len(bad) > 0 {
		t.Errorf("after the killed nation's return: %q", bad)
	}
}

func showLog(t *testing.T, s testnet.Seat) {
	b, err := os.ReadFile(filepath.Join(s.Dir, "node.log"))
	if err != nil {
		return
	}
	t.Logf("%s:\n%s", s.Nation, b[max(0, len(b)-2000):])
}
