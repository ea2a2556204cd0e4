package events

import "truceline/treaty"

// Toll is a number of people killed and hurt, and of buildings destroyed.
type Toll struct {
	Killed    int `json:"killed"`
	Hurt      int `json:"hurt"`
	Buildings int `json:"buildings"`
}

// Harm is the harm that nations have reported. No verdict depends on it.
type Harm struct {
	// Confirmed is known at first hand to enough nations that one of them is honest.
	Confirmed Toll `json:"confirmed"`
	// Reported is the highest figure from any source.
	Reported Toll `json:"reported"`
	// Likely is true if some of the harm was reported for a member whose link is only likely.
	Likely bool `json:"likely,omitempty"`
}

func tollOf(n treaty.HarmNumbers) Toll {
	value := func(p *uint32) int {
		if p == nil {
			return 0
		}
		return int(*p)
	}
	return Toll{value(n.Killed), value(n.Hurt), value(n.Buildings)}
}

func (t Toll) plus(u Toll) Toll {
	return Toll{t.Killed + u.Killed, t.Hurt + u.Hurt, t.Buildings + u.Buildings}
}

func (t Toll) atLeast(u Toll) Toll {
	return Toll{max(t.Killed, u.Killed), max(t.Hurt, u.Hurt), max(t.Buildings, u.Buildings)}
}

func (h *Harm) add(confirmed, reported Toll) {
	h.Confirmed, h.Reported = h.Confirmed.plus(confirmed), h.Reported.plus(reported)
}

// harmOf adds up the harm at each end of an event, and takes the larger sum: nations may file the same victims under
// a gun and under its impact.
func harmOf(members []*Member) *Harm {
	var from, hit Harm
	reported, likely := false, false
	for _, m := range members {
		if m.Harm == nil {
			continue
		}
		end := &hit
		if m.Role == RoleFire || m.Role == RoleCrossing {
			end = &from
		}
		end.add(tollOf(m.Harm.Confirmed), tollOf(m.Harm.Most))
		reported, likely = true, likely || m.Likely
	}
	if !reported {
		return nil
	}
	return &Harm{from.Confirmed.atLeast(hit.Confirmed), from.Reported.atLeast(hit.Reported), likely}
}
