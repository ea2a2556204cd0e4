package citedevidence

import (
	"context"
	"log/slog"
	"time"
)

// CopyStatus is the state of the second copy of cited evidence, on another disk. Dir is empty if there is no such copy.
type CopyStatus struct {
	Dir     string `json:"dir,omitempty"`
	Problem string `json:"problem,omitempty"`
}

// CopyStatus returns the state of the second copy.
func (k *Keeper) CopyStatus() CopyStatus {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.cfg.Copy == nil {
		return CopyStatus{}
	}
	return CopyStatus{k.cfg.Copy.root, k.copyProblem}
}

const retryCopyAfter = time.Minute

// reconcile synchronizes the store and the copy at startup, and again after the copy has failed.
func (k *Keeper) reconcile(ctx context.Context) error {
	if k.cfg.Copy == nil || k.copying || time.Now().Before(k.retryCopyAt) {
		return nil
	}
	restored, err := k.cfg.Copy.Reconcile(ctx, k.cfg.DB)
	if ctx.Err() != nil {
		return nil
	}
	k.setCopyResult(err)
	if restored == 0 {
		return nil
	}
	k.cfg.Log.Info("cited evidence was restored from the second copy", slog.Int("values", restored))
	k.forgetRepaired()
	stored, err := loadState(k.cfg.DB)
	if err == nil {
		k.state.Usage = stored.Usage
		k.usage.Store(&stored.Usage)
	}
	return ignore(err, ErrNotKept)
}

// setCopyResult notes whether the copy is complete. A failure of the copy never stops the keeper.
func (k *Keeper) setCopyResult(err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.copying = err == nil
	if k.copying {
		k.copyProblem = ""
		return
	}
	if k.copyProblem == "" {
		k.cfg.Log.Error("cited evidence is not being copied; retrying every minute", slog.Any("error", err))
	}
	k.copyProblem, k.retryCopyAt = err.Error(), time.Now().Add(retryCopyAfter)
}
