package sources_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"truceline/internal/fullset"
	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

func specs(t testing.TB, text string) (out []sources.Spec) {
	t.Helper()
	d := yaml.NewDecoder(strings.NewReader(text))
	d.KnownFields(true)
	if err := d.Decode(&out); err != nil {
		t.Fatal(err)
	}
	return out
}

// Would catch a registry entry without a name or description, and a sample that an operator cannot copy.
func TestSamples(t *testing.T) {
	r := sources.Builtin()
	seen := map[string]bool{}
	check := func(kind, name, about, sample string) {
		if seen[kind+name] || name == "" || len(about) < 10 || sample == "" {
			t.Errorf("%s %q: %q, sample %q", kind, name, about, sample)
		}
		seen[kind+name] = true
	}
	for i := range r.Transports {
		tr := &r.Transports[i]
		check("transport", tr.Name, tr.About, tr.Sample)
		if err := r.Check(specs(t, r.SampleOfTransport(tr))); err != nil {
			t.Errorf("sample of transport %s: %v", tr.Name, err)
		}
	}
	for i := range r.Formats {
		f := &r.Formats[i]
		check("format", f.Name, f.About, f.Sample)
		if _, err := sources.ParsePart(f.Sample); err != nil {
			t.Errorf("sample of format %s: %v", f.Name, err)
		}
		if f.Folder {
			continue
		}
		if err := r.Check(specs(t, r.SampleOfFormat(f))); err != nil {
			t.Errorf("sample of format %s: %v", f.Name, err)
		}
	}
}

// Would catch a configuration error that is ignored, or reported without its location.
func TestRefusals(t *testing.T) {
	r := sources.Builtin()
	for _, c := range []struct{ text, want string }{
		{"[{id: a, format: ndjson, transport: {type: file, path: x}}]", ""},
		{"[{id: '', format: ndjson, transport: stdin}]", "its id must have"},
		{"[{id: a, format: morse, transport: stdin}]", `format "morse" is unknown: use one of ndjson`},
		{"[{id: a, format: ndjson, transport: pigeon}]", `transport "pigeon" is unknown`},
		{"[{id: a, format: {type: ndjson, speed: 3}, transport: stdin}]", "it has no options"},
		{"[{id: a, format: ndjson, transport: {type: file, path: x, tail: true}}]", "tail is unknown here"},
		{"[{id: a, format: ndjson, transport: {type: file, path: [x]}}]", "transport file"},
		{"[{id: a, format: ndjson, transport: file}]", "path: name a file"},
		{"[{id: a, format: ndjson, transport: stdin}, {id: b, format: ndjson, transport: stdin}]", "only one source"},
		{"[{id: a, format: ndjson, transport: stdin}, {id: a, format: ndjson, transport: {type: file, path: x}}]", "the id is taken"},
		{"[{id: taken, format: ndjson, transport: stdin}]", "the id is taken"},
		{"[{id: a, format: ndjson, transport: {type: directory, poll: 1ms, match: '[', path: '', move_to: x}}]", "name a folder"},
		{"[{id: a, format: ndjson, transport: {type: directory, path: x, match: '['}}]", "write a pattern"},
		{"[{id: a, format: ndjson, transport: {type: directory, path: x, poll: 1ms}}]", "shorter than"},
		{"[{id: a, format: ndjson, transport: {type: directory, path: x/, move_to: ./x}}]", "the folder itself"},
		{"[{id: a, format: ndjson, transport: program}]", "name the program"},
		{"[{id: a, format: ndjson, transport: {type: program, command: [x], env: {'A=B': c}}}]", "cannot be set"},
		{"[{id: a, format: ndjson, transport: {type: program, command: [x], grace: 1h}}]", "grace"},
		{"[{id: a, format: {type: observer, offset: CET, places: {x: here}}, transport: stdin, mode: REAL}]", "offset from UTC"},
		{"[{id: a, format: {type: observer, watch: 2h}, transport: stdin, mode: REAL}]", "watch: 2h"},
		{"[{id: a, format: {type: observer, places: {x: here}}, transport: stdin, mode: REAL}]", `places: "x"`},
		{"[{id: a, format: livefire, transport: stdin}]", "does not carry"},
		{"[{id: a, format: firms, transport: {type: http, tokens: {x: y}}}]", "does not carry"},
		{"[{id: a, format: ndjson, transport: http}]", "tokens"},
		{"[{id: a, format: firms, transport: {type: file, path: x}}]", "write mode"},
		{"[{id: a, format: firms, transport: {type: file, path: x}, mode: REAL, replay: true}]", "never REAL"},
		{"[{id: a, format: ndjson, transport: {type: file, path: x}, mode: REAL}]", "remove it here"},
		{"[{id: a, format: ndjson, transport: stdin, identity: {peers: {'': [x]}}}]", "a peer without a name"},
		{"[{id: a, format: ndjson, transport: stdin, identity: {peers: {p: []}}}]", "has no sensors"},
		{"[{id: a, format: ndjson, transport: stdin, identity: {sensors: [x]}}, {id: b, format: ndjson, transport: {type: file, path: x}, identity: {sensors: [x]}}]", "only one source"},
	} {
		err := r.Check(specs(t, c.text), "taken")
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s:\n%v\nwant %q", c.text, err, c.want)
		}
	}
	two := "[{id: a, format: morse, transport: pigeon}, {id: a, format: ndjson, transport: file}]"
	if err := r.Check(specs(t, two)); err == nil || strings.Count(err.Error(), "\n") < 3 {
		t.Errorf("not all problems at once: %v", err)
	}
}

