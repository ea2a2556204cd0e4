package treaty

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Harm is what an event did to people and homes, as one nation says. It stands beside a finding: no verdict, count or
// trigger depends on it, and it has no names of people.
//
// It is filed as a remark about the incident or a verdict on it, which programs that do not know it show as the text
// that it is:
//
//	HARM killed=2 hurt=5 buildings=1 source=own-patrol
type Harm struct {
	// Without a number nothing is said of it; a Harm without any takes back what the nation said before from this
	// source.
	Numbers HarmNumbers
	Source  HarmSource
}

// HarmNumbers are people killed and hurt, and buildings destroyed; nil: not known.
type HarmNumbers struct {
	Killed    *uint32 `json:"killed,omitempty"`
	Hurt      *uint32 `json:"hurt,omitempty"`
	Buildings *uint32 `json:"buildings,omitempty"`
}

// HarmKinds are the names of the numbers, in order.
var HarmKinds = [...]string{"killed", "hurt", "buildings"}

func (n *HarmNumbers) all() [3]**uint32 { return [3]**uint32{&n.Killed, &n.Hurt, &n.Buildings} }

// Of is the number of a kind, by its place in HarmKinds; nil: not known.
func (n *HarmNumbers) Of(kind int) *uint32 { return *n.all()[kind] }

// HarmSource is from whom a nation has it. What it has from its own people it knows itself.
type HarmSource string

// HarmSources are all that there are.
var HarmSources = []HarmSource{"own-patrol", "own-medics", "mission", "authorities", "party", "witnesses", "media"}

// Own reports whether it is the nation's own people.
func (s HarmSource) Own() bool { return strings.HasPrefix(string(s), "own-") }

// maxHarm bounds a number: a war has more, an event has not.
const maxHarm = 1_000_000

// Check bounds it.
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

// Remark is how a nation says it about an incident or a verdict.
func (h *Harm) Remark(about Hash) *Remark {
	text := "HARM"
	for i, name := range HarmKinds {
		if n := h.Numbers.Of(i); n != nil {
			text += fmt.Sprintf(" %s=%d", name, *n)
		}
	}
	return &Remark{About: about, Text: text + " source=" + string(h.Source)}
}

// ReadHarm reads a remark as one on harm; false where it is none, or not in the one form that Remark writes.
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

// SaidHarm is a Harm, and who said it.
type SaidHarm struct {
	Nation Nation
	Harm
}

// HarmCount is what nations together say of the harm that an event did.
type HarmCount struct {
	// Confirmed is what f+1 nations know themselves at least, so that an honest one does.
	Confirmed HarmNumbers `json:"confirmed"`
	// Least and Most are the range of all that is said, From whom the nations have it, and By which ones it is said.
	Least HarmNumbers  `json:"least"`
	Most  HarmNumbers  `json:"most"`
	From  []HarmSource `json:"from"`
	By    []Nation     `json:"by"`
}

// CountHarm counts what was said of one event, oldest first: of a nation's words from one source the latest count. nil:
// nothing is said.
func (n *Network) CountHarm(said []SaidHarm) *HarmCount {
	type voice struct {
		nation Nation
		source HarmSource
	}
	latest := map[voice]HarmNumbers{}
	for _, s := range said {
		latest[voice{s.Nation, s.Source}] = s.Numbers
	}
	c := &HarmCount{From: []HarmSource{}, By: []Nation{}}
	for kind := range HarmKinds {
		known := map[Nation]uint32{} // what each knows itself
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
