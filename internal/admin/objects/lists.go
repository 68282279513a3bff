package objects

import (
	"parley/internal/text/userinput"
	"parley/projections/chat"
)

// FoundBy returns a function for Param.Exists, which reports whether find knows a name.
func FoundBy[V any](find func(*chat.State, string) (V, error)) func(*chat.State, string) bool {
	return func(s *chat.State, name string) bool {
		_, err := find(s, name)
		return err == nil
	}
}

// IsAuthor reports whether a name means somebody who has or had an account.
func IsAuthor(s *chat.State, name string) bool {
	who, err := Author(s, name)
	_, hasAccount := s.User(who)
	return err == nil && (hasAccount || who.Parked() || len(s.People().Owners(who)) > 0)
}

// isPolicy reports whether a name means a policy that exists.
func isPolicy(s *chat.State, name string) bool { return FoundBy(Policies().Find)(s, name) }

// namesIn returns the names in a list of a request, by the rules of userinput.Regroup.
func namesIn[V any](list []string, find func(string) (V, error)) []string {
	return userinput.Regroup(list, func(name string) bool {
		_, err := find(name)
		return err == nil
	})
}
