package testnet

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/testnet/adversary"
	"truceline/treaty"
)

// Hostile describes how one nation of a testnet attacks the others. The zero value is an honest nation.
type Hostile struct {
	// Cast lists the node's hostile behaviours, in the syntax of adversary.ParseCast. It is empty for an unmodified
	// node.
	Cast string
	// Clock is the offset of the nation's sensor clock from the true time.
	Clock time.Duration
	// FalseOrigin makes the nation's sensors report every simulated event as coming from the other side.
	FalseOrigin bool
}

// String formats h in the syntax of ParseHostile. It returns "" for an honest nation.
func (h Hostile) String() string {
	var parts []string
	if h.Cast != "" {
		parts = append(parts, h.Cast)
	}
	if h.Clock != 0 {
		sign := ""
		if h.Clock > 0 {
			sign = "+"
		}
		parts = append(parts, clockName+":"+sign+h.Clock.String())
	}
	if h.FalseOrigin {
		parts = append(parts, falseOrigin)
	}
	return strings.Join(parts, "+")
}

const (
	clockName   = "clock"
	falseOrigin = "false-origin"
	// maxClock limits the clock offset to a year, so that the nation's timestamps can still be encoded.
	maxClock = 365 * 24 * time.Hour
)

// Behaviour describes one hostile behaviour to users.
type Behaviour struct {
	Name string `json:"name"`
	// Takes describes the argument that follows the name after a colon: "" for none, "NATION" for a required nation,
	// "[NATION]" for an optional one, or a duration.
	Takes string `json:"takes,omitempty"`
	// Does completes the sentence "a nation that ...".
	Does string `json:"does"`
}

// Behaviours returns all behaviours that ParseHostile accepts, sorted by name.
func Behaviours() (out []Behaviour) {
	for _, b := range adversary.Behaviours() {
		out = append(out, Behaviour{b.Name, b.Takes, b.Does})
	}
	out = append(out, Behaviour{clockName, "+5h", "has a sensor clock that is wrong by the given offset (+5h, -90s)"})
	out = append(out, Behaviour{
		falseOrigin, "",
		"has sensors that report every event of a scenario as one of the other side, all of them alike",
	})
	slices.SortFunc(out, func(a, b Behaviour) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// ParseHostile parses a list of behaviours such as "censor:POL+flooder+clock:-90s". Any nation that the list names must
// be a member of the accord.
func ParseHostile(text string, net *treaty.Network) (Hostile, error) {
	var h Hostile
	var cast []string
	parts := strings.Split(text, "+")
	for i := 0; i < len(parts); i++ {
		name, offset, _ := strings.Cut(parts[i], ":")
		if parts[i] == falseOrigin {
			h.FalseOrigin = true
			continue
		}
		if name != clockName {
			cast = append(cast, parts[i])
			continue
		}
		if offset == "" && i+1 < len(parts) { // Split has also cut "clock:+5h" at its plus sign
			i++
			offset = parts[i]
		}
		d, err := time.ParseDuration(offset)
		if err != nil || d == 0 || d.Abs() > maxClock || h.Clock != 0 {
			return h, fmt.Errorf("clock:%s: give one offset of at most %s: clock:+5h or clock:-90s", offset, maxClock)
		}
		h.Clock = d
	}
	if len(cast) == 0 {
		return h, nil
	}
	c, err := adversary.ParseCast(strings.Join(cast, "+"), net)
	if err != nil {
		return h, err
	}
	h.Cast = c.String()
	return h, nil
}

// parseAdversaries parses arguments of the form NATION=BEHAVIOURS. NATION is a code or a number from 1, and may appear
// only once.
func parseAdversaries(args []string, net *treaty.Network, moreThanF bool) (map[treaty.Nation]Hostile, error) {
	out := map[treaty.Nation]Hostile{}
	var errs []error
	for _, arg := range args {
		name, text, _ := strings.Cut(arg, "=")
		i, err := strconv.Atoi(name)
		k := treaty.Nation(strings.ToUpper(name))
		if err == nil && i >= 1 && i <= net.N {
			k = net.Nations()[i-1]
		}
		_, member := net.Member(k)
		_, twice := out[k]
		switch {
		case text == "":
			errs = append(errs, fmt.Errorf("--adversary %s: want NATION=BEHAVIOUR+BEHAVIOUR (truceline testnet adversaries lists them)", arg))
		case !member:
			errs = append(errs, fmt.Errorf("--adversary %s: %q is not one of the %d nations: %s", arg, name, net.N,
				joinNations(net.Nations())))
		case twice:
			errs = append(errs, fmt.Errorf("--adversary %s: %s is named twice: join its behaviours with +", arg, k))
		default:
			if out[k], err = ParseHostile(text, net); err != nil {
				errs = append(errs, fmt.Errorf("--adversary %s: %w", arg, err))
			}
		}
	}
	if len(out) > net.F && !moreThanF {
		errs = append(errs, fmt.Errorf("%d hostile nations: %d nations tolerate only f = %d; use --more-than-f to allow more", len(out), net.N, net.F))
	}
	return out, errors.Join(errs...)
}

func joinNations(ks []treaty.Nation) string {
	var out []string
	for _, k := range ks {
		out = append(out, string(k))
	}
	return strings.Join(out, ", ")
}

// previewNetwork returns the network that Found would create, but with throwaway keys. Up uses it to validate the
// adversaries before it writes any file.
func (c Founding) previewNetwork() (*treaty.Network, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	members := roster(c.Nations)
	for i := range members {
		for _, r := range []treaty.KeyRole{treaty.RoleTreaty, treaty.RoleCosign, treaty.RoleNode} {
			pub, _, err := ed25519.GenerateKey(nil)
			if err != nil {
				return nil, fmt.Errorf("testnet: make a key: %w", err)
			}
			members[i].Keys = append(members[i].Keys, treaty.Key{Role: r, Kind: treaty.KindEd25519, Public: pub})
		}
	}
	accord, err := c.Scenario.Accord(members, c.Founded)
	if err != nil {
		return nil, fmt.Errorf("testnet: %w", err)
	}
	return treaty.NewNetwork(accord)
}
