package reader_test

import (
	"errors"
	"net/http"
	"net/url"
	"testing"

	"truceline/internal/nodehttp"
	"truceline/publish/mirror"
	"truceline/treaty/treatytest"
)

// Would catch a node that passes off a network of its own, with valid signatures, as the reader's accord.
func TestOpensOnlyTheNamedAccord(t *testing.T) {
	own, trusted := treatytest.New(4), treatytest.New(5)
	node := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(own.Founding()) })
	cl := &nodehttp.Client{
		Base: &url.URL{Scheme: "http", Host: "node.example"}, HTTP: &http.Client{Transport: direct{node}},
	}
	if _, err := mirror.Locate(t.Context(), cl.File, own.Net.Digest); err != nil {
		t.Errorf("the node's own accord: %v", err)
	}
	if _, err := mirror.Locate(t.Context(), cl.File, trusted.Net.Digest); !errors.Is(err, mirror.ErrNotServed) {
		t.Errorf("another accord: %v", err)
	}
}
