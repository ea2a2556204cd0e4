package casefolder

import (
	"math"

	"truceline/publish/offline"
	"truceline/treaty"
)

// The files of an offline.Excerpt.
const (
	openingName = "opening"
	rangeName   = "range"
	othersName  = "others.bundle"
	earlierDir  = "earlier"
	sinceName   = "since"
)

// excerpt adds the files of x.
func (l layout) excerpt(x *offline.Excerpt) {
	l.pair(openingName, ".entry", &x.Opening)
	l.pair(sinceName, ".entry", x.Since)
	l.sub(earlierDir).pairs(".entry", x.Earlier)
	for name, entries := range map[string][][]byte{
		rangeName + ".bundle": x.Range, othersName: x.NonVerdicts, verdictsName: x.Verdicts,
	} {
		if len(entries) > 0 {
			l.bundle(name, entries)
		}
	}
	if len(x.Range) > 0 {
		l.file(rangeName+proofEnding, x.RangeProof)
	}
}

// excerpt reads the files of an excerpt. Its bundles have no limit, because one nation could then stop every export
// with false incidents.
func (r *folderReader) excerpt() *offline.Excerpt {
	const noLimit = math.MaxInt - 1
	x := &offline.Excerpt{
		Opening: r.pair(openingName, ".entry"), Since: r.since("."),
		Range:       r.bundle(".", rangeName+".bundle", noLimit),
		NonVerdicts: r.bundle(".", othersName, noLimit), Verdicts: r.bundle(".", verdictsName, noLimit),
	}
	if len(x.Range) > 0 {
		x.RangeProof = offline.Restore(r.file(rangeName+proofEnding, treaty.MaxProof))
	}
	_, x.Earlier = r.pairs(earlierDir, ".entry")
	return x
}
