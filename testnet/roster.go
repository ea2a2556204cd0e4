package testnet

import (
	"strings"

	"truceline/treaty"
)

// nations are fictional guarantors, so that no testnet signs in a real nation's name. Their codes lie in the range that
// ISO 3166-1 leaves to users (XAA to XZZ).
var nations = []string{
	"Alvania", "Borland", "Cassmark", "Dunmere", "Estovar", "Fjordane", "Galdria", "Hestmark", "Ilvera", "Jorvland",
	"Kestria", "Lormark", "Merovia", "Norrland", "Ostwald", "Pelagia", "Quellen", "Rhovania", "Sundmark", "Tarvos",
	"Ulmeria", "Valdane", "Westmere", "Xanthia", "Yarrow", "Zembria", "Arvelle", "Brannia", "Corvane", "Drasmark",
	"Elvaria", "Farland", "Gresten", "Holmgard", "Istrava", "Jutmark", "Kalmaria", "Lysmark", "Montavia", "Nerland",
}

// roster returns the first n nations. A nation's code is X, its initial, and the first later letter of its name that
// makes the code unique.
func roster(n int) []treaty.Member {
	taken := map[string]bool{}
	var out []treaty.Member
	for _, name := range nations[:n] {
		letters := strings.ToUpper(name)
		code := ""
		for i := 1; i < len(letters) && (code == "" || taken[code]); i++ {
			code = "X" + letters[:1] + letters[i:i+1]
		}
		taken[code] = true
		out = append(out, treaty.Member{Nation: treaty.Nation(code), Name: name})
	}
	return out
}
