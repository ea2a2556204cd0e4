package sapient

import (
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio"
	"truceline/treaty"
)

// reportFields lists, for each kind of report, the field numbers that the decoder reads and the names of the other
// fields.
var reportFields = map[Kind]struct {
	read   []protowire.Number
	unread map[protowire.Number]string
}{
	KindDetectionReport: {[]protowire.Number{1, 2, 4, 5, 6, 7, 11}, map[protowire.Number]string{
		3: "task_id", 8: "track_info (except for the mode)", 9: "prediction_location",
		10: "object_info (except for the mode)", 12: "behaviour", 13: "associated_file", 14: "signal",
		15: "associated_detection", 16: "derived_detection", 19: "enu_velocity", 22: "colour", 23: "id",
	}},
	KindStatusReport: {[]protowire.Number{1, 2, 3, 5, 7, 9, 10, 11, 12}, map[protowire.Number]string{
		4: "active_task_id", 6: "power", 8: "field_of_view",
	}},
}

// Unused names the classes of a report that the configuration lacks, and the fields that the decoder does not read.
func (c Decoder) Unused(raw sensorio.Raw) []string {
	m, err := Parse(raw.Bytes)
	if err != nil || c.skipReason(&m, raw.Bytes) != "" {
		return nil
	}
	var names sensorio.UnusedNames
	n := c.Nodes[m.Node]
	if m.Detection != nil {
		names.Add(n.unknownClasses(nil, m.Detection.taxa, "", false)...)
	}
	fields := reportFields[m.Kind]
	new(reader).each(m.Body, func(v value) {
		predicts := v.num == 9 && m.Detection != nil && n.isEndOfRound(m.Detection, treaty.ClassLaunch)
		if !slices.Contains(fields.read, v.num) && !predicts {
			names.Add(cmp.Or(fields.unread[v.num], fmt.Sprintf("field %d of a report", v.num)))
		}
	})
	return names
}
