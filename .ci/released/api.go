// Prints the exported Go API of packages and of their imports in this module, one item a line: go run api.go ./...
package main

import (
	"bytes"
	"fmt"
	"go/constant"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

func main() {
	const format = "{{.ImportPath}}\t{{.Export}}\t{{if .Module}}{{.Module.Main}}{{end}}\t{{.Name}}"
	list := exec.Command("go", append([]string{"list", "-deps", "-export", "-f", format}, os.Args[1:]...)...)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		fmt.Fprintln(os.Stderr, "go list:", err)
		os.Exit(1)
	}
	files, ours, own := map[string]string{}, []string{}, map[string]bool{}
	for l := range strings.Lines(string(out)) {
		f := strings.Split(strings.TrimSpace(l), "\t")
		if len(f) < 4 {
			continue
		}
		files[f[0]], own[f[0]] = f[1], f[2] == "true"
		if f[2] == "true" && f[3] != "main" && !slices.Contains(strings.Split(f[0], "/"), "internal") {
			ours = append(ours, f[0])
		}
	}
	imp := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		b, err := os.ReadFile(files[path])
		return io.NopCloser(bytes.NewReader(b)), err
	})
	var pkgs []*types.Package
	for _, path := range ours {
		pkg, err := imp.Import(path)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		pkgs = append(pkgs, pkg)
		for _, name := range pkg.Scope().Names() {
			o, is := pkg.Scope().Lookup(name).(*types.TypeName)
			if !is || !o.Exported() || !o.IsAlias() {
				continue
			}
			if t, is := types.Unalias(o.Type()).(*types.Named); is && t.TypeArgs().Len() == 0 && t.Obj().Pkg() != nil && own[t.Obj().Pkg().Path()] {
				aliases = append(aliases, alias{o, t})
			}
		}
	}
	for _, pkg := range pkgs {
		for _, name := range pkg.Scope().Names() {
			if o := pkg.Scope().Lookup(name); o.Exported() {
				item(pkg, o)
			}
		}
		if pkg.Path() == forTests {
			handedOut(pkg)
		}
	}
}

// forTests is the package for other people's tests. It lies in the program's inside, and hands out types of it.
const forTests = "truceline/testnet/trucetest"

// handedOut prints what a test that follows the package's comment uses of the inside, as a part of that package.
func handedOut(pkg *types.Package) {
	net := pkg.Scope().Lookup("Net")
	if net == nil {
		return
	}
	member := func(t types.Type, path ...string) types.Type {
		for _, name := range path {
			if s, is := t.(*types.Slice); is {
				t = s.Elem()
			}
			o, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
			if o == nil {
				return nil
			}
			t = o.Type()
		}
		fmt.Printf("go %s hands out Net.%s %s\n", forTests, strings.Join(path, "."), types.TypeString(nameless(t), nil))
		return t
	}
	for _, path := range [][]string{{"Clients"}, {"Clients", "Observe"}, {"Clients", "Operator"}, {"Clock"}} {
		member(net.Type(), path...)
	}
	wait, is := member(net.Type(), "Wait").(*types.Signature)
	if !is || wait.Results().Len() == 0 {
		return
	}
	p, is := wait.Results().At(0).Type().(*types.Pointer)
	if !is {
		return
	}
	if view, is := p.Elem().Underlying().(*types.Struct); is {
		for f := range view.Fields() {
			if f.Exported() {
				fmt.Printf("go %s hands out VerdictView.%s %s\n", forTests, f.Name(), types.TypeString(f.Type(), nil))
			}
		}
	}
}

// alias is another name of a type of ours. Who uses it does not notice that the type has moved, so all is said under both names.
type alias struct {
	name *types.TypeName
	of   *types.Named
}

var aliases []alias

// renamed is a line in all the ways in which it can be said: with each type under its own name, or under another that it has.
func renamed(pkg *types.Package, line string) []string {
	all := []string{line}
	for _, a := range aliases {
		is, was := types.TypeString(a.of, types.RelativeTo(pkg)), types.TypeString(a.name.Type(), types.RelativeTo(pkg))
		if !strings.Contains(line, is) || a.of.Obj().Pkg() == pkg && (a.name.Pkg() != pkg || strings.Contains(line, " = "+is)) {
			continue
		}
		name := regexp.MustCompile(`(^|[^\w./])` + regexp.QuoteMeta(is) + `($|[^\w(])`)
		for _, s := range all {
			for range 2 { // of two that stand side by side, the first takes the sign between them
				s = name.ReplaceAllString(s, "${1}"+was+"${2}")
			}
			if !slices.Contains(all, s) {
				all = append(all, s)
			}
		}
	}
	return all
}

