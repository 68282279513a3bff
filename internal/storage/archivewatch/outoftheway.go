package archivewatch

// The regular check sees only the visible names in a directory and in its folder of copies. A proof says that nothing
// was added, so it also looks at hidden files and into subdirectories.

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"

	"parley/compliance/proof"
)

// markName is destination.MarkName. A subdirectory that has it is another archive, or has backups.
const markName = ".parley-destination"

// systemDirs are made by file systems and file servers. Snapshots have the whole archive many times over.
var systemDirs = []string{
	"lost+found", ".snapshot", ".snapshots", ".snap", ".zfs", ".ckpt", "~snapshot", "#snapshot", "#recycle", ".recycle",
	"@eaDir", "@Recycle", ".@__thumb", ".AppleDouble", ".TemporaryItems", ".Trashes", ".fseventsd", ".Spotlight-V100",
	"$RECYCLE.BIN", "System Volume Information",
}

// passingFile matches the temporary files of the mark, and what file servers make of files that are removed while open.
var passingFile = regexp.MustCompile(
	`^(` + regexp.QuoteMeta(markName) + `\..+\.tmp|\.(nfs|_*smb|fuse_hidden)\w+)$`)

// findOutOfTheWay returns the foreign and temporary files that the listing of a directory lacks. skipped has what
// seems to belong to somebody else. Anybody can choose such a name, so a proof must say that it has not checked them.
func findOutOfTheWay(ctx context.Context, l *listing) (foreign, skipped []string) {
	if l.err != nil {
		return nil, nil
	}
	dir := os.DirFS(l.dir)
	_ = fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error { // the caller looks at ctx
		base := path.Base(name)
		isListed := (path.Dir(name) == "." || path.Dir(name) == sharedDir) && base[0] != '.' && !proof.Litter(base)
		switch {
		case name == "." || errors.Is(err, fs.ErrNotExist):
		case err != nil: // nobody can say what is in there
			foreign = append(foreign, name)
		case entry.IsDir():
			_, noMark := fs.Stat(dir, path.Join(name, markName))
			if slices.Contains(systemDirs, base) || noMark == nil {
				skipped = append(skipped, name+"/")
				return fs.SkipDir
			}
		case isListed, name == markName:
		case passingFile.MatchString(base), proof.Litter(base):
			skipped = append(skipped, name)
		default:
			foreign = append(foreign, name)
		}
		return ctx.Err()
	})
	return foreign, skipped
}
