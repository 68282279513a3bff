package pagecheck

import (
	"archive/zip"
	"errors"
	"io"
	"path"
	"regexp"
	"strings"

	"parley/compliance/proof"
)

// The page may take 500 MB, including what the browser needs for a tab and for the compiled program.
const (
	// memoryBudget is the most live data for which the page begins a check.
	memoryBudget = 180 << 20
	// CollectorLimit is the soft limit for Go's garbage collector. worker.js has the hard limit.
	CollectorLimit = 200 << 20
)

// A check keeps one batch of events at a time, with its archive files. Attachments, pages and the other events only
// pass through. So the size of a proof says little about its memory.
const (
	perBatch     = 70 << 20 // for the 10,000 events that a batch usually has at most
	perBatchByte = 4
	perFile      = 2 << 10
	rsmfBatch    = 20 << 20 // RSMF has no batches: its check keeps a bounded number of days
)

// perKeptByte has the files from which a check keeps something to its end, with the memory for each of their bytes.
var perKeptByte = map[string]int64{
	proof.FileContext: 10, // accounts and rooms
	proof.FileIndex:   1,  // a hash for each selected event
	proof.FileProof:   4,
	proof.FileReport:  4,
	"earlier":         10, // the accounts and rooms of an information barrier
	"population.csv":  6,  // the messages of a supervision
}

// batchRange matches the first and the last event in the name of an archive file.
var batchRange = regexp.MustCompile(`-\d{20}-\d{20}`)

// estimateMemory returns about how many bytes the check of these files keeps at once.
func estimateMemory(files []File) int64 {
	var kept, texts, largestBatch int64
	documents, mails := map[string]int64{}, map[string]int64{} // bytes by batch
	for _, f := range files {
		name := path.Base(f.Path)
		kept += perFile
		switch batch := batchRange.FindString(name); {
		case path.Base(path.Dir(f.Path)) == proof.SharedDir:
		case name == proof.FileTexts:
			texts += f.Size
		case path.Ext(name) == ".rsmf":
			mails[""] = rsmfBatch
		case batch == "":
			kept += f.Size * perKeptByte[name]
		case path.Ext(name) == ".eml":
			mails[batch] += f.Size
		default:
			documents[batch] += f.Size
		}
	}
	for _, size := range documents {
		largestBatch = max(largestBatch, size)
	}
	for _, size := range mails {
		largestBatch = max(largestBatch, min(size, texts)) // the rest of a mail is attachments
	}
	return kept + perBatch + largestBatch*perBatchByte
}

// EstimateZipMemory returns about how many bytes the check of a zip file keeps at once.
func EstimateZipMemory(archive *io.SectionReader) int64 { return estimateMemory(listZip(archive)) }

// listZip returns the paths and unpacked sizes in a zip file. If it is damaged, the check says so.
func listZip(archive *io.SectionReader) (files []File) {
	const absurdSize = 1 << 40 // keeps the sums from overflowing
	list, err := zip.NewReader(archive, archive.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil
	}
	for _, f := range list.File {
		name := strings.ReplaceAll(f.Name, `\`, "/")
		files = append(files, File{Path: name, Size: int64(min(f.UncompressedSize64, absurdSize))})
	}
	return files
}
