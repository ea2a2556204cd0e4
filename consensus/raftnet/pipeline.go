package raftnet

import (
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// pipelineDepth is the number of AppendEntries that may be in flight to one follower. It is Raft's default; a depth of
// 8 is no faster.
const pipelineDepth = 2

// pipeline sends AppendEntries without waiting for replies. It shares the append stream with single calls and with
// announcements of commits, so that the follower receives all of them in order.
type pipeline struct {
	s     *session
	f     *follower
	id    raft.ServerID
	slots chan struct{}
	out   chan raft.AppendFuture

	once sync.Once
	done chan struct{}
}

// AppendEntriesPipeline starts a pipeline.
func (s *session) AppendEntriesPipeline(id raft.ServerID, _ raft.ServerAddress) (raft.AppendPipeline, error) {
	f := s.followers[string(id)]
	if f == nil {
		return nil, errors.New("not a member")
	}
	return &pipeline{
		s: s, f: f, id: id, slots: make(chan struct{}, pipelineDepth), out: make(chan raft.AppendFuture, pipelineDepth),
		done: make(chan struct{}),
	}, nil
}

// appendFuture is the raft.AppendFuture of a pipelined request. Raft reads a future's response without checking its
// error, so only futures with a reply are delivered.
type appendFuture struct {
	at   time.Time
	req  *raft.AppendEntriesRequest
	resp *raft.AppendEntriesResponse
}

func (f *appendFuture) Error() error                          { return nil }
func (f *appendFuture) Start() time.Time                      { return f.at }
func (f *appendFuture) Request() *raft.AppendEntriesRequest   { return f.req }
func (f *appendFuture) Response() *raft.AppendEntriesResponse { return f.resp }

// AppendEntries sends a request, and blocks while the pipeline is full. A request that must be split is sent
// synchronously.
func (p *pipeline) AppendEntries(
	a *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) (raft.AppendFuture, error) {
	select {
	case p.slots <- struct{}{}:
	case <-p.done:
		return nil, errClosed
	case <-p.s.done:
		return nil, errClosed
	}
	fut := &appendFuture{at: time.Now(), req: a, resp: resp}
	if _, rest := splitRequest(a, firstPartBytes); rest != nil {
		if err := p.s.AppendEntries(p.id, "", a, resp); err != nil {
			_ = p.Close()
			return nil, err
		}
		p.deliver(fut)
		return fut, nil
	}
	err := p.f.links[classAppend].send(p.s.ctx, &call{req: a, done: func(r any, err error) {
		if err != nil {
			_ = p.Close() // the next send fails, and Raft falls back to single calls
			return
		}
		*resp = *r.(*raft.AppendEntriesResponse)
		if p.s.claimsLaterTerm(p.id, a.Term, resp.Term) {
			// Replace the claim of a later term by a plain rejection, so that Raft closes the pipeline and falls back
			// to single calls.
			resp.Term, resp.Success = a.Term, false
		} else if resp.Success {
			p.f.recordLatency(a, fut.at)
			p.f.recordAck(a)
		} else if p.f.checkRejection(a, resp) != nil {
			_ = p.Close()
			return
		}
		p.deliver(fut)
	}}, true)
	if err != nil {
		_ = p.Close()
		return nil, err
	}
	return fut, nil
}

// deliver passes a completed future to Raft, and frees its slot in the pipeline.
func (p *pipeline) deliver(f *appendFuture) {
	select {
	case p.out <- f:
		select {
		case <-p.slots:
		default:
		}
	case <-p.done:
	case <-p.s.done:
	}
}

// Consumer returns the channel from which Raft reads completed futures.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.out }

// Close ends the pipeline. Replies to requests in flight may be dropped, and Raft then sends those entries again.
func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.done) })
	return nil
}
