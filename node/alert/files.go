package alert

import "embed"

//go:embed files
var embedded embed.FS

// File is a file for a monitoring system.
type File struct {
	Name  string
	Bytes []byte
}

// Files returns alerting rules for Prometheus and a dashboard for Grafana.
func Files() (out []File) {
	for _, name := range []string{"truceline.rules.yml", "truceline-dashboard.json"} {
		b, err := embedded.ReadFile("files/" + name)
		if err != nil {
			panic(err) // embedded at build time
		}
		out = append(out, File{name, b})
	}
	return out
}
