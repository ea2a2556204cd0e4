package promise

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/hex"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// Confidential is a marker in the officers' remarks, and in the name and the producer of every exhibit. It must never
// appear in a public log's routes.
const Confidential = "restricted-source"

// secretsOf returns the strings that must not appear on a public site, because they would reveal a sensor, a seal or an
// exhibit's description.
func secretsOf(p *plot.Plot) []string {
	found := map[string]bool{Confidential: true, string(treaty.TypeSeal): true}
	for _, reports := range p.Reports {
		for i := range reports {
			id := string(reports[i].Detection.Sensor)
			// A sensor's id has the form KIND:NUMBER. Its prefix up to the first digit is enough to recognize it on a
			// page.
			found[id[:strings.Index(id, ":")+2]] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

//go:embed public.txt
var publicList string

// public holds the JSON keys and metrics that may have a value on the site of a public log.
var public = func() map[string]bool {
	names := map[string]bool{}
	for line := range strings.Lines(publicList) {
		line, _, _ = strings.Cut(line, "#")
		for _, name := range strings.Fields(line) {
			names[name] = true
		}
	}
	return names
}()

var metricName = regexp.MustCompile(`(?m)^\w+`)

func isNotHex(r rune) bool { return (r < '0' || r > '9') && (r < 'a' || r > 'f') }

// getPublic reads a public route, and checks that it keeps the accord's secrets.
func (c *Checker) getPublic(ctx context.Context, k treaty.Nation, path string) ([]byte, error) {
	body, err := c.tools.GetPublic(ctx, k, path)
	if len(body) == 0 || c.plot.Publish != treaty.PublishFindings {
		return body, err
	}
	leaks := slices.DeleteFunc(slices.Clone(c.secrets), func(s string) bool { return !bytes.Contains(body, []byte(s)) })
	for name := range namesIn(path, body) {
		if !public[name] {
			leaks = append(leaks, "the field "+name)
		}
	}
	if c.private != nil {
		for digits := range bytes.FieldsFuncSeq(body, isNotHex) {
			for id := range slices.Chunk(digits, 2*len(treaty.Hash{})) {
				if c.private[string(id)] {
					leaks = append(leaks, "the private record "+string(id))
				}
			}
		}
	}
	c.expect(Secrecy, len(leaks) == 0, now(), "%s publishes %q at %s", k, leaks, path)
	return body, err
}

// namesIn returns the JSON keys or metrics that have a value in an answer.
func namesIn(path string, body []byte) map[string]bool {
	names := map[string]bool{}
	var value any
	switch {
	case strings.HasSuffix(path, "/metrics"):
		for _, name := range metricName.FindAll(body, -1) {
			names[string(name)] = true
		}
	case json.Unmarshal(body, &value) == nil:
		collectKeys(value, names)
	case strings.Contains(path, "/v1/stream"):
		for line := range bytes.Lines(body) {
			if data, ok := bytes.CutPrefix(line, []byte("data:")); ok && json.Unmarshal(data, &value) == nil {
				collectKeys(value, names)
			}
		}
	}
	return names
}

// collectKeys adds the keys that have a value other than zero, and reports whether `value` is or holds such a value.
func collectKeys(value any, keys map[string]bool) (isSet bool) {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			if collectKeys(inner, keys) {
				keys[key], isSet = true, true
			}
		}
		return isSet
	case []any:
		for _, inner := range v {
			isSet = collectKeys(inner, keys) || isSet
		}
		return isSet
	}
	return value != nil && value != "" && value != false && value != 0.0
}

// notePrivate notes the ids of the honest nations' seals, attestations and batches. It omits those that a hostile
// government has put into its own answer, which the nodes must publish.
func (c *Checker) notePrivate(all ledgers) {
	c.private = map[string]bool{}
	for _, l := range all {
		for _, e := range l.entries {
			switch r := e.record; {
			case r == nil || c.plot.IsHostile(r.Nation):
			case r.Seal != nil:
				c.private[e.id.String()], c.private[r.Seal.Digest.String()] = true, r.Seal.Count > 0
			case r.Attestation != nil:
				c.private[e.id.String()] = true
			}
		}
	}
	for _, l := range all {
		for _, e := range l.entries {
			if r := e.record; r != nil && r.Delivery != nil && c.plot.IsHostile(r.Nation) {
				answer := hex.EncodeToString(r.Delivery.Answer)
				maps.DeleteFunc(c.private, func(id string, _ bool) bool { return strings.Contains(answer, id) })
			}
		}
	}
}

// checkPublicLog checks that a public log holds no record, and that nothing public gives the ledger's size or an exact
// ledger time. Both would show when sensors are active. It also checks that the whole ledger needs a token.
func (s site) checkPublicLog() {
	if s.plot.Publish != treaty.PublishFindings {
		s.nation = s.l.reader // a copy of an earlier ledger need not have the seals
	}
	k := s.nation
	entries, err := readEntries(func(path string) ([]byte, error) { return s.get(s.base + path) })
	s.expect(OneAccount, err == nil, now(), "%s does not publish the log: %v", k, err)
	if s.plot.Publish != treaty.PublishFindings {
		return
	}
	isRecord := func(entry []byte) bool { return !treaty.IsDerived(entry) }
	s.expect(Secrecy, !slices.ContainsFunc(entries, isRecord), now(), "the public log of %s holds records", k)
	network, err := access.JSON[struct{ Node map[string]any }](s.get(s.base + "/v1/network"))
	for key, value := range network.Node {
		size, isNumber := value.(float64)
		fits := !isNumber || size == 0 || strings.HasSuffix(key, "_size") && size < float64(len(s.l.entries))/2
		s.expect(Secrecy, err == nil && fits, now(), "%s publishes its node's %s, %v (%v)", k, key, value, err)
	}
	for _, v := range s.verdicts {
		s.expect(Secrecy, v.LedgerTime.Std().Second() == 0 && (len(v.Independent) == 0 || v.Basis == treaty.BasisInquiry),
			now(), "verdict %s names its witnesses or its exact ledger time", v)
	}
	for _, path := range []string{"/ledger" + s.base + "/checkpoint", "/ledger/tile/entries/000.p/1"} {
		_, err := s.tools.GetOperator(s.ctx, k, path)
		s.expect(Secrecy, err != nil, now(), "%s serves %s without a token", k, path)
	}
}
