package view

import (
	"encoding/hex"
	"slices"
	"strings"

	"truceline/publish/index"
	"truceline/treaty"
)

// An abbreviated id has between minShortID and maxShortID hexadecimal characters; commands print 12. A longer text is
// treated as a damaged full id.
const minShortID, maxShortID = 8, 32

// IsShortID reports whether a text has the form of an abbreviated id.
func IsShortID(text string) bool {
	return len(text) >= minShortID && len(text) <= maxShortID && strings.Trim(text, "0123456789abcdefABCDEF") == ""
}

// ExpandID returns the full id that begins with `text`, among the given kinds of id in this or an earlier accord's log.
// It returns zero if `text` is not an abbreviated id, or if the number of matching ids is not exactly one.
func (r *Reader) ExpandID(text string, kinds index.Subject) (id treaty.Hash, err error) {
	if !IsShortID(text) {
		return id, nil
	}
	prefix, _ := hex.DecodeString(text[:len(text)&^1]) // IsShortID has checked the digits
	ids, err := r.idsWithPrefix(prefix, kinds)
	ids = slices.DeleteFunc(ids, func(id treaty.Hash) bool { return !strings.EqualFold(id.String()[:len(text)], text) })
	if ids = slices.Compact(ids); err != nil || len(ids) != 1 {
		return id, err
	}
	return ids[0], nil
}

func (r *Reader) idsWithPrefix(prefix []byte, kinds index.Subject) ([]treaty.Hash, error) {
	ids, err := r.Index.IDsWithPrefix(prefix, kinds)
	if err != nil {
		return nil, err
	}
	err = r.readPrevious(0, func(previous *Reader) error {
		earlier, err := previous.idsWithPrefix(prefix, kinds)
		ids = append(ids, earlier...)
		return err
	})
	return ids, err
}
