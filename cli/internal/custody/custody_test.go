package custody

import (
	"bytes"
	"crypto/ed25519"
	"math/rand/v2"
	"strings"
	"testing"

	"truceline/treaty"
)

func somebodysKeys(t *testing.T) []treaty.KeyFile {
	t.Helper()
	var keys []treaty.KeyFile
	for _, r := range []treaty.KeyRole{treaty.RoleTreaty, treaty.RoleCosign, treaty.RoleNode} {
		_, private, err := ed25519.GenerateKey(nil)
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, treaty.KeyFile{Nation: "POL", Role: r, Private: private})
	}
	return keys
}

func TestAnyOfThem(t *testing.T) {
	keys := somebodysKeys(t)
	shares, err := Split(keys, 3, 5)
	if err != nil {
		t.Fatal(err)
	}
	for range 10 {
		var some []*Share
		for _, i := range rand.Perm(5)[:3] {
			// as if retyped on Windows
			s, err := Parse(bytes.ReplaceAll(shares[i].Encode(), []byte("\n"), []byte("\r\n")))
			if err != nil {
				t.Fatal(err)
			}
			some = append(some, s)
		}
		got, err := Join(some)
		if err != nil {
			t.Fatal(err)
		}
		for i, k := range got {
			if !k.Private.Equal(keys[i].Private) || k.Role != keys[i].Role || k.Nation != "POL" {
				t.Errorf("the %s key is another one", keys[i].Role)
			}
		}
	}
}

func TestWrongShares(t *testing.T) {
	keys := somebodysKeys(t)
	shares, err := Split(keys, 3, 5)
	if err != nil {
		t.Fatal(err)
	}
	others, err := Split(keys, 3, 5)
	if err != nil {
		t.Fatal(err)
	}
	false1 := shares[1]
	false1.Keys = append([]Part{}, false1.Keys...)
	false1.Keys[0] = others[1].Keys[0]
	for want, some := range map[string][]*Share{
		"3 shares are needed, and there are 2 different ones": {&shares[0], &shares[4], &shares[0]},
		"were not made together":                              {&shares[0], &shares[1], &others[2]},
		"one share is wrong":                                  {&shares[0], &false1, &shares[2]},
	} {
		if _, err := Join(some); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	text := string(shares[0].Encode())
	part := shares[0].Keys[1].Part
	slip := "0"
	if part[10] == '0' {
		slip = "1"
	}
	if _, err := Parse([]byte(strings.Replace(text, part, part[:10]+slip+part[11:], 1))); err == nil || !strings.Contains(err.Error(), "the cosign key has a typing error") {
		t.Errorf("a slip of the pen: %v", err)
	}
}

func FuzzParse(f *testing.F) {
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		f.Fatal(err)
	}
	shares, err := Split([]treaty.KeyFile{{Nation: "POL", Role: treaty.RoleTreaty, Private: private}}, 2, 2)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(shares[0].Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := Parse(b)
		if err != nil {
			return
		}
		if _, err := Parse(s.Encode()); err != nil {
			t.Errorf("what was read cannot be read again: %v", err)
		}
		_, _ = Join([]*Share{s, s})
	})
}
