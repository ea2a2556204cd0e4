package sources

import (
	"truceline/sensorio/firms"
	"truceline/sensorio/table"
	"truceline/treaty"
)

// tables lists the formats that are CSV tables. To add one, define a table.Kind in its own package and list it here.
var tables = []*table.Kind{
	firms.Table,
}

func tableFormats() (out []Format) {
	for _, k := range tables {
		out = append(out, Format{
			Name: k.Name, About: k.About, Sample: k.Name, Extensions: []string{".csv"}, Sniff: k.Sniff, Files: true,
			NeedsMode: true, SampleSensors: treaty.SensorID(k.Name + ":*"),
			SampleTransport: `{type: directory, path: /var/spool/` + k.Name + `, match: "*.csv"}`,
			New: func(_ Options, p Params) (OpenFormat, error) {
				return OpenFormat{
					Decoder:   table.Decoder{Kind: k, Mode: p.Mode, Trust: p.Trust},
					MediaType: k.MediaType(), Cut: k.Cut,
				}, nil
			},
		})
	}
	return out
}
