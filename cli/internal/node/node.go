// Package node implements `truceline node`, `assess` and `why`: setting up, running, backing up and repairing a node,
// and the duty officer's tasks. It fills a node.Config and prints the node's responses.
package node

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/run"
	"truceline/cli/internal/term"
)

// Command returns the command `truceline node`.
func Command() *ucli.Command {
	return &ucli.Command{
		Name: "node", Usage: "run and maintain a nation's node", Subcommands: []*ucli.Command{
			{
				Name: "init", Usage: "make a node's folder with a documented node.yaml", Action: nodeInit,
				Before: command.Require("dir", "nation", "founding", "keys"),
				Flags: []ucli.Flag{
					term.Text("dir", "", "the node's `FOLDER`, made if missing"), term.Text("nation", "", "the nation (`CODE`)"),
					term.Text("founding", "", "the founding document `FILE`; a copy goes into the folder"), term.Text("keys", "", "the keys' `FOLDER`, or agent:SOCKET"),
					term.Text("before", "", "the `FOLDER` of this nation's node under the predecessor; both run together around the "+
						"change"),
					&ucli.StringSliceFlag{Name: "listen", Usage: "libp2p multi`ADDRESS`; may be repeated (default: TCP and QUIC on port 4701)"},
					&ucli.StringSliceFlag{Name: "peer", Usage: "another nation's address, as `CODE=MULTIADDRESS`; may be repeated"},
					peersFlag(),
					term.Text("observe", "127.0.0.1:8701", "`ADDRESS` of the public API"), term.Text("operator", "127.0.0.1:8702", "`ADDRESS` of the operator's listener"),
					&ucli.BoolFlag{Name: "review", Usage: "attest nothing before the duty officer approves"},
					term.JSONFlag(),
				},
			},
			run.Command(hostile),
			changeCommand(),
			joinCommand(),
			run.HealthCommand(),
			fsckCommand(),
			backupCommand(),
			restoreCommand(),
			archiveCommand(),
			noticeCommand(),
			{
				Name: "status", Usage: "show the node's state, its faults and their remedies", Action: nodeStatus,
				Flags: client.OperatorFlags(),
			},
			{
				Name: "alert", Usage: "send a test alert to the receivers in node.yaml", Action: nodeAlert,
				Before: command.Require("dir"),
				Flags:  []ucli.Flag{nodedir.Flag()},
			},
			harmCommand(),
			officerCommand(),
			auditCommand(),
			{
				Name: "alarms", Usage: "write rules for Prometheus and a dashboard for Grafana", Action: nodeAlarms,
				Flags: []ucli.Flag{term.Text("out", "alarms", "the `FOLDER` for the two files, made if missing"), term.JSONFlag()},
			},
			{
				Name: "review", Usage: "review assessments as the duty officer",
				Description: "A decision on an event covers all its waiting findings, and for up to an hour its " +
					"further rounds with the same finding. A decision on an incident covers only that incident.",
				Subcommands: []*ucli.Command{
					{
						Name: "list", Usage: "list the waiting events, the most urgent first", Action: reviewList,
						Flags: client.OperatorFlags(),
					},
					{
						Name: "show", Usage: "show a case with its finding, evidence and deadline", ArgsUsage: "EVENT|INCIDENT",
						Before: command.Args(1, 1, "one incident's id"),
						Action: assessShow,
						Flags:  client.OperatorFlags(svgFlag()),
					},
					decideCommand("approve", "attest as computed"),
					decideCommand("change", "attest INCONCLUSIVE or NO_BREACH instead",
						term.Text("finding", "", "INCONCLUSIVE or NO_BREACH (`FINDING`)")),
					decideCommand("decline", "attest nothing"),
					{
						Name: "stop", Usage: "stop applying earlier decisions to further rounds", Action: command.Action(reviewStop, printStopped),
						Flags: client.OperatorFlags(),
					},
				},
			},
		},
	}
}
