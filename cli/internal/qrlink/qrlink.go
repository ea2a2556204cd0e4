// Package qrlink prints a link with its QR code, for a phone to scan.
package qrlink

import (
	"fmt"
	"strings"

	ucli "github.com/urfave/cli/v2"
	"rsc.io/qr"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
)

// codeBorder is the width of the white border (quiet zone) that a QR scanner needs, in modules.
const codeBorder = 4

// codeText draws a QR code in block characters, with two rows of modules per line of text.
func codeText(d *term.Display, c *qr.Code) string {
	var b strings.Builder
	for y := -codeBorder; y < c.Size+codeBorder; y += 2 {
		var line strings.Builder
		for x := -codeBorder; x < c.Size+codeBorder; x++ {
			line.WriteString([]string{" ", "\u2580", "\u2584", "\u2588"}[bit(c.Black(x, y))+2*bit(c.Black(x, y+1))])
		}
		b.WriteString(d.Paint("30;107", line.String()) + "\n") // black on white, whatever the terminal's colours are
	}
	return b.String()
}

func bit(is bool) int {
	if is {
		return 1
	}
	return 0
}

// codeSVG draws a QR code that can be printed at any size.
func codeSVG(c *qr.Code) []byte {
	var b strings.Builder
	n := c.Size + 2*codeBorder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" shape-rendering="crispEdges"><path fill="#fff" d="M0 0h%dv%dH0z"/><path d="`, n, n, n, n)
	for y := range c.Size {
		for x := range c.Size {
			if c.Black(x, y) {
				fmt.Fprintf(&b, "M%d %dh1v1h-1z", x+codeBorder, y+codeBorder)
			}
		}
	}
	b.WriteString("\"/></svg>\n")
	return []byte(b.String())
}

// Show prints a link and its QR code unless --json is set, and writes the code as SVG to the file of --qr.
func Show(c *ucli.Context, link string) error {
	code, err := qr.Encode(link, qr.L)
	if err != nil {
		return exit.Usagef("the link is too long for a QR code")
	}
	if file := c.String("qr"); file != "" {
		if err := term.WriteNew(c, file, codeSVG(code), 0o644); err != nil {
			return err
		}
	}
	if !c.Bool("json") {
		term.Printf(c, "\n%s\n\n%s", link, codeText(term.NewDisplay(c.App.Writer), code))
	}
	return nil
}
