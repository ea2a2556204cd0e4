package reference

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"truceline/treaty"
)

// scalars maps each Go type that has no table of its own to the description of its values.
var scalars = map[string]string{
	"string": "text", "bool": "`true`, `false`", "uint32": "number", "float64": "number",
	"Duration": "duration", "Time": "time", "Level": "`DEBUG`, `INFO`, `WARN`, `ERROR`", "Node": "GeoJSON",
	"Nation": "nation code", "Party": "party code", "ClauseID": "text", "SensorID": "text",
	"TypedOptions": "a name, or `{type: NAME, …}`",
	"docDuration":  "duration", "docTime": "time", "docLength": "length", "docCalibre": "length", "docKm": "number",
	"docPlace": "`[LAT, LON]`", "docPPM": "percentage", "docHash": "text", "docBytes": "text", "docTranslations": "map", "docFlight": "map",
	"Publish": "`findings`, `everything`", "KeyKind": "`ed25519`; `ml-dsa-44` for a second `cosign` key",

	"Act": values[treaty.Act](), "Blame": values[treaty.Blame](), "EventClass": values[treaty.EventClass](),
	"ExceptionKind": values[treaty.ExceptionKind](),
	"KeyRole":       values[treaty.KeyRole](), "Mode": values[treaty.Mode](), "Trust": values[treaty.Trust](),
	"ZoneKind": values[treaty.ZoneKind](),
}

// Enum is an enumeration of package treaty.
type Enum interface {
	~uint8
	String() string
}

// Names returns the names of all values of E, each in backquotes.
func Names[E Enum]() (names []string) {
	for i := range 256 {
		// An unused number prints as nothing, or with a question mark.
		if name := E(i).String(); name != "" && !strings.HasSuffix(name, "?") {
			names = append(names, "`"+name+"`")
		}
	}
	return names
}

func values[E Enum]() string { return strings.Join(Names[E](), ", ") }

// A section is the table that documents one struct. Its title is the first YAML key whose value has that struct type.
type section struct{ title, typeName string }

type keyWriter struct {
	structs  map[string]*ast.StructType
	sections []section
	out      strings.Builder
	errs     []error
}

// keyTables returns the tables of a struct's YAML keys, and of the structs nested in it. The structs are looked up in
// the given packages. It fails if a key has no comment or an unknown type.
func keyTables(root, typeName string, packages ...string) (string, error) {
	w := keyWriter{structs: map[string]*ast.StructType{}, sections: []section{{"Top level", typeName}}}
	for _, pkg := range packages {
		if err := w.parse(filepath.Join(root, pkg)); err != nil {
			return "", err
		}
	}
	for i := 0; i < len(w.sections); i++ { // writeKeys appends sections
		fmt.Fprintf(&w.out, "\n## %s\n\n| key | value | meaning |\n|---|---|---|\n", w.sections[i].title)
		w.writeKeys(w.sections[i].typeName)
	}
	return w.out.String(), errors.Join(w.errs...)
}

// parse collects the struct types of the package in dir. If two have the same name, it keeps the first.
func (w *keyWriter) parse(dir string) error {
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		return err
	}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok && w.structs[spec.Name.Name] == nil {
				w.structs[spec.Name.Name], _ = spec.Type.(*ast.StructType)
			}
		}
	}
	return nil
}

func (w *keyWriter) writeKeys(typeName string) {
	for _, field := range w.structs[typeName].Fields.List {
		if field.Tag == nil {
			continue
		}
		key, options, _ := strings.Cut(reflect.StructTag(strings.Trim(field.Tag.Value, "`")).Get("yaml"), ",")
		switch {
		case options == "inline":
			w.writeKeys(fmt.Sprint(field.Type))
		case strings.HasPrefix(field.Doc.Text(), "Deprecated:"):
		case field.Doc == nil:
			w.errs = append(w.errs, fmt.Errorf("key %s of %s needs a comment above it", key, typeName))
		default:
			meaning := strings.Join(strings.Fields(field.Doc.Text()), " ")
			writeRow(&w.out, "`"+key+"`", w.describe(key, field.Type), meaning)
		}
	}
}

// describe returns the description of a YAML key's type. For a struct type, the description is a link to the struct's
// section.
func (w *keyWriter) describe(key string, t ast.Expr) string {
	switch t := t.(type) {
	case *ast.StarExpr:
		return w.describe(key, t.X)
	case *ast.SelectorExpr:
		return w.describe(key, t.Sel)
	case *ast.IndexListExpr: // docEnum[E, *E]
		return w.describe(key, t.Indices[0])
	case *ast.ArrayType:
		return "list: " + w.describe(key, t.Elt)
	case *ast.MapType:
		return "map"
	}
	name := fmt.Sprint(t)
	if text, ok := scalars[name]; ok {
		return text
	}
	if w.structs[name] == nil {
		w.errs = append(w.errs, fmt.Errorf("key %s: add its type %s to cli/internal/reference/keys.go", key, name))
		return ""
	}
	i := slices.IndexFunc(w.sections, func(s section) bool { return s.typeName == name })
	if i < 0 {
		i = len(w.sections)
		w.sections = append(w.sections, section{key, name})
	}
	return "[see below](#" + w.sections[i].title + ")"
}

func writeRow(b *strings.Builder, cells ...string) {
	for _, cell := range cells {
		b.WriteString("| " + strings.ReplaceAll(cell, "|", `\|`) + " ")
	}
	b.WriteString("|\n")
}
