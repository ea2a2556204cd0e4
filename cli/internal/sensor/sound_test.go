package sensor

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	ucli "github.com/urfave/cli/v2"
)

// Would catch a WAV file that cannot be inspected without options, and an invented time or position in the output.
func TestInspectSoundWithoutOptions(t *testing.T) {
	file := []byte("RIFF\x00\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x40\x1f\x00\x00\x80\x3e\x00\x00" +
		"\x02\x00\x10\x00data\x00\x00\x00\x00")
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range 20_000 {
		v := 30 * rng.NormFloat64()
		if d := float64(i - 12_000); d >= 0 {
			v += 16_000 * math.Exp(-d/40) * math.Sin(d)
		}
		file = binary.LittleEndian.AppendUint16(file, uint16(int16(v)))
	}
	for _, c := range []struct{ command, name, want string }{
		{"inspect", "20270304_050607Z.wav", "channel:1: pulse at 2027-03-04T05:06:08.500Z"},
		{"inspect", "memo.wav", "channel:1: pulse at 1.500 s"},
		{"inspect", "20270304_050607.wav", "Europe/Kyiv"},
		{"inspect --json", "memo.wav", `"kind": "arrival", "after_s": 1.5`},
		{"lint", "20270304_050607Z.wav", "1 problems"},
	} {
		path := filepath.Join(t.TempDir(), c.name)
		if err := os.WriteFile(path, file, 0o600); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		app := ucli.App{
			Commands: Command().Subcommands, Writer: &out, ErrWriter: &out,
			ExitErrHandler: func(*ucli.Context, error) {},
		}
		err := app.Run(append(strings.Fields("sensor "+c.command), path))
		got := out.String()
		if (err != nil) != (c.command == "lint") || !strings.Contains(got, c.want) || !strings.Contains(got, "channels") {
			t.Errorf("%s %s: %v\n%s", c.command, c.name, err, got)
		}
	}
}
