package table

// Hash finds a row by the hash of its key, next to a table that keeps the rows in order. It needs fewer cache misses
// than an ordered tree. A copy takes O(1) and shares what neither copy changes (docs/develop/decisions/0002).
type Hash struct {
	rows numbered[any]
	key  func(row any) string
}

// NewHash returns an empty Hash. key returns the key of a row.
func NewHash(key func(row any) string) *Hash { return &Hash{key: key} }

// Copy returns an independent copy in O(1). Only the owner of x may call it.
func (x *Hash) Copy() *Hash { return &Hash{rows: x.rows.copy(), key: x.key} }

// Get returns the row of a key, or nil.
func (x *Hash) Get(key string) any {
	_, row := x.rows.find(key)
	return row
}

// Each visits all rows, in any order.
func (x *Hash) Each(visit func(row any)) {
	for i := range x.rows.highest {
		if row := x.rows.entries.at(i + 1).value; row != nil {
			visit(row)
		}
	}
}

// Set adds or replaces a row.
func (x *Hash) Set(row any) {
	key := x.key(row)
	*x.rows.entries.edit(x.rows.findOrAdd(key)) = entry[any]{key, row}
}

// Remove deletes the row of a key, if there is one.
func (x *Hash) Remove(key string) {
	if number, _ := x.rows.find(key); number != 0 {
		x.rows.remove(number)
	}
}
