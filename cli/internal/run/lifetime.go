package run

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"syscall"
	"time"
)

// whileNeeded returns a context that ends when the node's folder is removed, or when the supervising process ends.
// `process` is that process's id, or 0 if there is no such process.
func whileNeeded(ctx context.Context, dir string, process int, log *slog.Logger) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		for ctx.Err() == nil {
			if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
				log.Error("the node stops: its folder was removed", slog.String("dir", dir))
				return
			}
			if process > 0 && errors.Is(syscall.Kill(process, 0), syscall.ESRCH) {
				log.Info("the node stops: its supervising process has ended", slog.Int("process", process))
				return
			}
			select {
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
		}
	}()
	return ctx, cancel
}
