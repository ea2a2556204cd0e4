// Package treatytest creates networks for tests, always with the same nations and keys.
package treatytest

import (
	"crypto/ed25519"
	"fmt"
	"time"

	"truceline/treaty"
)

// Names are the nations of the test accords, in ascending order.
var Names = []treaty.Nation{
	"AUT", "BEL", "CZE", "DNK", "EST", "FIN", "GRC", "HUN", "IRL", "JPN", "KOR", "LTU", "MLT", "NLD", "OMN", "POL",
	"QAT", "ROU", "SWE", "TUR", "URY", "VNM", "WSM", "YEM", "ZAF", "ZMB", "ZWE", "ZZA", "ZZB", "ZZC", "ZZD", "ZZE",
	"ZZF", "ZZG", "ZZH", "ZZI", "ZZJ", "ZZK", "ZZL", "ZZM",
}

// Founded is when the test accord begins: one day before the clock of testing/synctest starts.
var Founded = treaty.TimeOf(time.Date(1999, 12, 31, 0, 0, 0, 0, time.UTC))

// Keys are one nation's private keys.
type Keys struct {
	Treaty, Cosign, Node ed25519.PrivateKey
	Government, Spare    ed25519.PrivateKey // the accord lists these keys only if [Consulting] was applied to it
}

// Fixture is a network with the private keys of all its nations.
type Fixture struct {
	Net     *treaty.Network
	Keys    map[treaty.Nation]Keys
	Signers map[treaty.Nation]*treaty.Signer
}

func key(what string, n treaty.Nation) ed25519.PrivateKey {
	seed := treaty.HashOf(fmt.Appendf(nil, "treatytest %s %s", what, n))
	return ed25519.NewKeyFromSeed(seed[:])
}

// Accord returns an exercise accord of n nations. Its line runs along 48 degrees north from 37 to 39 degrees east, with
// party A to the north and B to the south. change, if not nil, modifies the accord.
func Accord(n int, change func(*treaty.Accord)) *treaty.Accord {
	a := &treaty.Accord{
		Name: "Test line", Origin: "EXERCISE.test.truceline/1", Epoch: 1, Exercise: true, Founded: Founded,
		Parties: []treaty.PartyInfo{{Code: "A", Name: "Northern side"}, {Code: "B", Name: "Southern side"}},
		Lines: []treaty.Line{{
			From: Founded, SigmaMm: 20_000,
			Vertices: []treaty.Position{{LatE7: 48e7, LonE7: 37e7}, {LatE7: 48e7, LonE7: 39e7}},
		}},
		Policy: treaty.DefaultPolicy(),
	}
	for _, k := range Names[:n] {
		m := treaty.Member{Nation: k, Name: "Nation " + string(k)}
		for _, r := range []treaty.KeyRole{treaty.RoleTreaty, treaty.RoleCosign, treaty.RoleNode} {
			pub := key(r.String(), k).Public().(ed25519.PublicKey)
			m.Keys = append(m.Keys, treaty.Key{Role: r, Kind: treaty.KindEd25519, Public: pub})
		}
		a.Members = append(a.Members, m)
	}
	fire := []treaty.EventClass{
		treaty.ClassExplosion, treaty.ClassLaunch, treaty.ClassBurst, treaty.ClassShot,
		treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery, treaty.ClassSmallArms,
	}
	heavy := []treaty.EventClass{treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery}
	a.Clauses = []treaty.Clause{
		{
			ID: "1", Text: "No fire of any kind within 20 km of the contact line.", Act: treaty.ActFire, Classes: fire,
			WithinMm: 20_000_000, Severity: 1, From: Founded,
		},
		{
			ID: "1.1", Text: "No small-arms fire.", Act: treaty.ActFire,
			Classes: []treaty.EventClass{treaty.ClassShot, treaty.ClassSmallArms}, WithinMm: 20_000_000, Severity: 2,
			From: Founded,
		},
		{
			ID: "1.2", Text: "No heavy weapons.", Act: treaty.ActFire, Classes: heavy, WithinMm: 20_000_000, Severity: 4,
			From: Founded,
		},
	}
	a.Policy.Rules = 0 // every release supports rules 0; see ConsultingNewest
	if change != nil {
		change(a)
	}
	return a
}

// Consulting adds consultations to a test accord, with two triggers. The first is any breach of clause 1.2. The second
// is breaches of clause 1 in three different quarter-hours within two hours, spread over both halves of the line. The
// two deadlines for the governments' answers are one day and three days, and Accord.QuietNs is a week.
func Consulting(a *treaty.Accord) {
	for i := range a.Members {
		m := &a.Members[i]
		for _, r := range []treaty.KeyRole{treaty.RoleGovernment, treaty.RoleSpare} {
			m.Keys = append(m.Keys, treaty.Key{
				Role: r, Kind: treaty.KindEd25519,
				Public: key(r.String(), m.Nation).Public().(ed25519.PublicKey),
			})
		}
	}
	a.Stretches = []treaty.Stretch{{ID: "west", ToMm: 70_000_000}, {ID: "east", FromMm: 70_000_000, ToMm: 150_000_000}}
	a.Triggers = []treaty.Trigger{
		{ID: "grave", Clauses: []treaty.ClauseID{"1.2"}, Quarters: 1, WithinNs: int64(time.Hour)},
		{ID: "pattern", Clauses: []treaty.ClauseID{"1"}, Quarters: 3, WithinNs: int64(2 * time.Hour), Stretches: 2},
	}
	a.Answers = &treaty.Answers{FirstNs: int64(24 * time.Hour), FullNs: int64(72 * time.Hour)}
	a.QuietNs = int64(7 * 24 * time.Hour)
}

// ConsultingNewest is Consulting under the rules that new accords get.
func ConsultingNewest(a *treaty.Accord) {
	Consulting(a)
	a.Policy.Rules = treaty.DefaultRules
}

// New returns a network of n nations, 4 to 40.
func New(n int) *Fixture { return NewWith(n, nil) }

// NewWith is like New, but first applies change to the accord. It panics if the result is invalid.
func NewWith(n int, change func(*treaty.Accord)) *Fixture {
	net, err := treaty.NewNetwork(Accord(n, change))
	if err != nil {
		panic(err)
	}
	f := &Fixture{Net: net, Keys: map[treaty.Nation]Keys{}, Signers: map[treaty.Nation]*treaty.Signer{}}
	for _, k := range Names[:n] {
		ks := Keys{
			Treaty: key("treaty", k), Cosign: key("cosign", k), Node: key("node", k),
			Government: key("government", k), Spare: key("government-spare", k),
		}
		f.Keys[k] = ks
		// Avoid NewSigner, which refuses rules that this program does not support.
		f.Signers[k] = &treaty.Signer{Nation: k, Accord: net.Digest, Epoch: net.Accord.Epoch, Key: ks.Treaty}
	}
	return f
}

// Inquiring gives an accord rules 3 and the usual terms for inquiries.
func Inquiring(a *treaty.Accord) {
	a.Policy.Rules = 3
	a.Inquiries = &treaty.InquiryTerms{
		HearingNs: int64(24 * time.Hour), WithinNs: int64(treaty.LongestInquiry), Sources: 2,
	}
}
