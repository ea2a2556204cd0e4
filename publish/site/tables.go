package site

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// tables returns the script's constant `tables`. The page would call an honest node a forger if a copy of these types
// and names lacked a single key, so they are derived from the program's own.
func tables() []byte {
	var fire []treaty.EventClass
	blasts, munitions := map[treaty.EventClass]string{}, map[treaty.FlightKind]treaty.EventClass{}
	for i := range 256 {
		v := &treaty.Verdict{Class: treaty.EventClass(i), Party: "A"}
		if events.OriginOf(v) != "" {
			fire = append(fire, v.Class)
		}
		if events.IsBlast(v) {
			blasts[v.Class] = report.BlastKey(v.Class)
		}
		if kind := treaty.FlightKind(i); kind.IsMunition() {
			munitions[kind] = kind.Class()
		}
	}
	all := must(json.Marshal(map[string]any{
		"verdict":     schemaOf(reflect.TypeFor[treaty.Verdict](), false),
		"hourlyCount": schemaOf(reflect.TypeFor[treaty.HourlyCount](), false),
		"successor":   schemaOf(reflect.TypeFor[treaty.Successor](), false),
		"accord":      schemaOf(reflect.TypeFor[treaty.Accord](), true),
		"inquiry":     schemaOf(reflect.TypeFor[treaty.Inquiry](), true),
		"outcomes":    namesOf(reflect.TypeFor[treaty.Finding]()),
		"bases":       namesOf(reflect.TypeFor[treaty.Basis]()),
		"fire":        fire,
		"blasts":      blasts,
		"munitions":   munitions,
		"bundle":      view.MaxBundle,

		"lateEvidenceMs": treaty.LateEvidence.Milliseconds(),
	}))
	return slices.Concat([]byte("\"use strict\";\nconst tables = "), all, []byte(";\n"))
}

// usedFields lists the fields that the page needs, for the types of which it does not need all. A saved page then still
// reads an accord whose other terms are newer than the page.
var usedFields = map[reflect.Type][]string{
	reflect.TypeFor[treaty.Accord](): {
		"Name", "Origin", "Epoch", "Exercise", "Founded", "Members", "Parties", "Lines", "Zones", "Clauses", "Policy",
		"Follows", "Translations", "Inquiries",
	},
	reflect.TypeFor[treaty.Member]():       {"Nation", "Keys"},
	reflect.TypeFor[treaty.Zone]():         {"ID", "Name", "Kind", "Party", "From", "Until", "Ring", "Band"},
	reflect.TypeFor[treaty.Clause]():       {"ID", "Text"},
	reflect.TypeFor[treaty.Policy]():       {"Rules"},
	reflect.TypeFor[treaty.InquiryTerms](): {},
	reflect.TypeFor[treaty.Inquiry]():      {"Verdict", "Unsourced"},
}

// A schema tells verify-terms.js how to convert a CBOR value to its JSON form. The zero schema leaves it unchanged.
type schema struct {
	Format string         `json:"format,omitempty"` // hash, time or bytes
	Names  map[int]string `json:"names,omitempty"`  // of an enumeration's values
	Item   *schema        `json:"item,omitempty"`   // of a list
	Fields []field        `json:"fields,omitzero"`
	Open   bool           `json:"open,omitempty"` // the map may have other keys
}

type field struct {
	Key      json.Number `json:"key"`
	Name     string      `json:"name"`
	Optional bool        `json:"optional,omitempty"`
	Default  any         `json:"default,omitempty"` // the JSON value if the CBOR map lacks the key
	schema
}

// schemaOf describes a signed type. Unless `open` is set, its maps must have no unknown key, which could change the
// meaning of a ledger entry.
func schemaOf(t reflect.Type, open bool) schema {
	switch {
	case t == reflect.TypeFor[treaty.Hash]():
		return schema{Format: "hash"}
	case t == reflect.TypeFor[treaty.Time]():
		return schema{Format: "time"}
	case t == reflect.TypeFor[[]byte]():
		return schema{Format: "bytes"}
	case t.Kind() == reflect.Uint8 && t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return schema{Names: namesOf(t)}
	case t.Kind() == reflect.Pointer:
		return schemaOf(t.Elem(), open)
	case t.Kind() == reflect.Slice:
		return schema{Item: new(schemaOf(t.Elem(), open))}
	case t.Kind() != reflect.Struct:
		return schema{}
	}
	s := schema{Fields: []field{}, Open: open}
	for f := range t.Fields() {
		if used, isPartial := usedFields[t]; isPartial && !slices.Contains(used, f.Name) {
			continue
		}
		key, cborOptions, _ := strings.Cut(f.Tag.Get("cbor"), ",")
		name, jsonOptions, _ := strings.Cut(f.Tag.Get("json"), ",")
		described := field{
			Key: json.Number(key), Name: name, Optional: strings.Contains(cborOptions, "omit"),
			schema: schemaOf(f.Type, open),
		}
		if described.Optional && !strings.Contains(jsonOptions, "omit") {
			described.Default = reflect.Zero(f.Type).Interface()
		}
		s.Fields = append(s.Fields, described)
	}
	return s
}

// namesOf returns the names of an enumeration's values. A value has a name if its text can be parsed.
func namesOf(t reflect.Type) map[int]string {
	names := map[int]string{}
	for i := range 256 {
		v := reflect.New(t)
		v.Elem().SetUint(uint64(i))
		text := must(v.Interface().(encoding.TextMarshaler).MarshalText())
		if len(text) > 0 && v.Interface().(encoding.TextUnmarshaler).UnmarshalText(text) == nil {
			names[i] = string(text)
		}
	}
	return names
}
