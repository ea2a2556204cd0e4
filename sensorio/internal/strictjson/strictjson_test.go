package strictjson

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

// Would catch an accepted message that two JSON parsers could read differently.
func TestSplit(t *testing.T) {
	deep := strings.Repeat("[", maxDepth) + strings.Repeat("]", maxDepth)
	for _, c := range []struct{ in, want string }{
		{`{"a":1}`, ""},
		{` {"a":{"a":[{"a":1},{"a":2}]},"b":"a"} `, ""},
		{`{"a":1}{"a":2}` + "\n" + `{"a":3}`, ""},
		{deep, ""},
		{`{"a":1,"a":2}`, `"a" comes twice`},
		{`{"result":1,"Result":2}`, "comes twice"},
		{"{\"kelvin\":1,\"\u212aelvin\":2}", "comes twice"},
		{"{\"result\":1,\"re\u017fult\":2}", "comes twice"},
		{`{"x":{"a":1,"b":[],"a":2}}`, "comes twice"},
		{"[" + deep + "]", "nested deeper"},
		{"", "too early"},
		{`{"a":1`, "too early"},
		{`{"a":1}}`, "invalid character"},
		{`{"a" 1}`, "invalid character"},
		{"{\"a\":\"\xff\"}", "not UTF-8"},
		{`1 2 3 4`, "more than 3"},
	} {
		got, err := Split([]byte(c.in), 3)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %q, %v, want %q", c.in, got, err, c.want)
		}
	}
	got, err := Split([]byte(` {"a":1}{"b":[2]} 3`), 3)
	if err != nil || len(got) != 3 || string(got[0]) != `{"a":1}` || string(got[1]) != `{"b":[2]}` || string(got[2]) != "3" {
		t.Errorf("%q, %v", got, err)
	}
	var v struct{ A int }
	if err := Unmarshal([]byte(`{"a":7,"z":null}`), &v); err != nil || v.A != 7 {
		t.Errorf("%+v, %v", v, err)
	}
	if err := Unmarshal([]byte(`{"a":7}{"a":8}`), &v); err == nil {
		t.Error("two values were read as one")
	}
}

// Would catch a panic, an accepted value that encoding/json cannot decode, and a value that differs from the input.
func FuzzSplit(f *testing.F) {
	for _, s := range []string{`{"a":[1,{"b":null}],"c":"d"}`, `{"a":1}{"a":2}`, `[[[]]]`, `{"a":1,"A":2}`, `"`, `1e9 true`, `1e999`} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		values, err := Split(b, 4)
		if err != nil {
			return
		}
		read := func(b []byte) *json.Decoder {
			d := json.NewDecoder(bytes.NewReader(b))
			d.UseNumber() // 1e999 is valid JSON, but overflows a float64
			return d
		}
		d := read(b)
		for _, v := range values {
			var got, want any
			if err := read(v).Decode(&got); err != nil {
				t.Fatalf("%q: %v", v, err)
			}
			if err := d.Decode(&want); err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("%q is %v, was %v: %v", v, got, want, err)
			}
		}
	})
}
