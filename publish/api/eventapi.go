package api

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"log/slog"
	"net/http"

	"truceline/publish/api/internal/feed"
	"truceline/publish/events"
	"truceline/publish/view"
)

var (
	eventFileParams = append([]string{"lang"}, view.EventFilterNames...)
	eventListParams = append([]string{"before", "limit"}, eventFileParams...)
)

func (a feedAPI) eventFilter(p *params) *view.Filter {
	f, err := view.ParseEventFilter(p.Values)
	p.check(errors.Join(err, view.CheckFilter(a.views.Accord(), &f)))
	return &f
}

func (a feedAPI) event(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("lang")
	id, lang := p.id(), p.language(w)
	if err := p.err(); err != nil {
		return err
	}
	e, err := a.views.EventOf(id)
	if err != nil {
		return err
	}
	return writeJSON(w, a.views.Describe(lang, &e), nil)
}

func (a feedAPI) events(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only(eventListParams...)
	filter, paging, lang := a.eventFilter(p), p.paging(defaultPage, view.MaxPage, eventFileParams...), p.language(w)
	if err := p.err(); err != nil {
		return err
	}
	list, err := a.views.EventList(r.Context(), lang, filter, paging)
	return writeJSON(w, list, err)
}

func (a feedAPI) eventsAtom(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only(eventListParams...)
	filter, paging, lang := a.eventFilter(p), p.paging(defaultPage, view.MaxPage, eventFileParams...), p.language(w)
	if err := p.err(); err != nil {
		return err
	}
	body, err := feed.Atom{Views: a.views, Lang: lang, Base: baseURL(r), URL: r.URL}.Events(r.Context(), filter, paging)
	return writeBody(w, atomType, body, err)
}

// downloadEvents streams all events that match a filter as one file, newest first.
func (a feedAPI) downloadEvents(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only(eventFileParams...)
	filter, lang := a.eventFilter(p), p.language(w)
	if err := p.err(); err != nil || a.isCurrent(w, r, lang) {
		return err
	}
	if err := a.views.RequireEvents(filter.From); err != nil {
		return err
	}
	corrections, err := a.announceCorrections(w, r, filter)
	if err != nil {
		return err
	}
	encoder := feed.NewEventEncoder(r.URL.Path, a.views, lang, corrections)
	w.Header().Set("Content-Type", encoder.ContentType())
	return a.downloads.serve(w, r, func(out streamWriter) {
		if err := a.sendEventFile(r.Context(), out, encoder, filter); err != nil {
			a.log.Debug("a download of events was interrupted", slog.Any("error", err))
			panic(http.ErrAbortHandler) // cut the connection, so that the client sees the file as incomplete
		}
	})
}

// announceCorrections names in a header the corrections that may have taken rows out of a download. A row for them
// would count against the cleared party in every script that counts rows.
func (a feedAPI) announceCorrections(
	w http.ResponseWriter, r *http.Request, f *view.Filter,
) ([]events.Correction, error) {
	if f.IsPeriodOnly() || f.Corrected {
		return nil, nil
	}
	release, err := a.queue.admit(r)
	if err != nil {
		return nil, err
	}
	defer release()
	corrections, err := a.views.CorrectionsIn(r.Context(), *f)
	for _, c := range corrections {
		w.Header().Add("X-Truceline-Corrections", string(c.Party)+" "+c.Change.String())
	}
	return corrections, err
}

// sendEventFile sends the matching events one day at a time. It holds one of the queue's permits while it
// encodes a day, but not while the client reads the result.
func (a feedAPI) sendEventFile(ctx context.Context, out streamWriter, encoder feed.EventEncoder, f *view.Filter) error {
	var b bytes.Buffer
	next, stop := iter.Pull2(a.views.EventsByDay(ctx, f))
	defer stop()
	encodeDay := func() (more bool, err error) {
		release, err := a.queue.wait(ctx, a.downloads.name)
		if err != nil {
			return false, err
		}
		defer release()
		day, err, more := next()
		for i := 0; i < len(day) && err == nil; i++ {
			err = encoder.Add(&b, &day[i])
		}
		return more, err
	}
	for encoder.Begin(&b); ; b.Reset() {
		more, err := encodeDay()
		if err != nil {
			return err
		}
		if !more {
			encoder.End(&b)
		}
		if err := out.send(b.Bytes()); err != nil || !more {
			return err
		}
	}
}
