package client

import (
	"fmt"
	"strings"

	"truceline/internal/durable"
	"truceline/sensorio/textio"
)

// tokenVariable is the environment variable that names the file with an officer's own token.
const tokenVariable = "TRUCELINE_TOKEN_FILE"

func readToken(file string) (string, error) {
	b, err := durable.ReadKey(file, 1<<10)
	if err == nil {
		b, err = textio.Decode(b, "")
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", tokenVariable, err)
	}
	token := strings.TrimSpace(string(b))
	if token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return "", fmt.Errorf("%s: %s must hold one token and nothing else", tokenVariable, file)
	}
	return token, nil
}
