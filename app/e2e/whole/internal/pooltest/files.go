package pooltest

import (
	"archive/zip"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Unzip returns the files of a zip archive.
func Unzip(t testing.TB, zipped string) *zip.Reader {
	t.Helper()
	files, err := zip.NewReader(strings.NewReader(zipped), int64(len(zipped)))
	if err != nil {
		t.Fatalf("cannot open the zip archive %.100q: %v", zipped, err)
	}
	return files
}

// ZipContents joins those files of a zip archive whose names have a suffix, which may be empty.
func ZipContents(t testing.TB, zipped, suffix string) string {
	t.Helper()
	var contents strings.Builder
	files := Unzip(t, zipped)
	for _, file := range files.File {
		if file.Mode().IsDir() || !strings.HasSuffix(file.Name, suffix) {
			continue
		}
		content, err := fs.ReadFile(files, file.Name)
		if err != nil {
			t.Fatalf("a zip archive is damaged: %v", err)
		}
		contents.Write(content)
	}
	return contents.String()
}

var kindOfRow = regexp.MustCompile(`^\{"row":"(\w+)"`)

// ImportFile returns a file for `parley data import`: the rows, and the end row with their counts and hash. Each row is
// a JSON object that begins with the field "row", and the first one is the header.
func ImportFile(rows ...string) string {
	counts := map[string]int{}
	for _, row := range rows[1:] {
		counts[kindOfRow.FindStringSubmatch(row)[1]]++
	}
	var fields []string
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		fields = append(fields, fmt.Sprintf("%q:%d", kind, counts[kind]))
	}
	file := strings.Join(rows, "\n") + "\n"
	return file + fmt.Sprintf(`{"row":"end","counts":{%s},"sha256":"%x"}`+"\n",
		strings.Join(fields, ","), sha256.Sum256([]byte(file)))
}
