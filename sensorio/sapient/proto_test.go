package sapient

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
	_ "google.golang.org/protobuf/types/known/timestamppb" // sapient.proto imports it
)

// A protoFile parses the subset of the .proto language that sapient.proto uses.
type protoFile struct {
	words []string
	names map[string]bool // the full names of all types; true for a message
	file  *descriptorpb.FileDescriptorProto
}

var protoWords = regexp.MustCompile(`//[^\n]*|"[^"]*"|[A-Za-z0-9_.]+|[{}=;]`)

func loadProto(t *testing.T) protoreflect.FileDescriptor {
	t.Helper()
	text, err := os.ReadFile("sapient.proto")
	if err != nil {
		t.Fatal(err)
	}
	p := &protoFile{names: map[string]bool{".google.protobuf.Timestamp": true}}
	for _, w := range protoWords.FindAllString(string(text), -1) {
		if !strings.HasPrefix(w, "//") {
			p.words = append(p.words, w)
		}
	}
	p.file = &descriptorpb.FileDescriptorProto{Name: proto.String("sapient.proto"), Syntax: proto.String("proto3")}
	for len(p.words) > 0 {
		switch w := p.next(); w {
		case "syntax":
			p.words = p.words[3:]
		case "package":
			p.file.Package = proto.String(p.next())
			p.next()
		case "import":
			p.file.Dependency = append(p.file.Dependency, strings.Trim(p.next(), `"`))
			p.next()
		case "message":
			p.file.MessageType = append(p.file.MessageType, p.message("."+p.file.GetPackage()))
		case "enum":
			p.file.EnumType = append(p.file.EnumType, p.enum("."+p.file.GetPackage()))
		default:
			t.Fatalf("sapient.proto: %q", w)
		}
	}
	for _, m := range p.file.MessageType {
		p.resolve("."+p.file.GetPackage(), m)
	}
	f, err := protodesc.NewFile(p.file, protoregistry.GlobalFiles)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func (p *protoFile) next() string { w := p.words[0]; p.words = p.words[1:]; return w }

func (p *protoFile) enum(scope string) *descriptorpb.EnumDescriptorProto {
	e := &descriptorpb.EnumDescriptorProto{Name: proto.String(p.next())}
	p.names[scope+"."+e.GetName()] = false
	for p.next(); p.words[0] != "}"; p.next() {
		name := p.next()
		p.next()
		n, _ := strconv.Atoi(p.next()) // NewFile reports an invalid number
		e.Value = append(e.Value, &descriptorpb.EnumValueDescriptorProto{Name: &name, Number: proto.Int32(int32(n))})
	}
	p.next()
	return e
}

func (p *protoFile) message(scope string) *descriptorpb.DescriptorProto {
	m := &descriptorpb.DescriptorProto{Name: proto.String(p.next())}
	full := scope + "." + m.GetName()
	p.names[full] = true
	var synthetic []*descriptorpb.FieldDescriptorProto
	for p.next(); p.words[0] != "}"; {
		switch p.words[0] {
		case "message":
			p.next()
			m.NestedType = append(m.NestedType, p.message(full))
		case "enum":
			p.next()
			m.EnumType = append(m.EnumType, p.enum(full))
		case "oneof":
			p.next()
			m.OneofDecl = append(m.OneofDecl, &descriptorpb.OneofDescriptorProto{Name: proto.String(p.next())})
			for p.next(); p.words[0] != "}"; {
				f := p.field()
				f.OneofIndex = proto.Int32(int32(len(m.OneofDecl) - 1))
				m.Field = append(m.Field, f)
			}
			p.next()
		default:
			f := p.field()
			if f.GetProto3Optional() {
				synthetic = append(synthetic, f)
			}
			m.Field = append(m.Field, f)
		}
	}
	p.next()
	for _, f := range synthetic {
		f.OneofIndex = proto.Int32(int32(len(m.OneofDecl)))
		m.OneofDecl = append(m.OneofDecl, &descriptorpb.OneofDescriptorProto{Name: proto.String("_" + f.GetName())})
	}
	return m
}

func (p *protoFile) field() *descriptorpb.FieldDescriptorProto {
	f := &descriptorpb.FieldDescriptorProto{Label: descriptorpb.FieldDescriptorProto_LABEL_OPTIONAL.Enum()}
	switch p.words[0] {
	case "optional":
		f.Proto3Optional = proto.Bool(true)
		p.next()
	case "repeated":
		f.Label = descriptorpb.FieldDescriptorProto_LABEL_REPEATED.Enum()
		p.next()
	}
	f.TypeName = proto.String(p.next())
	f.Name = proto.String(p.next())
	p.next()
	n, _ := strconv.Atoi(p.next())
	f.Number = proto.Int32(int32(n))
	p.next()
	return f
}

var scalars = map[string]descriptorpb.FieldDescriptorProto_Type{
	"string": descriptorpb.FieldDescriptorProto_TYPE_STRING, "bytes": descriptorpb.FieldDescriptorProto_TYPE_BYTES,
	"double": descriptorpb.FieldDescriptorProto_TYPE_DOUBLE, "float": descriptorpb.FieldDescriptorProto_TYPE_FLOAT,
	"bool": descriptorpb.FieldDescriptorProto_TYPE_BOOL,
}

// resolve sets each field's type, searching from the innermost scope outwards.
func (p *protoFile) resolve(scope string, m *descriptorpb.DescriptorProto) {
	scope += "." + m.GetName()
	for _, f := range m.Field {
		if t, ok := scalars[f.GetTypeName()]; ok {
			f.Type, f.TypeName = t.Enum(), nil
			continue
		}
		for s := scope; ; s = s[:strings.LastIndexByte(s, '.')] {
			name := s + "." + f.GetTypeName()
			if isMessage, ok := p.names[name]; ok {
				f.TypeName, f.Type = &name, descriptorpb.FieldDescriptorProto_TYPE_ENUM.Enum()
				if isMessage {
					f.Type = descriptorpb.FieldDescriptorProto_TYPE_MESSAGE.Enum()
				}
				break
			}
			if s == "" {
				break // NewFile reports the unknown type
			}
		}
	}
	for _, n := range m.NestedType {
		p.resolve(scope, n)
	}
}

// seenFields records in seen the fields that are set in m and its nested messages.
func seenFields(m protoreflect.Message, seen map[string]bool) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		seen[string(f.FullName())] = true
		switch {
		case f.Message() == nil:
		case f.IsList():
			for i := range v.List().Len() {
				seenFields(v.List().Get(i).Message(), seen)
			}
		default:
			seenFields(v.Message(), seen)
		}
		return true
	})
}

