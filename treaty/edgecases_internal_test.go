package treaty

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"testing"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// edgeCases are the twelve signatures on which Ed25519 verifiers disagree, from Chalkias, Garillot and Nikolaenko,
// "Taming the many EdDSAs" (SSR 2020), table 5. The field under is the result under ZIP-215.
var edgeCases = []struct {
	what              string
	message, key, sig string
	under             bool
}{
	{
		"small order A, small order R",
		"8c93255d71dcab10e8f379c26200f3c7bd5f09d9bc3068d3ef4edeb4853022b6",
		"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
		"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a" +
			"0000000000000000000000000000000000000000000000000000000000000000", true,
	},
	{
		"small order A, mixed order R",
		"9bd9f44f4dcc75bd531b56b2cd280b0bb38fc1cd6d1230e14861d861de092e79",
		"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
		"f7badec5b8abeaf699583992219b7b223f1df3fbbea919844e3f7c554a43dd43" +
			"a5bb704786be79fc476f91d3f3f89b03984d8068dcf1bb7dfc6637b45450ac04", true,
	},
	{
		"mixed order A, small order R",
		"aebf3f2601a0c8c5d39cc7d8911642f740b78168218da8471772b35f9d35b9ab",
		"f7badec5b8abeaf699583992219b7b223f1df3fbbea919844e3f7c554a43dd43",
		"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa" +
			"8c4bd45aecaca5b24fb97bc10ac27ac8751a7dfe1baff8b953ec9f5833ca260e", true,
	},
	{
		"mixed order A, mixed order R",
		"9bd9f44f4dcc75bd531b56b2cd280b0bb38fc1cd6d1230e14861d861de092e79",
		"cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d",
		"9046a64750444938de19f227bb80485e92b83fdb4b6506c160484c016cc1852f" +
			"87909e14428a7a1d62e9f22f3d3ad7802db02eb2e688b6c52fcd6648a98bd009", true,
	},
	{
		"cofactored verification",
		"e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec4011eaccd55b53f56c",
		"cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d",
		"160a1cb0dc9c0258cd0a7d23e94d8fa878bcb1925f2c64246b2dee1796bed512" +
			"5ec6bc982a269b723e0668e540911a9a6a58921d6925e434ab10aa7940551a09", true,
	},
	{
		"cofactored: 8(hA), not (8h mod L)A",
		"e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec4011eaccd55b53f56c",
		"cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d",
		"21122a84e0b5fca4052f5b1235c80a537878b38f3142356b2c2384ebad4668b7" +
			"e40bc836dac0f71076f9abe3a53f9c03c1ceeeddb658d0030494ace586687405", true,
	},
	{
		"S > L",
		"85e241a07d148b41e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec40",
		"442aad9f089ad9e14647b1ef9099a1ff4798d78589e66f28eca69c11f582a623",
		"e96f66be976d82e60150baecff9906684aebb1ef181f67a7189ac78ea23b6c0e" +
			"547f7690a0e2ddcd04d87dbc3490dc19b3b3052f7ff0538cb68afb369ba3a514", false,
	},
	{
		"S >> L",
		"85e241a07d148b41e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec40",
		"442aad9f089ad9e14647b1ef9099a1ff4798d78589e66f28eca69c11f582a623",
		"8ce5b96c8f26d0ab6c47958c9e68b937104cd36e13c33566acd2fe8d38aa1942" +
			"7e71f98a473474f2f13f06f97c20d58cc3f54b8bd0d272f42b695dd7e89a8c22", false,
	},
	{
		"mixed order A, non-canonical small order R, reduced before hashing",
		"9bedc267423725d473888631ebf45988bad3db83851ee85c85e241a07d148b41",
		"f7badec5b8abeaf699583992219b7b223f1df3fbbea919844e3f7c554a43dd43",
		"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff" +
			"03be9678ac102edcd92b0210bb34d7428d12ffc5df5f37e359941266a4e35f0f", false,
	},
	{
		"mixed order A, non-canonical small order R, not reduced",
		"9bedc267423725d473888631ebf45988bad3db83851ee85c85e241a07d148b41",
		"f7badec5b8abeaf699583992219b7b223f1df3fbbea919844e3f7c554a43dd43",
		"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff" +
			"ca8c5b64cd208982aa38d4936621a4775aa233aa0505711d8fdcfdaa943d4908", true,
	},
	{
		"non-canonical small order A, mixed order R, reduced before hashing",
		"e96b7021eb39c1a163b6da4e3093dcd3f21387da4cc4572be588fafae23c155b",
		"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
		"a9d55260f765261eb9b84e106f665e00b867287a761990d7135963ee0a7d59dc" +
			"a5bb704786be79fc476f91d3f3f89b03984d8068dcf1bb7dfc6637b45450ac04", true,
	},
	{
		"non-canonical small order A, mixed order R, not reduced",
		"39a591f5321bbe07fd5a23dc2f39d025d74526615746727ceefd6e82ae65c06f",
		"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
		"a9d55260f765261eb9b84e106f665e00b867287a761990d7135963ee0a7d59dc" +
			"a5bb704786be79fc476f91d3f3f89b03984d8068dcf1bb7dfc6637b45450ac04", true,
	},
}

// smallOrder are all encodings of the eight points of small order that a verifier may meet, canonical and not
// (ZIP-215).
var smallOrder = []string{
	"0000000000000000000000000000000000000000000000000000000000000000",
	"0000000000000000000000000000000000000000000000000000000000000080",
	"0100000000000000000000000000000000000000000000000000000000000000",
	"0100000000000000000000000000000000000000000000000000000000000080",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
}

// Would catch single and batch verification that disagree, with which a liar could split the network. It tests every
// edge case alone, in a batch with valid signatures, and in a batch with copies of itself.
func TestSingleAndBatchAgree(t *testing.T) {
	pub, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	good, err := voi.NewExpandedPublicKey(voi.PublicKey(pub))
	if err != nil {
		t.Fatal(err)
	}
	try := func(what string, key1, message, sig []byte, under bool) {
		t.Helper()
		x, err := voi.NewExpandedPublicKey(voi.PublicKey(key1))
		if err != nil {
			if under {
				t.Errorf("%s: no key: %v", what, err)
			}
			return
		}
		if alone := voi.VerifyExpandedWithOptions(x, message, sig, zip215); alone != under {
			t.Errorf("%s: alone %v, ZIP-215 says %v", what, alone, under)
		}
		for copies := 1; copies <= 8; copies *= 2 {
			b := voi.NewBatchVerifier()
			for i := range 4 {
				text := []byte(fmt.Sprint(i))
				b.AddExpandedWithOptions(good, text, ed25519.Sign(key, text), zip215)
			}
			for range copies {
				b.AddExpandedWithOptions(x, message, sig, zip215)
			}
			all, each := b.Verify(rand.Reader)
			if all != under {
				t.Errorf("%s: a batch with %d of it %v, alone %v", what, copies, all, under)
			}
			for i, ok := range each {
				if ok != (i < 4 || under) {
					t.Errorf("%s: number %d of a batch with %d of it: %v", what, i, copies, ok)
				}
			}
		}
	}
	for _, c := range edgeCases {
		try(c.what, unhex(t, c.key), unhex(t, c.message), unhex(t, c.sig), c.under)
	}
	zero := make([]byte, 32)
	for _, a := range smallOrder {
		for _, r := range smallOrder { // 196 signatures that need no key, and that ZIP-215 accepts for any message
			try("A "+a+" R "+r, unhex(t, a), []byte("Zcash"), append(unhex(t, r), zero...), true)
		}
	}
}

func unhex(t *testing.T, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
