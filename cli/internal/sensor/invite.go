package sensor

import (
	"cmp"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/qrlink"
	"truceline/cli/internal/term"
	"truceline/node/invite"
	"truceline/node/operator"
)

func inviteCommand() *ucli.Command {
	return &ucli.Command{
		Name: "invite", Usage: "give an observer a personal link for reports by phone",
		ArgsUsage: "[NAME]", Action: sensorInvite,
		Before: command.Args(0, 1, "one name, or none"),
		Description: "The link and its QR code work at once. A second invitation for the same name replaces the " +
			"first link. Without a name the command lists the invited observers. Their reports come from " +
			"the sensor invited:NAME.",
		Flags: append([]ucli.Flag{
			term.Text("address", "", "the `ADDRESS` at which phones reach this node, such as 192.0.2.1:8703 (default: as node.yaml says)"),
			term.Text("qr", "", "write the code to this `FILE` too, as SVG"),
		}, nodeFlags()...),
	}
}

func uninviteCommand() *ucli.Command {
	return &ucli.Command{
		Name: "uninvite", Usage: "revoke an observer's link, and list the verdicts that rest on their reports",
		ArgsUsage: "NAME",
		Before:    command.Args(1, 1, "one name"),
		Action:    command.Action(sensorUninvite, printUninvited), Flags: nodeFlags(),
	}
}

func sensorInvite(c *ucli.Context) error {
	cl, err := client.Operator(c)
	if err != nil {
		return err
	}
	if c.Args().Len() == 0 {
		return listInvited(c, cl)
	}
	var made operator.InviteMade
	if err := cl.Post(c.Context, "/v1/invites", map[string]string{"name": c.Args().First()}, &made); err != nil {
		return err
	}
	at := c.String("address")
	if at == "" {
		at = reachableAddress(made.Listener)
	}
	if made.TLS && !strings.Contains(at, "://") {
		at = "https://" + at
	}
	link := "http://" + strings.TrimSuffix(strings.TrimPrefix(at, "http://"), "/") + made.Path
	if strings.HasPrefix(at, "https://") {
		link = strings.TrimSuffix(at, "/") + made.Path
	}
	err = command.Print(c, map[string]string{"name": made.Name, "link": link}, func() {
		term.Printf(c, "%s reports with this link. Give it to nobody else.\n", made.Name)
	})
	if err := cmp.Or(err, qrlink.Show(c, link)); err != nil {
		return err
	}
	if u, err := url.Parse(link); err == nil {
		if a, err := netip.ParseAddr(u.Hostname()); err == nil && a.IsLoopback() {
			term.Note(c, "\nNo phone reaches %s, only this machine. Set sensors in node.yaml to\n"+
				"an address in your VPN and start the node again, or give --address.\n", u.Host)
		}
	}
	return nil
}

// reachableAddress returns the address at which phones can reach a listener. For a listener on all interfaces, that is
// the first global unicast address.
func reachableAddress(listener string) string {
	host, port, err := net.SplitHostPort(listener)
	a, bad := netip.ParseAddr(host)
	if err != nil || bad != nil || !a.IsUnspecified() {
		return listener
	}
	found := "127.0.0.1"
	list, _ := net.InterfaceAddrs() // on error, fall back to the loopback address
	for _, i := range list {
		if n, ok := i.(*net.IPNet); ok && n.IP.IsGlobalUnicast() && (n.IP.To4() != nil || a.Is6()) {
			found = n.IP.String()
			break
		}
	}
	return net.JoinHostPort(found, port)
}

func listInvited(c *ucli.Context, cl *client.Client) error {
	if err := cl.Authenticate(); err != nil {
		return err
	}
	var list []invite.Invitation
	if err := cl.Read(c.Context, "/v1/invites", &list); err != nil {
		return err
	}
	return command.Print(c, list, func() {
		if len(list) == 0 {
			term.Printf(c, "Nobody is invited.\n")
		}
		for _, i := range list {
			until := ""
			if !i.Until.IsZero() {
				until = ", ended " + i.Until.Format(time.RFC3339)
			}
			term.Printf(c, "%s: since %s%s\n", term.Printable(i.Name), i.Since.Format(time.RFC3339), until)
		}
	})
}

func sensorUninvite(c *ucli.Context) (ended operator.InviteEnded, err error) {
	cl, err := client.Operator(c)
	if err != nil {
		return ended, err
	}
	if err := cl.Authenticate(); err != nil {
		return ended, err
	}
	path := "/v1/invites/" + url.PathEscape(c.Args().First())
	b, err := cl.Do(c.Context, http.MethodDelete, path, "", nil, client.MaxAnswer)
	if err != nil {
		return ended, err
	}
	err = cl.Decode(b, path, &ended)
	return ended, err
}

func printUninvited(c *ucli.Context, ended operator.InviteEnded) {
	term.Printf(c, "The link of %s has ended.\n", term.Printable(ended.Name))
	if len(ended.Verdicts) == 0 {
		term.Printf(c, "No verdict rests on its detections.\n")
		return
	}
	term.Printf(c, "%d verdicts rest on its detections, among other evidence:\n", len(ended.Verdicts))
	for _, v := range ended.Verdicts {
		term.Printf(c, "%s %s\n  %s\n", v.ID, v.Outcome, term.Printable(v.Summary))
	}
}
