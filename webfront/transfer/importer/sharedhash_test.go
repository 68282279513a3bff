package importer

import (
	"crypto/sha256"
	"testing"
)

func TestSidesHaveTheirOwnHashesAfterADifference(t *testing.T) {
	shared := sha256.New()
	both := sides{source: tally{sum: shared}, pool: tally{sum: shared}}
	var source, pool []byte
	for _, next := range [][2]string{{"a", "a"}, {"b", ""}, {"c", "c"}, {"d", "e"}} {
		if err := both.hash([]byte(next[0]), []byte(next[1])); err != nil {
			t.Fatal(err)
		}
		source, pool = append(source, next[0]...), append(pool, next[1]...)
		ofSource, ofPool := [32]byte(both.source.sum.Sum(nil)), [32]byte(both.pool.sum.Sum(nil))
		if ofSource != sha256.Sum256(source) || ofPool != sha256.Sum256(pool) {
			t.Errorf("%q and %q have the hashes %x and %x", source, pool, ofSource, ofPool)
		}
	}
}
