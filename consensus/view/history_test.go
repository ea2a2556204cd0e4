package view

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

var rewrite = flag.Bool("rewrite", false, "write what the histories lead to")

// TestHistories plays the scripts in testdata/histories. Each has commands and, after a line of dashes, the expected
// output. A changed output means that leaders change at other times.
//
//	nations 4 AUT           the number of nations, and the Byzantine ones
//	waits AUT               as leader, AUT omits a record. Other faults: stuck (finality stalls), silent, dead, unfit,
//	                        and apart (the listed nations reach only each other)
//	well AUT                clear AUT's faults
//	AUT signs 9 to BEL CZE  a Byzantine nation sends a change to view 9
//	run 12s                 advance the time
func TestHistories(t *testing.T) {
	files, err := filepath.Glob("testdata/histories/*.text")
	if err != nil || len(files) == 0 {
		t.Fatal(err, len(files))
	}
	for _, f := range files {
		t.Run(strings.TrimSuffix(filepath.Base(f), ".text"), func(t *testing.T) {
			b, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			script, want, _ := strings.Cut(string(b), "\n----\n")
			got := play(t, script)
			if got == want {
				return
			}
			if *rewrite {
				if err := os.WriteFile(f, []byte(script+"\n----\n"+got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			t.Errorf("now it leads to\n%s\nand not to\n%s\nAccept it with -rewrite.", got, want)
		})
	}
}

func play(t *testing.T, script string) string {
	t.Helper()
	var w *world
	for i, line := range strings.Split(script, "\n") {
		words := strings.Fields(strings.SplitN(line, "#", 2)[0])
		if len(words) == 0 {
			continue
		}
		var ks []treaty.Nation
		for _, k := range words[1:] {
			ks = append(ks, treaty.Nation(k))
		}
		set := func(of map[treaty.Nation]bool) {
			for _, k := range ks {
				of[k] = true
			}
		}
		bad := func(err error) {
			if err != nil {
				t.Fatalf("line %d: %s: %v", i+1, line, err)
			}
		}
		switch words[0] {
		case "nations":
			n, err := strconv.Atoi(words[1])
			bad(err)
			w = newWorld(n, ks[1:]...)
		case "run":
			d, err := time.ParseDuration(words[1])
			bad(err)
			w.run(d)
		case "waits":
			set(w.waits)
		case "stuck":
			set(w.stuck)
		case "silent":
			set(w.silent)
		case "dead":
			set(w.dead)
		case "unfit":
			set(w.unfit)
		case "apart":
			set(w.apart)
		case "well":
			for _, k := range ks {
				for _, of := range []map[treaty.Nation]bool{w.waits, w.stuck, w.silent, w.dead, w.unfit, w.apart} {
					delete(of, k)
				}
			}
		default:
			if len(words) < 5 || words[1] != "signs" || words[3] != "to" {
				bad(fmt.Errorf("%q is not a word of these texts", words[0]))
			}
			v, err := strconv.ParseUint(words[2], 10, 64)
			bad(err)
			w.lie(treaty.Nation(words[0]), v, ks[3:]...)
		}
	}
	return w.said.String()
}
