package reference

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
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

	"Act": values[treaty.Act](), "Blame": values[treaty.Blame](), "EventClass": "[class](accord.md#classes)",
	"ExceptionKind": values[treaty.ExceptionKind](),
	"KeyRole":       values[treaty.KeyRole](), "Mode": values[treaty.Mode](), "Trust": values[treaty.Trust](),
	"ZoneKind": values[treaty.ZoneKind](),

	"int": "number", "int64": "number", "uint8": "number", "Quantity": "text",
	"Modality": values[treaty.Modality](), "TimeSource": values[treaty.TimeSource](),
	"Rows": "`read`, `skip`", "Statistic": "`sigma1`, `ce90`, `ce50`",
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

// A section is the table that documents one struct, whose name includes its package. Its title ends with the first YAML
// key whose value has that struct type.
type section struct{ title, typeName string }

func (s section) anchor() string {
	return strings.ToLower(strings.NewReplacer(":", "", " ", "-").Replace(s.title))
}

// A row documents one key.
type row struct{ key, value, meaning string }

// shortRow is the length up to which a row's text is repeated, because following a link would take longer.
const shortRow = 60

// A keyWriter writes the tables of YAML keys. It collects an error for each key that has no comment or an unknown type.
type keyWriter struct {
	structs  map[string]*ast.StructType
	sections []section
	written  int            // the number of sections that have been begun
	prefix   string         // of the titles of nested structs
	firstUse map[row]string // the anchor of the first section that has each row
	out      strings.Builder
	errs     []error
}

// newKeyWriter returns a keyWriter for the structs of the packages that match the patterns.
func newKeyWriter(root string, patterns ...string) *keyWriter {
	w := &keyWriter{structs: map[string]*ast.StructType{}, firstUse: map[row]string{}}
	for _, pattern := range patterns {
		w.errs = append(w.errs, w.parse(filepath.Join(root, pattern)))
	}
	return w
}

// writeTables writes the table of a struct, followed by the text `after`, and then those of the structs nested in it.
func (w *keyWriter) writeTables(title, typeName, after string) {
	w.sections = append(w.sections, section{title, typeName})
	for ; w.written < len(w.sections); after = "" { // rowsOf appends sections
		s := w.sections[w.written]
		w.written++
		fmt.Fprintf(&w.out, "\n## %s\n\n| key | value | meaning |\n|---|---|---|\n", s.title)
		w.writeRows(w.rowsOf(s.typeName), s.anchor())
		w.out.WriteString(after)
	}
}

// parse collects the struct types of the package in dir.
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
			if spec, ok := node.(*ast.TypeSpec); ok {
				w.structs[file.Name.Name+"."+spec.Name.Name], _ = spec.Type.(*ast.StructType)
			}
		}
	}
	return nil
}

func (w *keyWriter) rowsOf(typeName string) (rows []row) {
	pkg, _, _ := strings.Cut(typeName, ".")
	for _, field := range w.structs[typeName].Fields.List {
		if field.Tag == nil {
			// YAML would accept such a field under its name in lower case.
			if slices.ContainsFunc(field.Names, (*ast.Ident).IsExported) {
				w.errs = append(w.errs, fmt.Errorf("field %s of %s needs a yaml tag", field.Names[0], typeName))
			}
			continue
		}
		key, options, _ := strings.Cut(reflect.StructTag(strings.Trim(field.Tag.Value, "`")).Get("yaml"), ",")
		switch {
		case options == "inline":
			rows = append(rows, w.rowsOf(qualified(pkg, field.Type))...)
		case key == "-", strings.HasPrefix(field.Doc.Text(), "Deprecated:"):
		case field.Doc == nil:
			w.errs = append(w.errs, fmt.Errorf("key %s of %s needs a comment above it", key, typeName))
		default:
			meaning := strings.Join(strings.Fields(field.Doc.Text()), " ")
			rows = append(rows, row{"`" + key + "`", w.describe(pkg, key, field.Type), meaning})
		}
	}
	return rows
}

// writeRows writes the rows of the current section. Many structs share keys, so rows that an earlier section has
// become one row that refers to that section, unless that would be no shorter.
func (w *keyWriter) writeRows(rows []row, anchor string) {
	for len(rows) > 0 {
		r, first := rows[0], w.firstUse[rows[0]]
		keys := []string{r.key}
		for rows = rows[1:]; first != "" && len(rows) > 0 && w.firstUse[rows[0]] == first; rows = rows[1:] {
			keys = append(keys, rows[0].key)
		}
		if first == "" {
			w.firstUse[r] = anchor
		} else if len(keys) > 1 || len(r.value+r.meaning) > shortRow {
			r = row{strings.Join(keys, ", "), "", "As [above](#" + first + ")."}
		}
		fmt.Fprintf(&w.out, "| %s | %s | %s |\n", r.key, r.value, strings.ReplaceAll(r.meaning, "|", `\|`))
	}
}

// describe returns the description of a YAML key's type. For a struct type, the description is a link to the struct's
// section.
func (w *keyWriter) describe(pkg, key string, t ast.Expr) string {
	switch t := t.(type) {
	case *ast.StarExpr:
		return w.describe(pkg, key, t.X)
	case *ast.IndexListExpr: // docEnum[E, *E]
		return w.describe(pkg, key, t.Indices[0])
	case *ast.ArrayType:
		return "list: " + w.describe(pkg, key, t.Elt)
	case *ast.MapType:
		if w.structs[qualified(pkg, t.Value)] != nil {
			return "map: " + w.describe(pkg, key, t.Value)
		}
		return "map"
	}
	name := qualified(pkg, t)
	_, short, _ := strings.Cut(name, ".")
	if text, ok := scalars[short]; ok {
		return text
	}
	if w.structs[name] == nil {
		w.errs = append(w.errs, fmt.Errorf("key %s: add its type %s to cli/internal/reference/keys.go", key, short))
		return ""
	}
	i := slices.IndexFunc(w.sections, func(s section) bool { return s.typeName == name })
	if i < 0 {
		i = len(w.sections)
		w.sections = append(w.sections, section{w.prefix + key, name})
	}
	anchor := w.sections[i].anchor()
	if i < w.written {
		return "[see above](#" + anchor + ")"
	}
	return "[see below](#" + anchor + ")"
}

// qualified returns the name of a type that is used in package pkg, with the type's own package.
func qualified(pkg string, t ast.Expr) string {
	if _, ok := t.(*ast.SelectorExpr); ok {
		return types.ExprString(t)
	}
	return pkg + "." + types.ExprString(t)
}
