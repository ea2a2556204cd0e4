// Package operator serves the HTTP API of the operator's and the sensors' listeners. A handler decodes the request,
// calls one function of package status, filing, inspect or backup, and encodes the result.
//
// Every route has a permission (permission.go), and acts and refusals go into the audit log (trail.go). Package
// observe serves the public API.
package operator

import (
	"context"
	_ "embed"
	"log/slog"
	"net/http"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"truceline/node/access"
	"truceline/node/alert"
	"truceline/node/backup"
	"truceline/node/filing"
	"truceline/node/inquiry"
	"truceline/node/inquiry/exhibitstore"
	"truceline/node/inspect"
	"truceline/node/invite"
	"truceline/node/judging"
	"truceline/node/operator/internal/inquirypage"
	"truceline/node/status"
	"truceline/publish/gazetteer"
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

	// Token is the operator's token, which has the administrator's role. If it is empty, anybody has that role under
	// an exercise.
	Token string
	// SensorToken can only post detections, and MonitorToken only read the status and the metrics. Each may be empty.
	SensorToken, MonitorToken string
	// Access holds the officers and the audit log. It may be nil.
	Access *access.Store

	Status    func() status.Status
	Listening func() judging.Listening
	Metrics   prometheus.Gatherer
	Receivers []alert.Receiver

	Filer      *filing.Filer
	Inquiries  *inquiry.Service
	Inspector  *inspect.Inspector
	Recordings *inspect.Recordings
	Exhibits   *exhibitstore.Store
	Backups    *backup.Source
	// Decide applies a review decision. It returns the signed attestation, or nil if the review was declined.
	Decide func(context.Context, treaty.Hash, judging.Decision) (*treaty.Record, error)
	Events *judging.ReviewService

	Intake  *sensorio.Intake
	Invites *invite.Book
	// InvitesDisabled is the reason why observers cannot be invited, or nil.
	InvitesDisabled error
	// ReportListener describes the listener for observers' reports.
	ReportListener func() (address string, usesTLS bool)
	// Redriven receives the result of each redrive.
	Redriven func(sensorio.Redriven)

	// Others calls `do` for each other accord that accepts evidence, newest first, until it fails. It may be nil.
	Others func(do func(*Config) error) error
}

type api struct {
	Config
	volatileSessions access.Sessions // serve if Config.Access is nil
	busySubjects     sync.Map        // the paths of the forms that are being signed
	latestBreaches   breachCache
}

// Handler returns the operator's API for a running accord. operator.yaml documents the routes.
func Handler(cfg Config) http.Handler {
	s := &api{Config: cfg}
	return s.withTrail(guard(s.routes().mux))
}

