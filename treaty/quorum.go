package treaty

// Faulty returns f, the number of Byzantine nations that a network of n tolerates: floor((n-1)/3).
func Faulty(n int) int {
	if n < 1 {
		return 0
	}
	return (n - 1) / 3
}

// Quorum returns q = floor((n+f)/2)+1. Any two quorums share at least f+1 nations, and therefore at least one honest
// nation. Since q <= n-f, the honest nations alone can form a quorum.
//
// The usual quorum of 2f+1 is safe only if n = 3f+1. For n = 6 it would be 3, and two sets of 3 can be disjoint.
func Quorum(n int) int { return (n+Faulty(n))/2 + 1 }

// Resilience returns e for a finding to which the given number of nations contribute evidence. The finding must still
// hold when any e of them are left out. The formula is max(1, floor((contributors-1)/3)).
func Resilience(contributors int) int { return max(1, (contributors-1)/3) }
