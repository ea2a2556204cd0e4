// Package operator serves the HTTP API of the operator's and the sensors' listeners. A handler decodes the request,
// calls one function of package status, filing, inspect or backup, and encodes the result.
//
// Signing in the nation's name requires the operator's token. The status does not, so the operator's listener belongs
// on loopback or behind client certificates. Package observe serves the public API.
package operator

import (
	"context"
	_ "embed"
	"log/slog"
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"truceline/internal/gazetteer"
	"truceline/node/alert"
	"truceline/node/internal/backup"
	"truceline/node/internal/exhibitstore"
	"truceline/node/internal/filing"
	"truceline/node/internal/inquiries"
	"truceline/node/internal/inspect"
	"truceline/node/internal/operator/inquirypage"
	"truceline/node/internal/status"
	"truceline/node/invite"
	"truceline/node/judging"
	"truceline/sensorio"
	"truceline/sensorio/form"
	"truceline/sensorio/sensorthings"
	"truceline/treaty"
)

// Config holds the parts of a node that the handlers call.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Places *gazetteer.List // nil means the built-in list
	Log    *slog.Logger

	// Token authorizes requests. If it is empty, every request is authorized.
	Token string
	// HideSensors also requires the token for routes that show sensor positions.
	HideSensors bool

	Status    func() status.Status
	Listening func() judging.Listening
	Metrics   prometheus.Gatherer
	Receivers []alert.Receiver

	Filer      *filing.Filer
	Inquiries  *inquiries.Desk
	Inspector  *inspect.Inspector
	Recordings *inspect.Recordings
	Exhibits   *exhibitstore.Store
	Backups    *backup.Source
	// Decide applies a review decision. It returns the signed attestation, or nil if the review was declined.
	Decide func(context.Context, treaty.Hash, judging.Decision) (*treaty.Record, error)
	Events *judging.EventDesk

	Intake  *sensorio.Intake
	Invites *invite.Book
	// InvitesDisabled is the reason why observers cannot be invited, or nil.
	InvitesDisabled error
	// ReportListener describes the listener for observers' reports.
	ReportListener func() (address string, usesTLS bool)
}

type api struct{ Config }

