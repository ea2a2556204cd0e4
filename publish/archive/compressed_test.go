package archive

import (
	"bytes"
	"compress/gzip"
	"errors"
	"testing"
)

// Would catch a node's archive whose last, partial bundle cannot be read, and a truncated file that is accepted.
func TestFolderReadsCompressedBundles(t *testing.T) {
	t.Parallel()
	dir, bundle := t.TempDir(), bytes.Repeat([]byte{0, 1, 'x'}, width)
	var file bytes.Buffer
	w := gzip.NewWriter(&file)
	_, err := w.Write(bundle)
	err = errors.Join(err, w.Close())
	err = errors.Join(err, write(dir, "tile/entries/000.gz", file.Bytes()),
		write(dir, "tile/entries/001.gz", file.Bytes()[:file.Len()-1]))
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string][]byte{"000": bundle, "000.p/5": bundle[:15], "001": nil, "002": nil} {
		got, err := Folder(dir)(t.Context(), "tile/entries/"+path, maxBundle)
		if !bytes.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: got %d bytes, want %d: %v", path, len(got), len(want), err)
		}
	}
}
