package proof

import (
	"hash"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/internal/export/verdict"
)

// SignCoverOfReport returns FileCoverSignature for the files as they are, as another version or a dishonest pool would.
func SignCoverOfReport(dir fstest.MapFS, result verdict.Result, by note.Signer) ([]byte, error) {
	hashes := map[string]hash.Hash{}
	for name, file := range dir {
		hashes[name] = NewContextHash()
		hashes[name].Write(file.Data)
	}
	cover := coverFiles{fileCover: dir[fileCover].Data, FileReport: dir[FileReport].Data}
	return cover.sign(caseText(dir[FileProof].Data, hashes), result, by)
}
