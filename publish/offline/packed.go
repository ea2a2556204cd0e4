package offline

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"

	"truceline/treaty"
)

// A packed verdict is one text file with a verdict's entry, proof and policy as PEM blocks (RFC 7468). It has only
// short ASCII lines, and text around the blocks is ignored, so it also verifies inside a saved e-mail.

var packedTypes = [3]string{"TRUCELINE VERDICT", "TRUCELINE PROOF", "TRUCELINE POLICY"}

// anchorType is the PEM type of the extra block for a verdict whose accord has ended. The block holds an anchor proof,
// which proves the verdict with a later accord's keys.
const anchorType = "TRUCELINE ANCHOR"

// PackAnchor returns the PEM block for an encoded treaty.AnchorProof, to be appended to a packed verdict.
func PackAnchor(anchor []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: anchorType, Bytes: anchor})
}

// UnpackAnchor returns the anchor proof in b, which proves a verdict with a later accord's keys. b may be a packed
// verdict or a separate proof file. For any other file the result is nil.
func UnpackAnchor(b []byte) *treaty.AnchorProof {
	for block, rest := pem.Decode(packedText(b)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == anchorType {
			b = block.Bytes
		}
	}
	p, _ := treaty.DecodeAnchorProof(b)
	return p
}

func packedText(b []byte) []byte {
	text := []byte(strings.Join(textLines(b), "\n") + "\n")
	return bytes.ReplaceAll(text, []byte("=3D"), []byte("=")) // padding in a mail saved as quoted-printable
}

// Pack returns one text file that holds a verdict's entry, proof and policy. It includes no readable summary of the
// verdict, because such text would not be verified.
func Pack(entry, proof, policy []byte) []byte {
	out := []byte("A Truceline verdict with its proof. To read and check it, offline:\n" +
		"truceline verdict verify THIS-FILE founding.cbor\n\n")
	for i, b := range [][]byte{entry, proof, policy} {
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: packedTypes[i], Bytes: b})...)
	}
	return out
}

// Unpack returns the entry, proof and policy in a file that Pack wrote, or nil for any other file.
func Unpack(b []byte) ([][]byte, error) {
	text := packedText(b)
	if !bytes.Contains(text, []byte("-----BEGIN TRUCELINE ")) {
		return nil, nil
	}
	files := make([][]byte, len(packedTypes))
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		i := slices.Index(packedTypes[:], block.Type)
		if i < 0 {
			continue
		}
		if files[i] != nil && !bytes.Equal(files[i], block.Bytes) {
			return nil, fmt.Errorf("%w: it holds several verdicts: save each in a file of its own", ErrFiles)
		}
		files[i] = block.Bytes
	}
	for i, f := range files {
		if f == nil {
			return nil, fmt.Errorf("its block %s is missing, cut short or damaged: get the file again", packedTypes[i])
		}
	}
	return files, nil
}
