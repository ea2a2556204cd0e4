package workbook

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

// A book is the XML inside a workbook of one sheet, unless `sheets` lists others.
type book struct{ rows, after, shared, sheets, prolog string }

func (b book) file(t testing.TB) []byte {
	const relationships = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for _, part := range [][2]string{
		{"_rels/.rels", `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` +
			`<Relationship Id="a" Type="` + relationships + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{"xl/_rels/workbook.xml.rels", `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` +
			`<Relationship Id="a" Target="worksheets/night.xml"/></Relationships>`},
		{"xl/workbook.xml", `<workbook ` + namespace + ` xmlns:r="` + relationships + `"><sheets>` +
			`<sheet name="Night" sheetId="1" r:id="a"/>` + b.sheets + `</sheets></workbook>`},
		{"xl/sharedStrings.xml", `<sst ` + namespace + `>` + b.shared + `</sst>`},
		{"xl/worksheets/night.xml", b.prolog + `<worksheet ` + namespace + `><sheetData>` + b.rows + `</sheetData>` +
			b.after + `</worksheet>`},
		{"xl/media/image1.png", "\x89PNG<row"},
		{"customXml/item1.xml", "\xff\xfe<\x00a\x00/\x00>\x00"},
	} {
		w, err := z.Create(part[0])
		if err == nil {
			_, err = io.WriteString(w, part[1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

const namespace = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`

func filledRows(file []byte, limits Limits) (rows [][]string, err error) {
	err = Read(file, limits, func(b *Book) (err error) {
		rows, err = b.FilledRows("Night")
		return err
	})
	return rows, err
}

func sharedString(size int) string { return "<si><t>" + strings.Repeat("x", size) + "</t></si>" }

func merges(n int, area string) string {
	return "<mergeCells>" + strings.Repeat(`<mergeCell ref="`+area+`"/>`, n) + "</mergeCells>"
}

// Would catch a small file that takes much memory or time, and one whose rows are silently cut off or mixed.
func TestBounds(t *testing.T) {
	const one, shared = `<c><v>1</v></c>`, `<c t="s"><v>0</v></c>`
	repeat := strings.Repeat
	for name, c := range map[string]struct {
		book         book
		form, export string // parts of the errors; an empty `export` stands for the same error
	}{
		"wide row":       {book{rows: "<row>" + repeat(one, 513) + "</row>"}, "row 1 has over 512 columns", ""},
		"far cell":       {book{rows: `<row r="7"><c r="$ZZ$7"><v>1</v></c></row>`}, "delete cell ZZ7", ""},
		"same cell":      {book{rows: "<row>" + repeat(`<c r="A1"><v>1</v></c>`, 513) + "</row>"}, "512 columns", ""},
		"text first":     {book{prolog: "x", rows: `<row><c r="ZZ1"><v>1</v></c></row>`}, "512 columns", ""},
		"far row":        {book{rows: `<row/><row r="+2000000000"/>`}, "a row 2000000000", ""},
		"rows reversed":  {book{rows: `<row r="3"/><row r="2"/>`}, `row "2" follows row 3`, ""},
		"two numbers":    {book{rows: `<row r="2000000000" r="2"/>`}, "repeats the attribute r", ""},
		"row in a cell":  {book{rows: `<row><c r="ZZ1"><row/><v>1</v></c></row>`}, "inside a cell", ""},
		"attributes":     {book{rows: "<row><c" + repeat(` a=""`, 2*maxAttributes) + "/></row>"}, "40000 attributes", ""},
		"malformed":      {book{rows: "<row>" + one + "</c></row>"}, "corrupt", ""},
		"expansion":      {book{rows: repeat(" ", 20<<20)}, "MiB unpacked", ""},
		"empty strings":  {book{shared: repeat("<si/>", 900_000)}, "elements", ""},
		"long string":    {book{shared: sharedString(maxText + 1)}, "KiB of text", ""},
		"one part twice": {book{rows: "<row/>", sheets: `<sheet name="Day" r:id="a"/>`}, "a sheet twice", ""},
		"one name twice": {book{sheets: `<sheet name="NIGHT" r:id="b"/>`}, "a sheet twice", ""},
		"repeated string": {
			book{shared: sharedString(maxText), rows: repeat("<row>"+shared+"</row>", 500)}, "too much memory", "",
		},
		"sparse rows": {
			book{rows: repeat(`<row><c r="SR1"><v>1</v></c></row>`, 8000)}, "over 200000 cells", "too much memory",
		},
		"overlapping ranges": {
			book{rows: "<row>" + one + `</row><row r="9000"/>`, after: merges(1001, "A1:A9000")},
			"over 1000 merged", "too much memory",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := c.book.file(t)
			if c.export == "" {
				c.export = c.form
			}
			for limits, want := range map[Limits]string{Form(): c.form, Export(len(file)): c.export} {
				if _, err := filledRows(file, limits); err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("%+v: %v, want %q", limits, err, want)
				}
			}
		})
	}
}

// Would catch a merged range that multiplies a long text when it is read cell by cell.
func TestMergedTextIsBounded(t *testing.T) {
	t.Parallel()
	b := book{shared: sharedString(maxText), rows: `<row><c t="s"><v>0</v></c></row>`, after: merges(1, "A1:A500")}
	err := Read(b.file(t), Form(), func(b *Book) (err error) {
		for row := 1; row <= 500 && err == nil; row++ {
			_, err = b.GetCellValue("Night", fmt.Sprint("A", row))
		}
		return err
	})
	if err == nil || !strings.Contains(err.Error(), "too much memory") {
		t.Error(err)
	}
}

// Would catch bounds that refuse what spreadsheet programs write: formats on far empty cells, the last row, another
// character set, or a merged range down to the sheet's end.
func TestExportWithFarFormats(t *testing.T) {
	t.Parallel()
	file := book{
		prolog: `<?xml version="1.0" encoding="ISO-8859-1"?>`, after: merges(1, "B1:B1048576"),
		rows: `<row r="1"><c><v>1</v></c><c t="str"><v>` + "\xe9" + `</v></c><c r="XFD1" s="0"/></row>` +
			`<row r="1048576"><c r="A1048576"><v>2</v></c></row>`,
	}.file(t)
	if rows, err := filledRows(file, Export(len(file))); err != nil || fmt.Sprint(rows) != "[[1 é] [2 é]]" {
		t.Error(rows, err)
	}
}

// A drawing has rows too, and a chart's sheet has the file name and the relationship's ID of a worksheet. Would catch a
// reader that takes either for the sheet, and so loses its merged cells or refuses the workbook.
func TestChartsAreIgnored(t *testing.T) {
	t.Parallel()
	f := excelize.NewFile()
	chart := &excelize.Chart{Type: excelize.Line, Series: []excelize.ChartSeries{{Values: "Night!$A$1:$A$2"}}}
	var file bytes.Buffer
	err := errors.Join(f.SetSheetName("Sheet1", "Night"), f.SetSheetCol("Night", "A1", &[]int{3, 4}),
		f.SetCellStr("Night", "B1", "A"), f.MergeCell("Night", "B1", "B2"),
		f.AddChart("Night", "D1", chart), f.AddChartSheet("Trend", chart), f.Write(&file))
	if err != nil {
		t.Fatal(err)
	}
	if rows, err := filledRows(file.Bytes(), Export(file.Len())); err != nil || fmt.Sprint(rows) != "[[3 A] [4 A]]" {
		t.Error(rows, err)
	}
}

// Would catch the advice to save a file again, where it is another file that has been zipped.
func TestOtherArchive(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	_, err := z.Create("list.csv")
	if err = errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := filledRows(file.Bytes(), Form()); err == nil || !strings.Contains(err.Error(), "unpack it") {
		t.Error(err)
	}
}

// FuzzSheet would catch a row that passes the scan, although excelize reads it as wider than the bound.
func FuzzSheet(f *testing.F) {
	f.Add(`<row r="2"><c r="SQ2"/><c><v>1</v></c></row><row><c t="inlineStr"><is><t>a</t></is></c></row>`)
	f.Fuzz(func(t *testing.T, xml string) {
		rows, _ := filledRows(book{rows: xml}.file(t), Form())
		for _, row := range rows {
			if len(row) > maxColumns {
				t.Fatalf("a row of %d columns", len(row))
			}
		}
	})
}
