package exhibit

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
)

type stacAsset struct {
	Href        string
	GSD         float64
	Checksum    string `json:"file:checksum"`
	OldChecksum string `json:"checksum:multihash"`
}

type stacProperties struct {
	Datetime                string
	Start                   string `json:"start_datetime"`
	End                     string `json:"end_datetime"`
	Platform, Constellation string
	GSD                     float64
	OldGSD                  float64 `json:"eo:gsd"`
	RangeResolution         float64 `json:"sar:resolution_range"`
	AzimuthResolution       float64 `json:"sar:resolution_azimuth"`
	CloudCover              float64 `json:"eo:cloud_cover"`
	Providers               []struct {
		Name  string
		Roles []string
	}
}

var knownSTACVersion = regexp.MustCompile(`^(0\.9|1\.[01])\b|^$`)

func (d *Description) readSTACItem(where string, item *geoObject) {
	d.Format = "STAC"
	if !knownSTACVersion.MatchString(item.STACVersion) {
		d.problemf("STAC %.20s was read as version 1.1", item.STACVersion)
	}
	var p stacProperties
	if err := json.Unmarshal(item.Properties, &p); err != nil {
		d.problemf("%s: some properties were not read: %v", where, err)
	}
	s := scene{
		from: cmp.Or(p.Start, p.Datetime), until: cmp.Or(p.End, p.Datetime),
		platform: cmp.Or(p.Platform, p.Constellation), cloudPercent: p.CloudCover,
		resolutionM: cmp.Or(p.GSD, p.OldGSD, max(p.RangeResolution, p.AzimuthResolution)),
	}
	s.rings, s.errRings = item.Geometry.shapes()
	d.addScene(where, s)
	for _, provider := range p.Providers {
		if d.Producer == "" && slices.Contains(provider.Roles, "producer") {
			d.Producer = printable(provider.Name)
		}
	}
	d.readAssets(where, item.Assets)
	d.readLinks(item)
}

func (d *Description) readAssets(where string, member json.RawMessage) {
	var assets map[string]stacAsset
	if err := json.Unmarshal(member, &assets); err != nil && member != nil {
		d.problemf("%s: some assets were not read: %v", where, err)
	}
	unbound := 0
	for _, name := range slices.Sorted(maps.Keys(assets)) {
		asset := assets[name]
		d.addResolution(asset.GSD)
		d.discloseAddress(asset.Href)
		if asset.Checksum == "" && asset.OldChecksum == "" {
			unbound++
		}
	}
	if unbound == len(assets) {
		d.problemf("%s has no file:checksum, so it binds no pixels: any image could be passed off as this scene; "+
			"add the checksums, or file the image too", where)
	} else if unbound > 0 {
		d.problemf("%s: %d of %d assets have no file:checksum, so the Item does not prove their content",
			where, unbound, len(assets))
	}
}

func (d *Description) readLinks(o *geoObject) {
	for _, rel := range slices.Sorted(maps.Keys(o.PlanetLinks)) {
		if href, ok := o.PlanetLinks[rel].(string); ok {
			o.Links = append(o.Links, link{strings.TrimPrefix(rel, "_"), href})
		}
	}
	for _, link := range o.Links {
		d.discloseAddress(link.Href)
		if link.Rel == "next" {
			d.problemf("the file is one page of a longer result")
		}
	}
}

// discloseAddress adds a link's server or folder to d.Discloses. It flags a link with a query or credentials, because
// such a link may give access to the nation's account.
func (d *Description) discloseAddress(href string) {
	href = strings.ReplaceAll(href, `\`, "/")
	switch u, err := url.Parse(href); {
	case err != nil:
		d.disclose("link", href)
	case u.User != nil || u.RawQuery != "":
		d.disclose("links that may contain an access token", cmp.Or(u.Host, "relative"))
	case u.Host != "":
		d.disclose("server", u.Host)
	case path.IsAbs(u.Path):
		folders := strings.Split(path.Dir(u.Path), "/")
		d.disclose("local folder", strings.Join(folders[:min(4, len(folders))], "/"))
	}
}
