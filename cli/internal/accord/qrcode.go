package accord

import (
	"net/url"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/qrlink"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/treaty"
)

// pageLink returns a link to the observers' page at addresses[0]. The link carries the accord's fingerprint, against
// which the page verifies verdicts. The fingerprint is in the URL fragment, so the page's server never receives it. The
// remaining addresses name other nodes, with which the page compares the first.
func pageLink(addresses []string, accord treaty.Hash) (string, error) {
	link := ""
	for i, a := range addresses {
		u, err := url.Parse(a)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || u.Fragment != "" {
			return "", exit.Usagef("--page %s: want the address of an observers' page, such as https://example.org/", a)
		}
		if i == 0 {
			link = u.String() + "#fingerprint=" + accord.String()
		} else {
			link += "&other=" + fragmentEscaper.Replace(strings.TrimSuffix(u.String(), "/"))
		}
	}
	return link, nil
}

// fragmentEscaper escapes only the characters that would corrupt a value in a URL fragment, because a shorter link
// gives a QR code that is easier to scan.
var fragmentEscaper = strings.NewReplacer("%", "%25", "&", "%26", "+", "%2B")

// showQRCode prints link as a QR code, and writes the code to the file that --qr names, if any.
func showQRCode(c *ucli.Context, link string) error {
	if !c.Bool("json") {
		term.Printf(c, "\nThe same as a link, and to be scanned. It opens the observers' page, which then verifies every verdict by it:\n")
	}
	return qrlink.Show(c, link)
}
