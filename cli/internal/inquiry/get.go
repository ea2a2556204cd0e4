package inquiry

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/sleep"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/inquiryfolder"
	"truceline/treaty"
)

func getCommand() *ucli.Command {
	return &ucli.Command{
		Name: "get", Usage: "fetch exhibits' files from the other members", ArgsUsage: "INQUIRY [EXHIBIT...]",
		Before: command.Args(1, -1, "an inquiry's id, and optionally exhibits"),
		Action: get,
		Description: "An EXHIBIT is an id or a file name; the default is all. The node checks each file's hash and " +
			"keeps it. Its transfers continue if this command ends.",
		Flags: client.OperatorFlags(term.Text("out", "", "also save copies in this `FOLDER`"), waitFlag()),
	}
}

func waitFlag() ucli.Flag {
	return &ucli.DurationFlag{
		Name: "wait", Value: time.Minute, Usage: "stop waiting for files after this `DURATION` without progress",
	}
}

func get(c *ucli.Context) error {
	s, err := connect(c)
	if err != nil {
		return err
	}
	exhibits := s.Exhibits
	if c.NArg() > 1 {
		exhibits, err = s.exhibits(c.Args().Tail())
	}
	if err != nil {
		return err
	}
	// Continue after a failure: one unavailable file must not stop the others from being saved.
	failure := s.fetch(exhibits)
	var rows [][]string
	for _, x := range exhibits {
		name := x.Name
		if c.IsSet("out") && x.Status.Held() {
			name, err = s.save(x, c.String("out"))
			failure = errors.Join(failure, err)
		}
		rows = append(rows, []string{x.ID.Short(), x.Status.State, term.Printable(name)})
	}
	err = command.Print(c, exhibits, func() {
		if len(rows) == 0 {
			term.Printf(c, "The inquiry has no exhibits.\n")
		}
		term.Columns(c.App.Writer, rows)
	})
	return cmp.Or(err, failure)
}

const fetchPoll = 250 * time.Millisecond

// fetch waits until the node holds the files, and updates each exhibit's status.
func (s *session) fetch(exhibits []api.Exhibit) error {
	display := term.NewDisplay(s.c.App.ErrWriter)
	defer display.Close()
	furthest, advanced := int64(0), time.Now()
	for {
		if err := s.poll(exhibits); err != nil {
			return err
		}
		bar := term.Bar{Label: "fetching", Unit: "bytes"}
		var missing error
		for _, x := range exhibits {
			bar.Done, bar.Total = bar.Done+x.Status.Received, bar.Total+x.Size
			if !x.Status.Held() {
				missing = errors.Join(missing, fmt.Errorf("%s, filed by %s, has not arrived: %s", x.Name, x.Nation,
					cmp.Or(x.Status.Problem, "the transfer is waiting")))
			}
		}
		switch {
		case missing == nil:
			return nil
		case bar.Done > furthest:
			furthest, advanced = bar.Done, time.Now()
		case time.Since(advanced) >= s.c.Duration("wait"):
			return fmt.Errorf("%w\nthe node keeps trying: run the command again later", missing)
		}
		display.Progress(bar)
		if !sleep.For(s.c.Context, fetchPoll) {
			return s.c.Err()
		}
	}
}

// poll asks the node to fetch the exhibits' files, and updates their statuses. The request is idempotent.
func (s *session) poll(exhibits []api.Exhibit) error {
	for batch := range slices.Chunk(exhibits, treaty.MaxCitedExhibits) {
		var states []api.FileStatus
		if err := s.node.Post(s.c.Context, s.path("/fetch"), api.Fetch{Exhibits: idsOf(batch)}, &states); err != nil {
			return err
		}
		for i := range min(len(states), len(batch)) {
			batch[i].Status = states[i]
		}
	}
	return nil
}

// save copies a file from the node into a folder, and returns its path. It never replaces a different file.
func (s *session) save(x api.Exhibit, dir string) (path string, err error) {
	path = filepath.Join(dir, inquiryfolder.FileName(x.InquiryExhibit))
	switch hash, err := inquiryfolder.HashFile(path); {
	case hash == x.File:
		return path, nil
	case !errors.Is(err, fs.ErrNotExist):
		return path, exit.Usagef("%s exists and is not the exhibit: move it away", path)
	}
	if err := term.MakeDir(dir, 0o700); err != nil {
		return path, err
	}
	partial, err := os.CreateTemp(dir, ".partial-")
	if err != nil {
		return path, err
	}
	defer os.Remove(partial.Name())
	if err := cmp.Or(s.download(x, partial), partial.Sync(), partial.Close()); err != nil {
		return path, fmt.Errorf("save %s: %w", x.Name, err)
	}
	return path, os.Rename(partial.Name(), path)
}

func (s *session) download(x api.Exhibit, to io.Writer) error {
	response, err := s.node.Stream(s.c.Context, http.MethodGet, filesPath+"/"+x.File.String(), nil, 0)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	hash, bar := sha256.New(), newProgress(s.c, "saving "+x.Name, x.Size)
	defer bar.Close()
	_, err = io.Copy(io.MultiWriter(to, hash, bar), io.LimitReader(response.Body, treaty.MaxExhibitFile))
	if err == nil && treaty.Hash(hash.Sum(nil)) != x.File {
		return errors.New("the node sent other bytes than were filed: run truceline node fsck")
	}
	return err
}

// progress is a writer that shows how much of a large file it has received.
type progress struct {
	*term.Display
	bar term.Bar
}

// largeFile is the size from which a copy is slow enough to get a progress bar.
const largeFile = 16 << 20

func newProgress(c *ucli.Context, label string, size int64) *progress {
	return &progress{
		term.NewDisplay(c.App.ErrWriter), term.Bar{Label: term.Printable(label), Total: size, Unit: "bytes"},
	}
}

func (p *progress) Write(b []byte) (int, error) {
	p.bar.Done += int64(len(b))
	if p.bar.Total >= largeFile {
		p.Progress(p.bar)
	}
	return len(b), nil
}
