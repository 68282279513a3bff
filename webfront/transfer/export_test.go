package transfer

// Row writes a row, for tests that make their own files.
func (w *Writer) Row(kind string, row any) error { return w.put(kind, row) }
