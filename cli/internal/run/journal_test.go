package run

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
)

func TestJournalGetsPriorities(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "stream"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	slog.New(slog.NewTextHandler(withPriorities(file), nil)).Warn("not the journal")
	var stat syscall.Stat_t
	if err := syscall.Stat(file.Name(), &stat); err != nil {
		t.Fatal(err)
	}
	t.Setenv("JOURNAL_STREAM", fmt.Sprintf("%d:%d", stat.Dev, stat.Ino))
	slog.New(slog.NewTextHandler(withPriorities(file), nil)).Warn("level=ERROR")
	slog.New(slog.NewJSONHandler(withPriorities(file), nil)).Error("x")
	if got, _ := os.ReadFile(file.Name()); !regexp.MustCompile(`^time=.*\n<4>time=.*\n<3>\{.*\n$`).Match(got) {
		t.Errorf("%s", got)
	}
}
