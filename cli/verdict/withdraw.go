package verdict

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/client"
	"truceline/cli/term"
	"truceline/treaty"
)

func verdictWithdraw(c *ucli.Context) error {
	id, err := client.VerdictID(c)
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

// addVerdict reads an earlier accord's verdict from a file that `verdict export` wrote. It adds that verdict to the
// remark, which is the nation's statement that withdraws the verdict.
func addVerdict(remark *treaty.Remark, file string) error {
	entry, err := term.ReadFile(file, treaty.MaxRecord)
	if err != nil {
		return err
	}
	v, accord, epoch, err := treaty.PeekVerdict(entry)
	if err != nil || treaty.HashOf(entry) != remark.About {
		return term.Usagef("%s is not verdict %s: give the file ID.verdict of truceline verdict export", file,
			remark.About.Short())
	}
	remark.Withdraws, remark.Earlier = v, &treaty.EarlierAccord{Digest: accord, Epoch: epoch}
	return nil
}
