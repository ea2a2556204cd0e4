package verdict

import (
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

func verdictWithdraw(c *ucli.Context) error {
	if c.Bool("event") && c.IsSet("verdict") {
		return exit.Usagef("--event needs the event's ledger on this node: give either --event or --verdict")
	}
	if c.Bool("event") {
		return withdrawEvent(c)
	}
	id, err := client.ToCorrect(c)
	if err != nil {
		return err
	}
	why, err := client.GivenText(c)
	if err != nil {
		return err
	}
	remark := &treaty.Remark{About: id, Text: why}
	if file := c.String("verdict"); file != "" {
		if err := addVerdict(remark, file); err != nil {
			return err
		}
	}
	return client.SpeakWords(c, "/v1/withdrawals", remark,
		"this nation no longer stands by verdict "+id.Short()+": it is withdrawn once enough nations have said so")
}

func withdrawEvent(c *ucli.Context) error {
	shown, err := client.ConfirmEvent(c)
	if err != nil {
		return err
	}
	why, err := client.GivenText(c)
	if err != nil {
		return err
	}
	path := fmt.Sprint("/v1/withdrawals/event?before=", shown.Before)
	done, err := client.Post[inquiryapi.Withdrawals](c, path, &treaty.Remark{About: shown.Verdict.ID, Text: why})
	if err != nil {
		return err
	}
	err = command.Print(c, done, func() {
		term.Paragraph(c.App.Writer, "", fmt.Sprintf("this nation no longer stands by %s of the event: "+
			"each is withdrawn once enough nations have said so", term.Count(len(done.Verdicts), "verdict")))
	})
	if done.Later > 0 {
		term.Paragraph(c.App.ErrWriter, "", fmt.Sprintf("The event has meanwhile gained %s, which this does not cover. "+
			"Repeat the command to withdraw the rest.", term.Count(done.Later, "finding")))
	}
	if done.Left > 0 {
		return fmt.Errorf("this nation still stands by %s: %s", term.Count(done.Left, "verdict"), done.Problem)
	}
	return err
}

// addVerdict reads an earlier accord's verdict from a file that `verdict export` wrote. It adds that verdict to the
// remark, which is the nation's statement that withdraws the verdict.
func addVerdict(remark *treaty.Remark, file string) error {
	entry, err := term.ReadFile(file, treaty.MaxRecord)
	if err != nil {
		return err
	}
	v, accord, epoch, err := treaty.PeekVerdict(entry)
	if err != nil || treaty.HashOf(entry) != remark.About {
		return exit.Usagef("%s is not verdict %s: give the file ID.verdict of truceline verdict export", file,
			remark.About.Short())
	}
	remark.Withdraws, remark.Earlier = v, &treaty.EarlierAccord{Digest: accord, Epoch: epoch}
	return nil
}
