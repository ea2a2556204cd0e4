package api

import (
	"bytes"
	"context"
	"log/slog"
	"net/http"
	"slices"

	"truceline/internal/messages"
	"truceline/publish/api/internal/feed"
	"truceline/publish/view"
)

// feedAPI serves feeds, downloads and the event stream.
type feedAPI struct {
	views              *view.Reader
	streams, downloads *streamLimit
	queue              *fairQueue
	log                *slog.Logger
}

var feedParams = append([]string{"lang"}, listParams...)

const atomType = feed.AtomType + "; charset=utf-8"

func (a feedAPI) verdictsAtom(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only(append([]string{"lang", "before", "limit"}, view.FilterNames...)...)
	filter, paging := p.verdictList(a.views.Accord(), defaultPage, view.MaxPage)
	lang := p.language(w)
	if err := p.err(); err != nil {
		return err
	}
	body, err := feed.Atom{Views: a.views, Lang: lang, Base: baseURL(r), URL: r.URL}.Verdicts(r.Context(), filter, paging)
	return writeBody(w, atomType, body, err)
}

func (a feedAPI) consultationsAtom(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("lang")
	lang := p.language(w)
	if err := p.err(); err != nil {
		return err
	}
	body, err := feed.Atom{Views: a.views, Lang: lang, Base: baseURL(r), URL: r.URL}.Consultations()
	return writeBody(w, atomType, body, err)
}

// isCurrent sets the headers for caches of a download, which is too long for the answerCache. If the client already has
// the present version, it responds with 304 and returns true.
func (a feedAPI) isCurrent(w http.ResponseWriter, r *http.Request, lang *messages.Catalogue) bool {
	joinVary(w.Header())
	w.Header().Set("Cache-Control", shared)
	return notModified(w, r, a.views.Revision().Short()+"-"+lang.Code)
}

// download streams all verdicts that match a filter as one file, newest first.
func (a feedAPI) download(w http.ResponseWriter, r *http.Request) error {
	const unlimited = 1 << 62
	p := paramsOf(r).only(feedParams...)
	filter, paging := p.verdictList(a.views.Accord(), unlimited, unlimited)
	lang := p.language(w)
	if err := p.err(); err != nil || a.isCurrent(w, r, lang) {
		return err
	}
	release, err := a.queue.admit(r)
	if err != nil {
		return err
	}
	missing := a.views.RequireList(filter.From)
	indexes, err := a.views.Index.Matching(r.Context(), filter, 0, paging.Before, paging.Limit)
	release()
	if err != nil {
		return err
	}
	if missing != nil && len(indexes) < paging.Limit {
		return missing
	}
	encoder := feed.NewEncoder(r.URL.Path, a.views.Accord(), lang)
	w.Header().Set("Content-Type", encoder.ContentType())
	return a.downloads.serve(w, r, func(out streamWriter) {
		if err := a.sendFile(r.Context(), out, encoder, indexes); err != nil {
			a.log.Debug("a download of verdicts was interrupted", slog.Any("error", err))
			panic(http.ErrAbortHandler) // cuts the connection, so that the client cannot mistake a part for the whole
		}
	})
}

func (a feedAPI) sendFile(ctx context.Context, out streamWriter, encoder feed.Encoder, indexes []uint64) error {
	var b bytes.Buffer
	encoder.Begin(&b)
	for chunk := range slices.Chunk(indexes, chunkSize) {
		if err := a.encodeChunk(ctx, a.downloads, &b, chunk, encoder.Add); err != nil {
			return err
		}
		if err := out.send(b.Bytes()); err != nil {
			return err
		}
		b.Reset()
	}
	encoder.End(&b)
	return out.send(b.Bytes())
}

// chunkSize is the number of verdicts that a stream encodes before it yields to other clients.
const chunkSize = 64

// encodeChunk appends verdicts to b. It first waits for one of the queue's permits, so that long responses cannot
// occupy all processors. All responses of one kind have the share of one address.
func (a feedAPI) encodeChunk(
	ctx context.Context, kind *streamLimit, b *bytes.Buffer, indexes []uint64,
	encode func(*bytes.Buffer, *view.Verdict) error,
) error {
	release, err := a.queue.wait(ctx, kind.name)
	if err != nil {
		return err
	}
	defer release()
	for _, i := range indexes {
		v, err := a.views.VerdictAt(i)
		if err == nil {
			err = encode(b, &v)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
