package observer

import (
	"fmt"
	"strings"
	"testing"

	"truceline/sensorio"
)

// Would catch a hedged, second-hand or retracted report that accuses somebody, and a plain one that loses its class.
// A row is description|remarks|weapon|confidence.
func TestDoubt(t *testing.T) {
	for want, rows := range map[string][]string{
		"LAUNCH 700000": {
			"outgoing round", "outgoing mortar round", "Outgoing 120mm rounds, 3 km north-east of Pisky",
			"two outgoing explosions near Stara Hnativka", "explosions assessed as outgoing", "OUTGOING MLRS",
			"outgoing rounds of unknown weapon", "outgoing round|windows shook, no casualties|N/K",
		},
		"SHOT 700000":   {"shots from the treeline", "five rifle shots heard to the SW"},
		"UAV 700000":    {"quadcopter, no markings"},
		"IMPACT 700000": {"impact on a barn, roof gone", "incoming, not outgoing", "impact, no launch heard"},
		"EXPLOSION 700000": {
			"explosion: outgoing / incoming", "explosion, outgoing (70%)", "undetermined explosion, outgoing",
			"outgoing explosion and impact",
		},
		"UNDETERMINED 700000": {
			"outgoing, vielleicht", "outgoing, it was a door", "outgoing or thunder", "soldier was shot",
			"outgoing round|мабуть", "outgoing round|and its impact", "shots and impacts", "outgoing round landed",
			"battery is to launch", "launch in two minutes", "shot, he saw it", "launch, 50:50", `""outgoing""`,
		},
		"EXPLOSION 400000": {"explosion, perhaps a launch", "explosion, cannot tell if incoming"},
		"UNDETERMINED 400000": {
			"outgoing?", "impact (unconfirmed)", "launch expected", "suspected drone", "probably a tank", "impact, not sure",
			"outgoing round|I am not certain", "shot|radio test", "impact|a farmer said so", "outgoing round||maybe mortar",
			"drone-like sound", "possible explosion", "impact, not confirmed",
		},
		"UNDETERMINED 200000": {"outgoing round|||0.2"},
		"LAUNCH 600000":       {"outgoing round|||0.6"},
		"second-hand or taken back": {
			"villagers reported shots", "allegedly an impact", "launch, according to the mayor", "shot - disregard",
			"outgoing round|sorry, false alarm",
		},
	} {
		for _, row := range rows {
			c := strings.Split(row+"|||", "|")
			ds, err := decoder.Decode(sensorio.Raw{Bytes: fmt.Appendf(nil,
				"observer,lat,lon,datetime,observation,description,text,weapon,confidence\n"+
					`p 1,48,38,2018-09-07T10:25Z,heard,"%s","%s",%s,%s`, c[0], c[1], c[2], c[3])})
			got := fmt.Sprint(err)
			if err == nil {
				got = fmt.Sprintf("%s %d", ds[0].Class, ds[0].Confidence)
			}
			if !strings.Contains(got, want) {
				t.Errorf("%s: %s, want %s", row, got, want)
			}
		}
	}
}
