package operator

import (
	"slices"

	"truceline/node/evidence"
	"truceline/node/inspect"
)

// eachAccord calls `do` for this accord, and then for the others that accept evidence. A request that names an object
// does not need it, because package accordmux finds the object's accord.
func (s *api) eachAccord(do func(*Config) error) error {
	if err := do(&s.Config); err != nil || s.Others == nil {
		return err
	}
	return s.Others(do)
}

// inspectAll joins one list of all accords that accept evidence.
func inspectAll[T any](s *api, read func(*inspect.Inspector) ([]T, error)) ([]T, error) {
	all := []T{}
	err := s.eachAccord(func(a *Config) error {
		items, err := read(a.Inspector)
		all = append(all, items...)
		return err
	})
	return all, err
}

func (s *api) reviews() ([]inspect.ReviewItem, error) {
	all, err := inspectAll(s, (*inspect.Inspector).Reviews)
	slices.SortStableFunc(all, inspect.ByUrgency)
	return all, err
}

func (s *api) reviewEvents() ([]inspect.ReviewEvent, error) {
	all, err := inspectAll(s, (*inspect.Inspector).ReviewEvents)
	slices.SortStableFunc(all, func(a, b inspect.ReviewEvent) int {
		return inspect.ByUrgency(*a.MostUrgent(), *b.MostUrgent())
	})
	return all, err
}

func (s *api) notes() ([]*evidence.Note, error) { return inspectAll(s, (*inspect.Inspector).Notes) }

func (s *api) decisions() ([]*evidence.Decision, error) {
	return inspectAll(s, (*inspect.Inspector).Decisions)
}
