package sapient

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

const (
	maxClasses = 64 // bounds the classifications of a report, and the sub-classes of a class
	maxLevels  = 8  // bounds the nesting of sub-classes; the standard's own taxonomy has three levels
	maxKey     = 1024
)

// A taxon is one entry in a sensor's tree of classes: a top-level classification or a sub-class, with its own
// sub-classes.
type taxon struct {
	name       string
	confidence *float64
	subs       []taxon
	incomplete bool // a sub-class was malformed or beyond the limits
}

// parseTaxon parses a classification (level 0) or a sub_class. An invalid sub-class is dropped, so that the report
// keeps its coarser class.
func parseTaxon(b []byte, level int) (t taxon, errs []error) {
	subClassField := protowire.Number(4)
	if level == 0 {
		subClassField = 3
	}
	r := reader{name: "classification"}
	r.each(b, func(v value) {
		switch {
		case v.num == 1:
			r.text(v, "type", &t.name)
		case v.num == 2:
			r.single(v, "confidence", &t.confidence)
		case v.num != subClassField:
		case level+1 == maxLevels || len(t.subs) == maxClasses:
			t.incomplete = true
		default:
			if sub, errs := parseTaxon(v.bytes, level+1); len(errs) == 0 {
				t.subs = append(t.subs, sub)
			} else {
				t.incomplete = true
			}
		}
	})
	r.require(t.name != "", "type")
	if p := t.confidence; p != nil && (*p < 0 || *p > 1) {
		r.bad("confidence", "is %v, must be 0 to 1", *p)
	}
	return t, r.errs
}

func (d *DetectionReport) classification(r *reader, v value) {
	if v.typ != protowire.BytesType || len(d.Classes) == maxClasses {
		r.bad("classification", "must be at most %d messages", maxClasses)
		return
	}
	t, errs := parseTaxon(v.bytes, 0)
	c, surest := Classification{Type: t.name, Confidence: t.confidence}, 0.0
	for i, p := range probabilities(t.subs, 1) {
		if p >= 0.5 && p > surest {
			c.SubClass, surest = t.subs[i].name, p
		}
	}
	r.errs = append(r.errs, errs...)
	d.Classes, d.taxa = append(d.Classes, c), append(d.taxa, t)
}

// stated returns the confidence that the sensor gave for t or, if it gave none, the sum of the confidences of t's
// sub-classes. ok is false if neither t nor any sub-class has a confidence.
func (t taxon) stated() (p float64, ok bool) {
	if t.confidence != nil {
		return *t.confidence, true
	}
	for _, sub := range t.subs {
		q, has := sub.stated()
		p, ok = p+q, ok || has
	}
	return min(p, 1), ok
}

// probabilities returns the probability of each of the given classes, which share a parent class. If the sensor gave no
// probability for any of them, each gets the parent's probability.
func probabilities(siblings []taxon, parent float64) []float64 {
	ps, anyStated := make([]float64, len(siblings)), false
	for i, t := range siblings {
		p, ok := t.stated()
		ps[i], anyStated = p, anyStated || ok
	}
	if !anyStated || len(siblings) == 1 && siblings[0].confidence == nil {
		return slices.Repeat([]float64{parent}, len(siblings))
	}
	return ps
}

// key returns the key of t in Node.Classes. prefix is the parent's key followed by a slash.
func (t taxon) key(prefix string) string {
	key := prefix + strings.TrimSpace(t.name)
	return key[:min(len(key), maxKey)]
}

// classOf returns the event class that Node.Classes configures for key, or 0 if there is none. It ignores letter case,
// but prefers an exact match.
func (n *Node) classOf(key string) treaty.EventClass {
	if class, ok := n.Classes[key]; ok {
		return class
	}
	var found treaty.EventClass
	for configured, class := range n.Classes {
		switch {
		case !strings.EqualFold(configured, key):
		case found != 0 && found != class:
			return treaty.ClassUndetermined
		default:
			found = class
		}
	}
	return found
}

// candidates maps the classifications of a report to event classes with their probabilities.
func (n *Node) candidates(taxa []taxon) (out []confidence.Candidate) {
	for i, p := range probabilities(taxa, 1) {
		out = append(out, confidence.Sum(n.distribute(taxa[i], "", treaty.ClassUndetermined, p))...)
	}
	return out
}

// distribute divides the probability p of the sensor's class t among its sub-classes, and leaves the remainder to t
// itself. It returns each share with its event class. A class that the configuration does not list inherits the event
// class of its parent.
func (n *Node) distribute(t taxon, prefix string, inherited treaty.EventClass, p float64) (out []confidence.Candidate) {
	key := t.key(prefix)
	class := cmp.Or(n.classOf(key), inherited)
	shares, sum := probabilities(t.subs, p), 0.0
	for _, share := range shares {
		sum += share
	}
	for i, share := range shares {
		// If the sub-classes' probabilities add up to more than their parent's probability p, the sensor must have
		// stated them relative to the parent. Scale them so that they add up to p.
		if sum > p {
			share = share / sum * p
		}
		out = append(out, n.distribute(t.subs[i], key+"/", class, share)...)
	}
	return append(out, confidence.Candidate{Class: class, P: max(0, p-sum)})
}

// unknownClasses appends to `names` a description of each reported class that has no event class in the configuration,
// neither directly nor through a parent class.
func (n *Node) unknownClasses(names []string, taxa []taxon, prefix string, inherits bool) []string {
	for _, t := range taxa {
		key := t.key(prefix)
		known := inherits || n.classOf(key) != 0
		if t.incomplete {
			names = append(names, fmt.Sprintf("an unreadable sub-class of %.80q", key))
		}
		if !known && len(t.subs) == 0 {
			names = append(names, fmt.Sprintf("class %.80q (add it to classes)", key))
		}
		names = n.unknownClasses(names, t.subs, key+"/", known)
	}
	return names
}