func allFields(ms protoreflect.MessageDescriptors) (out []string) {
	for i := range ms.Len() {
		m := ms.Get(i)
		for j := range m.Fields().Len() {
			out = append(out, string(m.Fields().Get(j).FullName()))
		}
		out = append(out, allFields(m.Messages())...)
	}
	return out
}

// Would catch a field number, type or name in which the parser or the encoder differs from sapient.proto. The protobuf
// library encodes each golden message from its text. This package parses it and, for the kinds that it sends, encodes
// it again.
func TestProto(t *testing.T) {
	file := loadProto(t)
	seen := map[string]bool{}
	datadriven.RunTest(t, "testdata/golden", func(t *testing.T, d *datadriven.TestData) string {
		m := dynamicpb.NewMessage(file.Messages().ByName("SapientMessage"))
		if err := prototext.Unmarshal([]byte(d.Input), m); err != nil {
			t.Fatalf("%s: %v", d.Pos, err)
		}
		seenFields(m, seen)
		b, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		got, err := Parse(b)
		if err != nil {
			return fmt.Sprintf("%x\n%v\n", b, err)
		}
		if d.Cmd == "both" { // this package also encodes this kind of message
			if w := Append(nil, &got); !bytes.Equal(w, b) {
				t.Errorf("%s: we write\n%x, want\n%x", d.Pos, w, b)
			}
		}
		got.Body = nil
		text, err := json.MarshalIndent(got, "", " ")
		if err != nil {
			t.Fatal(err)
		}
		return hex.EncodeToString(b) + "\n" + string(text) + "\n"
	})
	for _, f := range allFields(file.Messages()) {
		if !seen[f] {
			t.Errorf("no golden message has %s", f)
		}
	}
}
