package asterix

import (
	"fmt"
	"strings"

	"truceline/sensorio"
)

// usedItems lists the items of each category that can affect a detection.
var usedItems = map[uint8]string{
	15:  "000 010 020 145 161 170 300 600 601 625 627 628",
	21:  "010 020 040 071 073 077 090 130 131 140 161",
	34:  "000 010 020 030 050 060 110",
	48:  "010 020 030 040 070 110 140 161 170 220",
	62:  "010 040 060 070 080 105 130 290 340 380 390 500",
	65:  "000 010 030 040 050",
	129: "010 070 080 110",
	205: "000 010 030 050 070 080 110 130 150 160 170 200",
}

// Unused names the items, codes and classes that the decoder does not use. If the message yields detections, it also
// names the reasons for which other records were skipped.
func (d *Decoder) Unused(raw sensorio.Raw) []string {
	if raw.MediaType == MediaSilence {
		return nil
	}
	p, _ := d.read(raw)
	var names sensorio.UnusedNames
	names.Add(p.unused...)
	for _, r := range p.used {
		cartesian := cartesianItems[r.Category()]
		for _, c := range r.items {
			isPlace := c.item.name == cartesian.item && !r.Has(cartesian.unless)
			if !isPlace && !strings.Contains(usedItems[r.Category()], c.item.name) {
				names.Add(fmt.Sprintf("I%03d/%s", r.Category(), c.item.name))
			}
		}
	}
	if len(p.out) > 0 { // if there is no detection at all, [Decoder.PassedOver] gives these reasons
		for _, why := range p.skipped {
			names.Add("some records (" + why + ")")
		}
	}
	return names
}
