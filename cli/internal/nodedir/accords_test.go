package nodedir_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/internal/durable"
	"truceline/treaty/treatytest"
)

func write(t *testing.T, file string, b []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

// Would catch a damaged accord subfolder that stops the active accord or is silently ignored, observers' links that are
// lost at a change of accord, and commands that keep using the previous accord.
func TestAccords(t *testing.T) {
	dir, first := t.TempDir(), treatytest.New(4)
	next := treatytest.Next(first, 4, nil)
	home := nodefile.Part{
		Nation: "AUT", Accord: first.Net.Digest.String(), Founding: "founding.cbor", Keys: "keys", Data: "data",
		Listen: []string{"/ip4/0.0.0.0/tcp/4701"},
	}
	write(t, filepath.Join(dir, "node.yaml"), append(home.Encode(), "operator: 127.0.0.1:1\n"...))
	write(t, filepath.Join(dir, "founding.cbor"), first.Founding())
	write(t, filepath.Join(dir, "data", "sources", "invited.json"), []byte("{}"))
	part := home
	part.Accord = next.Net.Digest.String()
	at := nodedir.PartDir(dir, next.Net.Digest)
	write(t, filepath.Join(at, "node.yaml"), part.Encode())
	write(t, filepath.Join(at, "founding.cbor"), []byte("damaged"))

	all, current, broken, err := nodedir.Accords(dir)
	if err != nil || len(all) != 1 || current != 0 || broken[part.Accord] == nil {
		t.Fatalf("with a damaged part: %v, %d, %v, %v", all, current, broken, err)
	}
	write(t, filepath.Join(at, "founding.cbor"), next.Founding())
	all, current, broken, err = nodedir.Accords(dir)
	if err != nil || len(all) != 2 || current != 0 || len(broken) > 0 || all[1].File.Operator != "127.0.0.1:1" {
		t.Fatalf("%v, %d, %v, %v", all, current, broken, err)
	}
	for range 2 { // it must be repeatable after a power cut
		if err := nodedir.SetCurrent(dir, &all[0], &all[1]); err != nil {
			t.Fatal(err)
		}
	}
	f, err := nodedir.Read(dir)
	if err != nil || f.Accord != part.Accord || f.Operator == "" || f.Data != filepath.Join(at, "data") {
		t.Fatalf("%+v, %v", f, err)
	}
	if _, err := os.Stat(filepath.Join(nodedir.SourcesState(dir, f), "invited.json")); err != nil {
		t.Error(err)
	}
	f, err = nodedir.Read(nodedir.PartDir(dir, first.Net.Digest))
	if err != nil || f.Accord != home.Accord || f.Data != filepath.Join(dir, "data") {
		t.Errorf("the first accord by its digest: %+v, %v", f, err)
	}
	lock, err := durable.LockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(at, nodedir.RunningFile), []byte(`{"operator": "127.0.0.1:1/accords/x"}`))
	if r := nodedir.RunningIn(at); r == nil || r.Operator == "" {
		t.Errorf("a node that runs is not found by its part of the folder: %+v", r)
	}
	write(t, filepath.Join(dir, nodedir.RunningFile), []byte(`{"operator": "127.0.0.1:1", "accord": "`+home.Accord+`"}`))
	if r := nodedir.RunningIn(nodedir.PartDir(dir, first.Net.Digest)); r == nil || r.Operator != "127.0.0.1:1" {
		t.Errorf("the node that has the listeners is not found by its accord: %+v", r)
	}
	if err := lock.Unlock(); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(at); err != nil {
		t.Fatal(err)
	}
	if _, _, _, err := nodedir.Accords(dir); err == nil || !strings.Contains(err.Error(), "restore its subfolder") {
		t.Errorf("without the accord in force: %v", err)
	}
}
