package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"truceline/internal/exit"
	"truceline/treaty"
)

const heard = `{"sensor":"acoustic:1","modality":"acoustic","mode":"SIMULATED","time":"2020-01-01T01:00:00Z","time_sigma_s":0.001,` +
	`"time_source":"GNSS","lat":48.01,"lon":37.8,"pose_sigma_m":1.5,"class":"SHOT","confidence":0.8,"trust":"channel",` +
	`"native_id":"a,\nb","arrival":{"phase":"muzzle_blast"}}` + "\n"

// quiet is a reader that returns one line, and then blocks.
type quiet struct {
	line io.Reader
	wait func()
}

func (q quiet) Read(p []byte) (int, error) {
	if n, err := q.line.Read(p); err == nil {
		return n, nil
	}
	q.wait()
	select {}
}

// Would catch a command that Ctrl-C does not stop while it is blocked on its input.
func TestInterrupted(t *testing.T) {
	for _, args := range [][]string{
		{"sensor", "lint", "-"},
		{"sensor", "inspect", "-"},
		{"sensor", "inspect", "--format", "ndjson", "-"},
		{"sensor", "replay", "--operator", "127.0.0.1:1", "-"},
	} {
		for _, first := range []string{"", heard} {
			ctx, cancel := context.WithCancel(t.Context())
			if got := Run(ctx, args, quiet{strings.NewReader(first), cancel}, io.Discard, io.Discard); got != exit.Interrupted {
				t.Errorf("%q after %d bytes: exit code %d", args, len(first), got)
			}
		}
	}
}

// Would catch JSON output that is not an array with one detection per line.
func TestInspectJSON(t *testing.T) {
	for n := range 3 {
		var out bytes.Buffer
		file := filepath.Join(t.TempDir(), "x.ndjson")
		if err := os.WriteFile(file, []byte(strings.Repeat(heard, n)), 0o600); err != nil {
			t.Fatal(err)
		}
		if code := Run(t.Context(), []string{"sensor", "inspect", "--format", "ndjson", "--json", file}, nil, &out, io.Discard); code != 0 {
			t.Errorf("%d detections: exit code %d", n, code)
		}
		var list []treaty.Detection
		if err := json.Unmarshal(out.Bytes(), &list); err != nil || list == nil || len(list) != n {
			t.Errorf("%d detections: %d, %v in %s", n, len(list), err, out.Bytes())
		}
		if lines := bytes.Count(out.Bytes(), []byte("\n")); n > 0 && (lines != n+2 || list[0].NativeID != "a,\nb") {
			t.Errorf("%d detections in %d lines: %s", n, lines, out.Bytes())
		}
	}
}

// Would catch a file in the wrong format that is read to its end, rejecting every line; and reading that stops early
// although one line was valid.
func TestNothingReadable(t *testing.T) {
	const good = `{"sensor":"acoustic:17","modality":"acoustic","mode":"EXERCISE","time":"2026-11-22T22:10:00Z","time_sigma_s":0.001,` +
		`"time_source":"GNSS","lat":48.01,"lon":37.8,"pose_sigma_m":1.5,"class":"SHOT","confidence":0.8,"trust":"channel","arrival":{"phase":"unknown","amplitude_db":14.2}}` + "\n"
	bad := strings.Repeat("no\n", 20_000) // twice as many as are tried
	for text, want := range map[string]string{
		bad:                           "so the rest was skipped\n",
		good + bad:                    "1 detections",
		good + strings.Repeat(bad, 5): "so the rest was skipped\n",
	} {
		var out, errs bytes.Buffer
		code := Run(t.Context(), []string{"sensor", "lint", "-", "--format", "ndjson"}, strings.NewReader(text), &out,
			&errs)
		if code != exit.No || !strings.Contains(out.String(), want) || strings.Contains(out.String(),
			"the rest was skipped") != (text != good+bad) {
			t.Errorf("exit code %d: %s%s", code, &errs, out.Bytes()[max(0, out.Len()-300):])
		}
	}
}
