package review

// This file writes the CSV files. Verifiers compare them byte for byte, so any change is a new format.

import (
	"encoding/csv"
	"encoding/hex"
	"fmt"
	"io"
	"sort"
	"strings"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// table returns the function that writes a CSV file.
func table(header string, rows func(add func(cells ...any))) func(io.Writer) error {
	return func(w io.Writer) error {
		if _, err := io.WriteString(w, "\ufeff"+header+"\n"); err != nil { // the mark tells Excel that it is UTF-8
			return err
		}
		file := csv.NewWriter(w)
		record := make([]string, strings.Count(header, ",")+1)
		rows(func(cells ...any) {
			clear(record)
			for i, value := range cells {
				record[i] = cellOf(value)
			}
			_ = file.Write(record) // Error returns it
		})
		file.Flush()
		return file.Error()
	}
}

func cellOf(value any) string {
	switch v := value.(type) {
	case []byte:
		return hex.EncodeToString(v)
	case event.Principal:
		return contents.Guard(v.Address())
	case string:
		return contents.Guard(v)
	}
	return fmt.Sprint(value)
}

// withFileColumn adds a last column if files were queued. Other reports keep the columns of release 0.5.
func (r *Report) withFileColumn(columns, name string) string {
	if r.QueuesFiles {
		return columns + "," + name
	}
	return columns
}

// withFileCell adds the cell of that column to a row, which may lack its last cells.
func (r *Report) withFileCell(columns string, cells []any, value bool) []any {
	if !r.QueuesFiles {
		return cells
	}
	for len(cells) <= strings.Count(columns, ",") {
		cells = append(cells, "")
	}
	return append(cells, value)
}

const periodColumns = "period,opened_at,rate,at_least,due_seconds,seed_sha256,first,last,population," +
	"closed_at,seed,chain"

func (r *Report) periodRows(add func(...any)) {
	for _, p := range r.periods {
		cells := []any{p.Period, p.began.at, p.Rate, p.AtLeast, p.DueSeconds, p.SeedSHA256, p.first, p.last,
			len(p.population)}
		if p.closed != nil {
			cells = append(cells, p.end.at, p.closed.Seed, p.closed.LastChain)
		}
		add(r.withFileCell(periodColumns, cells, p.Files)...)
	}
}

const populationColumns = "period,offset,posted_at,author,room,message_id"

func (r *Report) populationRows(add func(...any)) {
	for _, p := range r.periods {
		for _, m := range p.population {
			add(p.Period, m.Offset, m.At, m.Author, m.Room, m.MessageID)
		}
	}
}

const itemColumns = "item,period,offset,written_at,author,room,message_id,written,drawn,match,queued_at,due_at," +
	"status,late,verdict,reviewer,reviewed_at,bulk"

func (r *Report) itemRows(add func(...any)) {
	for _, i := range r.items {
		p := r.periods[sort.Search(len(r.periods)-1, func(k int) bool { return r.periods[k].last >= i.Offset })]
		cells := []any{
			event.ReviewItem{Supervision: r.check.id, Offset: i.Offset}, p.Period, i.Offset, i.At, i.Author, i.Room,
			i.MessageID, i.writtenIn, i.drawn, string(i.outcome), i.queued, i.due, i.status(), i.isLate(r.check.asOf),
		}
		if v := i.latest(); v != nil {
			cells = append(cells, string(v.Verdict), v.by, v.at, v.Bulk)
		}
		add(r.withFileCell(itemColumns, cells, i.forFile)...)
	}
}

const verdictColumns = "event,reviewed_at,item,reviewer,verdict,bulk,as_officer,problem"

func (r *Report) verdictRows(add func(...any)) {
	for _, v := range r.check.verdicts {
		add(v.offset, v.at, v.Item, v.by, string(v.Verdict), v.Bulk, v.AsOfficer, v.problem)
	}
}

const unsupervisedColumns = "author,messages"

func (r *Report) unsupervisedRows(add func(...any)) {
	for _, author := range r.unsupervisedAuthors() {
		add(author, r.vouched.Unsupervised[author])
	}
}
