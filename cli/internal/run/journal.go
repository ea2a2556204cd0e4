package run

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"syscall"
)

// withPriorities returns a writer that gives each log line its priority, if w is connected to systemd's journal.
// Otherwise the journal files every line as information, and journalctl -p warning shows nothing.
func withPriorities(w io.Writer) io.Writer {
	file, ok := w.(*os.File)
	if !ok {
		return w
	}
	info, err := file.Stat()
	if err != nil {
		return w
	}
	stat := info.Sys().(*syscall.Stat_t)
	if os.Getenv("JOURNAL_STREAM") != fmt.Sprintf("%d:%d", stat.Dev, stat.Ino) {
		return w
	}
	return journalWriter{w}
}

// journalWriter prefixes each slog line with its syslog priority. Each Write must hold exactly one line.
type journalWriter struct{ io.Writer }

var (
	// levelField matches the start of a line of slog's text and JSON handlers.
	levelField = regexp.MustCompile(`^(?:time=\S+ level=|\{"time":"[^"]+","level":")([A-Z]+)`)
	priorities = map[string]string{"ERROR": "<3>", "WARN": "<4>", "INFO": "<6>", "DEBUG": "<7>"}
)

func (w journalWriter) Write(line []byte) (int, error) {
	var priority string
	if m := levelField.FindSubmatch(line); m != nil {
		priority = priorities[string(m[1])]
	}
	_, err := w.Writer.Write(append([]byte(priority), line...))
	return len(line), err
}
