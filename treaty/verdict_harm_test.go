package treaty_test

import (
	"encoding/json"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a report with two readings, and an officer's free text that is parsed as a report.
func TestReadHarm(t *testing.T) {
	two := uint32(2)
	said := &treaty.Harm{Numbers: treaty.HarmNumbers{Killed: &two}, Source: "own-patrol"}
	r := said.Remark(h("x"))
	if r.Text != "HARM killed=2 source=own-patrol" || r.Check() != nil {
		t.Fatalf("%+v", r)
	}
	if read, ok := treaty.ReadHarm(r); !ok || *read.Numbers.Killed != 2 || read.Numbers.Hurt != nil || read.Source != said.Source {
		t.Errorf("%+v, %v", read, ok)
	}
	for _, text := range []string{
		"", "HARM", "HARM killed=2", "HARM killed=02 source=media", "HARM killed=-1 source=media",
		"HARM hurt=1 killed=2 source=media",
		"HARM killed=2 source=media ", "HARM killed=2 source=a-friend", "HARM killed=2 source=media, they say",
		"HARM killed=4000000 source=media",
		"HARM killed=2 killed=3 source=media", "killed=2 source=media",
	} {
		if read, ok := treaty.ReadHarm(&treaty.Remark{Text: text}); ok {
			t.Errorf("%q is read as %+v", text, read)
		}
	}
	if _, ok := treaty.ReadHarm(nil); ok {
		t.Error("no remark is read")
	}
}

// Would catch a single liar who can confirm deaths, or hide those that other nations report.
func TestCountHarm(t *testing.T) {
	net := treatytest.New(4).Net
	said := func(k treaty.Nation, text string) treaty.SaidHarm {
		x, ok := treaty.ReadHarm(&treaty.Remark{Text: text})
		if !ok {
			t.Fatal(text)
		}
		return treaty.SaidHarm{Nation: k, Harm: *x}
	}
	for _, c := range []struct {
		said []treaty.SaidHarm
		want string
	}{
		{nil, "null"},
		{
			[]treaty.SaidHarm{said("AUT", "HARM killed=900 source=own-patrol")},
			`{"confirmed":{},"least":{"killed":900},"most":{"killed":900},"from":["own-patrol"],"by":["AUT"]}`,
		},
		{
			[]treaty.SaidHarm{
				said("AUT", "HARM killed=900 source=own-patrol"),
				said("BEL", "HARM killed=2 hurt=5 source=own-medics"), said("CZE", "HARM killed=3 source=media"),
			},
			`{"confirmed":{"killed":2},"least":{"killed":2,"hurt":5},"most":{"killed":900,"hurt":5},"from":["own-patrol","own-medics","media"],"by":["AUT","BEL","CZE"]}`,
		},
		{ // two reports of one nation count as one nation
			[]treaty.SaidHarm{
				said("AUT", "HARM killed=4 source=own-patrol"),
				said("AUT", "HARM killed=5 source=own-medics"),
			},
			`{"confirmed":{},"least":{"killed":4},"most":{"killed":5},"from":["own-patrol","own-medics"],"by":["AUT"]}`,
		},
		{ // a report without numbers retracts the earlier one
			[]treaty.SaidHarm{said("AUT", "HARM killed=4 source=media"), said("AUT", "HARM source=media")}, "null",
		},
	} {
		got, err := json.Marshal(net.CountHarm(c.said))
		if err != nil || string(got) != c.want {
			t.Errorf("%+v:\n got  %s, %v\n want %s", c.said, got, err, c.want)
		}
	}
}
