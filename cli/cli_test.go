package cli_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"truceline/cli"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/fullset"
	"truceline/testnet"
	"truceline/treaty/treatytest"
)

func TestMain(m *testing.M) {
	// The tests give one accord many ledgers, which a shared copy would call forks.
	if os.Getenv("TRUCELINE_CACHE") == "" {
		os.Setenv("TRUCELINE_CACHE", "off")
	}
	testscript.Main(m, map[string]func(){
		"truceline":        func() { os.Exit(cli.Main()) },
		"truceline-verify": func() { os.Exit(term.Main(verify.App())) },
	})
}

// TestScripts runs the scripts in testdata/script against the real program. It would catch a command that overwrites a
// file, accepts invalid input, exits with the wrong code, or makes the founding ceremony impossible to finish.
func TestScripts(t *testing.T) {
	p := treatytest.NewProven(4)
	server := httptest.NewServer(observerOf(p))
	t.Cleanup(server.Close)
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Setup: func(e *testscript.Env) error {
			e.Setenv("OBSERVER", server.URL)
			e.Setenv("ID", p.ID.String())
			e.Setenv("SHORT", p.ID.String()[:12])
			e.Setenv("NO_COLOR", "")
			e.Setenv("TRUCELINE_CACHE", filepath.Join(e.WorkDir, ".cache"))
			examples, err := filepath.Abs("../docs/examples")
			if err != nil {
				return err
			}
			e.Setenv("EXAMPLES", examples)
			e.Defer(func() { // stop any testnet that a failed script left running
				if p, err := testnet.Open(filepath.Join(e.WorkDir, "net")); err == nil {
					_ = p.Down(context.Background())
				}
			})
			return writeProven(p, filepath.Join(e.WorkDir, "v"))
		},
		Condition: func(name string) (bool, error) {
			switch name {
			case "full":
				return fullset.On(), nil
			case "ci":
				return os.Getenv("CI") != "" || fullset.On(), nil
			case "older":
				return fullset.On() && fullset.HasCommit(fullset.OldestBeside), nil
			}
			return false, fmt.Errorf("no such condition: %s", name)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"code": code, "perm": perm, "private": private, "ceremony": ceremony, "cards": cards,
			"ready": ready, "without": without, "flip": flip, "append": appendFile, "term": terminate,
			"network": network, "older": older, "shots": shots, "now": now, "eventually": eventually,
			"capture": capture, "datagrams": datagrams,
			"observe": observer, "first": pickHash("id"), "beginning": begin,
			"incident": pickHash("incident"), "accord": pickHash("accord"), "digest": pickHash("digest"),
			"sensor": pickSensor, "fetch": fetch,
		},
	})
}

// code implements the script command "code N COMMAND ARGS...", which runs a command that must exit with code N.
func code(ts *testscript.TestScript, _ bool, args []string) {
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	if err := ts.Exec(args[1], args[2:]...); err != nil {
		exit, ok := errors.AsType[*exec.ExitError](err)
		if !ok {
			ts.Fatalf("%v", err)
		}
		got = exit.ExitCode()
	}
	if got != want {
		ts.Fatalf("%s: exit code %d, want %d", strings.Join(args[1:], " "), got, want)
	}
}

// perm implements the script command "perm MODE FILE", which checks a file's permissions.
func perm(ts *testscript.TestScript, _ bool, args []string) {
	info, err := os.Stat(ts.MkAbs(args[1]))
	ts.Check(err)
	if got := fmt.Sprintf("%o", info.Mode().Perm()); got != args[0] {
		ts.Fatalf("%s has mode %s, want %s", args[1], got, args[0])
	}
}

// private implements the script command "private DIR". It checks that other accounts can read nothing in DIR,
// regardless of the modes of its parents.
func private(ts *testscript.TestScript, _ bool, args []string) {
	files := 0
	ts.Check(filepath.WalkDir(ts.MkAbs(args[0]), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if errors.Is(err, fs.ErrNotExist) { // the node has removed it
			return nil
		}
		if files++; err == nil && info.Mode().Perm()&0o077 != 0 {
			err = fmt.Errorf("%s has mode %v", path, info.Mode())
		}
		return err
	}))
	if files < 5 {
		ts.Fatalf("%d files in %s: this tests nothing", files, args[0])
	}
}

