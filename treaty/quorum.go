package treaty

// Faulty returns f, the number of Byzantine nations that a network of n tolerates: floor((n-1)/3).
func Faulty(n int) int {
	if n < 1 {
		return 0
	}
	return (n - 1) / 3
}

// Quorum returns q = floor((n+f)/2)+1. Any two quorums share at least f+1 nations, and so an honest one. Since q <=
// n-f, the honest nations alone form a quorum. The usual 2f+1 is safe only if n = 3f+1: for n = 6, two sets of 3 can be
// disjoint.
func Quorum(n int) int { return (n+Faulty(n))/2 + 1 }

// Resilience returns e, the number of contributing nations without which a finding must still hold: max(1,
// floor((contributors-1)/3)).
func Resilience(contributors int) int { return max(1, (contributors-1)/3) }
