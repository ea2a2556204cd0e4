package offline

import (
	"bytes"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// ParseAccord returns the network of an exported accord file. Nobody signs that file: the digest of its terms identifies
// it. The digest does not cover comments, so the file must have none.
func ParseAccord(file []byte) (*treaty.Network, error) {
	terms, err := accordfile.Parse(file, nil)
	if err != nil {
		return nil, err
	}
	var root yaml.Node
	if yaml.Unmarshal(file, &root) != nil || countInValues(&root, "#") != bytes.Count(file, []byte("#")) {
		return nil, fmt.Errorf("%w: the accord has a comment, which no node writes and nobody has signed",
			treaty.ErrMalformed)
	}
	return treaty.NewNetwork(terms)
}

func countInValues(n *yaml.Node, text string) int {
	count := strings.Count(n.Value, text)
	for _, child := range n.Content {
		count += countInValues(child, text)
	}
	return count
}
