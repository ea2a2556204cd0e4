package verdict

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/sleep"
	"truceline/publish/view"
	"truceline/treaty"
)

func waitCommand() *ucli.Command {
	return &ucli.Command{
		Name: "wait", Usage: "wait for a matching FINAL verdict, and show it", Action: reader.Action(verdictWait),
		Description: "The exit code is 1 if no verdict arrives in time. Superseded verdicts do not count. The " +
			"first verdict on an event may be superseded seconds later; --settled waits for one that no " +
			"open incident could replace.",
		Flags: append(reader.Flags(
			&ucli.BoolFlag{
				Name:  "settled",
				Usage: "wait until no open incident could replace the verdict, 5 to 10 seconds longer",
			},
			&ucli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "how long to wait"}, term.JSONFlag(),
		), client.FilterFlags()...),
	}
}

// pollInterval is the time between requests while waiting. A node allows 50 requests per second.
const pollInterval = 200 * time.Millisecond

func verdictWait(c *ucli.Context, r *reader.Reader) error {
	if c.Duration("timeout") <= 0 {
		return exit.Usagef("--timeout %s: must be more than 0, such as 60s", c.Duration("timeout"))
	}
	if c.Bool("settled") && r.Verifies() {
		return exit.Usagef("only a node knows what is settled: use --settled without --policy or --fingerprint")
	}
	chosen, err := client.FilterIn(c)
	if err != nil {
		return err
	}
	cl, err := r.Client()
	if err != nil {
		return err
	}
	if err := checkParty(c, cl); err != nil {
		return err
	}
	for until := time.Now().Add(c.Duration("timeout")); ; {
		all, err := client.NewestVerdicts(c, cl, chosen, someVerdicts)
		// A new network answers 503 until its first checkpoint, and so does a node that rebuilds its index.
		s, answered := errors.AsType[*client.Status](err)
		if answered && s.StatusCode == http.StatusServiceUnavailable && time.Now().Before(until) &&
			sleep.For(c.Context, pollInterval) {
			continue
		}
		if err != nil {
			return err
		}
		open := 0
		for i := range all.Verdicts {
			v := &all.Verdicts[i]
			switch {
			case v.IsSuperseded():
			case c.Bool("settled") && !v.Settled:
				open++
			default:
				one := &view.VerdictList{Exercise: all.Exercise, Size: all.Size, Verdicts: all.Verdicts[i : i+1]}
				return command.Print(c, v, func() { showVerdicts(c, one) })
			}
		}
		if time.Now().After(until) {
			client.NoteEarlier(c, all.EarlierAccord)
			err := fmt.Errorf("no matching verdict within %s%s: truceline verdict list --from %s lists all verdicts",
				c.Duration("timeout"), unsettled(open), c.String("from"))
			return &exit.Error{Code: exit.No, Err: err}
		}
		if !sleep.For(c.Context, pollInterval) {
			return c.Context.Err()
		}
		if r.Verifies() {
			if err := r.Mirror().Sync(c.Context); err != nil {
				return err
			}
		}
	}
}

// checkParty refuses a party that the accord lacks. A test that expects no breach would otherwise pass on a typing error.
func checkParty(c *ucli.Context, cl *client.Client) error {
	if !c.IsSet("party") {
		return nil
	}
	founding, err := cl.Get(c.Context, "/v1/founding", treaty.MaxFounding)
	if err != nil {
		return err
	}
	net, err := treaty.VerifyFounding(founding)
	if err != nil {
		return exit.Unreachable(err)
	}
	var codes []treaty.Party
	for _, p := range net.Accord.Parties {
		codes = append(codes, p.Code)
	}
	if !slices.Contains(codes, treaty.Party(c.String("party"))) {
		return exit.Usagef("--party %q: the accord's parties have the codes %s", c.String("party"), term.Join(codes))
	}
	return nil
}

// someVerdicts is the number of newest verdicts that each poll fetches.
const someVerdicts = 200

func unsettled(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(", %d not settled yet", n)
}
