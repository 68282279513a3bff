package pdf

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"parley/internal/text/filetext"
)

// TestShareOfWordsInSamples measures how many of the expected words are read from the documents in the folder
// FILE_SAMPLES and below it. pdftotext says what to expect of a PDF file. For another document NAME, it is a file
// NAME.json in Docling's format or NAME.txt, anywhere in the folder. Files with fewer than ten words do not count.
func TestShareOfWordsInSamples(t *testing.T) {
	folder := os.Getenv("FILE_SAMPLES")
	if folder == "" {
		t.Skip("FILE_SAMPLES names no folder of documents")
	}
	var paths []string
	byName := map[string]string{}
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			paths = append(paths, path)
			byName[entry.Name()] = path
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	reader, err := NewReader("")
	if err != nil {
		t.Fatal(err)
	}
	shares := map[string][]float64{}
	for _, path := range paths {
		kind, expectedText := expectedOfSample(t, path, byName)
		expected := distinctWords(expectedText)
		if len(expected) < 10 {
			continue
		}
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		got := filetext.Read(strings.NewReader(string(content)), int64(len(content)), filepath.Ext(path), reader.Read)
		found := distinctWords(got.Text)
		missing := slices.DeleteFunc(slices.Sorted(maps.Keys(expected)), func(word string) bool { return found[word] })
		share := 100 - 100*float64(len(missing))/float64(len(expected))
		shares[kind] = append(shares[kind], share)
		if share < wantedShare {
			t.Logf("%.1f %% of %s (%s), without %q", share, path, got.Outcome, missing[:min(len(missing), 12)])
		}
	}
	if len(shares) == 0 {
		t.Fatal("the folder has no documents with expected words")
	}
	for kind, all := range shares {
		mean := 0.0
		for _, share := range all {
			mean += share / float64(len(all))
		}
		t.Logf("%s: on average %.1f %% of the words of %d files", kind, mean, len(all))
		if mean < wantedShare {
			t.Errorf("%s: want at least %d %%", kind, wantedShare)
		}
	}
}

const wantedShare = 97

// sampleWord matches a word, or one character of a script without spaces.
var sampleWord = regexp.MustCompile(`[\p{Han}\p{Hiragana}\p{Katakana}]|[^\PL\p{Han}\p{Hiragana}\p{Katakana}]{2,}`)

func distinctWords(text string) map[string]bool {
	words := map[string]bool{}
	for _, word := range sampleWord.FindAllString(strings.ToLower(norm.NFKC.String(text)), -1) {
		words[word] = true
	}
	return words
}

func expectedOfSample(t *testing.T, path string, byName map[string]string) (kind, text string) {
	name := filepath.Base(path)
	if strings.HasSuffix(name, ".pdf") {
		output, err := exec.Command("pdftotext", path, "-").Output()
		if _, refused := errors.AsType[*exec.ExitError](err); err != nil && !refused {
			t.Fatal(err)
		}
		return "PDF, against pdftotext", string(output)
	}
	if source, err := os.ReadFile(byName[name+".json"]); err == nil {
		var document struct {
			Texts  []struct{ Text string }
			Tables []struct {
				Data struct {
					Cells []struct{ Text string } `json:"table_cells"`
				}
			}
		}
		if err := json.Unmarshal(source, &document); err != nil {
			t.Fatal(err)
		}
		for _, table := range document.Tables {
			document.Texts = append(document.Texts, table.Data.Cells...)
		}
		var lines []string
		for _, item := range document.Texts {
			lines = append(lines, item.Text)
		}
		return "Office, against Docling", strings.Join(lines, "\n")
	}
	source, _ := os.ReadFile(byName[name+".txt"]) // without it, nothing is expected
	return "others, against their text files", string(source)
}
