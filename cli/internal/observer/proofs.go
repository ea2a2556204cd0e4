package observer

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/node/observe/view"
	"truceline/treaty"
)

func (p *Page) proof(w http.ResponseWriter, r *http.Request, of *reading, v view.Verdict) error {
	tree, note, _ := of.ledger.now()
	proof, err := tlog.ProveRecord(tree.N, int64(v.Index), of.ledger.hashes(r.Context(), tree))
	if err != nil {
		return p.refuse("verdict "+v.ID.Short(), of.ledger.classify(err))
	}
	return plain(w, textType, treaty.FormatProof(v.Index, proof, note))
}

func (p *Page) checkpoint(w http.ResponseWriter, r *http.Request, of *reading) error {
	if err := of.ledger.update(r.Context()); err != nil {
		return p.refuse("the ledger", err)
	}
	_, note, _ := of.ledger.now()
	return plain(w, textType, note)
}

func (p *Page) checkpointView(w http.ResponseWriter, r *http.Request, of *reading) error {
	if err := of.ledger.update(r.Context()); err != nil {
		return p.refuse("the ledger", err)
	}
	tree, note, _ := of.ledger.now()
	signed := signers(of.Net, note)
	return answer(w, http.StatusOK, view.Checkpoint{
		Origin: of.Net.Origin(), Exercise: of.Net.Accord.Exercise, Size: uint64(tree.N), Root: treaty.Hash(tree.Hash),
		Note: string(note), Signers: signed, Missing: of.Net.Missing(signed),
	})
}

// signers returns the nations that have cosigned a verified checkpoint.
func signers(net *treaty.Network, note []byte) []treaty.Nation {
	nations := []treaty.Nation{}
	for _, k := range net.Nations() {
		if strings.Contains(string(note), "\u2014 "+net.CosignerName(k)+" ") {
			nations = append(nations, k)
		}
	}
	return nations
}

func (p *Page) consistency(w http.ResponseWriter, r *http.Request, of *reading) error {
	older, errA := strconv.ParseInt(r.PathValue("older"), 10, 64)
	newer, errB := strconv.ParseInt(r.PathValue("newer"), 10, 64)
	tree, _, _ := of.ledger.now()
	if errA != nil || errB != nil || older < 1 || older >= newer || newer > tree.N {
		return view.NotFoundError(fmt.Sprintf("want two sizes up to %d, the smaller one first", tree.N))
	}
	hashes := of.ledger.hashes(r.Context(), tree)
	proof, err := tlog.ProveTree(newer, older, hashes)
	var root tlog.Hash
	if err == nil {
		root, err = tlog.TreeHash(older, hashes)
	}
	if err != nil {
		return p.refuse("the ledger", of.ledger.classify(err))
	}
	return plain(w, textType, treaty.FormatConsistency(treaty.Hash(root), proof))
}

// tile serves a C2SP tile (c2sp.org/tlog-tiles), built from verified hashes and entries.
func (p *Page) tile(w http.ResponseWriter, r *http.Request, of *reading) error {
	t, err := torchwood.ParseTilePath("tile/" + r.PathValue("path"))
	tree, _, _ := of.ledger.now()
	level := max(t.L, 0)
	first := t.N * torchwood.TileWidth
	if err != nil || first+int64(t.W) > tree.N>>(torchwood.TileHeight*level) {
		return view.NotFoundError("there is no such tile, or it is not final yet")
	}
	indexes := make([]int64, t.W)
	for i := range indexes {
		indexes[i] = tlog.StoredHashIndex(torchwood.TileHeight*level, first+int64(i))
	}
	hashes, err := of.ledger.hashes(r.Context(), tree).ReadHashes(indexes)
	var out []byte
	if err == nil && t.L >= 0 {
		for _, h := range hashes {
			out = append(out, h[:]...)
		}
	}
	if err == nil && t.L < 0 {
		var read [][]byte
		if read, err = of.ledger.tiles.ReadTiles(r.Context(), []tlog.Tile{t}); err == nil {
			out = read[0]
			err = checkBundle(out, hashes)
		}
	}
	if err != nil {
		return p.refuse("the ledger", of.ledger.classify(err))
	}
	return plain(w, binaryType, out)
}

// checkBundle returns an error unless a bundle's entries have exactly the given hashes.
func checkBundle(bundle []byte, hashes []tlog.Hash) error {
	for i, h := range hashes {
		entry, rest, err := torchwood.ReadTileEntry(bundle)
		if err != nil {
			return err
		}
		if tlog.RecordHash(entry) != h {
			return fmt.Errorf("entry %d of the bundle does not match its hash", i)
		}
		bundle = rest
	}
	if len(bundle) > 0 {
		return errors.New("the bundle has more entries")
	}
	return nil
}
