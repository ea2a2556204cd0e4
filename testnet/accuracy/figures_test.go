package accuracy

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"truceline/attribution"
	"truceline/internal/release"
)

// Would catch a figure of README or the page on accuracy that is not in the record, a percentage or a row of README
// that has too few acts, and a release whose judge has not been measured.
func TestPublishedFigures(t *testing.T) {
	r := new(Record)
	if err := json.Unmarshal([]byte(readFile(t, "record.json")), r); err != nil {
		t.Fatal(err)
	}
	if r.Method != attribution.Method && !strings.HasSuffix(release.Version, "-dev") {
		t.Errorf("the record is of %s, but version %s has %s", r.Method, release.Version, attribution.Method)
	}
	if r.CPUSeconds > 2*3600 {
		t.Errorf("the record took %d s of processor time, and may take two hours", r.CPUSeconds)
	}
	for _, g := range (Config{Record: r}).wanted() {
		if got := r.Groups[g.name].Scenes; got != g.recorded {
			t.Errorf("the record has the group %s with the sample size %d, want %d", g.name, got, g.recorded)
		}
	}

	figure := regexp.MustCompile(`.{0,30}(\d %|\d of \d|[Nn]one of (the )?\d|method \d).{0,30}`)
	for _, section := range strings.Split(readFile(t, "testdata/quotes.txt"), "\n== ")[1:] {
		page, quotes, _ := strings.Cut(strings.TrimSpace(section), "\n")
		text := strings.Join(strings.Fields(strings.ReplaceAll(readFile(t, "../../"+page), "**", "")), " ")
		text = regexp.MustCompile(`(\d),(\d{3})`).ReplaceAllString(text, "$1$2")
		for quote := range strings.SplitSeq(quotes, "\n") {
			headline := page == "README.md" && strings.HasPrefix(quote, "|")
			want := placeholder.ReplaceAllStringFunc(quote, func(p string) string { return fill(t, r, p, headline) })
			if !strings.Contains(text, want) {
				t.Errorf("%s does not say %q", page, want)
			}
			text = strings.Replace(text, want, "", 1)
		}
		for _, rest := range figure.FindAllString(text, -1) {
			t.Errorf("%s has a figure that testdata/quotes.txt does not derive from the record: %q", page, rest)
		}
	}
}

var placeholder = regexp.MustCompile(`\{([^|}]*)\|?([^|}]*)\|?([^}]*)\}`)

// fill returns the figure for a placeholder of testdata/quotes.txt. A headline needs as many acts as a percentage.
func fill(t *testing.T, r *Record, p string, headline bool) string {
	m := placeholder.FindStringSubmatch(p)
	field, groups, what := m[1], m[2], regexp.MustCompile(m[3])
	var rows []Row
	for group := range strings.SplitSeq(groups, ",") {
		rows = append(rows, r.rows(group)...)
	}
	var sum Count
	for _, row := range rows {
		if !what.MatchString(row.What) || row.Outcomes != nil {
			continue
		}
		c := map[string]*Count{"honest": row.WithoutLiars, "lied": row.WithLiars}[strings.TrimSuffix(field, "%")]
		if c == nil {
			c = row.Count
		}
		if c == nil {
			c = &Count{K: int(row.Value), N: row.N}
		}
		sum = Count{sum.K + c.K, sum.N + c.N, sum.Acts + c.Acts}
	}
	percent := strings.HasSuffix(field, "%")
	switch {
	case sum.N == 0:
		t.Errorf("%s: the record has no such row", p)
	case (percent || headline) && sum.Acts < actsForPercent:
		t.Errorf("%s has only %d independent acts", p, sum.Acts)
	case percent:
		return fmt.Sprintf("%.0f %%", 100*float64(sum.K)/float64(sum.N))
	case field == "k":
		return fmt.Sprint(sum.K)
	case field == "n":
		return fmt.Sprint(sum.N)
	}
	return sum.String()
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
