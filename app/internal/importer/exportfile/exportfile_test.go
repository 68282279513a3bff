package exportfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/export/exportformat"
)

func TestCount(t *testing.T) {
	const text = `{"row":"header","format":"parley-data","version":1}` + "\n" + `{"row":"user","name":"end"}` + "\n" + `{"row": "end"}` + "\n"
	wide := "\xff\xfe"
	for _, c := range strings.ReplaceAll(text, "\n", "\r\n") {
		wide += string([]byte{byte(c), 0})
	}
	for saved, fault := range map[string]string{text: "", "\ufeff" + text + "\n": "", wide: "",
		text[:len(text)-4]: "truncated", wide[:len(wide)-40]: "truncated", "kind,address\n": "not a file", "PK\x03\x04": "not a file"} {
		name := filepath.Join(t.TempDir(), "archive")
		if err := os.WriteFile(name, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		var read int64
		n, err := Count(name, func(done, _ int64) { read = done })
		if fault == "" && (n != 1 || err != nil || read != int64(len(saved))) || fault != "" && (err == nil || !strings.Contains(err.Error(), fault)) {
			t.Errorf("%.20q has %d rows in %d bytes, %v", saved, n, read, err)
		}
	}
}

func TestTotalHasMessagesWithoutARoom(t *testing.T) {
	left := func(n int) exportformat.Note {
		return exportformat.Note{What: exportformat.RowMessage, Count: n, LeftOut: true}
	}
	res := exportformat.Result{Notes: []exportformat.Note{left(27), left(2), left(1), {What: "role", Count: 5, LeftOut: true}},
		Rooms: []exportformat.Comparison{{Found: 65, Source: exportformat.Tally{Messages: 63}, Pool: exportformat.Tally{Messages: 62}, Notes: []exportformat.Note{left(2), left(1)}}}}
	if got := Total(res); !strings.Contains(got, "the source has 92 messages, the file 63, and 62") {
		t.Error(got)
	}
}
