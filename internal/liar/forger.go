package liar

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
)

// A forger makes one random change.
type forger struct {
	*rand.Rand
	stock *stock
}

func pick[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }

func (f forger) answer(uri string, a Answer) Answer {
	root := decode(a.Body)
	switch n := f.IntN(10); {
	case n == 0:
		code := pick(f.Rand, []int{http.StatusBadRequest, http.StatusNotFound, http.StatusNotFound, http.StatusServiceUnavailable})
		return Answer{code, []byte(`{"error": "` + Marker + `"}`)}
	case n == 1:
		return pick(f.Rand, f.stock.answers[route(uri)])
	case n == 2 || root == nil || a.Code != http.StatusOK:
		if a.Code != http.StatusOK {
			a = pick(f.Rand, f.stock.answers[route(uri)])
		}
		return Answer{http.StatusOK, f.bytes(a.Body)}
	}
	// Choose the key first, or long lists would take nearly all changes.
	byKey := map[string][]place{}
	for _, at := range placesIn(root) {
		byKey[at.key] = append(byKey[at.key], at)
	}
	at := pick(f.Rand, byKey[pick(f.Rand, slices.Sorted(maps.Keys(byKey)))])
	at.set(f.value(at.key, at.get()))
	return Answer{a.Code, encode(*root)}
}

// value changes a JSON value that stands under a key.
func (f forger) value(key string, v any) any {
	switch n := f.IntN(8); {
	case n == 0:
		return pick(f.Rand, []any{nil, true, 0, -1, Marker, []any{}, map[string]any{}})
	case n < 3 && f.stock.values[key] != nil:
		return f.stocked(key)
	}
	switch v := v.(type) {
	case map[string]any:
		if len(v) > 0 && f.IntN(2) == 0 {
			delete(v, pick(f.Rand, slices.Sorted(maps.Keys(v))))
			return v
		}
		added := pick(f.Rand, slices.Sorted(maps.Keys(f.stock.values)))
		v[added] = f.stocked(added)
		return v
	case []any:
		if items := key + "[]"; f.IntN(4) == 0 && f.stock.values[items] != nil {
			return slices.Insert(v, f.IntN(len(v)+1), f.stocked(items))
		}
		return rearrange(f.Rand, v)
	case string:
		if b, err := base64.StdEncoding.DecodeString(v); err == nil && len(v) > 64 {
			return f.bytes(b)
		}
		return string(f.bytes([]byte(v)))
	case json.Number:
		n, _ := v.Int64()
		return json.Number(strconv.FormatInt(n+pick(f.Rand, []int64{-2, -1, 1, 2, 500}), 10))
	}
	return v != true
}

func (f forger) stocked(key string) any {
	var v any
	_ = json.Unmarshal([]byte(pick(f.Rand, f.stock.values[key])), &v) // encode wrote it
	return v
}

func (f forger) bytes(b []byte) []byte {
	b = bytes.Clone(b)
	switch n := f.IntN(6); {
	case len(b) == 0 || n == 0:
		return slices.Insert(b, f.IntN(len(b)+1), []byte(Marker)...)
	case n == 1:
		return bytes.Join(rearrange(f.Rand, bytes.SplitAfter(b, []byte("\n"))), nil)
	case n == 2:
		return rearrange(f.Rand, b)
	case n == 3 && !bytes.Equal(blameA(b), b):
		return blameA(b)
	}
	b[f.IntN(len(b))] ^= 1 << f.IntN(8)
	return b
}

// rearrange drops, repeats or swaps items, or cuts a list short.
func rearrange[T any](r *rand.Rand, list []T) []T {
	if len(list) == 0 {
		return list
	}
	i, k := r.IntN(len(list)), r.IntN(len(list))
	switch r.IntN(4) {
	case 0:
		return slices.Delete(list, i, i+1)
	case 1:
		return slices.Insert(list, k, list[i])
	case 2:
		return list[:i]
	}
	list[i], list[k] = list[k], list[i]
	return list
}

// A place is a value's position in a JSON document. The key of a list's items is the list's, followed by "[]".
type place struct {
	key string
	get func() any
	set func(any)
}

// placesIn lists all positions in a document, which may be nil.
func placesIn(root *any) (all []place) {
	var walk func(place)
	walk = func(at place) {
		all = append(all, at)
		switch v := at.get().(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				walk(place{key, func() any { return v[key] }, func(x any) { v[key] = x }})
			}
		case []any:
			for i := range v {
				walk(place{at.key + "[]", func() any { return v[i] }, func(x any) { v[i] = x }})
			}
		}
	}
	if root != nil {
		walk(place{"", func() any { return *root }, func(x any) { *root = x }})
	}
	return all
}

// decode returns nil unless b is JSON.
func decode(b []byte) *any {
	if !json.Valid(b) {
		return nil
	}
	d, root := json.NewDecoder(bytes.NewReader(b)), new(any)
	d.UseNumber()
	_ = d.Decode(root) // b is valid
	return root
}

func encode(v any) []byte {
	b, _ := json.Marshal(v) // v consists of JSON's own types
	return b
}
