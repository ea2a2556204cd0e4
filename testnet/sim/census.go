package sim

import (
	"reflect"
	"strings"
	"unsafe"
)

// census counts the elements of the maps and slices that are reachable from a node, by the field that holds them. It
// finds a leak of a few hundred elements, which the size of the heap would hide among the caches.
type census struct {
	elements map[string]int
	seen     map[unsafe.Pointer]bool
}

// takeCensus returns the counts for one node. All other goroutines must be blocked.
func takeCensus(node any) map[string]int {
	c := census{map[string]int{}, map[unsafe.Pointer]bool{}}
	c.walk(reflect.ValueOf(node), "")
	return c.elements
}

// isCounted reports whether a struct belongs to the program, or is one of the standard library's that can hold its data.
// The other libraries have their own bounds.
func isCounted(t reflect.Type) bool {
	pkg := t.PkgPath()
	return strings.HasPrefix(pkg, "truceline/") && !strings.HasPrefix(pkg, "truceline/testnet") ||
		pkg == "" || pkg == "context" || pkg == "sync/atomic" || pkg == "container/list"
}

func (c census) visit(v reflect.Value) (first bool) {
	p := v.UnsafePointer()
	first, c.seen[p] = p != nil && !c.seen[p], true
	return first
}

func (c census) walk(v reflect.Value, field string) {
	switch v.Kind() {
	case reflect.Interface:
		c.walk(v.Elem(), field)
	case reflect.Pointer:
		if c.visit(v) {
			c.walk(v.Elem(), field)
		}
	case reflect.Struct:
		c.walkStruct(v, field)
	case reflect.Map:
		if c.visit(v) {
			c.elements[field] += v.Len()
			for key, value := range v.Seq2() {
				c.walk(key, field)
				c.walk(value, field)
			}
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 || v.Kind() == reflect.Slice && !c.visit(v) {
			return
		}
		if v.Kind() == reflect.Slice {
			c.elements[field] += v.Len()
		}
		for i := range v.Len() {
			c.walk(v.Index(i), field)
		}
	}
}

func (c census) walkStruct(v reflect.Value, field string) {
	t := v.Type()
	name, _, _ := strings.Cut(t.String(), "[")
	switch {
	case !isCounted(t):
	case name == "atomic.Pointer": // its first field has the type, and its last the address
		c.walk(reflect.NewAt(t.Field(0).Type.Elem().Elem(), v.Field(t.NumField()-1).UnsafePointer()), field)
	default:
		// The values of package treaty count for the field that holds them.
		inner := t.PkgPath() == "truceline/treaty" || t.PkgPath() == "" || t.PkgPath() == "sync/atomic"
		for i := range t.NumField() {
			if !inner {
				field = name + "." + t.Field(i).Name
			}
			c.walk(v.Field(i), field)
		}
	}
}
