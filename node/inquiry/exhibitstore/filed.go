package exhibitstore

import (
	"truceline/internal/kv"
	"truceline/publish/index"
	"truceline/treaty"
)

// FiledBy returns the files of a nation's FINAL exhibits. `entry` returns the ledger entry at an index.
func FiledBy(
	db kv.Reader, net *treaty.Network, nation treaty.Nation, entry func(uint64) ([]byte, error),
) (files []File, err error) {
	indexes, err := index.ExhibitsBy(db, nation)
	for _, i := range indexes {
		raw, err := entry(i)
		if err != nil {
			return files, err
		}
		if r, err := net.ParseRecord(raw); err == nil && r.InquiryExhibit != nil {
			files = append(files, FileOf(r.InquiryExhibit, nation))
		}
	}
	return files, err
}
