package table

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/log/event"
	"parley/log/wire"
)

type pair struct{ a, b string }

func (p *pair) code(c *wire.Coder) { wire.Str(c, 1, &p.a); wire.Str(c, 2, &p.b) }
func (p *pair) hint() uint64       { return Hint(p.a, 0) }
func (p *pair) parts() []string    { return []string{p.a, p.b} }

func less(x, y *pair) bool {
	if x.a != y.a {
		return x.a < y.a
	}
	return x.b < y.b
}

func newPairs() Tupled[pair] { return NewTupled(1, (*pair).hint, less, (*pair).parts, (*pair).code) }

func some(rng *rand.Rand, n int) (list []*pair) {
	for range n { // texts with equal hints, with and without equal ends
		list = append(list, &pair{fmt.Sprintf("the same beginning %d", rng.IntN(n/4+1)), fmt.Sprint(rng.IntN(n))})
	}
	return list
}

func content(x Index[pair]) (out []pair) {
	x.Scan(func(p *pair) bool {
		out = append(out, *p)
		return true
	})
	return out
}

// Filling an index, or loading a table, gives the same result as setting each row.
func TestFillAndLoad(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, n := range []int{0, 1, 2, 50, 3000} {
		list := some(rng, n)
		want := newPairs()
		for _, p := range list {
			want.Set(p)
		}
		filled := NewIndex((*pair).hint, less)
		var last *pair
		filled.Fill(list, func(p *pair) {
			if last != nil && less(p, last) {
				t.Fatalf("%v comes after %v", p, last)
			}
			last = p
		})
		if !slices.Equal(content(filled), content(want)) || filled.Len() != want.Len() {
			t.Fatalf("%d rows: filled, the index has %d, want %d", n, filled.Len(), want.Len())
		}
		type row struct{ k, v []byte }
		var rows []row
		want.Each(func(k, v []byte) bool {
			if len(rows) > 0 && bytes.Compare(rows[len(rows)-1].k, k) >= 0 {
				t.Fatalf("row %q comes after %q", k, rows[len(rows)-1].k)
			}
			rows = append(rows, row{bytes.Clone(k), bytes.Clone(v)})
			return true
		})
		for _, shuffled := range []bool{false, true} {
			if shuffled {
				rng.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
			}
			loaded := newPairs()
			for _, r := range rows {
				if err := loaded.Load(r.k, r.v); err != nil {
					t.Fatal(err)
				}
			}
			if !slices.Equal(content(loaded), content(want)) {
				t.Fatalf("%d rows, shuffled %v: loaded, the table has %d", n, shuffled, loaded.Len())
			}
		}
	}
}

// A row under a wrong key, or one that cannot be decoded, is refused and changes nothing.
func TestLoadRefuses(t *testing.T) {
	x := newPairs()
	good := &pair{"a", "b"}
	v := Encode(good, (*pair).code)
	for _, r := range [][2][]byte{
		{Key(1, "a", "c"), v}, {Key(2, "a", "b"), v}, {Key(1, "a"), v}, {Key(1, "a", "b"), []byte{0xff}},
	} {
		if err := x.Load(r[0], r[1]); !errors.Is(err, event.ErrCorrupt) || x.Len() != 0 {
			t.Errorf("%q: %v, %d rows", r[0], err, x.Len())
		}
	}
	if err := x.Load(Key(1, "a", "b"), v); err != nil || x.Get(good) == nil {
		t.Error(err)
	}
	k := NewKeyed(3, 0, func(p *pair) string { return p.a }, (*pair).code)
	if err := k.Load(Key(3, "x"), v); !errors.Is(err, event.ErrCorrupt) {
		t.Error(err)
	}
	if err := k.Load(Key(3, "a"), v); err != nil || k.Get("a") == nil || k.Get("b") != nil {
		t.Error(err)
	}
}

// Two copies are independent.
func TestCopies(t *testing.T) {
	a := newPairs()
	for _, p := range some(rand.New(rand.NewPCG(3, 4)), 500) {
		a.Put(nil, p)
	}
	before := content(a)
	b := Copy(a)
	for _, p := range before[:200] {
		b.Drop(nil, &p)
	}
	b.Put(nil, &pair{"new", "row"})
	if !slices.Equal(content(a), before) || b.Len() != len(before)-199 {
		t.Errorf("%d and %d rows", a.Len(), b.Len())
	}
}

// A table with hashes behaves like one without, also in copies.
func TestHashed(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	x, there := NewHashed(3, 0, func(p *pair) string { return p.a }, (*pair).code), map[string]string{}
	type old struct {
		x     Keyed[string, pair]
		there map[string]string
	}
	var copies []old
	check := func(n int, x Keyed[string, pair], there map[string]string) {
		t.Helper()
		for i := range 2000 {
			k := fmt.Sprint("key ", i)
			v, has := there[k]
			if got := x.Get(k); (got != nil) != has || has && (got.a != k || got.b != v) {
				t.Fatalf("step %d: %s is %v, want %q (%v)", n, k, got, v, has)
			}
		}
		if x.Len() != len(there) {
			t.Fatalf("step %d: %d rows, want %d", n, x.Len(), len(there))
		}
	}
	const steps, keys = 8000, 2000
	for n := range steps {
		k := fmt.Sprint("key ", rng.IntN(keys))
		if rng.IntN(5) < 3 {
			x.Put(nil, &pair{k, fmt.Sprint(n)})
			there[k] = fmt.Sprint(n)
		} else {
			x.Remove(nil, k)
			delete(there, k)
		}
		if n%(steps/5) == 0 {
			copies = append(copies, old{Copy(x), maps.Clone(there)})
		}
	}
	check(steps, x, there)
	c := Copy(x)
	for k := range there {
		c.Remove(nil, k)
	}
	check(steps, c, nil)
	for i := range copies {
		check(i, copies[i].x, copies[i].there)
	}
}
