package proofcheck

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"io/fs"
	"testing"
)

// deflated returns page1.zip and a file ._a, compressed. The data of the file named padded is followed by a header.
func deflated(t *testing.T, extra, padded string) []byte {
	in := repacked(t, func(*zip.FileHeader) {}, "._a")
	original := must(zip.NewReader(in.Zip, in.Size))
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, entry := range original.File {
		var data bytes.Buffer
		compressor := must(flate.NewWriter(&data, flate.BestSpeed))
		must(compressor.Write(must(fs.ReadFile(original, entry.Name))))
		if err := compressor.Close(); err != nil {
			t.Fatal(err)
		}
		if entry.Name == padded {
			data.WriteString(localHeader)
		}
		header := entry.FileHeader
		header.Flags, header.Method, header.CompressedSize64 = 0, zip.Deflate, uint64(data.Len())
		if entry.Name == "._a" {
			header.Extra = []byte(extra)
		}
		must(data.WriteTo(must(w.CreateRaw(&header))))
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestHeadersMustAgreeWithTheList(t *testing.T) {
	const sameName, otherName = "up\x08\x00\x01CRC.._a", "up\x08\x00\x01CRC.a.b"
	const methodAt, sizeAt = 8, 18
	sound := deflated(t, sameName, "")
	changedAt := func(offset int) []byte {
		changed := bytes.Clone(sound)
		changed[offset]++
		return changed
	}
	options := Options{Key: stored("page1.vkey")}
	expect(t, "sound", Check(received("case.zip", sound), options), "")
	for name, content := range map[string][]byte{
		"a name only in the header": bytes.Replace(sound, []byte(sameName), []byte(otherName), 1),
		"a third name":              deflated(t, sameName+otherName, ""),
		"another method":            changedAt(methodAt),
		"another size":              changedAt(sizeAt),
	} {
		expect(t, name, Check(received("case.zip", content), options), ambiguousZip)
	}
}

func TestDamageToAnyFileIsNamed(t *testing.T) {
	sound := received("", stored("page1.zip"))
	for _, entry := range must(zip.NewReader(sound.Zip, sound.Size)).File {
		in := repacked(t, func(h *zip.FileHeader) {
			if h.Name == entry.Name {
				h.CRC32++
			}
		})
		expect(t, entry.Name, Check(in, Options{Key: stored("page1.vkey")}), damaged)
	}
}

func TestNoEntryCanHideInAnother(t *testing.T) {
	sound := received("", deflated(t, "", ""))
	for _, entry := range must(zip.NewReader(sound.Zip, sound.Size)).File {
		in := received("case.zip", deflated(t, "", entry.Name))
		expect(t, entry.Name, Check(in, Options{Key: stored("page1.vkey")}), "Not proven")
	}
}
