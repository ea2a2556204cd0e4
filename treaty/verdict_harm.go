package treaty

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Harm is one nation's report of an event's casualties and damage. It names no person, and no verdict, count or trigger
// depends on it.
//
// It is filed as a remark about the incident or its verdict, so older programs show its text:
//
//	HARM killed=2 hurt=5 buildings=1 source=own-patrol
type Harm struct {
	// Numbers holds the reported counts. A Harm without any count retracts the nation's earlier report from the same
	// source.
	Numbers HarmNumbers
	Source  HarmSource
}

// HarmNumbers counts the people killed, the people hurt and the buildings destroyed. nil means unknown.
type HarmNumbers struct {
	Killed    *uint32 `json:"killed,omitempty"`
	Hurt      *uint32 `json:"hurt,omitempty"`
	Buildings *uint32 `json:"buildings,omitempty"`
}

// HarmKinds are the names of the fields of HarmNumbers, in order.
var HarmKinds = [...]string{"killed", "hurt", "buildings"}

func (n *HarmNumbers) all() [3]**uint32 { return [3]**uint32{&n.Killed, &n.Hurt, &n.Buildings} }

// Of returns the count with the given index in HarmKinds, or nil if it is unknown.
func (n *HarmNumbers) Of(kind int) *uint32 { return *n.all()[kind] }

// HarmSource says where a nation got its report of casualties and damage.
type HarmSource string

// HarmSources lists the valid sources.
var HarmSources = []HarmSource{"own-patrol", "own-medics", "mission", "authorities", "party", "witnesses", "media"}

// Own reports whether the source is the nation's own personnel, so that the report is first-hand.
func (s HarmSource) Own() bool { return strings.HasPrefix(string(s), "own-") }

// maxHarm bounds each count, far above the harm of any single event.
const maxHarm = 1_000_000

// Check validates the source and the counts.
func (h *Harm) Check() error {
	if !slices.Contains(HarmSources, h.Source) {
		return fmt.Errorf("%w: source %q: use one of %v", ErrMalformed, h.Source, HarmSources)
	}
	for i, name := range HarmKinds {
		if n := h.Numbers.Of(i); n != nil && *n > maxHarm {
			return fmt.Errorf("%w: %s=%d: at most %d", ErrMalformed, name, *n, maxHarm)
		}
	}
	return nil
}

// Remark returns the report as a Remark, the free-text record in which a nation files it. The argument is the id of the
// incident, verdict or inquiry that the report is about.
func (h *Harm) Remark(about Hash) *Remark {
	text := "HARM"
	for i, name := range HarmKinds {
		if n := h.Numbers.Of(i); n != nil {
			text += fmt.Sprintf(" %s=%d", name, *n)
		}
	}
	return &Remark{About: about, Text: text + " source=" + string(h.Source)}
}

// ReadHarm parses the report of casualties and damage in a remark. It reports false unless the text is exactly as
// Harm.Remark writes it.
func ReadHarm(r *Remark) (*Harm, bool) {
	if r == nil || !strings.HasPrefix(r.Text, "HARM ") || len(r.Text) > 100 {
		return nil, false
	}
	h := new(Harm)
	for _, word := range strings.Fields(r.Text)[1:] {
		name, value, _ := strings.Cut(word, "=")
		if i := slices.Index(HarmKinds[:], name); i >= 0 {
			n, err := strconv.ParseUint(value, 10, 32)
			if err != nil {
				return nil, false
			}
			*h.Numbers.all()[i] = new(uint32(n))
		} else if name == "source" {
			h.Source = HarmSource(value)
		}
	}
	return h, h.Check() == nil && h.Remark(r.About).Text == r.Text
}

// SaidHarm is a Harm with the nation that reported it.
type SaidHarm struct {
	Nation Nation
	Harm
}

// HarmCount combines the nations' reports of the casualties and damage of one event.
type HarmCount struct {
	// Confirmed holds a lower bound for each count: the highest number x such that f+1 nations report at least x
	// first-hand. At least one of those nations is honest.
	Confirmed HarmNumbers `json:"confirmed"`
	// Least and Most are the lowest and the highest reported counts. From lists the reports' sources, and By lists the
	// reporting nations.
	Least HarmNumbers  `json:"least"`
	Most  HarmNumbers  `json:"most"`
	From  []HarmSource `json:"from"`
	By    []Nation     `json:"by"`
}

// CountHarm combines the reports on one event, given oldest first. For each nation and source the latest report counts.
// It returns nil if no count is reported.
func (n *Network) CountHarm(said []SaidHarm) *HarmCount {
	type reporter struct {
		nation Nation
		source HarmSource
	}
	latest := map[reporter]HarmNumbers{}
	for _, s := range said {
		latest[reporter{s.Nation, s.Source}] = s.Numbers
	}
	c := &HarmCount{From: []HarmSource{}, By: []Nation{}}
	for kind := range HarmKinds {
		known := map[Nation]uint32{} // each nation's highest first-hand count
		least, most, confirmed := c.Least.all()[kind], c.Most.all()[kind], c.Confirmed.all()[kind]
		for v, numbers := range latest {
			x := numbers.Of(kind)
			if x == nil {
				continue
			}
			if *least == nil || *x < **least {
				*least = x
			}
			if *most == nil || *x > **most {
				*most = x
			}
			if v.source.Own() {
				known[v.nation] = max(known[v.nation], *x)
			}
			c.From, c.By = append(c.From, v.source), append(c.By, v.nation)
		}
		var all []uint32
		for _, x := range known {
			all = append(all, x)
		}
		slices.SortFunc(all, func(a, b uint32) int { return cmp.Compare(b, a) })
		if len(all) > n.F {
			*confirmed = new(all[n.F])
		}
	}
	if len(c.By) == 0 {
		return nil
	}
	slices.Sort(c.By)
	c.By = slices.Compact(c.By)
	slices.SortFunc(c.From, func(a, b HarmSource) int {
		return cmp.Compare(slices.Index(HarmSources, a), slices.Index(HarmSources, b))
	})
	c.From = slices.Compact(c.From)
	return c
}
