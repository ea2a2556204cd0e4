package client

import (
	"net/http"
	"testing"
)

// Would catch a command with --dir that sends the operator's token through HTTP_PROXY, as Go's default transport does
// for any address but loopback.
func TestLocalClientUsesNoProxy(t *testing.T) {
	c, err := atAddress("0.0.0.0:8702")
	if err == nil {
		err = c.useLocal(t.TempDir())
	}
	if err != nil {
		t.Fatal(err)
	}
	if transport, ok := c.HTTP.Transport.(*http.Transport); !ok || transport.Proxy != nil {
		t.Errorf("the client may use a proxy: %+v", c.HTTP.Transport)
	}
}