func (s *api) routes() *router {
	m := s.sensorRoutes(true)
	m.HandleFunc("GET /v1/status", monitor, s.getStatus)
	m.HandleFunc("GET /openapi.yaml", monitor, getOpenAPI)
	m.HandleFunc("GET /healthz", anybody, s.getHealth)
	m.Handle("GET /metrics", monitor, promhttp.HandlerFor(s.Metrics, promhttp.HandlerOpts{MaxRequestsInFlight: 4}))
	m.HandleFunc("GET /v1/review", reader, list(s.reviews))
	m.HandleFunc("GET /v1/review/events", reader, s.getReviewQueue)
	m.HandleFunc("POST /v1/review/stop", dutyAct, s.postReviewStop)
	m.HandleFunc("POST /v1/review/{incident}", dutyAct, signing(s.postReview))
	m.HandleFunc("GET /v1/incidents/{incident}", reader, s.getCaseFile)
	m.HandleFunc("GET /v1/why", reader, s.getWhy)
	m.HandleFunc("GET /v1/coverage", reader, s.getCoverage)
	m.HandleFunc("GET /v1/evidence/{verdict}", auditedReader, s.getExhibit)
	m.HandleFunc("GET /v1/notes", localReader, list(s.notes))
	m.HandleFunc("GET /v1/decisions", localReader, list(s.decisions))
	m.HandleFunc("POST /v1/remarks", dutyAct, signing(file(s, "remark", s.Filer.Remark)))
	m.HandleFunc("POST /v1/withdrawals", dutyAct, signing(file(s, "withdrawal", s.Filer.Withdraw)))
	m.HandleFunc("POST /v1/withdrawals/event", dutyAct, signing(s.postEventWithdrawal))
	m.HandleFunc("GET /v1/scope", reader, s.getScope)
	m.HandleFunc("GET /v1/notices", localReader, s.getNotices)
	m.HandleFunc("POST /v1/notices", dutyAct, signing(s.postNotice))
	m.HandleFunc("POST /v1/answers", dutyAct, signing(s.postAnswer))
	m.HandleFunc("POST /v1/requests", dutyAct, signing(file(s, "request for a consultation", s.Filer.Request)))
	m.HandleFunc("POST /v1/replies", dutyAct, signing(file(s, "party's reply", s.Filer.Reply)))
	m.HandleFunc("POST /v1/supports", administratorAct, signing(s.postSupport))
	m.HandleFunc("GET /v1/inquiries", reader, list(s.Inquiries.List))
	m.HandleFunc("POST /v1/inquiries", dutyAct, postToInquiry(s, "request for an inquiry", s.openInquiry))
	m.HandleFunc("GET /v1/inquiries/{id}", reader, onInquiry(s, s.Inquiries.Case))
	m.HandleFunc("GET /v1/inquiries/{id}/proofs", reader, onInquiry(s, s.Inquiries.Proofs))
	m.HandleFunc("POST /v1/inquiries/{id}/join", dutyAct,
		s.unlessOutdated(s.earlierRequest, onInquiry(s, s.Inquiries.Join)))
	m.HandleFunc("POST /v1/inquiries/{id}/exhibits", dutyAct, postToInquiry(s, "exhibit", s.Inquiries.Add))
	m.HandleFunc("POST /v1/inquiries/{id}/retractions", dutyAct, postToInquiry(s, "retraction", s.Inquiries.Retract))
	m.HandleFunc("POST /v1/inquiries/{id}/fetch", dutyAct, postToInquiry(s, "list of exhibits", s.Inquiries.Fetch))
	m.HandleFunc("POST /v1/inquiries/{id}/determinations", dutyAct,
		s.unlessOutdated(s.earlierDetermination, postToInquiry(s, "determination", s.Inquiries.Determine)))
	m.HandleFunc("GET /v1/letters", reader, s.getLetters)
	m.HandleFunc("POST /v1/redrive", dutyAct, s.postRedrive)
	m.HandleFunc("GET /v1/invites", dutyOfficer, s.getInvites)
	m.HandleFunc("POST /v1/invites", administratorAct, s.postInvite)
	m.HandleFunc("DELETE /v1/invites/{name}", dutyAct, s.deleteInvite)
	m.HandleFunc("POST /v1/backup", administratorAct, s.postBackup)
	m.HandleFunc("POST /v1/alert", dutyAct, s.postAlert)
	m.HandleFunc("POST /v1/exhibit-files", dutyAct, s.postExhibitFile)
	m.HandleFunc("GET /v1/exhibit-files/{sha256}", reader, s.getExhibitFile)
	m.HandleFunc("GET /v1/officers", administrator, s.withStore(s.getOfficers))
	m.HandleFunc("POST /v1/officers", administratorAct, s.withStore(s.postOfficer))
	m.HandleFunc("DELETE /v1/officers/{name}", administratorAct, s.withStore(s.deleteOfficer))
	m.HandleFunc("GET /v1/audit", administrator, s.withStore(s.getAudit))
	m.handleUnguarded("GET /inquiries/assets/{name}", withPageHeaders(inquirypage.Assets().ServeHTTP))
	m.handlePage("GET /inquiries/", expandingID(s.inquiryPages, inquirypage.Handler(inquirypage.Config{
		Places: s.Places, Frame: s.frame, List: s.Inquiries.List, Case: s.Inquiries.Case, Scope: s.Inquiries.FindScope,
	})))
	s.sessionRoutes(m)
	s.reviewRoutes(m)
	return m
}

// SensorHandler returns the API of the sensors' listener, which accepts input and shows nothing.
func SensorHandler(cfg Config) http.Handler {
	cfg.Access = nil // this listener knows no officers
	return guard((&api{Config: cfg}).sensorRoutes(false).mux)
}

// sensorRoutes returns the routes for sensors and observers' phones.
func (s *api) sensorRoutes(operatorListener bool) *router {
	m := s.newRouter()
	m.HandleFunc("POST /v1/detections", anybody, s.postDetections(operatorListener))
	m.HandleFunc("POST /v1/sources/{id}/detections", anybody, s.postDetections(operatorListener))
	m.Handle("/v1/sources/{id}/report", anybody, form.HandlerAt(s.Intake, s.currentLine))
	m.Handle("/report/{token}", anybody, form.Invited(s.Intake, s.currentLine))
	m.Handle("/v1/sources/{id}/v1.1/{path...}", anybody, sensorthings.Handler(s.Intake))
	return m
}

// ArchiveHandler returns the operator's API for an ended accord. Of cfg it uses only Net, Token, Access, Log,
// Backups and Recordings.
func ArchiveHandler(cfg Config) http.Handler {
	s := &api{Config: cfg}
	return s.withTrail(guard(s.archiveRoutes().mux))
}

func (s *api) archiveRoutes() *router {
	archive := s.newRouter()
	archive.HandleFunc("POST /v1/backup", administratorAct, s.postBackup)
	archive.HandleFunc("GET /v1/evidence/{verdict}", auditedReader, s.getExhibit)
	return archive
}

// WithLedger adds the site of the members' full ledger to the operator's API, below /ledger/. Of cfg it uses only
// Net, Token, Access and Log.
func WithLedger(operator, ledger http.Handler, cfg Config) http.Handler {
	s := &api{Config: cfg}
	ledger = rejectCrossOrigin(s.require(reader, http.StripPrefix("/ledger", ledger)))
	return s.withTrail(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/ledger/") {
			ledger.ServeHTTP(w, r)
			return
		}
		operator.ServeHTTP(w, r)
	}))
}

//go:embed operator.yaml
var openAPI []byte

func getOpenAPI(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/yaml")
	_, _ = w.Write(openAPI)
}
