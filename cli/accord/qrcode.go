package accord

import (
	"net/url"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/qrlink"
	"truceline/cli/term"
	"truceline/treaty"
)

// pageLink opens an observers' page that verifies by an accord's fingerprint. What stands behind the # is never sent to
// the page's server. Further addresses are nodes to compare with.
func pageLink(addresses []string, accord treaty.Hash) (string, error) {
	link := ""
	for i, a := range addresses {
		u, err := url.Parse(a)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || u.Fragment != "" {
			return "", term.Usagef("--page %s: want the address of an observers' page, such as https://example.org/", a)
		}
		if i == 0 {
			link = u.String() + "#fingerprint=" + accord.String()
		} else {
			link += "&other=" + inFragment.Replace(strings.TrimSuffix(u.String(), "/"))
		}
	}
	return link, nil
}

// inFragment escapes what would end a value there, and no more: a code for fewer characters is easier to scan.
var inFragment = strings.NewReplacer("%", "%25", "&", "%26", "+", "%2B")

// showCode writes the link as a QR code to the terminal, and to a file where one is named.
func showCode(c *ucli.Context, link string) error {
	if !c.Bool("json") {
		term.Printf(c, "\nThe same as a link, and to be scanned. It opens the observers' page, which then verifies every verdict by it:\n")
	}
	return qrlink.Show(c, link)
}
