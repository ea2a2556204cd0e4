package cli_test

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"truceline/internal/fullset"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// network implements the script command "network NATION...". It creates a node folder n/NATION for each, on free ports,
// with all peers configured. Options before the nations: "next" creates next/NATION under the accord successor.cbor;
// "join" has the nodes in n join that accord, and "join=DIR" the accord in DIR.
func network(ts *testscript.TestScript, _ bool, nations []string) {
	dir, keys, founding := "n/", "keys/", "founding.cbor"
	next, join := nations[0] == "next", nations[0] == "join"
	if next || join {
		dir, keys, founding, nations = "next/", "next/keys/", "successor.cbor", nations[1:]
	}
	if in, ok := strings.CutPrefix(nations[0], "join="); ok {
		join, keys, founding, nations = true, in+"/keys/", in+"/successor.cbor", nations[1:]
	}
	addrs := map[string]string{}
	for _, n := range nations {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		ts.Check(err)
		defer l.Close() // held until all ports are chosen, so that they differ
		addrs[n] = fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", l.Addr().(*net.TCPAddr).Port)
	}
	for _, n := range nations {
		args := []string{
			"node", "init", "--dir", dir + n, "--nation", n, "--founding", founding, "--keys", keys + n,
			"--listen", addrs[n], "--observe", "127.0.0.1:0", "--operator", "127.0.0.1:0",
		}
		if join {
			args = []string{"node", "join", founding, "--dir", "n/" + n, "--keys", keys + n, "--listen", addrs[n]}
		} else if _, err := os.Stat(ts.MkAbs("n/" + n)); next && err == nil {
			args = append(args, "--before", "n/"+n)
		} else if n == nations[0] {
			args = append(args, "--review")
		}
		for _, m := range nations {
			if m != n {
				args = append(args, "--peer", m+"="+addrs[m])
			}
		}
		ts.Check(ts.Exec("truceline", args...))
	}
}

// older implements the script command "older". It sets OLDER to the program of the oldest release that is compatible
// with this one. It builds the program unless the variable TRUCELINE_PROGRAM_COMMIT names it.
func older(ts *testscript.TestScript, _ bool, _ []string) {
	const commit = fullset.OldestBeside
	if program := os.Getenv("TRUCELINE_PROGRAM_" + commit); program != "" {
		ts.Setenv("OLDER", program)
		return
	}
	dir := ts.MkAbs("older")
	ts.Check(os.Mkdir(dir, 0o755))
	program, err := fullset.Build(commit, dir)
	ts.Check(err)
	ts.Setenv("OLDER", program)
}

// now implements the script command "now VARIABLE", which sets the variable to the current time.
func now(ts *testscript.TestScript, _ bool, args []string) {
	ts.Setenv(args[0], treaty.TimeOf(time.Now()).String())
}

