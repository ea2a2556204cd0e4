// Command gotest runs go test with its arguments and prints each package's result. It writes the skipped tests, with
// their reasons, to the file that is named first:
//
//	go run .ci/gotest.go FILE ./...
package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
}

// place is where a test said something.
var place = regexp.MustCompile(`^\s*\w+\.go:\d+: `)

func main() {
	cmd := exec.Command("go", append([]string{"test", "-json"}, os.Args[2:]...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	said := map[[2]string]string{} // by package and test
	var skipped []string
	var passed []event
	in := bufio.NewReader(out)
	for {
		line, err := in.ReadBytes('\n')
		if err != nil {
			break
		}
		var e event
		if json.Unmarshal(line, &e) != nil {
			fmt.Print(string(line))
			continue
		}
		id := [2]string{e.Package, e.Test}
		switch {
		case e.Output != "" && e.Test == "":
			if !strings.Contains(e.Output, "[no test files]") && e.Output != "PASS\n" {
				fmt.Print(e.Output)
			}
		case e.Output != "" && !strings.HasPrefix(e.Output, "=== "):
			said[id] += e.Output
		case e.Action == "pass" && e.Test != "":
			passed = append(passed, e)
		case e.Action == "fail":
			fmt.Print(said[id])
		case e.Action == "skip" && e.Test != "":
			why, _, _ := strings.Cut(said[id], "--- SKIP")
			why = strings.TrimSpace(why)
			why = place.ReplaceAllString(why[strings.LastIndex(why, "\n")+1:], "") // a script logs much before it
			skipped = append(skipped, fmt.Sprintf("%s: %s %s\n", why, e.Package, e.Test))
		}
		if e.Action == "pass" || e.Action == "fail" || e.Action == "skip" {
			delete(said, id)
		}
	}
	failed := cmd.Wait() != nil
	slices.SortFunc(passed, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	fmt.Println("the slowest tests:")
	for _, e := range passed[:min(len(passed), 25)] {
		fmt.Printf("%5.0fs  %s %s\n", e.Elapsed, e.Package, e.Test)
	}
	slices.Sort(skipped)
	if err := os.WriteFile(os.Args[1], []byte(strings.Join(skipped, "")), 0o644); err != nil {
		fmt.Fprintln(os.Stderr, err)
		failed = true
	}
	if failed {
		os.Exit(1)
	}
}
