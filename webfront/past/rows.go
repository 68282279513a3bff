package past

import (
	"cmp"
	"slices"
	"sort"

	"parley/projections"
)

// rows has the rows of a projection in memory.
type rows struct {
	values map[string][]byte
	keys   []string // sorted keys of values, if sorted is set
	sorted bool
}

var (
	_ projections.ReadWriter = (*rows)(nil)
	_ projections.BackReader = (*rows)(nil)
)

func newRows() *rows { return &rows{values: make(map[string][]byte)} }

// Set implements projections.Writer.
func (r *rows) Set(key, value []byte) error {
	if _, ok := r.values[string(key)]; !ok {
		r.sorted = false
	}
	r.values[string(key)] = append([]byte(nil), value...)
	return nil
}

// Delete implements projections.Writer.
func (r *rows) Delete(key []byte) error {
	if _, ok := r.values[string(key)]; ok {
		r.sorted = false
		delete(r.values, string(key))
	}
	return nil
}

// Update implements projections.Updater.
func (r *rows) Update(key []byte, change func(old []byte) ([]byte, error)) error {
	value, err := change(r.values[string(key)])
	if value == nil {
		return cmp.Or(err, r.Delete(key))
	}
	return r.Set(key, value)
}

// Get implements projections.Reader.
func (r *rows) Get(key []byte) ([]byte, bool, error) {
	v, ok := r.values[string(key)]
	return append([]byte(nil), v...), ok, nil
}

// Scan implements projections.Reader. It sorts the keys when necessary, because scans are rare.
func (r *rows) Scan(first, end []byte, visit func(key, value []byte) bool) error {
	if !r.sorted {
		r.keys = r.keys[:0]
		for k := range r.values {
			r.keys = append(r.keys, k)
		}
		sort.Strings(r.keys)
		r.sorted = true
	}
	for i := sort.SearchStrings(r.keys, string(first)); i < len(r.keys) && (end == nil || r.keys[i] < string(end)); i++ {
		if !visit([]byte(r.keys[i]), r.values[r.keys[i]]) {
			return nil
		}
	}
	return nil
}

// ScanBack implements projections.BackReader.
func (r *rows) ScanBack(first, end []byte, visit func(key, value []byte) bool) error {
	var keys [][]byte
	err := r.Scan(first, end, func(k, _ []byte) bool { keys = append(keys, k); return true })
	for _, k := range slices.Backward(keys) {
		if !visit(k, r.values[string(k)]) {
			break
		}
	}
	return err
}
