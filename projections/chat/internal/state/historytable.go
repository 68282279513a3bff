package state

import "parley/projections/internal/table"

// historyTable has the rows of type accessHistory. Most have only the stamp of a new account, and need no object.
type historyTable struct{ rows table.Dict[storedHistory] }

type storedHistory struct {
	created uint64
	whole   *accessHistory // nil: its lists are empty
}

func (h *storedHistory) row(subject string) accessHistory {
	if h.whole != nil {
		return *h.whole
	}
	return accessHistory{subject: subject, created: h.created}
}

func (h *accessHistory) key() []byte { return table.Key(rowAccessHistory, h.subject) }

func (t historyTable) has(subject string) bool {
	_, stored := t.rows.Find(subject)
	return stored != nil
}

func (t historyTable) put(save Saver, h *accessHistory) {
	stored := storedHistory{created: h.created}
	if len(h.changes)+len(h.ended) > 0 {
		stored.whole = h
	}
	t.rows.Set(h.subject, stored)
	if save != nil {
		save.Set(h.key(), table.Encode(h, (*accessHistory).code))
	}
}

// Load implements table.Rows.
func (t historyTable) Load(key, value []byte) error {
	put := func(h *accessHistory) { t.put(nil, h) }
	return table.Decode(key, value, (*accessHistory).key, (*accessHistory).code, put)
}

// Each implements table.Rows.
func (t historyTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t historyTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	var row accessHistory
	return t.rows.Scan(func(subject string, stored *storedHistory) bool {
		row = stored.row(subject)
		return yield(buffer.Key(rowAccessHistory, subject), table.EncodeIn(buffer, &row, (*accessHistory).code))
	})
}
