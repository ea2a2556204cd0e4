package client

import (
	"net/http"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
)

const defaultFrom = "http://127.0.0.1:8701"

// FromFlag returns the flag --from of a command that asks any node.
func FromFlag() ucli.Flag { return term.Text("from", defaultFrom, "`URL` of any node's public API") }

// ShortIDFlag returns the flag --from of a command that needs it only for VerdictID.
func ShortIDFlag() ucli.Flag {
	return term.Text("from", defaultFrom, "`URL` of any node's public API, which completes a short id")
}

// OperatorFlags returns a command's own flags, followed by those that Operator reads, and --json.
func OperatorFlags(own ...ucli.Flag) []ucli.Flag {
	dir := term.Text("dir", "", "the node's `FOLDER`, to find its operator address and token")
	return append(own, dir, AddressFlag(), term.JSONFlag())
}

// AddressFlag returns the flag --operator, for a command that declares its own --dir.
func AddressFlag() ucli.Flag { return term.Text("operator", "", "the node's operator `ADDRESS`") }

// Query returns the query of a command that only fetches `path` with Get.
func Query[T any](path string) func(*ucli.Context) (T, error) {
	return func(c *ucli.Context) (T, error) { return Get[T](c, path) }
}

// Get fetches `path` from the operator's listener that the flags name, and returns the decoded response.
func Get[T any](c *ucli.Context, path string) (T, error) { return Call[T](c, http.MethodGet, path) }

// Call is like Get for any request without a body.
func Call[T any](c *ucli.Context, method, path string) (response T, err error) {
	cl, err := Operator(c)
	if err != nil {
		return response, err
	}
	b, err := cl.Do(c.Context, method, path, "", nil, MaxAnswer)
	if err == nil {
		err = cl.Decode(b, path, &response)
	}
	return response, err
}

// Post is like Get, but posts `body` as JSON.
func Post[T any](c *ucli.Context, path string, body any) (response T, err error) {
	cl, err := Operator(c)
	if err == nil {
		err = cl.Post(c.Context, path, body, &response)
	}
	return response, err
}
