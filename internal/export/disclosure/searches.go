package disclosure

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strings"
	"time"

	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/log/event"
)

// writeSearches lists the searches that the export leaves out because of their rooms. Search words can quote a message,
// so an export that lists or withholds anything has no such list.
func (w *writing) writeSearches(made *proof.Proof) (err error) {
	searches := w.OmittedSearches()
	if len(searches) == 0 || w.Plan != nil || len(w.Withheld) > 0 {
		return nil
	}
	rows := [][]string{{"event", "date_utc", "person", "words", "authors", "erased", "shown"}}
	for _, e := range searches {
		search := e.Event.(*event.MessageSearched)
		var authors, shown []string
		for _, author := range search.Query.Authors {
			authors = append(authors, author.Address())
		}
		for _, hit := range search.Shown {
			if w.produced.rooms[hit.Room] {
				shown = append(shown, fmt.Sprintf("%s/%d", hit.Room, hit.MessageID))
			}
		}
		rows = append(rows, []string{fmt.Sprint(uint64(e.Offset)), e.At.UTC().Format(time.DateTime),
			contents.Guard(e.By.Address()), contents.Guard(search.Query.Text),
			contents.Guard(strings.Join(authors, "; ")), fmt.Sprint(e.Erased), strings.Join(shown, "; ")})
	}
	list := bytes.NewBufferString("\ufeff")
	out := csv.NewWriter(list)
	out.UseCRLF = true
	if err := out.WriteAll(rows); err != nil {
		return err
	}
	made.Require(proof.FeatureSearches)
	w.signed[proof.FileSearches], err = w.whole(proof.FileSearches, list.Bytes())
	return err
}
