package client

import (
	"fmt"
	"maps"
	"net/url"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/view"
)

// FilterFlags returns flags that mirror the query parameters of /v1/verdicts. The parameter "from" becomes --since,
// because --from names the node.
func FilterFlags() []ucli.Flag {
	return []ucli.Flag{
		term.Text("party", "", "only breaches by this party (`CODE`)"),
		term.Text("clause", "", "only breaches of this `CLAUSE` and of those that refine it"),
		term.Text("outcome", "", "only BREACH, NO_BREACH, INCONCLUSIVE or WITHDRAWN (`OUTCOME`)"),
		term.Text("basis", "", "only findings of this `BASIS`: measured, presumed or inquiry"),
		term.Text("origin", "", "only flights and proven fire from the ground of this party (`CODE`), or from outside"),
		term.Text("since", "", "only acts from this `TIME` on, such as 2026-12-20 or 2026-12-20T03:00:00Z"),
		term.Text("until", "", "only acts before this `TIME`; a date includes the whole day"),
		term.Text("bbox", "", "only acts in this `BOX`: WEST,SOUTH,EAST,NORTH in degrees"),
		term.Text("near", "", "only acts near a `PLACE`: LATITUDE,LONGITUDE,KILOMETRES"),
	}
}

// Filter is a verdict filter, both parsed and as the query to send to the node.
type Filter struct {
	view.Filter
	Query url.Values
}

// FilterIn reads the flags of FilterFlags.
func FilterIn(c *ucli.Context) (f Filter, err error) {
	f.Query = url.Values{}
	for _, name := range view.FilterNames {
		flag := name
		if name == "from" {
			flag = "since"
		}
		if !c.IsSet(flag) {
			continue
		}
		f.Query.Set(name, c.String(flag))
		if _, err := view.ParseFilter(url.Values{name: f.Query[name]}); err != nil {
			return f, exit.Usagef("--%s %s", flag, strings.TrimPrefix(err.Error(), name+" is "))
		}
	}
	if f.Filter, err = view.ParseFilter(f.Query); err != nil {
		return f, exit.Usagef("%w", err)
	}
	return f, nil
}

// NewestVerdicts fetches up to `limit` verdicts that match the filter `chosen`, newest first, page by page. It applies
// the filter to the responses too, because a node of the first release ignores filters.
func NewestVerdicts(c *ucli.Context, cl *Client, chosen Filter, limit int) (*view.VerdictList, error) {
	all := &view.VerdictList{Verdicts: []view.Verdict{}}
	bar := term.NewDisplay(c.App.ErrWriter)
	defer bar.Close()
	page := func(before uint64) string {
		q := url.Values{"limit": {fmt.Sprint(min(limit, 200))}}
		maps.Copy(q, chosen.Query)
		if before > 0 {
			q.Set("before", fmt.Sprint(before))
		}
		return "/v1/verdicts?" + q.Encode()
	}
	read, oldest := 0, uint64(0)
	for next := page(0); next != "" && len(all.Verdicts) < limit; {
		var got view.VerdictList
		if err := cl.Read(c.Context, next, &got); err != nil {
			return nil, err
		}
		// Each page must be older than the one before, or a lying node could make this loop endless.
		if read > 0 && len(got.Verdicts) > 0 && got.Verdicts[0].Index >= oldest {
			return nil, exit.Unreachable(fmt.Errorf("the node's pages are not in descending time order: " +
				"ask another node"))
		}
		if read == 0 {
			all.Exercise, all.EarlierAccord = got.Exercise, got.EarlierAccord
		}
		for _, v := range got.Verdicts {
			if v.Verdict == nil {
				return nil, exit.Unreachable(fmt.Errorf("the node lists a verdict without its content: ask another node"))
			}
			if v.Verdict.Exercise != all.Exercise {
				return nil, exit.Unreachable(fmt.Errorf("the node lists verdicts of an exercise as real, or real ones as an exercise: ask another node"))
			}
			if oldest = v.Index; chosen.Matches(v.Verdict) {
				all.Verdicts = append(all.Verdicts, v)
			}
		}
		read += len(got.Verdicts)
		if next = got.Next; len(got.Verdicts) == 0 || !strings.HasPrefix(next, "/v1/verdicts?") {
			next = ""
		}
		all.Size, all.Next = max(all.Size, got.Size), next
		if bar.Live() && limit > 200 {
			bar.Progress(term.Bar{Label: "verdicts", Done: int64(read), Unit: "read"})
		}
	}
	if len(all.Verdicts) > limit {
		all.Verdicts = all.Verdicts[:limit]
		all.Next = page(all.Verdicts[limit-1].Index)
	}
	return all, nil
}
