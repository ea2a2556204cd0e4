package exhibitstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/sleep"
	"truceline/node/peer"
	"truceline/treaty"
)

// Peers is the part of a peer.Mesh that transfers use.
type Peers interface {
	Serving(peer.Method) []treaty.Nation
	Call(ctx context.Context, to treaty.Nation, method peer.Method, req []byte) ([]byte, error)
}

const (
	firstRetry, lastRetry = time.Second, time.Minute
	// distrustFor is how long a nation is not asked again after it was the only source of a file with the wrong hash.
	distrustFor = time.Hour
)

var errNoSource = errors.New("no connected nation has the file")

// A transfer fetches one file. Only the whole file can be verified, so the transfer keeps using one source for as long
// as that source responds.
type transfer struct {
	store *Store
	peers Peers
	file  File
	slots chan struct{}

	// contributors holds the nations that sent the bytes so far. The empty name stands for the unknown nations that
	// sent bytes before this node restarted.
	contributors map[treaty.Nation]bool
	distrusted   map[treaty.Nation]time.Time // the time until which each nation is not asked
	// mismatch is set once a downloaded file has had the wrong hash. From then on, each download uses a single source,
	// so that a nation that sends wrong bytes can be identified.
	mismatch error
}

// run retries until the file is no longer wanted.
func (t *transfer) run(ctx context.Context) {
	s, hash := t.store, t.file.Hash
	defer s.setProblem(hash, nil)
	t.contributors, t.distrusted = map[treaty.Nation]bool{}, map[treaty.Nation]time.Time{}
	if s.own.size(hash, partial) > 0 {
		t.contributors[""] = true
	}
	for retry := firstRetry; ; retry = min(2*retry, lastRetry) {
		select {
		case <-ctx.Done():
			return
		case t.slots <- struct{}{}:
		}
		err := t.attempt(ctx)
		<-t.slots
		if err == nil {
			return
		}
		s.setProblem(hash, err)
		sleep.For(ctx, retry)
	}
}

// attempt tries the machine's own copies, and then each peer once.
func (t *transfer) attempt(ctx context.Context) error {
	f, err := t.store.own.readLabel(t.file.Hash, wanted)
	if err != nil || t.store.restore(f) == nil {
		return ignoreMissing(err) // the file is no longer wanted, for example because an officer has uploaded it
	}
	t.file = f
	var failure error
	for _, source := range t.sources() {
		err := t.download(ctx, source)
		if err == nil {
			err = t.finish()
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
		if !errors.Is(err, peer.ErrNotFound) {
			failure = err
		}
	}
	return cmp.Or(failure, t.mismatch, errNoSource)
}

// sources returns the nations to ask: first those that have already sent part of the file, then the nation that filed
// it, then the rest.
func (t *transfer) sources() []treaty.Nation {
	rank := func(n treaty.Nation) int {
		return slices.Index([]bool{t.contributors[n], n == t.file.Filer, true}, true)
	}
	sources := slices.DeleteFunc(t.peers.Serving(peer.MethodExhibit), func(n treaty.Nation) bool {
		return time.Now().Before(t.distrusted[n])
	})
	slices.SortStableFunc(sources, func(a, b treaty.Nation) int { return rank(a) - rank(b) })
	return sources
}

func (t *transfer) request(
	ctx context.Context, source treaty.Nation, offset, length int64,
) (chunk []byte, elapsed time.Duration, err error) {
	start, req := time.Now(), chunkRequest{t.file.Hash, uint32(offset), uint32(length)}
	chunk, err = t.peers.Call(ctx, source, peer.MethodExhibit, req.encode())
	if err == nil && int64(len(chunk)) != length {
		err = fmt.Errorf("the copy of %s does not have the %d bytes that were filed", source, t.file.Size)
	}
	return chunk, time.Since(start), err
}

// probe asks for the file's last byte, and returns the shortest of a few such requests' round-trip times.
func (t *transfer) probe(ctx context.Context, source treaty.Nation) (time.Duration, error) {
	shortest := time.Duration(math.MaxInt64)
	for range 3 {
		_, elapsed, err := t.request(ctx, source, t.file.Size-1, 1)
		if err != nil {
			return 0, err
		}
		shortest = min(shortest, elapsed)
	}
	return shortest, nil
}

// download appends the rest of the file from one source.
func (t *transfer) download(ctx context.Context, source treaty.Nation) (err error) {
	own, hash := t.store.own, t.file.Hash
	roundTrip, err := t.probe(ctx, source)
	if err == nil && t.mismatch != nil && !t.contributors[source] {
		err = t.discard()
	}
	if err != nil {
		return err
	}
	part, err := own.fs.OpenReadWrite(own.path(hash, partial), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, part.Sync(), part.Close()) }()
	t.store.setProblem(hash, nil)
	pace, offset := newPacer(roundTrip), max(0, own.size(hash, partial))
	err = own.sync(own.dir)
	for count := 1; err == nil && offset < t.file.Size; count++ {
		offset, err = t.appendChunk(ctx, source, part, offset, pace)
		if err == nil && count%baseWindow == 0 {
			pace.base, err = t.probe(ctx, source)
		}
	}
	return err
}

func (t *transfer) appendChunk(
	ctx context.Context, source treaty.Nation, part vfs.File, offset int64, pace *pacer,
) (end int64, err error) {
	if err := t.store.checkSpace(t.file.Size - offset); err != nil {
		return 0, err
	}
	end = min(t.file.Size, offset+pace.chunk)
	chunk, elapsed, err := t.request(ctx, source, offset, end-offset)
	if err != nil {
		return 0, err
	}
	t.contributors[source] = true
	_, err = part.WriteAt(chunk, offset)
	if err == nil && offset/syncEvery != end/syncEvery {
		err = part.Sync()
	}
	sleep.For(ctx, pace.observe(elapsed))
	return end, err
}

func (t *transfer) discard() error {
	clear(t.contributors)
	return t.store.own.remove(t.file.Hash, partial)
}

// finish installs the downloaded bytes if they match the hash, and discards them otherwise.
func (t *transfer) finish() error {
	s, hash := t.store, t.file.Hash
	err := s.own.verify(hash, partial)
	if errors.Is(err, ErrAltered) {
		senders := slices.Sorted(maps.Keys(t.contributors))
		t.mismatch = fmt.Errorf("the transfer starts again: %w", err)
		if len(senders) == 1 && senders[0] != "" {
			t.distrusted[senders[0]] = time.Now().Add(distrustFor)
			t.mismatch = fmt.Errorf("the copy of %s is altered: %w", senders[0], err)
		}
		s.cfg.Log.Warn("a fetched exhibit was discarded", "exhibit", t.file.String(), "error", t.mismatch)
		return cmp.Or(t.discard(), t.mismatch)
	}
	if err != nil {
		return err
	}
	s.labels.Lock()
	defer s.labels.Unlock()
	if err := s.own.install(s.own.path(hash, partial), hash, content); err != nil {
		return err
	}
	return s.own.markHeld(t.file)
}