func item(pkg *types.Package, o types.Object) {
	say := func(format string, args ...any) {
		for _, s := range renamed(pkg, fmt.Sprintf(format, args...)) {
			fmt.Printf("go %s %s\n", pkg.Path(), s)
		}
	}
	str := func(t types.Type) string { return types.TypeString(nameless(t), types.RelativeTo(pkg)) }
	switch o := o.(type) {
	case *types.Const:
		// The number of a kind is in stored bytes; a limit may grow.
		if n, is := o.Type().(*types.Named); is && n.Obj().Pkg() == pkg && o.Val().Kind() != constant.Unknown {
			say("const %s %s = %s", o.Name(), str(o.Type()), o.Val().ExactString())
			return
		}
		say("const %s %s", o.Name(), str(o.Type()))
	case *types.Var:
		say("var %s %s", o.Name(), str(o.Type()))
	case *types.Func:
		say("func %s%s", o.Name(), strings.TrimPrefix(str(o.Type()), "func"))
	case *types.TypeName:
		if o.IsAlias() {
			say("type %s = %s", o.Name(), str(types.Unalias(o.Type())))
			if !slices.ContainsFunc(aliases, func(a alias) bool { return a.name == o }) {
				return
			}
		}
		switch u := o.Type().Underlying().(type) {
		case *types.Struct:
			say("type %s struct", o.Name())
			if types.Comparable(o.Type()) { // a new slice or map in it would break == and its use as a map's key
				say("type %s is comparable", o.Name())
			}
			for i := range u.NumFields() {
				if f := u.Field(i); f.Exported() {
					say("field %s.%s %s%s", o.Name(), f.Name(), str(f.Type()), keys(u.Tag(i)))
				}
			}
		case *types.Interface:
			var ms []string
			sealed := false
			for i := range u.NumMethods() {
				m := u.Method(i)
				sealed = sealed || !m.Exported()
				if m.Exported() {
					ms = append(ms, m.Name()+strings.TrimPrefix(str(m.Type()), "func"))
				}
			}
			slices.Sort(ms)
			if !sealed { // others may implement it: one more method would break them
				say("type %s interface{ %s }", o.Name(), strings.Join(ms, "; "))
				return
			}
			say("type %s interface, sealed", o.Name())
			for _, m := range ms {
				say("method %s.%s", o.Name(), m)
			}
			return
		default:
			say("type %s %s", o.Name(), str(u))
		}
		for _, r := range []struct {
			name string
			t    types.Type
		}{{o.Name(), o.Type()}, {"*" + o.Name(), types.NewPointer(o.Type())}} {
			set := types.NewMethodSet(r.t)
			for i := range set.Len() {
				if m := set.At(i).Obj(); m.Exported() {
					say("method (%s) %s%s", r.name, m.Name(), strings.TrimPrefix(str(set.At(i).Type()), "func"))
				}
			}
		}
	}
}

// keys are the names of a field in JSON, YAML and CBOR.
func keys(tag string) (s string) {
	for _, k := range []string{"json", "yaml", "cbor"} {
		if v, ok := reflect.StructTag(tag).Lookup(k); ok {
			name, options, _ := strings.Cut(v, ",")
			if strings.Contains(options, "inline") || strings.Contains(options, "keyasint") || strings.Contains(options, "toarray") {
				name = v[:len(name)] + "," + options
			}
			s += " " + k + ":" + name
		}
	}
	return s
}

// nameless is a type without the names of parameters, which nobody depends on.
func nameless(t types.Type) types.Type {
	switch t := t.(type) {
	case *types.Signature:
		tuple := func(in *types.Tuple) *types.Tuple {
			var vs []*types.Var
			for i := range in.Len() {
				vs = append(vs, types.NewParam(token.NoPos, nil, "", nameless(in.At(i).Type())))
			}
			return types.NewTuple(vs...)
		}
		if t.TypeParams().Len() > 0 {
			return t
		}
		return types.NewSignatureType(nil, nil, nil, tuple(t.Params()), tuple(t.Results()), t.Variadic())
	case *types.Pointer:
		return types.NewPointer(nameless(t.Elem()))
	case *types.Slice:
		return types.NewSlice(nameless(t.Elem()))
	case *types.Array:
		return types.NewArray(nameless(t.Elem()), t.Len())
	case *types.Map:
		return types.NewMap(nameless(t.Key()), nameless(t.Elem()))
	case *types.Chan:
		return types.NewChan(t.Dir(), nameless(t.Elem()))
	}
	return t
}
