package proof

import (
	"fmt"
	"path"
	"strings"
)

// AddedDir has a note for each file that was in an archive although no feed has delivered it. No receipt covers such a
// note, so every verifier rejects the proof and names the file. The file's content could be anything, and stays out.
const AddedDir = "added"

// AddedNote is the content of such a note.
const AddedNote = "The archive had a file with this name when the proof was made, but the feed never delivered it.\n"

// AddedName returns the name of the note for a file of an archive. It escapes what not all systems accept or show in
// a name.
func AddedName(file string) string {
	const longest = 240 // bytes of a name, which escaping must not take beyond the limit of file systems
	base, isCopy := strings.CutPrefix(file, SharedDir+"/")
	var name []byte
	for i, c := range []byte(base) {
		hides := i == 0 && c == '.'
		if hides || c < ' ' || c > '~' || strings.IndexByte(`%\/:*?"<>|`, c) >= 0 {
			name = fmt.Appendf(name, "%%%02X", c)
		} else {
			name = append(name, c)
		}
	}
	name = name[:min(len(name), longest)]
	if isCopy {
		return path.Join(AddedDir, SharedDir, string(name))
	}
	return path.Join(AddedDir, string(name))
}

// whyUncovered returns the finding for a file of an archive's proof that nothing covers.
func whyUncovered(name string) string {
	if strings.HasPrefix(name, AddedDir+"/") {
		return "stands for a file that was added to the archive: the feed never delivered it"
	}
	return uncovered
}
