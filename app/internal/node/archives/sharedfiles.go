package archives

import (
	"context"
	"io"

	"parley/compliance"
	"parley/log/event"
)

// SharedFiles returns the files that users have shared, for adapters and proofs.
func (a *Archives) SharedFiles() compliance.SharedFiles { return sharedFiles{a} }

type sharedFiles struct{ archives *Archives }

// Settle implements compliance.SharedFiles.
func (s sharedFiles) Settle(ctx context.Context) error {
	_, _, err := s.archives.Files.Known(ctx, "") // it waits for the index
	return err
}

// Locate implements compliance.SharedFiles.
func (s sharedFiles) Locate(id event.FileID) (uploaded, removed event.Offset, err error) {
	f, _, err := s.archives.Files.Get(id)
	return f.Offset, f.Removed, err
}

// Content implements compliance.SharedFiles.
func (s sharedFiles) Content(ctx context.Context, f *event.FileUploaded) (io.ReadCloser, error) {
	content, err := s.archives.Files.Content(ctx, f)
	if err != nil { // a nil *os.File is no nil io.ReadCloser
		return nil, err
	}
	return content, nil
}
