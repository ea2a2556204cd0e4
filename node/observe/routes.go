package observe

import (
	"net/http"

	"github.com/klauspost/compress/gzhttp"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"truceline/node/observe/page"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// routes returns the handler of every path. TestOpenAPI compares this list with openapi.yaml.
func routes(cfg *Config, views *view.Reader, streams *streamLimit, errs errorWriter) http.Handler {
	x, queue, mux := views.Index, newFairQueue(), http.NewServeMux()
	var (
		data   = &dataAPI{views: views}
		proofs = proofAPI{x}
		pq     = postQuantumAPI{views}
		feeds  = feedAPI{views, streams, queue, cfg.Log}
		status = &statusAPI{views: views}
		site   = page.NewBuilder(views, status.current)
		pages  = pageAPI{views, site}
	)
	wrap := func(pattern string, h handler) http.Handler {
		h = explained(views, pattern, withShortIDs(views, pattern, h))
		return errs.handle(pages.forReaders(h))
	}
	direct := func(pattern string, h handler) { mux.Handle(pattern, wrap(pattern, h)) }
	queued := func(pattern string, h handler) { direct(pattern, queue.wrap(h)) }
	gzipped := func(pattern string, h handler) {
		mux.Handle(pattern, gzhttp.GzipHandler(wrap(pattern, queue.wrap(h))))
	}

	queued("GET /v1/verdicts", withKnownParams(data.verdicts, listParams...))
	queued("GET /v1/verdicts/{id}", withKnownParams(item(views, views.Verdict)))
	queued("GET /v1/incidents/{id}", withKnownParams(data.incident, "from", "limit"))
	queued("GET /v1/barrages", withKnownParams(data.barrages))
	queued("GET /v1/match", withKnownParams(data.match, "time", "place", "kind", "party"))
	queued("GET /v1/coverage/{day}", withKnownParams(data.coverage))
	queued("GET /v1/misbehaviour", withKnownParams(data.misbehaviours, "before", "limit"))
	direct("GET /v1/misbehaviour/{id}", withKnownParams(item(views, views.Misbehaviour)))
	queued("GET /v1/consultations", data.consultations)
	queued("GET /v1/consultations/{id}", data.consultation)
	queued("GET /v1/inquiries", data.inquiries)
	queued("GET /v1/inquiries/{id}", withoutParams(item(views, views.Inquiry)))

	direct("GET /v1/verdicts/{id}/entry", proofs.entry(view.FindVerdict))
	direct("GET /v1/verdicts/{id}/proof", proofs.proof(view.FindVerdict))
	direct("GET /v1/misbehaviour/{id}/entry", proofs.entry(view.FindMisbehaviour))
	direct("GET /v1/misbehaviour/{id}/proof", proofs.proof(view.FindMisbehaviour))
	direct("GET /v1/consultations/{id}/entry", withoutParams(proofs.entry(view.FindConsultationEntry)))
	direct("GET /v1/consultations/{id}/proof", withoutParams(proofs.proof(view.FindConsultationEntry)))
	queued("GET /v1/inquiries/{id}/entry", withoutParams(proofs.entry(view.FindInquiryEntry)))
	queued("GET /v1/inquiries/{id}/proof", withoutParams(proofs.proof(view.FindInquiryEntry)))
	direct("GET /v1/successor/entry", proofs.successorEntry)
	direct("GET /v1/successor/proof", proofs.successorProof)
	queued("GET /v1/anchors/{id}", withKnownParams(proofs.anchor))
	queued("GET /v1/complete", withKnownParams(proofs.complete, "hours", "verdicts"))
	gzipped("GET /v1/entries/{kind}", withKnownParams(proofs.bundle, "from", "before"))
	queued("GET /v1/coverage/{day}/records", withKnownParams(proofs.coverageRecords))
	direct("GET /v1/consistency/{older}/{newer}", proofs.consistency)
	direct("GET /v1/checkpoint", withKnownParams(proofs.checkpoint))
	direct("GET /checkpoint", proofs.note)
	gzipped("GET /tile/{path...}", proofs.tile)
	direct("GET /v1/post-quantum/policy", pq.policy)
	queued("GET /v1/post-quantum/checkpoint", pq.checkpoint)
	queued("GET /v1/post-quantum/proof/{id}", withoutParams(pq.proof))
	direct("GET /v1/post-quantum/path/{id}", pq.path)

	direct("GET /v1/verdicts.csv", feeds.download)
	direct("GET /v1/verdicts.geojson", feeds.download)
	queued("GET /v1/verdicts.atom", feeds.verdictsAtom)
	queued("GET /v1/consultations.atom", feeds.consultationsAtom)
	queued("GET /v1/events", feeds.events)
	queued("GET /v1/events/{id}", feeds.event)
	queued("GET /v1/events.atom", feeds.eventsAtom)
	direct("GET /v1/events.csv", feeds.downloadEvents)
	direct("GET /v1/events.geojson", feeds.downloadEvents)
	direct("GET /v1/stream", feeds.stream)

	gzipped("GET /{$}", pages.serve(site.Home))
	gzipped("GET /day/{day}", pages.serve(site.Day))
	gzipped("GET /week", pages.serve(site.Range))
	gzipped("GET /period", pages.serve(site.Range))
	gzipped("GET /month/{month}", pages.serve(site.Month))
	gzipped("GET /month", pages.serve(site.Month))
	gzipped("GET /events", pages.serve(site.Events))
	gzipped("GET /event/{id}", pages.serve(site.Event))
	gzipped("GET /verdicts", pages.serve(site.Verdicts))
	gzipped("GET /allegation", pages.serve(site.Allegation))
	gzipped("GET /governments", pages.serve(site.Governments))
	gzipped("GET /consultation/{id}", pages.serve(site.Consultation))
	gzipped("GET /inquiry/{id}", pages.serve(site.Inquiry))
	gzipped("GET /verify", pages.serve(site.Verifier))
	gzipped("GET /embed/{figure}", pages.serve(site.Embed))
	queued("GET /id/{id}", pages.serve(site.Find))
	queued("GET /preview.png", pages.preview)
	gzipped("GET /v1/today", withKnownParams(pages.today, "lang"))
	gzipped("GET /verdict/{id}", pages.serve(site.Verdict))
	gzipped("GET /report/{day}", pages.report)

	direct("GET /v1/network", withKnownParams(status.network))
	direct("GET /healthz", status.health)
	mux.Handle("GET /metrics", promhttp.HandlerFor(visibleMetrics(cfg), promhttp.HandlerOpts{MaxRequestsInFlight: 4}))

	direct("GET /v1/policy", document(cfg.Net, textType, cfg.Net.Policy()))
	direct("GET /v1/accord", document(cfg.Net, yamlType, treaty.FormatAccordYAML(cfg.Net.Accord)))
	direct("GET /v1/founding", founding(cfg.Net, cfg.Founding))
	mux.HandleFunc("GET /openapi.yaml", serveOpenAPI)
	mux.HandleFunc("GET /observer.html", serveStandalone)
	mux.Handle("GET /web/", webFiles())
	mux.Handle("GET /web/words/", webFiles())
	base := usableMap(cfg)
	mux.Handle("GET /web/basemap.pmtiles", Tiles(base))
	mux.Handle("GET /web/basemap.json", BaseMap(base, cfg.Net.Accord))

	queued("/", pages.unknown)
	return withHistory(views, pages, errs, mux)
}
