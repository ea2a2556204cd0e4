package api

import (
	"net/http"

	"github.com/klauspost/compress/gzhttp"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"truceline/publish/site"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// routes returns the handler of every path. TestOpenAPI compares this list with openapi.yaml.
func routes(cfg *Config, views *view.Reader, streams *streamLimit, cache *answerCache) http.Handler {
	errs, mux := cache.errs, http.NewServeMux()
	var (
		data   = &dataAPI{views}
		proofs = proofAPI{views.Index}
		pq     = postQuantumAPI{views}
		feeds  = feedAPI{views, streams, limitOfDownloads(), cache.costly, cfg.Log}
		status = &statusAPI{views: views}
		site   = site.NewBuilder(views, status.current)
		pages  = pageAPI{views, site}
	)
	site.Proxied = cfg.CopyOf
	wrap := func(pattern string, h handler) http.Handler {
		h = explained(views, pattern, withShortIDs(views, pattern, h))
		return errs.handle(pages.forReaders(h))
	}
	// kind returns a function that adds the routes that have one queue and depend on one revision.
	kind := func(queue *fairQueue, revision func() treaty.Hash, filters ...filter) func(string, handler) {
		return func(pattern string, h handler) {
			served := cache.serve(queue, revision, wrap(pattern, h))
			for _, f := range filters {
				served = f(served)
			}
			mux.Handle(pattern, served)
		}
	}
	var (
		quick, costly         = kind(cache.quick, views.Revision), kind(cache.costly, views.Revision)
		verdict, verdicts     = kind(cache.quick, status.clockRevision), kind(cache.costly, status.clockRevision)
		quickPage, costlyPage = kind(cache.quick, status.pageRevision), kind(cache.costly, status.pageRevision)
		frontPage             = kind(cache.quick, status.pageRevision, onlyLanguage)
		periodPage            = kind(cache.costly, status.pageRevision, onlyLanguage)
		network               = kind(cache.quick, status.networkRevision)
	)
	search := kind(cache.costly, status.pageRevision, withPlaceNames(views))
	searchData := kind(cache.costly, views.Revision, withPlaceNames(views))
	proof := func(pattern string, h handler) { quick(pattern, verifiable(h)) }
	bundle := func(pattern string, h handler) { costly(pattern, verifiable(h)) }
	file := func(pattern string, h http.Handler) { mux.Handle(pattern, cache.serve(cache.quick, unchanging, h)) }
	direct := func(pattern string, h handler) { mux.Handle(pattern, wrap(pattern, h)) }
	download := func(pattern string, h handler) { mux.Handle(pattern, gzhttp.GzipHandler(wrap(pattern, h))) }

	verdicts("GET /v1/verdicts", withKnownParams(data.verdicts, listParams...))
	verdict("GET /v1/verdicts/{id}", withKnownParams(item(views, views.Cited)))
	verdicts("GET /v1/incidents/{id}", withKnownParams(data.incident, "from", "limit"))
	costly("GET /v1/barrages", withKnownParams(data.barrages))
	searchData("GET /v1/match", withKnownParams(data.match, "time", "place", "kind", "party"))
	costly("GET /v1/coverage/{day}", withKnownParams(data.coverage))
	costly("GET /v1/misbehaviour", withKnownParams(data.misbehaviours, "before", "limit"))
	quick("GET /v1/misbehaviour/{id}", withKnownParams(item(views, views.Misbehaviour)))
	costly("GET /v1/consultations", data.consultations)
	verdicts("GET /v1/consultations/{id}", data.consultation)
	costly("GET /v1/inquiries", data.inquiries)
	verdicts("GET /v1/inquiries/{id}", withoutParams(item(views, views.Inquiry)))

	proof("GET /v1/verdicts/{id}/entry", proofs.entry(view.FindVerdict))
	proof("GET /v1/verdicts/{id}/proof", proofs.proof(view.FindVerdict))
	proof("GET /v1/misbehaviour/{id}/entry", proofs.entry(view.FindMisbehaviour))
	proof("GET /v1/misbehaviour/{id}/proof", proofs.proof(view.FindMisbehaviour))
	proof("GET /v1/consultations/{id}/entry", withoutParams(proofs.entry(view.FindConsultationEntry)))
	proof("GET /v1/consultations/{id}/proof", withoutParams(proofs.proof(view.FindConsultationEntry)))
	proof("GET /v1/inquiries/{id}/entry", withoutParams(proofs.entry(view.FindInquiryEntry)))
	proof("GET /v1/inquiries/{id}/proof", withoutParams(proofs.proof(view.FindInquiryEntry)))
	proof("GET /v1/successor/entry", proofs.successorEntry)
	proof("GET /v1/successor/proof", proofs.successorProof)
	proof("GET /v1/anchors/{id}", withKnownParams(proofs.anchor))
	bundle("GET /v1/complete", withKnownParams(proofs.complete, "hours", "verdicts"))
	bundle("GET /v1/entries/{kind}", withKnownParams(proofs.bundle, "from", "before"))
	bundle("GET /v1/coverage/{day}/records", withKnownParams(proofs.coverageRecords))
	proof("GET /v1/consistency/{older}/{newer}", proofs.consistency)
	proof("GET /v1/checkpoint", withKnownParams(proofs.checkpoint))
	proof("GET /checkpoint", proofs.note)
	proof("GET /tile/{path...}", proofs.tile)
	proof("GET /v1/post-quantum/policy", pq.policy)
	proof("GET /v1/post-quantum/checkpoint", pq.checkpoint)
	proof("GET /v1/post-quantum/proof/{id}", withoutParams(pq.proof))
	proof("GET /v1/post-quantum/path/{id}", pq.path)

	download("GET /v1/verdicts.csv", feeds.download)
	download("GET /v1/verdicts.geojson", feeds.download)
	costly("GET /v1/verdicts.atom", feeds.verdictsAtom)
	costly("GET /v1/consultations.atom", feeds.consultationsAtom)
	costly("GET /v1/events", feeds.events)
	quick("GET /v1/events/{id}", feeds.event)
	costly("GET /v1/events.atom", feeds.eventsAtom)
	download("GET /v1/events.csv", feeds.downloadEvents)
	download("GET /v1/events.geojson", feeds.downloadEvents)
	direct("GET /v1/stream", feeds.stream)

	frontPage("GET /{$}", pages.serve(site.Home))
	periodPage("GET /day/{day}", pages.serve(site.Day))
	costlyPage("GET /week", pages.serve(site.Range))
	costlyPage("GET /period", pages.serve(site.Range))
	periodPage("GET /month/{month}", pages.serve(site.Month))
	periodPage("GET /month", pages.serve(site.Month))
	search("GET /events", pages.serve(site.Events))
	quickPage("GET /event/{id}", pages.serve(site.Event))
	search("GET /verdicts", pages.serve(site.Verdicts))
	search("GET /allegation", pages.serve(site.Allegation))
	network("GET /governments", pages.serve(site.Governments))
	costlyPage("GET /consultation/{id}", pages.serve(site.Consultation))
	quickPage("GET /inquiry/{id}", pages.serve(site.Inquiry))
	quickPage("GET /verify", pages.serve(site.Verifier))
	costlyPage("GET /embed/{figure}", pages.serve(site.Embed))
	quickPage("GET /id/{id}", pages.serve(site.Find))
	costlyPage("GET /preview.png", pages.preview)
	quickPage("GET /v1/today", withKnownParams(pages.today, "lang"))
	quickPage("GET /verdict/{id}", pages.serve(site.Verdict))
	costlyPage("GET /report/{day}", pages.report)

	network("GET /v1/network", withKnownParams(status.network))
	direct("GET /healthz", status.health)
	if cfg.CopyOf == "" {
		mux.Handle("GET /metrics", promhttp.HandlerFor(visibleMetrics(cfg),
			promhttp.HandlerOpts{MaxRequestsInFlight: 4}))
	}

	proof("GET /v1/policy", document(textType, cfg.Net.Policy()))
	proof("GET /v1/accord", document(yamlType, accordfile.Format(cfg.Net.Accord)))
	proof("GET /v1/founding", founding(cfg.Founding))
	file("GET /openapi.yaml", http.HandlerFunc(serveOpenAPI))
	file("GET /observer.html", http.HandlerFunc(serveStandalone))
	file("GET /web/", webFiles())
	file("GET /web/words/", webFiles())
	base := usableMap(cfg)
	mux.Handle("GET /web/basemap.pmtiles", mapTiles(base))
	file("GET /web/basemap.json", baseMap(base, cfg.Net.Accord))

	quickPage("/", pages.unknown)
	return withHistory(views, pages, errs, mux)
}

type filter = func(http.Handler) http.Handler

// withPlaceNames loads the place names before a search takes its permit, so that other readers do not wait for them.
func withPlaceNames(views *view.Reader) filter {
	return func(h http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if place := r.URL.Query().Get("place"); place != "" {
				view.LoadPlaceNames(views.Places, place)
			}
			h.ServeHTTP(w, r)
		})
	}
}

// verifiable keeps shared caches from serving h's answers without asking the node, unless h declares them immutable.
func verifiable(h handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		w.Header().Set("Cache-Control", revalidated)
		return h(w, r)
	}
}
