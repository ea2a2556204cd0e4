package sensor

import (
	"fmt"
	"strconv"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/testnet/bench"
)

func soakCommand() *ucli.Command {
	return &ucli.Command{
		Name: "soak", Usage: "measure sensor intake with one busy day on this disk",
		Description: "Real nodes log, decode, seal and reveal every detection, but judge none. The run includes a " +
			"restart with unsealed detections. Exit code 1 means that a detection was lost or duplicated, or " +
			"that memory keeps growing.",
		Flags: []ucli.Flag{
			&ucli.IntFlag{Name: "hours", Value: 24, Usage: "virtual hours"},
			&ucli.IntFlag{Name: "nations", Value: 7, Usage: "how many nations share the line"},
			&ucli.IntFlag{Name: "sensors", Value: 10_000, Usage: "the number of sensors of all nations"},
			&ucli.IntFlag{Name: "detections", Value: 3_000_000, Usage: "the total number of detections"},
			term.Text("dir", "", "folder on the disk to use, some 1 KB a detection (default: the temporary folder)"),
			term.JSONFlag(),
		},
		Action: runSoak,
	}
}

func runSoak(c *ucli.Context) error {
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	cfg := bench.SoakConfig{
		Hours: c.Int("hours"), Nations: c.Int("nations"), Sensors: c.Int("sensors"), Detections: c.Int("detections"),
		Dir: c.String("dir"),
	}
	if err := cfg.Validate(); err != nil {
		return exit.BadInput(err)
	}
	begin := time.Now()
	cfg.Progress = func(done int64) {
		b := term.Bar{Label: "soak", Done: done, Total: int64(cfg.Detections), Unit: "detections"}
		if took := time.Since(begin); done > 0 && took > time.Second {
			left := time.Duration(float64(took) * float64(b.Total-done) / float64(done))
			b.Note = left.Round(time.Second).String() + " left"
		}
		d.Progress(b)
	}
	got, err := bench.RunSoak(c.Context, cfg, func(h bench.SoakHour) {
		d.Line("hour %d: %d detections, live heap %.1f MB, %s", h.Hour, h.Detections, float64(h.Live)/1e6,
			h.Took.Round(time.Second/10))
	})
	if err != nil {
		return err
	}
	d.Close()
	return command.PrintCheck(c, got, got.Good(), func() {
		soakTable(got.Hours).Print(c.App.Writer)
		flat := "memory stays flat"
		if got.Grows {
			flat = "MEMORY GROWS"
		}
		term.Printf(c, "\n%d detections of %d sensors over %d nations in %s: "+
			"%d lost, %d twice (%d were sent a second time); %s\n",
			got.Sent, cfg.Sensors, cfg.Nations, time.Since(begin).Round(time.Second), got.Lost, got.Twice, got.Again,
			flat)
	})
}

func soakTable(hours []bench.SoakHour) term.Table {
	t := term.Table{Head: []string{
		"hour", "detections", "seals", "live heap", "resident", "raw logs", "batches",
		"took",
	}}
	mb := func(n float64) string { return fmt.Sprintf("%.1f MB", n/1e6) }
	for _, h := range hours {
		t.Rows = append(t.Rows, []string{
			strconv.Itoa(h.Hour), strconv.Itoa(h.Detections), strconv.Itoa(h.Seals), mb(float64(h.Live)),
			mb(float64(h.Resident)),
			mb(float64(h.Disk)), mb(float64(h.Batches)), h.Took.Round(time.Second / 10).String(),
		})
	}
	return t
}
