package textio_test

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"truceline/sensorio/textio"
	"truceline/treaty"
)

// Would catch a reader that gives up in the middle of a long cell, and takes the cell's last line for a row, or that
// skips the record as empty because its first line is.
func TestRecordOverTheLimitIsRefusedWhole(t *testing.T) {
	for _, first := range []string{"Probably a decoy.", ""} {
		text := "name,lat,lon\n\"" + first + "\n" + strings.Repeat("It has no tracks around it.\n", 20) +
			"Seen in May\",48.1,37.2\nGun 2,48.2,37.3\n"
		settings := textio.Table{Limit: 200, Header: func([]string) (int, error) { return 3, nil }}
		table := textio.TableOf([]byte(text), settings)
		row, err := table.Next()
		if err != nil || !errors.Is(row.Err, treaty.ErrTooLarge) {
			t.Fatalf("the long record gives %q, %v, %v", row.Cells, row.Err, err)
		}
		if row, err = textio.TableOf(row.Text, settings).Next(); err != nil || !errors.Is(row.Err, treaty.ErrTooLarge) {
			t.Errorf("as a table of its own, the long record gives %v, %v", row.Err, err)
		}
		if row, err := table.Next(); err != nil || !slices.Equal(row.Cells, []string{"Gun 2", "48.2", "37.3"}) {
			t.Fatalf("the next row is %q, %v", row.Cells, err)
		}
		if _, err := table.Next(); !errors.Is(err, io.EOF) {
			t.Errorf("after the last row: %v", err)
		}
	}
}
