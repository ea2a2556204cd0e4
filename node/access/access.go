// Package access stores a machine's officers and its audit log.
//
// Both belong to the machine and not to an accord, so they have a folder of their own:
//
//	officers.json          names, roles and hashes of credentials, including the revoked ones
//	audit-YYYY-MM.jsonl    one Entry per line; a file is only appended to
//	.sessions.json         the hashes of the browsers' sessions
package access

import (
	"fmt"
	"slices"
	"strings"
)

// Folder is the name of the store in a node's folder.
const Folder = "access"

// A Store holds the officers and the audit log of a node's folder. All nodes of a process share one.
type Store struct {
	Officers *Officers
	Audit    *Log
	Sessions *Sessions
}

// A Role limits what an officer may do. Each role includes the ones before it.
type Role string

// The roles.
const (
	Read          Role = "read"
	DutyOfficer   Role = "duty-officer"
	Administrator Role = "administrator"
)

var roles = []Role{Read, DutyOfficer, Administrator}

// ParseRole accepts a role's name, and its usual abbreviation.
func ParseRole(name string) (Role, error) {
	switch strings.ToLower(name) {
	case "read", "reader":
		return Read, nil
	case "duty-officer", "duty officer", "duty":
		return DutyOfficer, nil
	case "administrator", "admin":
		return Administrator, nil
	}
	return "", fmt.Errorf("%.40q is not a role: use read, duty-officer or administrator", name)
}

// Includes reports whether r has all permissions of `other`. It returns false if `other` is unknown.
func (r Role) Includes(other Role) bool {
	needed := slices.Index(roles, other)
	return needed >= 0 && slices.Index(roles, r) >= needed
}

// Names in the audit log that no officer can have.
const (
	// Operator is a caller who presents operator.token, or who runs a command on the folder of a stopped node.
	Operator = "operator"
	// Anonymous is a caller without a valid credential.
	Anonymous = "anonymous"
)
