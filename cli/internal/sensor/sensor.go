// Package sensor implements `truceline sensor`, which inspects, checks and replays sensor input, and handles dead
// letters. It uses the node's own decoders from package sensorio.
package sensor

import (
	"context"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
)

// Command returns the command `truceline sensor`.
func Command() *ucli.Command {
	return &ucli.Command{
		Name: "sensor", Usage: "inspect, check and replay sensor input", Subcommands: []*ucli.Command{
			{
				Name: "sources", Usage: "list the formats and transports, with sample configurations",
				Action: command.Action(sensorSources, printSources),
				Flags:  []ucli.Flag{term.JSONFlag()},
			},
			{
				Name: "lint", Usage: "check a sensor file or a configuration for mistakes",
				ArgsUsage: "FILE|FOLDER|-", Action: interruptible(sensorLint),
				Before:      command.Args(1, 1, "one file, folder or -"),
				Flags:       append(formatFlags(), term.JSONFlag()),
				Description: "A configuration is a node.yaml, the folder of a node, or another .yaml file with a list of sources or an inventory of sensors.",
			},
			{
				Name: "inspect", Usage: "describe the detections in a file", ArgsUsage: "FILE|FOLDER|-",
				Before: command.Args(1, 1, "one file, folder or -"),
				Action: interruptible(sensorInspect),
				Description: "For a network capture (pcap, pcapng) it lists senders, receivers and the likely format; " +
					"with --format it decodes the datagrams. For waveforms (miniSEED) it lists the channels. " +
					"For sound without options it lists the pulses, and says what a source needs.",
				Flags: append(formatFlags(), &ucli.IntFlag{Name: "limit", Usage: "show at most `N` detections; 0 shows all"}, term.JSONFlag()),
			},
			{
				Name: "letters", Usage: "list rejected messages (dead letters) with the reasons",
				Action: nodedir.ForOwner(command.Action(letters, printLetters)),
				Flags:  nodeFlags(),
			},
			{
				Name: "redrive", Usage: "decode dead letters again after a correction",
				Action: nodedir.ForOwner(command.Action(redrive, printRedriven)),
				Description: "A running node decodes the letters with the configuration that it was started with. If the " +
					"node is stopped, the command queues the letters according to the present node.yaml, and the " +
					"next start decodes them.",
				Flags: nodeFlags(),
			},
			{
				Name: "replay", Usage: "play a file to a node at its original pace",
				ArgsUsage: "FILE|FOLDER|-", Action: sensorReplay,
				Before: command.Args(1, 1, "one file, folder or -"),
				Description: "Detections are sent in order of time, at their original intervals. A replay never delivers " +
					"REAL detections; --mode sets their mode. --start shifts their times, which a node with a " +
					"real clock needs. With --speed above 1 the node's clock must run equally fast, because the " +
					"node refuses detections from its future.",
				Flags: append(
					formatFlags(),
					term.Text("dir", "", "the node's `FOLDER`, to find its operator address"), client.AddressFlag(),
					&ucli.Float64Flag{Name: "speed", Value: 1, Usage: "speed factor `X`; 0 sends as fast as the node accepts"},
					term.Text("start", "", "move the first detection to this `TIME`, or to now"),
					term.Text("from", "", "shift this `TIME` of the file to --start; use the same for all nations' files of one event"),
					term.Text("mode", "", "mark all detections REPLAY, SIMULATED, TEST or EXERCISE (`MODE`)"), term.JSONFlag(),
				),
			},
			inventoryCommand(),
			delayCommand(),
			inviteCommand(),
			uninviteCommand(),
			soakCommand(),
		},
	}
}

// interruptible wraps a read-only action so that it returns at once when the command is interrupted.
func interruptible(do ucli.ActionFunc) ucli.ActionFunc {
	return func(c *ucli.Context) error { return untilCancelled(c.Context, func() error { return do(c) }) }
}

// untilCancelled runs `do`, but returns as soon as ctx is done, because `do` may be blocked reading a pipe or a
// terminal.
func untilCancelled(ctx context.Context, do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