// Handler returns the operator's API for a running accord. operator.yaml documents the routes.
func Handler(cfg Config) http.Handler {
	s := &api{cfg}
	m := s.sensorRoutes(true)
	m.HandleFunc("GET /v1/status", s.getStatus)
	m.HandleFunc("GET /openapi.yaml", getOpenAPI)
	m.HandleFunc("GET /healthz", s.getHealth)
	m.Handle("GET /metrics", promhttp.HandlerFor(s.Metrics, promhttp.HandlerOpts{MaxRequestsInFlight: 4}))
	m.HandleFunc("GET /v1/review", s.requireTokenIfHidden(list(s.Inspector.Reviews)))
	m.HandleFunc("GET /v1/review/events", s.requireTokenIfHidden(s.getReviewQueue))
	m.HandleFunc("POST /v1/review/stop", s.requireToken(s.postReviewStop))
	m.HandleFunc("POST /v1/review/{incident}", s.signing(s.postReview))
	m.HandleFunc("GET /v1/incidents/{incident}", s.requireTokenIfHidden(s.getCaseFile))
	m.HandleFunc("GET /v1/why", s.requireTokenIfHidden(s.getWhy))
	m.HandleFunc("GET /v1/coverage", s.requireToken(s.getCoverage))
	m.HandleFunc("GET /v1/evidence/{verdict}", s.requireToken(s.getExhibit))
	m.HandleFunc("GET /v1/notes", list(s.Inspector.Notes))
	m.HandleFunc("GET /v1/decisions", list(s.Inspector.Decisions))
	m.HandleFunc("POST /v1/remarks", s.signing(file(s, "remark", s.Filer.Remark)))
	m.HandleFunc("POST /v1/withdrawals", s.signing(file(s, "withdrawal", s.Filer.Withdraw)))
	m.HandleFunc("GET /v1/notices", s.getNotices)
	m.HandleFunc("POST /v1/notices", s.signing(s.postNotice))
	m.HandleFunc("POST /v1/answers", s.signing(s.postAnswer))
	m.HandleFunc("POST /v1/requests", s.signing(file(s, "request for a consultation", s.Filer.Request)))
	m.HandleFunc("POST /v1/replies", s.signing(file(s, "party's reply", s.Filer.Reply)))
	m.HandleFunc("POST /v1/supports", s.signing(s.postSupport))
	m.HandleFunc("GET /v1/inquiries", s.requireToken(list(s.Inquiries.List)))
	m.HandleFunc("POST /v1/inquiries", postToInquiry(s, "request for an inquiry", s.openInquiry))
	m.HandleFunc("GET /v1/inquiries/{id}", onInquiry(s, s.Inquiries.Case))
	m.HandleFunc("GET /v1/inquiries/{id}/proofs", onInquiry(s, s.Inquiries.Proofs))
	m.HandleFunc("POST /v1/inquiries/{id}/join", onInquiry(s, s.Inquiries.Join))
	m.HandleFunc("POST /v1/inquiries/{id}/exhibits", postToInquiry(s, "exhibit", s.Inquiries.Add))
	m.HandleFunc("POST /v1/inquiries/{id}/retractions", postToInquiry(s, "retraction", s.Inquiries.Retract))
	m.HandleFunc("POST /v1/inquiries/{id}/fetch", postToInquiry(s, "list of exhibits", s.Inquiries.Fetch))
	m.HandleFunc("POST /v1/inquiries/{id}/determinations", postToInquiry(s, "determination", s.Inquiries.Determine))
	m.HandleFunc("GET /v1/letters", s.requireTokenIfHidden(s.getLetters))
	m.HandleFunc("POST /v1/redrive", s.postRedrive)
	m.HandleFunc("GET /v1/invites", s.requireToken(s.getInvites))
	m.HandleFunc("POST /v1/invites", s.requireToken(s.postInvite))
	m.HandleFunc("DELETE /v1/invites/{name}", s.requireToken(s.deleteInvite))
	m.HandleFunc("POST /v1/backup", s.requireToken(s.postBackup))
	m.HandleFunc("POST /v1/alert", s.requireToken(s.postAlert))
	m.HandleFunc("POST /v1/exhibit-files", s.requireToken(s.postExhibitFile))
	m.HandleFunc("GET /v1/exhibit-files/{sha256}", s.requireToken(s.getExhibitFile))
	m.Handle("/inquiries/", inquirypage.Handler(inquirypage.Config{
		Net: s.Net, Nation: s.Nation, Places: s.Places,
		Authorized: s.hasToken, List: s.Inquiries.List, Case: s.Inquiries.Case,
	}))
	s.reviewRoutes(m)
	return guard(m)
}

// SensorHandler returns the API of the sensors' listener, which accepts input and shows nothing.
func SensorHandler(cfg Config) http.Handler { return guard((&api{cfg}).sensorRoutes(false)) }

// sensorRoutes returns the routes for sensors and observers' phones.
func (s *api) sensorRoutes(trustLocal bool) *http.ServeMux {
	m := http.NewServeMux()
	m.HandleFunc("POST /v1/detections", s.postDetections(trustLocal))
	m.HandleFunc("POST /v1/sources/{id}/detections", s.postDetections(trustLocal))
	m.Handle("/v1/sources/{id}/report", form.HandlerAt(s.Intake, s.currentLine))
	m.Handle("/report/{token}", form.Invited(s.Intake, s.currentLine))
	m.Handle("/v1/sources/{id}/v1.1/{path...}", sensorthings.Handler(s.Intake))
	return m
}

// ArchiveHandler returns the operator's API for an ended accord. It uses only Token, Log, Backups and Recordings.
func ArchiveHandler(cfg Config) http.Handler {
	s, mux := &api{cfg}, http.NewServeMux()
	mux.HandleFunc("POST /v1/backup", s.requireToken(s.postBackup))
	mux.HandleFunc("GET /v1/evidence/{verdict}", s.requireToken(s.getExhibit))
	return guard(mux)
}

// WithLedger adds the members' view of the ledger to the operator's API, below /ledger/. That view requires the token.
func WithLedger(operator, ledger http.Handler, token string) http.Handler {
	s := &api{Config{Token: token}}
	ledger = rejectCrossOrigin(s.requireToken(http.StripPrefix("/ledger", ledger).ServeHTTP))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/ledger/") {
			ledger.ServeHTTP(w, r)
			return
		}
		operator.ServeHTTP(w, r)
	})
}

//go:embed operator.yaml
var openAPI []byte

func getOpenAPI(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/yaml")
	_, _ = w.Write(openAPI)
}
