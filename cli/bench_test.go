package cli

import (
	"bytes"
	"context"
	"strings"
	"testing"

	"truceline/internal/exit"
)

// Would catch a benchmark that starts despite invalid flags, or reports only the first of them.
func TestBenchRefuses(t *testing.T) {
	var out, errs bytes.Buffer
	code := Run(context.Background(),
		[]string{"bench", "--nations", "3,x", "--in-flight", "0", "--duration", "1ns", "--bytes", "10"},
		strings.NewReader(""), &out, &errs)
	if code != exit.Usage {
		t.Errorf("exit code %d, want %d", code, exit.Usage)
	}
	for _, want := range []string{"--nations", "--in-flight", "--duration", "--bytes"} {
		if !strings.Contains(errs.String(), want) {
			t.Errorf("the answer does not name %s:\n%s", want, errs.String())
		}
	}
	if out.Len() > 0 {
		t.Errorf("it has measured something: %s", out.String())
	}
}

// Would catch a soak test that reports no loss without having run, a table that differs from its figures, and errors
// that omit the limits.
func TestSensorSoak(t *testing.T) {
	var out, errs bytes.Buffer
	args := []string{
		"sensor", "soak", "--hours", "1", "--nations", "4", "--sensors", "8", "--detections", "60",
		"--dir", t.TempDir(),
	}
	if code := Run(context.Background(), args, strings.NewReader(""), &out, &errs); code != 0 {
		t.Fatalf("exit code %d: %s", code, errs.String())
	}
	for _, want := range []string{"60 detections of 8 sensors over 4 nations", "0 lost, 0 twice", "live heap"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the answer has no %q:\n%s", want, out.String())
		}
	}
	errs.Reset()
	code := Run(context.Background(), append(args[:2:2], "--hours", "0", "--nations", "1"), strings.NewReader(""), &out,
		&errs)
	if code == 0 || !strings.Contains(errs.String(), "hours: 0") || !strings.Contains(errs.String(), "nations: 1") {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
}
