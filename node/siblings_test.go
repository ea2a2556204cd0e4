package node

import (
	"testing"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Would catch a released field of Config that is no longer called.
func TestDeprecatedSiblingFields(t *testing.T) {
	var shared int
	var unfinished *Unfinished
	raw, notices := new(rawlog.Log), new(Beside)
	cfg := Config{
		Share:          func(ds []treaty.Detection) { shared += len(ds) },
		ClosedBeside:   func() treaty.Time { return 7 },
		RawBeside:      func() *rawlog.Log { return raw },
		Beside:         func(treaty.Hash, treaty.Time) *Beside { return notices },
		TellUnfinished: func(u *Unfinished) { unfinished = u },
		Unfinished:     func() *Unfinished { return unfinished },
	}
	s, member := cfg.siblings(), cfg.member()
	s.Share(make([]treaty.Detection, 2))
	s.SetUnfinished(new(Unfinished))
	for field, used := range map[string]bool{
		"Share":                      shared == 2,
		"ClosedBeside":               member.ClosedBeside() == 7,
		"RawBeside":                  s.HasAdjacent() && s.RawLog() == raw,
		"Beside":                     member.Beside(treaty.Hash{}, 0) == notices,
		"TellUnfinished, Unfinished": s.Unfinished() != nil,
	} {
		if !used {
			t.Errorf("%s is not used", field)
		}
	}
}
