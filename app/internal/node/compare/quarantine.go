package compare

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// quarantineFile is a file in the data directory. It prevents the start of a node that differed from the others.
const quarantineFile = "quarantine"

// Quarantined returns an error if the node with this data directory is in quarantine.
func Quarantined(data string) error {
	name := filepath.Join(data, quarantineFile)
	why, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	if err != nil {
		return err
	}
	return fmt.Errorf("this node is in quarantine, so it does not start: %s. "+
		"Keep a copy of %s for the analysis. If the room state or the verifiable index differs, remove %s and "+
		"the directories views and search, which are rebuilt from the log. "+
		"If the log differs, run `parley pool rejoin --set-aside`", why, data, name)
}

// quarantine prevents the next start of the node, and returns why it must end. If the process crashes before the file is written, the next
// comparison has the same result.
func quarantine(data string, why error) error {
	if err := os.WriteFile(filepath.Join(data, quarantineFile), []byte(why.Error()), 0o600); err != nil {
		why = errors.Join(why, err)
	}
	return fmt.Errorf("the node goes into quarantine, because most nodes have other data: %w", why)
}
