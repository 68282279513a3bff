package download

import (
	"bufio"
	"encoding/csv"
	"io"
	"net/http"
	"strconv"

	"parley/compliance/render"
)

// File answers with a file that a browser saves under a name, and does not show. An error after the first byte aborts the connection.
func File(w http.ResponseWriter, name string, size uint64, content io.Reader) error {
	to := &response{w: w, name: name, kind: "application/octet-stream", length: strconv.FormatUint(size, 10)}
	_, err := to.Write(nil) // an empty file has a header too
	if err == nil {
		_, err = io.Copy(to, content)
	}
	return to.end(err)
}

// Table answers with a CSV file for a spreadsheet, which takes no cell for a formula.
func Table(w http.ResponseWriter, name string, rows [][]string) error {
	to := &response{w: w, name: name, kind: "text/csv; charset=utf-8"}
	buffer := bufio.NewWriterSize(to, held)
	_, _ = buffer.WriteString("\ufeff") // without it Excel does not read UTF-8. Flush returns the error
	table := csv.NewWriter(buffer)
	table.UseCRLF = true
	for _, row := range rows {
		for i := range row {
			row[i] = render.Guard(row[i])
		}
	}
	if err := table.WriteAll(rows); err != nil {
		return to.end(err)
	}
	return to.end(buffer.Flush())
}

// end returns an error for the caller to answer, if nothing was sent.
func (r *response) end(err error) error {
	if err != nil && r.begun {
		panic(http.ErrAbortHandler)
	}
	return err
}