// Would catch options that are lost, or read differently, when a configuration is written and read again.
func TestPartRoundTrip(t *testing.T) {
	for _, text := range []string{"a", "{type: a}", `{type: a, x: "007", y: 007, z: [1, {k: v}], w: "a: b"}`, "type: a\nlist:\n  - 1\n  - two # words\n"} {
		p, err := sources.ParsePart(text)
		if err != nil {
			t.Fatal(err)
		}
		b, err := yaml.Marshal(p)
		if err != nil {
			t.Fatal(err)
		}
		again, err := sources.ParsePart(string(b))
		c, _ := yaml.Marshal(again)
		if err != nil || !bytes.Equal(b, c) {
			t.Errorf("%s\n%s\n%s\n%v", text, b, c, err)
		}
	}
	for _, text := range []string{"[a]", "{x: 1}", "{type: a, x: 1, x: 2}", "{type: a, x: &y 1, z: *y}", "{type: [a]}"} {
		if p, err := sources.ParsePart(text); err == nil {
			t.Errorf("%s was read as %+v", text, p)
		}
	}
}

// Would catch a built source that differs from its configuration.
func TestBuild(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "a.ndjson", string(line(t, 1))+"\nrubbish\n")
	write(t, dir, "f.csv", "latitude,longitude,bright_ti4,scan,track,acq_date,acq_time,satellite,confidence,frp\n48,37,300,0.4,0.4,2025-09-20,112,N20,n,0.5\n")
	list := specs(t, `
- {id: a, format: ndjson, transport: {type: file, path: a.ndjson}, identity: {trust: network, peers: {p: [x]}}}
- {id: f, format: firms, transport: {type: file, path: f.csv}, mode: EXERCISE}
- {id: s, format: ndjson, transport: stdin}
- {id: r, format: firms, transport: {type: file, path: f.csv}, replay: true}
`)
	got, err := sources.Builtin().Build(list, sources.Env{Dir: dir, Stdin: io.NopCloser(strings.NewReader("")), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if got[0].Trust != treaty.TrustNetwork || len(got[0].Bindings) != 1 || !got[3].Replay {
		t.Errorf("%+v", got)
	}
	if raws := drain(t, got[0].Source); len(raws) != 2 || raws[1] != "rubbish" {
		t.Errorf("%q", raws)
	}
	for i, want := range map[int]treaty.Mode{1: treaty.ModeExercise, 3: treaty.ModeReplay} {
		raws := drain(t, got[i].Source)
		ds, err := got[i].Decoder.Decode(sensorio.Raw{Bytes: []byte(raws[0])})
		if err != nil || len(ds) != 1 || ds[0].Mode != want {
			t.Errorf("%d: %v, %v, want mode %s", i, ds, err, want)
		}
	}
}

// Would catch a node that cannot start, or stop, before somebody writes into its pipe, and a pipe that ends with its
// first writer.
func TestNamedPipe(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mkfifo(filepath.Join(dir, "pipe"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := sources.Builtin().Build(specs(t, "[{id: a, format: ndjson, transport: {type: file, path: pipe}}]"), sources.Env{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	s := got[0].Source
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"1", "2"} {
		write(t, dir, "pipe", line+"\n")
		if r, _, err := s.Read(t.Context()); err != nil || string(r.Bytes) != line {
			t.Errorf("%q, %v", r.Bytes, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := s.Read(ctx); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

// Would catch a pipe that is abandoned after a writer sent garbage, or was cut off in the middle of a message.
func TestRubbishInAPipe(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mkfifo(filepath.Join(dir, "pipe"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := sources.Builtin().Build(specs(t, "[{id: a, format: cbor, transport: {type: file, path: pipe}}]"), sources.Env{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	s := got[0].Source
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	write(t, dir, "pipe", "rubbish")
	if _, _, err := s.Read(t.Context()); err == nil || errors.Is(err, sensorio.ErrEnd) {
		t.Fatalf("rubbish: %v", err)
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Fatalf("connecting again: %v", err)
	}
	write(t, dir, "pipe", "\x00\x00\x00\x01x")
	if r, _, err := s.Read(t.Context()); err != nil || string(r.Bytes) != "x" {
		t.Errorf("%q, %v", r.Bytes, err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

// Would catch a program that writes on while its pipe is opened again, and is ended by that (SIGPIPE).
func TestPipeIsNeverClosed(t *testing.T) {
	fullset.InCI(t)
	dir := t.TempDir()
	if err := syscall.Mkfifo(filepath.Join(dir, "pipe"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := sources.Builtin().Build(specs(t, "[{id: a, format: cbor, transport: {type: file, path: pipe}}]"), sources.Env{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	s := got[0].Source
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	w, err := os.OpenFile(filepath.Join(dir, "pipe"), os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	failed := make(chan error, 1)
	go func() {
		for {
			if _, err := w.Write(bytes.Repeat([]byte("rubbish "), 100)); err != nil {
				failed <- err
				return
			}
		}
	}()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for range 1_000 {
		if _, _, err := s.Read(ctx); err == nil || errors.Is(err, sensorio.ErrEnd) || ctx.Err() != nil {
			t.Errorf("rubbish: %v", err)
			break
		}
		if err := s.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	select {
	case err := <-failed:
		t.Errorf("who writes into the pipe: %v", err)
	default:
	}
	if err := errors.Join(w.Close(), s.Close()); err != nil {
		t.Error(err)
	}
}

// Would catch a program that is not the one of the configuration, or runs elsewhere.
func TestProgram(t *testing.T) {
	dir := t.TempDir()
	got, err := sources.Builtin().Build(specs(t, `[{id: a, format: ndjson, transport: {type: program, command: [/bin/sh, -c, "pwd; echo $X; cat"], env: {X: "1"}}}]`),
		sources.Env{Dir: dir, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	s := got[0].Source
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for _, want := range []string{dir, "1", "hello 1"} {
		if r, _, err := s.Read(t.Context()); err != nil || string(r.Bytes) != want {
			t.Errorf("%s, %v, want %q", r.Bytes, err, want)
		}
	}
}

// Would catch frames of CBOR that a program writes and that are cut, decoded or counted wrong.
func TestProgramCBOR(t *testing.T) {
	dir := t.TempDir()
	var frames []byte
	for i := range 2 {
		b := treaty.Encode(detection(i))
		frames = append(binary.BigEndian.AppendUint32(frames, uint32(len(b))), b...)
	}
	write(t, dir, "frames", string(frames))
	got, err := sources.Builtin().Build(specs(t, `[{id: a, format: cbor, transport: {type: program, command: [/bin/sh, -c, "cat frames; head -n 2 > told"]}}]`),
		sources.Env{Dir: dir, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	s := got[0].Source
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i := range 2 {
		r, ack, err := s.Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		want := detection(i)
		if ds, err := got[0].Decoder.Decode(r); err != nil || len(ds) != 1 || ds[0].ID() != want.ID() {
			t.Errorf("%+v, %v", ds, err)
		}
		if i == 1 {
			if err := ack(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	if _, _, err := s.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) {
		t.Error(err)
	}
	if b, err := os.ReadFile(filepath.Join(dir, "told")); err != nil || string(b) != "hello 1\nack 2\n" {
		t.Errorf("told %q, %v", b, err)
	}
}

// Would catch a file of sensors that admits every sensor, and a sensor that two files, or a file and a list, both
// claim.
func TestSensorsFile(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "east", "# the eastern arrays\nacoustic:1 # at the mill\n\nacoustic:2*\n")
	write(t, dir, "none", "# nobody\n")
	write(t, dir, "long", strings.Repeat("x", 100))
	build := func(a, b string) ([]sensorio.SourceConfig, error) {
		return sources.Builtin().Build(specs(t, "[{id: a, format: ndjson, transport: {type: file, path: x}, identity: {"+a+"}}, {id: b, format: ndjson, transport: {type: file, path: x}, identity: {"+b+"}}]"),
			sources.Env{Dir: dir})
	}
	got, err := build("sensors_file: east, sensors: [x]", "sensors: [y]")
	if err != nil || len(got[0].Sensors) != 3 || got[0].Sensors[2] != "acoustic:2*" {
		t.Errorf("%+v, %v", got, err)
	}
	for _, c := range []struct{ a, b, want string }{
		{"sensors_file: east", "sensors: [acoustic:21]", "only one source"},
		{"sensors_file: none", "", "lists no sensors"},
		{"sensors_file: gone", "", "no such file"},
		{"sensors_file: long", "", "1 to 64 bytes"},
	} {
		if _, err := build(c.a, c.b); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.a, err, c.want)
		}
	}
}

// Would catch a token that lets in the wrong sender, and one that others can read or guess.
func TestTokens(t *testing.T) {
	dir := t.TempDir()
	good, other := strings.Repeat("a", 32), strings.Repeat("b", 32)
	write(t, dir, "good", good+"\n")
	write(t, dir, "other", other)
	write(t, dir, "short", "1234")
	write(t, dir, "open", strings.Repeat("c", 32))
	if err := os.Chmod(filepath.Join(dir, "open"), 0o644); err != nil {
		t.Fatal(err)
	}
	build := func(tokens string) ([]sensorio.SourceConfig, error) {
		return sources.Builtin().Build(specs(t, "[{id: a, format: ndjson, transport: {type: http, tokens: "+tokens+"}}]"), sources.Env{Dir: dir})
	}
	for tokens, want := range map[string]string{
		"{x: short}": "at least 32", "{x: open}": "open to other accounts", "{x: none}": "no such file", "{x: good, y: good}": `token of "x" too`,
	} {
		if _, err := build(tokens); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", tokens, err, want)
		}
	}
	got, err := build("{array-7: good, array-8: other}")
	if err != nil {
		t.Fatal(err)
	}
	for header, want := range map[string]string{
		"Bearer " + good: "array-7", "Bearer " + other: "array-8", "": "", "Bearer ": "", "Bearer " + good + "x": "", good: "", "Basic " + good: "",
	} {
		r := httptest.NewRequest("POST", "/", nil)
		if header != "" {
			r.Header.Set("Authorization", header)
		}
		peer, err := got[0].Authenticate(r)
		if peer != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v, want %q", header, peer, err, want)
		}
	}
}

// Would catch a file that is read as something else.
func TestDetect(t *testing.T) {
	r := sources.Builtin()
	for _, c := range []struct {
		name, head string
		folder     bool
		want       string
	}{
		{"a.ndjson", "", false, "ndjson"},
		{"A.NDJSON", "", false, "ndjson"},
		{"-", string(line(t, 1)), false, "ndjson"},
		{"x.txt", "\xef\xbb\xbflatitude,longitude,brightness,acq_date\n", false, "firms"},
		{"x.csv", "observer,date,time,observation\n", false, "observer"},
		{"x.csv", "", false, "firms"},
		{"x", "PK\x03\x04\x14[Content_Types].xml", false, "observer"},
		{"x.json", `{"type":"FeatureCollection","features":[{"sensor":1}]}`, false, "observer"},
		{"x.dat", "\x30\x00\x06\x80\x19\xc9", false, "asterix"},
		{"x", "RIFF\x00\x00\x00\x00WAVEfmt ", false, "wav"},
		{"recording", "", true, "livefire"},
		{"x.dat", "\x00\x01", false, ""},
	} {
		f, err := r.Detect(c.name, []byte(c.head), c.folder)
		if (err == nil) != (c.want != "") || err == nil && f.Name != c.want {
			t.Errorf("%s: %+v, %v, want %q", c.name, f, err, c.want)
		}
	}
}

// Would catch a frame of any size that is read, and a detection that does not come back as it was.
func FuzzCBOR(f *testing.F) {
	d := detection(1)
	b := treaty.Encode(d)
	f.Add(append([]byte{0, 0, byte(len(b) >> 8), byte(len(b))}, b...))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0})
	f.Add([]byte{0, 0})
	f.Fuzz(func(t *testing.T, in []byte) {
		c := sources.CutCBOR(bytes.NewReader(in))
		for {
			p, err := c.Next()
			if err != nil {
				return
			}
			if len(p.Bytes) > treaty.MaxDetection {
				t.Fatalf("%d bytes", len(p.Bytes))
			}
			ds, err := sources.CBOR{}.Decode(sensorio.Raw{Bytes: p.Bytes})
			if err == nil && !bytes.Equal(treaty.Encode(ds[0]), p.Bytes) {
				t.Fatal("came back different")
			}
		}
	})
}

func detection(i int) treaty.Detection {
	return treaty.Detection{
		Sensor: "acoustic:1", NativeID: string(rune('a' + i)), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest,
		Time: treaty.TimeQuantity{Value: treaty.Time(1e17 + i), SigmaNs: 1000}, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 1000},
		Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustManual, Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
	}
}

func line(t testing.TB, i int) []byte {
	t.Helper()
	d := detection(i)
	b, err := ndjson.Encode(&d)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func write(t testing.TB, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func drain(t testing.TB, s sensorio.Source) (out []string) {
	t.Helper()
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for {
		r, _, err := s.Read(t.Context())
		if errors.Is(err, sensorio.ErrEnd) {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, string(r.Bytes))
	}
}
