package ediscovery

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/url"
	"path/filepath"
	"strings"

	"parley/app/internal/apiclient"
	"parley/compliance"
	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	spooling "parley/internal/storage/spool"
)

// Cut is a delivery that was written again, as `feed replay --json` prints it.
type Cut struct {
	First  uint64 `json:"first"`
	Last   uint64 `json:"last"`
	Name   string `json:"name"`
	Bytes  uint64 `json:"bytes"`
	SHA256 string `json:"sha256"`
	Files  int    `json:"files"`
}

// Replay writes what a feed has delivered from..to into a directory again. It calls each for a delivery whose files are complete.
func Replay(ctx context.Context, c *apiclient.Client, feed, dir string, from, to uint64, each func(Cut) error) error {
	return replay(ctx, c, feed, dir, apiclient.Numbers(map[string]uint64{"from": from, "to": to}), each)
}

// ReplayRefused is Replay for the refused mails that are not released.
func ReplayRefused(
	ctx context.Context, c *apiclient.Client, feed, dir string, from, to uint64, each func(Cut) error,
) error {
	query := apiclient.Numbers(map[string]uint64{"from": from, "to": to})
	query.Set("refused", "true")
	return replay(ctx, c, feed, dir, query, each)
}

func replay(ctx context.Context, c *apiclient.Client, feed, dir string, query url.Values, each func(Cut) error) error {
	cuts := 0
	rc := receiver{dir: dir, each: func(cut Cut) error { cuts++; return each(cut) }}
	defer rc.drop()
	err := c.Stream(ctx, apiclient.Get(query, "feeds", feed, "replay"), rc.line)
	if err == nil && (!rc.ended || len(rc.archive) > 0) {
		return class.Errorf(apiclient.ErrUnavailable, "the node ended its answer too early: the files of %d deliveries are complete, and the others are missing; try again", cuts)
	}
	return err
}

// receiver writes the files of a replay. They get their names after their cut has ended and the file named in the
// receipt matches the receipt. After a broken connection the incomplete files have no names.
type receiver struct {
	dir     string
	kept    *spooling.Spool // has archive
	archive map[string]*spooling.File
	each    func(Cut) error
	ended   bool
}

// add appends to a file of the present cut.
func (rc *receiver) add(name string, piece []byte) error {
	if rc.kept == nil {
		if err := (compliance.OS{}).MkdirAll(rc.dir); err != nil {
			return err
		}
		rc.kept = spooling.New(func() (string, uint64) { return rc.dir, math.MaxUint64 })
		rc.archive = map[string]*spooling.File{}
	}
	if rc.archive[name] == nil {
		rc.archive[name] = rc.kept.Create()
	}
	_, err := rc.archive[name].Write(piece)
	return err
}

// drop forgets the files of the present cut.
func (rc *receiver) drop() {
	if rc.kept != nil {
		rc.kept.Close()
	}
	rc.kept, rc.archive = nil, nil
}

// matches reports whether the file that a receipt names has its size and hash.
func (rc *receiver) matches(receipt *adminapi.FeedFile) bool {
	file, hash := rc.archive[receipt.Name], sha256.New()
	if file == nil {
		return false
	}
	n, err := io.Copy(hash, file.Reader())
	return err == nil && uint64(n) == receipt.Bytes && hex.EncodeToString(hash.Sum(nil)) == receipt.SHA256
}

func (rc *receiver) line(b []byte) error {
	var l adminapi.FeedFile
	if err := json.Unmarshal(b, &l); err != nil {
		return fmt.Errorf("read the answer of the node: %w", err)
	}
	switch {
	case l.Ended:
		rc.ended = true
	case l.File != "":
		if l.File != filepath.Base(l.File) || strings.HasPrefix(l.File, ".") {
			return fmt.Errorf("the node sent a file with the name %q, which is not valid", l.File)
		}
		p, err := base64.StdEncoding.DecodeString(l.Data)
		if err != nil {
			return fmt.Errorf("read the answer of the node: %w", err)
		}
		return rc.add(l.File, p)
	case l.First == 0:
		return fmt.Errorf("the node sent a line that this program does not know; use the version that the node runs: %s", b)
	default:
		if l.Name != "" && !rc.matches(&l) {
			return fmt.Errorf("the node sent %s with a content that differs from what the feed has delivered; try again", l.Name)
		}
		contents := map[string]*io.SectionReader{}
		for name, file := range rc.archive {
			contents[name] = file.Reader()
		}
		if err := compliance.PlaceContents(compliance.OS{}, rc.dir, contents, l.Name); err != nil {
			return err
		}
		n := len(rc.archive)
		rc.drop()
		return rc.each(Cut{uint64(l.First), uint64(l.Last), l.Name, l.Bytes, l.SHA256, n})
	}
	return nil
}
