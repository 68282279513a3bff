package importer

import (
	"slices"

	"parley/internal/export/exportformat"
	"parley/internal/text/plain"
	"parley/projections/chat"
)

// maxTotals limits the kinds of things, so that a result has a limit too.
const maxTotals = 100

// skipped returns how many things of a kind the notes count as left out.
func skipped(notes []exportformat.Note, what string) (count int) {
	for _, n := range notes {
		if n.LeftOut && n.What == what {
			count += n.Count
		}
	}
	return count
}

// takeTotals refuses the totals of a file unless they agree with its notes and its messages. line is their line.
func (p *pass) takeTotals(line uint32, totals []exportformat.Total) error {
	if len(totals) > maxTotals {
		return p.fault(line, chat.Refuse(chat.CodeTooLarge, "the file has more than %d totals", maxTotals))
	}
	for _, t := range totals {
		if t.What == exportformat.RowMessage {
			t.Imported = p.res.Counts[exportformat.RowMessage]
		}
		noted := p.sources.skipped[t.What]
		if t.Imported < 0 || t.Skipped != noted || t.Imported+noted != t.Source {
			return p.fault(line, chat.Refuse(chat.CodeInvalid,
				"the source has %d of the kind %.40q, but the file has %d, and notes of %d that were left out; "+
					"convert it again", t.Source, t.What, t.Imported, noted))
		}
		t.What = plain.Truncate(t.What, exportformat.MaxNoteBytes)
		p.sources.totals = append(p.sources.totals, t)
	}
	return nil
}

// totals returns the converter's totals. What the import itself has left out counts as skipped too.
func (p *pass) totals() []exportformat.Total {
	totals := slices.Clone(p.sources.totals)
	for i := range totals {
		t := &totals[i]
		byImport := min(skipped(p.notes.all, t.What)-t.Skipped, t.Imported)
		t.Imported -= byImport
		t.Skipped += byImport
	}
	return totals
}