// shots implements the script command "shots DIR NATION...". It writes each nation's detections of one howitzer shot, 2
// km north of the test line, at 2020-01-01T01:00:00Z. Sound travels in straight rays through still air at 15 °C.
func shots(ts *testscript.TestScript, _ bool, args []string) {
	dir, nations := ts.MkAbs(args[0]), args[1:]
	ts.Check(os.MkdirAll(dir, 0o755))
	began := treaty.TimeOf(time.Date(2020, 1, 1, 1, 0, 0, 0, time.UTC))
	const (
		lat0, lon0 = 48.038, 37.8
		perDegree  = 111_200.0
		sound      = 340.3
	)
	for k, n := range nations {
		var out []byte
		for i := range 6 {
			angle := 2*math.Pi*float64(i*len(nations)+k)/float64(6*len(nations)) + 0.1
			metres := 1500 + 400*float64(i)
			x, y := metres*math.Sin(angle), metres*math.Cos(angle)
			pose := treaty.Pose{SigmaMm: 1500, Position: treaty.Position{
				LatE7: int64((lat0 + y/perDegree) * 1e7),
				LonE7: int64((lon0 + x/(perDegree*math.Cos(lat0*math.Pi/180))) * 1e7),
			}}
			base := treaty.Detection{
				Sensor: treaty.SensorID(fmt.Sprintf("acoustic:%d", i)), Modality: treaty.ModalityAcoustic,
				Mode:       treaty.ModeSimulated,
				TimeSource: treaty.TimeGNSS, Pose: pose, Class: treaty.ClassArtillery, Confidence: 900_000,
				Trust: treaty.TrustChannel,
				Raw:   treaty.HashOf(fmt.Append(nil, n, i)), Time: treaty.TimeQuantity{Value: began, SigmaNs: 2_000_000},
			}
			base.AddOriginal(treaty.Original{Field: "pose_sigma_m", Value: "1.77 m", Statistic: "CE 50 %"})
			state, pick := base, base
			state.Class, state.NativeID = treaty.ClassUndetermined, "state"
			state.Status = &treaty.SensorStatus{System: "OK", RangeM: 8000, TempMC: 15_000, HaveTemp: true}
			pick.Time.Value = began.Add(time.Duration(metres / sound * 1e9))
			pick.NativeID = "pick"
			pick.Arrival = &treaty.Arrival{
				Phase: treaty.PhaseMuzzleBlast, SNRmB: 2500, AmplitudeMB: 9500,
				PeriodUs: 30_000,
			}
			for _, d := range []treaty.Detection{state, pick} {
				line, err := ndjson.Encode(&d)
				ts.Check(err)
				out = append(append(out, line...), '\n')
			}
		}
		ts.Check(os.WriteFile(filepath.Join(dir, n+".ndjson"), out, 0o644))
	}
}

// eventually implements the script command "eventually TEXT COMMAND...", which repeats a command until its output
// contains the literal text.
func eventually(ts *testscript.TestScript, _ bool, args []string) {
	tick := time.NewTicker(250 * time.Millisecond)
	defer tick.Stop()
	for end := time.After(90 * time.Second); ; {
		err := ts.Exec(args[1], args[2:]...)
		out := ts.ReadFile("stdout")
		if strings.Contains(out, args[0]) {
			return
		}
		select {
		case <-tick.C:
		case <-end:
			ts.Fatalf("waited 90 s for %q; last:\n%s%s%v", args[0], out, ts.ReadFile("stderr"), err)
		}
	}
}

// observer implements the script command "observe DIR". It sets NODE to the public API address of the node that runs in
// DIR.
func observer(ts *testscript.TestScript, _ bool, args []string) {
	var at struct{ Observe string }
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(filepath.Join(args[0], "running.json"))), &at))
	ts.Setenv("NODE", at.Observe)
}

// fetch implements the script command "fetch URL", which writes the page at URL to stdout.
func fetch(ts *testscript.TestScript, _ bool, args []string) {
	answer, err := http.Get(args[0])
	ts.Check(err)
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		ts.Fatalf("%s: %s", args[0], answer.Status)
	}
	_, err = io.Copy(ts.Stdout(), answer.Body)
	ts.Check(err)
}

// pickHash returns a script command that sets a variable to the first 64-digit hash in the given JSON field of a file.
func pickHash(field string) func(*testscript.TestScript, bool, []string) {
	return func(ts *testscript.TestScript, _ bool, args []string) {
		m := regexp.MustCompile(`"` + field + `": "([0-9a-f]{64})"`).FindStringSubmatch(ts.ReadFile(args[0]))
		if m == nil {
			ts.Fatalf("no %s in %s", field, args[0])
		}
		ts.Setenv(args[1], m[1])
	}
}

// pickSensor implements a script command with the arguments FILE NAME. It sets the variable NAME to the first sensor
// that the error in FILE names.
func pickSensor(ts *testscript.TestScript, _ bool, args []string) {
	m := regexp.MustCompile(`sensors of this nation: ([^, \n]+)`).FindStringSubmatch(ts.ReadFile(args[0]))
	if m == nil {
		ts.Fatalf("no sensor in %s", args[0])
	}
	ts.Setenv(args[1], m[1])
}
