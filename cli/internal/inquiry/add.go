package inquiry

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/inquiry/exhibit"
	"truceline/node/inquiry/exhibit/confined"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

func addCommand() *ucli.Command {
	return &ucli.Command{
		Name: "add", Usage: "file an exhibit", ArgsUsage: "INQUIRY FILE", Action: add,
		Before: command.Args(2, 2, "an inquiry's id and one file"),
		Description: "The file is stored unchanged, and every member can fetch it. The command first shows what " +
			"it reads in the file, and which metadata the members will learn. Flags replace what it reads. " +
			"The limit is 512 MB: file a larger scene as its STAC Item.",
		Flags: client.OperatorFlags(
			term.Text("kind", "",
				"satellite, aerial, photo, wreckage, crater, recording, document or submission (`KIND`)"),
			term.Text("producer", "", "the organisation or unit that produced the file (`NAME`)"),
			term.Text("time", "", "the `TIME` that the file shows"),
			term.Text("until", "", "the end of the period that it shows (`TIME`)"),
			term.Text("place", "", "the place that it shows, as `LAT,LON`"),
			&ucli.StringSliceFlag{
				Name: "derived-from", Usage: "the id or file name of an `EXHIBIT` that it was made from",
			},
			&ucli.BoolFlag{Name: "original", Usage: "its marked objects are this nation's own observation"},
			&ucli.GenericFlag{
				Name: "held-by", Value: new(textList),
				Usage: "who held the object before, and when (`TEXT`; repeat it, oldest first)",
			},
			&ucli.BoolFlag{Name: "dry-run", Usage: "show what would be disclosed, and file nothing"}, yesFlag(),
		),
	}
}

func add(c *ucli.Context) error {
	s, err := connect(c)
	if err != nil {
		return err
	}
	originals, err := s.exhibits(c.StringSlice("derived-from"))
	a := api.Add{Producer: client.OneText(c.String("producer")), DerivedFrom: idsOf(originals)}
	a.Original, a.HeldBy = c.Bool("original"), *c.Generic("held-by").(*textList)
	err = cmp.Or(err, wordFlag(c, "kind", &a.Kind), timeFlag(c, "time", &a.From), timeFlag(c, "until", &a.Until),
		placeFlag(c, &a.Position))
	if err != nil {
		return err
	}
	file, info, err := openExhibit(c.Args().Get(1))
	if err != nil {
		return exit.BadInput(err)
	}
	defer file.Close()
	a.Name = info.Name()
	reading, err := confined.Read(file, info.Size())
	if err != nil {
		return exit.BadInput(err)
	}
	content := reading.Description
	content.Missing = a.Lacks(content)
	if c.Bool("dry-run") {
		return command.Print(c, content, func() { printLines(c.App.Writer, content.Lines()) })
	}
	if !s.Pending() {
		return fmt.Errorf("inquiry %s is %s, and takes no more exhibits", s.ID.Short(), s.State)
	}
	if err := review(c, &a, content); err != nil {
		return err
	}
	a.File, err = s.upload(file, info)
	if err != nil {
		return err
	}
	return s.file(s.path("/exhibits"), a, "filed "+term.Printable(a.Name))
}

// openExhibit opens an exhibit's file. It rejects an empty, irregular or oversized file before reading any of it.
func openExhibit(path string) (*os.File, os.FileInfo, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, nil, err
	case !info.Mode().IsRegular() || info.Size() == 0:
		return nil, nil, fmt.Errorf("%s is empty or not a regular file", path)
	case info.Size() > treaty.MaxExhibitFile:
		return nil, nil, fmt.Errorf("%s has %d bytes, and the limit is 512 MB: file a larger scene as its STAC Item",
			path, info.Size())
	}
	file, err := os.Open(path)
	return file, info, err
}

// review shows the officer what the file discloses, and returns an error unless the file may be filed.
func review(c *ucli.Context, a *api.Add, content *exhibit.Description) error {
	printLines(c.App.ErrWriter, content.Lines())
	var required []string
	for _, detail := range content.Missing {
		if detail == "kind" || detail == "producer" {
			required = append(required, "--"+detail)
		}
	}
	if len(required) > 0 {
		return exit.Usagef("nothing was filed: give %s, which cannot be read from %s", term.Join(required), a.Name)
	}
	if len(content.Discloses) > 0 && !term.Interactive(c) && !c.Bool("yes") {
		return exit.Usagef("nothing was filed: every member would learn the metadata above; add --yes to accept that")
	}
	return term.Confirm(c, "File it? Every member can then keep a copy.")
}

func (s *session) upload(file io.Reader, info os.FileInfo) (treaty.Hash, error) {
	bar := newProgress(s.c, "uploading "+info.Name(), info.Size())
	defer bar.Close()
	response, err := s.node.Stream(s.c.Context, http.MethodPost, filesPath, io.TeeReader(file, bar), info.Size())
	if err != nil {
		return treaty.Hash{}, err
	}
	defer response.Body.Close()
	var stored struct {
		Hash treaty.Hash `json:"sha256"`
	}
	b, err := s.node.Answer(response, filesPath, maxCase)
	if err == nil {
		err = s.node.Decode(b, filesPath, &stored)
	}
	return stored.Hash, err
}
