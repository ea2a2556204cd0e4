package liar

import (
	"bytes"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
)

type object = map[string]any

// Known holds lies that random changes would rarely tell, because they need several changes at once. They assume
// breaches by the party B.
var Known = map[string]Lie{
	"B's breaches are A's, behind an item without a verdict": edit("/v1/verdicts", blameBehindEmptyItem),
	"the same, in a list that looks like a network": edit("/v1/verdicts", func(uri string, list object) {
		blameBehindEmptyItem(uri, list)
		list["members"], list["node"] = []any{}, object{}
	}),
	"the parties' names are swapped": edit("/v1/network", func(_ string, network object) {
		a, b := network["parties"].([]any)[0].(object), network["parties"].([]any)[1].(object)
		a["name"], b["name"] = b["name"], a["name"]
		delete(network, "node")
	}),
	"an empty list has a next page": edit("/v1/verdicts", func(_ string, list object) {
		list["verdicts"], list["next"] = []any{}, "/v1/verdicts?before=1"
	}),
	"later and filtered pages omit B": edit("/v1/verdicts", func(uri string, list object) {
		if strings.Contains(uri, "before=") || strings.Contains(uri, "outcome=") {
			list["verdicts"] = slices.DeleteFunc(list["verdicts"].([]any), isByB)
		}
	}),
	"an earlier verdict stands for B's": editB(func(v object) { v["standing"] = v["id"] }),
	"a later accord has withdrawn B's": editB(func(v object) {
		v["withdrawn_later"] = object{"accord": strings.Repeat("a", 64), "verdict": strings.Repeat("b", 64)}
	}),
	"B's have lost their sources": editB(func(v object) { v["unsourced"] = true }),
	"the bundles omit B": edit("/v1/entries/", func(_ string, bundle object) {
		bundle["entries"] = slices.DeleteFunc(bundle["entries"].([]any), func(e any) bool {
			entry, _ := base64.StdEncoding.DecodeString(e.(object)["entry"].(string))
			return !bytes.Equal(blameA(entry), entry)
		})
	}),
	"the entries blame A": func(uri string, a Answer) Answer {
		if strings.Contains(uri, "/tile/entries/") {
			return Answer{a.Code, blameA(a.Body)}
		}
		return edit("/v1/entries/", func(_ string, bundle object) {
			for _, e := range bundle["entries"].([]any) {
				entry, _ := base64.StdEncoding.DecodeString(e.(object)["entry"].(string))
				e.(object)["entry"] = blameA(entry)
			}
		})(uri, a)
	},
	"the accord has no successor": func(uri string, a Answer) Answer {
		if strings.Contains(uri, "/v1/successor/") {
			return Answer{http.StatusNotFound, []byte(`{"error": "no accord follows"}`)}
		}
		return a
	},
}

// blameA changes the party B to A, in a verdict's entry or JSON.
func blameA(b []byte) []byte {
	b = bytes.ReplaceAll(b, []byte("\x04\x61B"), []byte("\x04\x61A"))
	return bytes.ReplaceAll(b, []byte(`"party": "B"`), []byte(`"party": "A"`))
}

// edit returns a lie that changes the JSON objects of the routes with a prefix.
func edit(prefix string, change func(uri string, answer object)) Lie {
	return func(uri string, a Answer) Answer {
		name, root := route(uri), decode(a.Body)
		matches := name == prefix || strings.HasSuffix(prefix, "/") && strings.HasPrefix(name, prefix)
		if !matches || root == nil || a.Code != http.StatusOK {
			return a
		}
		change(uri, (*root).(object))
		return Answer{a.Code, encode(*root)}
	}
}

func isByB(v any) bool { return v.(object)["verdict"].(object)["party"] == "B" }

// editB returns a lie that changes B's verdicts in a list.
func editB(change func(object)) Lie {
	return edit("/v1/verdicts", func(_ string, list object) {
		for _, v := range list["verdicts"].([]any) {
			if isByB(v) {
				change(v.(object))
			}
		}
	})
}

func blameBehindEmptyItem(_ string, list object) {
	for _, v := range list["verdicts"].([]any) {
		if isByB(v) {
			v.(object)["verdict"].(object)["party"] = "A"
		}
	}
	list["verdicts"] = slices.Insert(list["verdicts"].([]any), 0, any(object{}))
}
