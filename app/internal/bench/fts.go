package bench

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
	"unicode"

	"parley/search"
)

// ftsMost is how many messages FTS5 gets. Its trigrams take 400 bytes for each.
const ftsMost = 2_000_000

// fts is the baseline of the search: two indexes of SQLite's FTS5 without the texts, one of words and one of trigrams. It
// runs the program sqlite3.
type fts struct {
	dir      string
	file     *os.File
	rows     *bufio.Writer
	messages int
}

// ftsCost is what indexing costs: messages for a second of CPU, and bytes for each.
type ftsCost struct{ rate, bytes float64 }

func newFTS(dir string) (*fts, error) {
	if _, err := exec.LookPath("sqlite3"); err != nil {
		return nil, fmt.Errorf("the baseline needs the Debian package sqlite3: %w", err)
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	f, err := os.Create(filepath.Join(dir, "rows"))
	return &fts{dir: dir, file: f, rows: bufio.NewWriter(f)}, err
}

func (f *fts) close() error { return errors.Join(f.file.Close(), os.RemoveAll(f.dir)) }

// ftsRoom returns three letters for a room, which are one term in both indexes.
func ftsRoom(room int) string {
	return string([]rune{0x4e00 + rune(room>>12), 0x4e00 + rune(room>>6&63), 0x4e00 + rune(room&63)})
}

// add adds a message for build, which also reports errors.
func (f *fts) add(m said) {
	if f.messages < ftsMost {
		f.messages++
		text := strings.Join(strings.FieldsFunc(m.text, unicode.IsControl), " ")
		fmt.Fprintf(f.rows, "%s\x1f%s\x1e", ftsRoom(m.room), text) // the separators of .import --ascii
	}
}

func (f *fts) build(ctx context.Context) (words, trigrams ftsCost, err error) {
	if err := f.rows.Flush(); err != nil {
		return words, trigrams, err
	}
	for tokenizer, cost := range map[string]*ftsCost{"unicode61": &words, "trigram": &trigrams} {
		took, err := f.run(ctx, tokenizer, 1, `create temp table said(room, text);
.import --ascii --schema temp rows said
create virtual table m using fts5(room, text, content='', tokenize='`+tokenizer+`');
.timer on
insert into m(rowid, room, text) select rowid, room, text from said;
`)
		if err != nil {
			return words, trigrams, err
		}
		n := float64(f.messages)
		*cost = ftsCost{n / max(took[0], time.Millisecond).Seconds(), float64(dirBytes(filepath.Join(f.dir, tokenizer))) / n}
	}
	return words, trigrams, nil
}

// ask returns the CPU time of searches of one kind.
func (f *fts) ask(ctx context.Context, questions []question) ([]time.Duration, error) {
	tokenizer, script := "unicode61", ".timer on\n"
	for _, q := range questions {
		match := `text:"` + strings.Trim(q.text, `"`) + `"`
		switch q.parts {
		case search.Beginnings:
			match += "*"
		case search.AnyPart:
			tokenizer = "trigram"
		}
		if q.room >= 0 {
			match += ` AND room:"` + ftsRoom(q.room) + `"`
		}
		script += fmt.Sprintf("select rowid from m where m match '%s' order by rowid desc limit %d;\n", match, searchPage)
	}
	return f.run(ctx, tokenizer, len(questions), script)
}

// run runs a script on a database, and returns the CPU time of its n timed statements.
func (f *fts) run(ctx context.Context, database string, n int, script string) (took []time.Duration, err error) {
	cmd := exec.CommandContext(ctx, "sqlite3", "-bail", "-init", os.DevNull, database)
	cmd.Dir, cmd.Stdin = f.dir, strings.NewReader(script)
	out, err := cmd.CombinedOutput()
	for line := range strings.Lines(string(out)) {
		var clock, user, system float64
		if _, err := fmt.Sscanf(line, "Run Time: real %f user %f sys %f", &clock, &user, &system); err == nil {
			took = append(took, time.Duration((user+system)*float64(time.Second)))
		}
	}
	if err != nil || len(took) != n {
		return nil, errors.Join(fmt.Errorf("sqlite3 timed %d of %d statements: %s", len(took), n, out[max(len(out)-300, 0):]), err)
	}
	return took, nil
}
