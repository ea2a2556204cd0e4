package filing

import (
	"context"
	"log/slog"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// FileAnchors files an anchor for each complete earlier ledger. An anchor states the size and root of the earlier log,
// so that this accord's keys can prove the verdicts in it. Every accord anchors all its predecessors, so a proof never
// needs more than one anchor. FileAnchors is called periodically, and the next call retries whatever has failed.
func (f *Filer) FileAnchors(ctx context.Context) {
	if f.anchored == nil {
		f.anchored = map[treaty.Hash]bool{}
	}
	for _, a := range f.Earlier() {
		if !a.Complete || f.anchored[a.Net.Digest] {
			continue
		}
		done, err := f.fileAnchor(ctx, a)
		f.anchored[a.Net.Digest] = done
		if err != nil && ctx.Err() == nil {
			f.Log.Debug("an earlier accord is not anchored yet", slog.Any("error", err))
		}
	}
}

func (f *Filer) fileAnchor(ctx context.Context, earlier EarlierAccord) (done bool, err error) {
	anchor, known, err := earlier.Anchor()
	if !known {
		return false, err
	}
	var filed treaty.Anchor
	f.Tally(func(s *tally.State) { filed = s.FiledAnchor(f.Nation, anchor.Earlier.Epoch) })
	if filed != anchor {
		_, err = f.Submit(ctx, &anchor)
	}
	return err == nil, err
}