// ceremony implements the script command "ceremony NATION...". It runs the founding ceremony with the real commands,
// and leaves keys/NATION, accord.yaml and founding.cbor. Options before the nations: "government" also makes government
// keys, in gov/NATION; "every-shot" does not except air defence, so that the sound of a shot is a breach at once,
// without the wait of 130 s for a landing; "template=FILE" replaces the template of accord init.
func ceremony(ts *testscript.TestScript, _ bool, nations []string) {
	run := func(args ...string) { ts.Check(ts.Exec("truceline", args...)) }
	var cards, sigs []string
	everyShot := nations[0] == "every-shot"
	if everyShot {
		nations = nations[1:]
	}
	template, ownTemplate := strings.CutPrefix(nations[0], "template=")
	if ownTemplate {
		nations = nations[1:]
	}
	governments := nations[0] == "government"
	if governments {
		nations = nations[1:]
	}
	for _, n := range nations {
		run("keys", "new", "--nation", n, "--dir", "keys/"+n)
		card := []string{"accord", "card", "--nation", n, "--name", "Land of " + n, "--keys", "keys/" + n}
		if governments {
			run("keys", "government", "--nation", n, "--dir", "gov/"+n)
			card = append(card, "--government", "gov/"+n+"/public.yaml")
		}
		run(card...)
		cards, sigs = append(cards, n+".card.yaml"), append(sigs, n+".accord-sig")
	}
	run("accord", "init")
	if ownTemplate {
		ts.Check(os.Rename(ts.MkAbs(template), ts.MkAbs("accord-template.yaml")))
	}
	// The scripts read the ledger on the public listener, and do not wait for late sounds.
	terms := strings.NewReplacer("publish: findings", "publish: everything", "grace: 10s", "grace: 2s").
		Replace(ts.ReadFile("accord-template.yaml"))
	if everyShot {
		terms = regexp.MustCompile(` *except:\n.*return_fire.*\n.*air_defence.*\n.*exercise.*\n`).ReplaceAllString(terms, "")
		terms = strings.ReplaceAll(terms, "{kind: return_fire, notice_after: 10s}, ", "")
	}
	ts.Check(os.WriteFile(ts.MkAbs("accord-template.yaml"), []byte(terms), 0o600))
	run(append([]string{"accord", "draft"}, cards...)...)
	run("accord", "show", "--json", "accord.yaml")
	var print struct{ Fingerprint, Spoken string }
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &print))
	// Give the fingerprint in different forms: as printed, and as people write it down from dictation.
	forms := []string{
		print.Fingerprint, print.Spoken, strings.ReplaceAll(print.Spoken, " ", ", "),
		strings.ToUpper(strings.ReplaceAll(print.Fingerprint, " ", "-")),
	}
	for i, n := range nations {
		run("accord", "sign", "accord.yaml", "--nation", n, "--keys", "keys/"+n, "--fingerprint", forms[i%len(forms)])
	}
	run(append([]string{"accord", "merge"}, sigs...)...)
	run("accord", "verify", "founding.cbor")
}

// ready implements the script command "ready FILE". It waits until the file exists or, if it is a socket, accepts
// connections. "! ready FILE" waits for the opposite.
func ready(ts *testscript.TestScript, neg bool, args []string) {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for end := time.After(time.Minute); ; {
		path := ts.MkAbs(args[0])
		info, err := os.Stat(path)
		if err == nil && info.Mode()&os.ModeSocket != 0 {
			var conn net.Conn
			if conn, err = net.Dial("unix", path); err == nil {
				_ = conn.Close()
			}
		}
		if (err == nil) != neg {
			return
		}
		select {
		case <-tick.C:
		case <-end:
			ts.Fatalf("%s: waited a minute", args[0])
		}
	}
}

// without implements the script command "without WORD FILE", which deletes the lines that contain WORD.
func without(ts *testscript.TestScript, _ bool, args []string) {
	var out strings.Builder
	n := 0
	for l := range strings.Lines(ts.ReadFile(args[1])) {
		if strings.Contains(l, args[0]) {
			n++
			continue
		}
		out.WriteString(l)
	}
	if n == 0 {
		ts.Fatalf("no line of %s holds %q", args[1], args[0])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(out.String()), 0o600))
}

// appendFile implements the script command "append FROM TO", which appends the file FROM to the file TO.
func appendFile(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(ts.ReadFile(args[1])+ts.ReadFile(args[0])), 0o600))
}

// begin implements the script command "beginning ID VARIABLE". It sets the variable to the id's first 12 characters,
// which most output shows.
func begin(ts *testscript.TestScript, _ bool, args []string) { ts.Setenv(args[1], args[0][:12]) }

// flip implements the script command "flip FILE OFFSET", which changes one byte.
func flip(ts *testscript.TestScript, _ bool, args []string) {
	b := []byte(ts.ReadFile(args[0]))
	at, err := strconv.Atoi(args[1])
	ts.Check(err)
	b[at] ^= 1
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), b, 0o600))
}

// capture implements the script command "capture FILE PORT LINES". It writes a raw-IP pcap file with each line as a
// datagram to PORT.
func capture(ts *testscript.TestScript, _ bool, args []string) {
	port, err := strconv.ParseUint(args[1], 10, 16)
	ts.Check(err)
	out := new(bytes.Buffer)
	put := func(order binary.ByteOrder, v ...uint16) { ts.Check(binary.Write(out, order, v)) }
	put(binary.LittleEndian, 0xc3d4, 0xa1b2, 2, 4, 0, 0, 0, 0, 0xffff, 0, 101, 0)
	for line := range strings.Lines(ts.ReadFile(args[2])) {
		line = strings.TrimSpace(line)
		size := uint16(len(line))
		put(binary.LittleEndian, 0xef10, 0x5e0b, 0, 0, size+28, 0, size+28, 0)
		put(binary.BigEndian, 0x4500, size+28, 0, 0, 64<<8|17, 0, 192<<8, 2<<8|1, 192<<8, 2<<8|2, 7, uint16(port),
			size+8, 0)
		out.WriteString(line)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), out.Bytes(), 0o600))
}

// datagrams implements the script command "datagrams ADDRESS LINES", which sends each line by UDP.
func datagrams(ts *testscript.TestScript, _ bool, args []string) {
	c, err := net.Dial("udp", args[0])
	ts.Check(err)
	defer c.Close()
	for line := range strings.Lines(ts.ReadFile(args[1])) {
		_, err := c.Write([]byte(strings.TrimSpace(line)))
		ts.Check(err)
	}
}

// terminate implements the script command "term DIR", which sends SIGTERM to the node that runs in DIR.
func terminate(ts *testscript.TestScript, _ bool, args []string) {
	var at struct{ PID int }
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(filepath.Join(args[0], "running.json"))), &at))
	p, err := os.FindProcess(at.PID)
	ts.Check(err)
	ts.Check(p.Signal(syscall.SIGTERM))
}
