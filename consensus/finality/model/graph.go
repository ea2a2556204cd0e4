package model

// graph is a state space with steps of type T. It starts at the zero value of S.
type graph[S comparable, T any] struct {
	steps     func(S) []T
	take      func(S, T) S
	canonical func(S) S
}

// walk visits all reachable states breadth first, and counts the states and steps. Of states that are symmetric to each
// other it visits only one, the canonical state. If `visit` returns false, walk stops and returns the path to the
// current state, in reverse order.
func (g graph[S, T]) walk(visit func(s *S, depth int) bool) (path []S, states, steps int) {
	type node struct {
		state S
		from  int32
	}
	var start S
	nodes := []node{{g.canonical(start), -1}}
	seen := map[S]struct{}{nodes[0].state: {}}
	depth, end := 0, 1
	for at := 0; at < len(nodes); at++ {
		if at == end {
			depth, end = depth+1, len(nodes)
		}
		s := nodes[at].state
		if !visit(&s, depth) {
			for k := at; k >= 0; k = int(nodes[k].from) {
				path = append(path, nodes[k].state)
			}
			return path, at + 1, steps
		}
		for _, t := range g.steps(s) {
			steps++
			next := g.canonical(g.take(s, t))
			if _, have := seen[next]; !have {
				seen[next] = struct{}{}
				nodes = append(nodes, node{next, int32(at)})
			}
		}
	}
	return nil, len(nodes), steps
}

// replay returns steps that lead from the initial state along a path that [graph.walk] has returned. The path holds
// only canonical states, so replay chooses each step that leads to a state symmetric to the next one on the path.
func (g graph[S, T]) replay(path []S) (run []T) {
	var s S
	for k := len(path) - 2; k >= 0; k-- {
		for _, t := range g.steps(s) {
			if next := g.take(s, t); g.canonical(next) == path[k] {
				run, s = append(run, t), next
				break
			}
		}
	}
	return run
}
