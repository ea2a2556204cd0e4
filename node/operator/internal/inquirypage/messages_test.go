package inquirypage

import (
	"io/fs"
	"regexp"
	"testing"

	"truceline/internal/messages"
	"truceline/treaty"
)

// Would catch a message that the page uses and a language lacks.
func TestMessagesExist(t *testing.T) {
	keys := []string{
		"map", "token.wrong", "token.revoked", "review.changed", "review.changed.breach", "role.read",
		"role.duty-officer", "role.administrator", "superseded", "review.claim",
	}
	names, _ := fs.Glob(files, "assets/*.html")
	for _, name := range names {
		source, _ := files.ReadFile(name)
		for _, match := range regexp.MustCompile(`\.Text "([^"]+)"}}`).FindAllSubmatch(source, -1) {
			keys = append(keys, string(match[1]))
		}
	}
	for _, kind := range allValid[treaty.ExhibitKind]() {
		keys = append(keys, "exhibit."+kind.String())
	}
	for _, state := range allValid[treaty.InquiryState]() {
		keys = append(keys, "state."+state.String())
	}
	for _, own := range catalogues() {
		shared, _ := messages.In(own.Code)
		for _, key := range keys {
			if !own.Has(key) && !shared.Has(key) {
				t.Errorf("%s lacks %q", own.Code, key)
			}
		}
	}
}
