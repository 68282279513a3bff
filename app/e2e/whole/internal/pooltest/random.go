package pooltest

import "math/rand/v2"

// Pick returns a random element of a list that is not empty.
func Pick[T any](random *rand.Rand, all []T) T { return all[random.IntN(len(all))] }
