package offline

import (
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"truceline/internal/durable"
	"truceline/treaty"
)

// LineageFile is the name of a packed Lineage in an exported folder.
const LineageFile = "accords.txt"

// MaxLineage bounds a packed Lineage. It fits about a hundred accords of 35 nations.
const MaxLineage = 16 << 20

// lineageType is the PEM type of one accord of a Lineage. The block holds a treaty.Link, which has only the founding
// document if no proof leads to that accord.
const lineageType = "TRUCELINE ACCORD"

// LineageHeader begins a packed Lineage.
const LineageHeader = "-----BEGIN " + lineageType + "-----"

// A Lineage holds accords and the links between them. An export carries the lineage of its accord, so that the
// fingerprint or the founding document of any accord in it suffices. A Lineage itself confers no trust.
type Lineage struct {
	Accords []*treaty.Network
	links   []*treaty.Link
	epochs  []uint32 // of the accord to which each link leads
}

// PackLineage returns a chain of accords, oldest first, as PEM blocks.
func PackLineage(chain []*treaty.Link) (packed []byte) {
	for _, l := range chain {
		packed = append(packed, pem.EncodeToMemory(&pem.Block{Type: lineageType, Bytes: treaty.Encode(l)})...)
	}
	return packed
}

// Unpack adds the chain of accords among a text's PEM blocks to l. It verifies each accord and link of the chain, and
// returns the chain as PackLineage wrote it.
func (l *Lineage) Unpack(text []byte) (packed []byte, _ error) {
	var last *treaty.Network
	for block, rest := pem.Decode(packedText(text)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != lineageType {
			continue
		}
		link, err := treaty.DecodeLink(block.Bytes)
		if err == nil {
			last, err = l.extend(last, link)
		}
		if err != nil {
			return nil, fmt.Errorf("the accords in the export: %w", err)
		}
		packed = append(packed, PackLineage([]*treaty.Link{link})...)
	}
	return packed, nil
}

// ReadFile is like Unpack for a file that must hold nothing else. It returns nil if the file does not exist.
func (l *Lineage) ReadFile(path string) (packed []byte, _ error) {
	text, err := durable.ReadFile(path, 3*MaxLineage) // an editor may have saved it as UTF-16
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		packed, err = l.Unpack(text)
	}
	if err == nil && !bytes.Equal(packed, packedText(text)) {
		err = fmt.Errorf("%w: %s was altered: export it again", treaty.ErrMalformed, path)
	}
	return packed, err
}

// extend adds the accord that follows `last`, which is nil before the first.
func (l *Lineage) extend(last *treaty.Network, link *treaty.Link) (next *treaty.Network, err error) {
	if !bytes.Equal(treaty.Encode(link), treaty.Encode(&treaty.Link{Founding: link.Founding})) {
		if last == nil {
			return nil, fmt.Errorf("%w: the first has a link, but no predecessor", treaty.ErrMalformed)
		}
		next, _, err = last.Follow(link)
		l.links, l.epochs = append(l.links, link), append(l.epochs, last.Accord.Epoch+1)
	} else if next, err = treaty.VerifyFounding(link.Founding); err == nil && last != nil {
		err = next.Accord.CheckFollows(last.Accord)
	}
	if err != nil {
		return nil, err
	}
	l.Accords = append(l.Accords, next)
	return next, nil
}

// Accord returns the accord with the given digest, or nil.
func (l *Lineage) Accord(digest treaty.Hash) *treaty.Network {
	if i := slices.IndexFunc(l.Accords, func(n *treaty.Network) bool { return n.Digest == digest }); i >= 0 {
		return l.Accords[i]
	}
	return nil
}

// SignerOf returns the accord whose nations have signed a checkpoint, or nil.
func (l *Lineage) SignerOf(checkpoint []byte) *treaty.Network {
	for _, net := range l.Accords {
		if _, err := OpenLedger(checkpoint, net.LogOf(checkpoint).Policy()); err == nil {
			return net
		}
	}
	return nil
}

// Links returns the links that lead to accords up to the given epoch.
func (l *Lineage) Links(epoch uint32) (links []*treaty.Link) {
	for i, link := range l.links {
		if l.epochs[i] <= epoch {
			links = append(links, link)
		}
	}
	return links
}

// ErrEnded means that a result rests on the keys of an accord that has ended.
var ErrEnded = errors.New("that accord has ended, so its keys may have been stolen since")

// Back returns the history from a trusted accord back to an earlier one. It needs no link, because each accord contains
// its predecessor's digest. It fails with ErrEnded if the earlier accord has ended by `now`: a reader who has moved on
// must not depend on retired keys without saying so.
func (l *Lineage) Back(trusted *treaty.Network, earlier treaty.Hash, now time.Time) (*History, error) {
	h := new(History)
	h.add(trusted, true)
	for last := trusted; last.Digest != earlier; last = h.Last() {
		before := l.Accord(last.Accord.Follows)
		switch {
		case last.Accord.Follows == earlier && now.Sub(last.Accord.Founded.Std()) > treaty.LateEvidence:
			return nil, ErrEnded
		case before == nil:
			return nil, fmt.Errorf("%w: no file leads back from accord %s to accord %s", ErrMissing,
				last.Digest.Short(), earlier.Short())
		}
		h.add(before, true)
		h.Steps[len(h.Steps)-1].Earlier = true
	}
	return h, nil
}
