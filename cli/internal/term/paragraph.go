package term

import (
	"fmt"
	"io"
	"strings"
)

// Paragraph writes untrusted text without control characters, indented and wrapped to 80 columns.
func Paragraph(w io.Writer, indent, text string) {
	for line := range strings.SplitSeq(text, "\n") {
		for _, part := range Folded(Printable(line), 79-len(indent)) {
			fmt.Fprintf(w, "%s%s\n", indent, part)
		}
	}
}
