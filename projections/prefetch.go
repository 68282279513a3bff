package projections

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// Prefetch reads rows for the calls of Update in this run. If the keys ascend, that is much cheaper than single reads,
// each of which searches every level of the store from its top.
func (w *writer) Prefetch(keys [][]byte) (err error) {
	it, err := dbOf(w.s).NewIter(&pebble.IterOptions{LowerBound: w.prefix, UpperBound: successor(w.prefix)})
	if err != nil {
		return fmt.Errorf("cannot read the views: %w", err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	if w.updated == nil {
		w.updated = map[string][]byte{}
	}
	full := slices.Clone(w.prefix)
	for _, key := range keys {
		if _, known := w.updated[string(key)]; known {
			continue
		}
		full = append(full[:len(w.prefix)], key...)
		var value []byte
		if it.SeekGE(full) && bytes.Equal(it.Key(), full) {
			value, err = it.ValueAndErr()
			value = append([]byte{}, value...)
		}
		if err := errors.Join(err, it.Error()); err != nil {
			return fmt.Errorf("cannot read the views: %w", err)
		}
		w.updated[string(key)] = value
	}
	return nil
}
