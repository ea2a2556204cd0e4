package testnet

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// Would catch a behaviour that changes when it is formatted and parsed again, and an invalid list of behaviours that is
// accepted in part.
func TestParseHostile(t *testing.T) {
	net, err := Founding{
		Dir: "x", Nations: 7, Scenario: scenario.Default(),
		Founded: treaty.TimeOf(scenario.Default().Start),
	}.previewNetwork()
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]Hostile{
		"flooder":                        {Cast: "flooder"},
		"censor:XBO+equivocator":         {Cast: "censor:XBO+equivocator"},
		"clock:+5h":                      {Clock: 5 * time.Hour},
		"clock:-90s+silent":              {Cast: "silent", Clock: -90 * time.Second},
		"false-origin+silent":            {Cast: "silent", FalseOrigin: true},
		"withholder+clock:+1m30s+zombie": {Cast: "withholder+zombie", Clock: 90 * time.Second},
	} {
		h, err := ParseHostile(text, net)
		if err != nil || h != want {
			t.Errorf("%s: %+v %v, want %+v", text, h, err, want)
		}
		if back, err := ParseHostile(h.String(), net); err != nil || back != h {
			t.Errorf("%s is written as %s, and read as %+v: %v", text, h, back, err)
		}
	}
	for text, want := range map[string]string{
		"":                    `"" is not a behaviour`,
		"flooder+":            `"" is not a behaviour`,
		"floder":              `"floder" is not a behaviour: use one of`,
		"censor":              "write censor:NATION",
		"censor:POL":          `"POL" is not in the accord's roster`,
		"clock":               "give one offset",
		"clock:0s":            "give one offset",
		"clock:+5":            "give one offset",
		"clock:-99999h":       "give one offset",
		"clock:+1h+clock:-1h": "give one offset",
	} {
		if _, err := ParseHostile(text, net); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
	for _, c := range []struct {
		args  []string
		moreF bool
		want  string // part of the expected error, or "" for success
	}{
		{[]string{"XAL=flooder", "2=silent"}, false, ""},
		{[]string{"xal=flooder"}, false, ""},
		{[]string{"XAL"}, false, "want NATION=BEHAVIOUR"},
		{[]string{"XAL="}, false, "want NATION=BEHAVIOUR"},
		{[]string{"POL=silent"}, false, `"POL" is not one of the 7 nations: XAL, XBO`},
		{[]string{"8=silent"}, false, `"8" is not one of the 7 nations`},
		{[]string{"XAL=silent", "1=flooder"}, false, "XAL is named twice"},
		{[]string{"1=silent", "2=silent", "3=silent"}, false, "f = 2"},
		{[]string{"1=silent", "2=silent", "3=silent"}, true, ""},
	} {
		got, err := parseAdversaries(c.args, net, c.moreF)
		if c.want == "" && (err != nil || len(got) != len(c.args)) ||
			c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%q: %v %v, want %q", c.args, got, err, c.want)
		}
	}
}

// Would catch an Up that rejects its configuration but leaves files behind: unused keys, and a folder that the next
// attempt refuses.
func TestUpRefusesBeforeItWrites(t *testing.T) {
	b, err := scenarios.Get(scenarios.Default)
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "net")
	_, err = Up(UpConfig{
		Dir: dir, Nations: 4, Land: b, Speed: 1, Adversaries: []string{"XAL=floder"},
		NodeFile: func(Seat, treaty.Hash, Pace, *ClockBase) ([]byte, error) { return nil, errors.New("too late") },
	})
	if err == nil || !strings.Contains(err.Error(), `"floder" is not a behaviour`) {
		t.Error(err)
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder is there: %v", err)
	}
}

// The session must check neither hostile nations nor nations that are down. Would catch a run that fails because of an
// attacker's own node, or that trusts that node's responses.
func TestHostileAreNotJudged(t *testing.T) {
	n := &Session{
		Clients: []*Client{{Nation: "XAL"}, {Nation: "XBO"}, {Nation: "XCA"}, {Nation: "XDU"}},
		Hostile: map[treaty.Nation]Hostile{"XBO": {Cast: "silent"}, "XCA": {Clock: time.Hour}},
		Down:    func(k treaty.Nation) bool { return k == "XDU" },
	}
	if got := n.honest(); len(got) != 1 || got[0].Nation != "XAL" {
		t.Errorf("%d nations are judged", len(got))
	}
	for k, want := range map[treaty.Nation]bool{"XAL": false, "XBO": true, "XCA": true, "XDU": true} {
		if n.mayLoseDetections(k) != want {
			t.Errorf("%s: mayLoseDetections = %t", k, !want)
		}
	}
}
