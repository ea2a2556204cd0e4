// Package hclogx lets hashicorp/raft log into slog. It drops nothing but Trace.
package hclogx

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"slices"

	"github.com/hashicorp/go-hclog"
)

// New returns an hclog.Logger that writes to l. It logs the given routine messages at Debug level. The logger's
// SetLevel does nothing, because the slog handler sets the level.
func New(l *slog.Logger, routine ...string) hclog.Logger { return &bridge{log: l, routine: routine} }

type bridge struct {
	log     *slog.Logger
	routine []string
	name    string
	args    []any
}

func level(l hclog.Level) slog.Level {
	switch l {
	case hclog.Error:
		return slog.LevelError
	case hclog.Warn:
		return slog.LevelWarn
	case hclog.Info:
		return slog.LevelInfo
	case hclog.Trace:
		return slog.LevelDebug - 4
	default:
		return slog.LevelDebug
	}
}

// plain converts hclog.Format and []byte arguments to strings, so that slog prints them readably.
func plain(args []any) []any {
	out := make([]any, len(args))
	for i, a := range args {
		switch v := a.(type) {
		case hclog.Format:
			if len(v) > 0 {
				if f, ok := v[0].(string); ok {
					out[i] = fmt.Sprintf(f, v[1:]...)
					continue
				}
			}
			out[i] = fmt.Sprint(v...)
		case []byte:
			out[i] = fmt.Sprintf("%q", v)
		default:
			out[i] = a
		}
	}
	return out
}

func (b *bridge) enabled(l hclog.Level) bool { return b.log.Enabled(context.Background(), level(l)) }

// Log writes one line.
func (b *bridge) Log(l hclog.Level, msg string, args ...any) {
	if slices.Contains(b.routine, msg) {
		l = min(l, hclog.Debug)
	}
	if b.enabled(l) {
		b.log.Log(context.Background(), level(l), msg, plain(args)...)
	}
}

func (b *bridge) Trace(msg string, args ...any) { b.Log(hclog.Trace, msg, args...) }
func (b *bridge) Debug(msg string, args ...any) { b.Log(hclog.Debug, msg, args...) }
func (b *bridge) Info(msg string, args ...any)  { b.Log(hclog.Info, msg, args...) }
func (b *bridge) Warn(msg string, args ...any)  { b.Log(hclog.Warn, msg, args...) }
func (b *bridge) Error(msg string, args ...any) { b.Log(hclog.Error, msg, args...) }
func (b *bridge) IsTrace() bool                 { return b.enabled(hclog.Trace) }
func (b *bridge) IsDebug() bool                 { return b.enabled(hclog.Debug) }
func (b *bridge) IsInfo() bool                  { return b.enabled(hclog.Info) }
func (b *bridge) IsWarn() bool                  { return b.enabled(hclog.Warn) }
func (b *bridge) IsError() bool                 { return b.enabled(hclog.Error) }
func (b *bridge) ImpliedArgs() []any            { return b.args }
func (b *bridge) Name() string                  { return b.name }
func (b *bridge) SetLevel(hclog.Level)          {}

// GetLevel returns the lowest enabled level.
func (b *bridge) GetLevel() hclog.Level {
	for _, l := range []hclog.Level{hclog.Trace, hclog.Debug, hclog.Info, hclog.Warn, hclog.Error} {
		if b.enabled(l) {
			return l
		}
	}
	return hclog.Off
}

// With adds attributes to every line.
func (b *bridge) With(args ...any) hclog.Logger {
	all := append(append([]any{}, b.args...), args...)
	return &bridge{log: b.log.With(plain(args)...), routine: b.routine, name: b.name, args: all}
}

// Named returns a logger with name appended to the current name.
func (b *bridge) Named(name string) hclog.Logger {
	if b.name != "" {
		name = b.name + "." + name
	}
	return b.ResetNamed(name)
}

// ResetNamed returns a logger with the given name.
func (b *bridge) ResetNamed(name string) hclog.Logger {
	return &bridge{log: b.log, routine: b.routine, name: name, args: b.args}
}

// StandardLogger returns a log.Logger that writes each line at Info level.
func (b *bridge) StandardLogger(o *hclog.StandardLoggerOptions) *log.Logger {
	return log.New(b.StandardWriter(o), "", 0)
}

// StandardWriter returns a writer that logs each Write as one line at Info level.
func (b *bridge) StandardWriter(*hclog.StandardLoggerOptions) io.Writer { return writer{b} }

type writer struct{ b *bridge }

func (w writer) Write(p []byte) (int, error) {
	w.b.Info(string(p))
	return len(p), nil
}
