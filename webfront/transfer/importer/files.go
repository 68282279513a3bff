package importer

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash"
	"io"

	"parley/internal/export/exportformat"
	"parley/projections/chat"
	"parley/webfront/files"
)

// incoming is the file whose pieces are being read.
type incoming struct {
	exportformat.File           // its last piece
	line              uint32    // of its first piece
	next              uint64    // where the next piece begins
	sum               hash.Hash // of the pieces so far
	known             bool      // the pool has the file, has removed it with its messages, or blocks its type
	key               files.Key // of its upload
	complete          bool      // all pieces were read
}

// file checks a piece of a file, or stores it. The last piece makes the file known to the pool.
func (p *pass) file(ctx context.Context, line uint32, v *exportformat.File) error {
	in := &p.incoming
	if v.Offset == 0 {
		if err := in.whole(p); err != nil {
			return err
		}
		if p.t.Files == nil {
			return chat.Refuse(chat.CodeUnavailable, "this node cannot store files that users share; ask another one")
		}
		room := exportformat.Mapped(p.ids.Rooms, v.Room)
		*in = incoming{line: line, sum: sha256.New(), key: files.Key{User: p.t.Origin.By, Room: room, Name: "import " + string(v.ID)}}
		exists, removed, err := p.t.Files.Known(ctx, v.ID)
		if err != nil {
			return err
		}
		was, _, err := p.t.Files.Get(v.ID)
		if err != nil {
			return err
		}
		_, recreated := p.removed.successors[v.Room]
		if _, inRoom := p.now().Room(was.Room); recreated && exists && !removed && !inRoom {
			return chat.Refuse(chat.CodeConflict,
				"the pool has not erased file %s of the removed room yet; repeat the import later", v.ID)
		}
		// The messages of a removed file are not restored either. But one that an interrupted import has left without its
		// message is removed after a day too.
		r, _ := p.now().Room(room)
		if in.known = exists; removed && r.LastMessage > 0 && (was.Dropped || was.Messages > 0) {
			in.known, p.content.leftOut[v.ID] = true, true
			p.notes.add(exportformat.Note{Room: room, What: exportformat.RowFile, Reason: "it was removed in this pool", Count: 1, LeftOut: true, Examples: []string{v.ID.Name(v.Extension)}})
		}
		if p.state == nil {
			p.t.Files.Forget(in.key) // of an import that was interrupted
		}
	} else if v.ID != in.ID || v.Offset != in.next || v.Size != in.Size || v.SHA256 != in.SHA256 || in.complete {
		return p.fault(line, chat.Refuse(chat.CodeInvalid, "the pieces of file %s are incomplete, or not in order; export the data again", v.ID))
	}
	in.File, in.next = *v, v.Offset+uint64(len(v.Content))
	in.complete = in.next >= v.Size
	in.sum.Write(v.Content)
	in.Content = nil
	if in.complete && (in.next != v.Size || hex.EncodeToString(in.sum.Sum(nil)) != v.SHA256) {
		return p.fault(line, chat.Refuse(chat.CodeInvalid, "the content of file %s has another size or SHA-256 than the file says; export the data again", v.ID))
	}
	if in.known {
		return nil
	}
	c := &chat.ImportFile{File: v.ID, Room: in.key.Room, Size: v.Size, SHA256: in.sum.Sum(nil), Extension: v.Extension}
	p.rules.markQuotas(p.now(), c)
	if v.Offset == 0 {
		// The type is known from the first piece, so that the check skips the same files as the import.
		kind := files.KindOf(io.NewSectionReader(bytes.NewReader(v.Content), 0, int64(len(v.Content))))
		blocked := cmp.Or(p.t.Files.CheckName(v.ID.Name(v.Extension)), p.t.Files.CheckName("."+kind.Extension))
		if blocked != nil {
			in.known = true
			p.skipRefusedFile(v, chat.AsRefusal(blocked))
			return nil
		}
	}
	if p.state == nil {
		stored, err := p.store(ctx, v, c)
		if err != nil || !stored {
			p.t.Files.Forget(in.key)
			return err
		}
	}
	if !in.complete {
		return nil
	}
	err := p.give(ctx, line, c)
	if p.state == nil {
		p.t.Files.Forget(in.key)
	}
	return err
}

// whole refuses a file that ends before its last piece.
func (in *incoming) whole(p *pass) error {
	if in.sum == nil || in.complete {
		return nil
	}
	return p.fault(in.line, chat.Refuse(chat.CodeInvalid, "the last pieces of file %s are missing; export the data again", in.ID))
}

// maxRefused is the maximum number of refused files in a result.
const maxRefused = 1000

// store stores a piece, and completes the command with what is known of the content after the last one. It returns false if the pool
// does not accept the file; the import goes on without it.
func (p *pass) store(ctx context.Context, v *exportformat.File, c *chat.ImportFile) (bool, error) {
	in := &p.incoming
	have, err := p.t.Files.Append(in.key, v.Size, v.Offset, bytes.NewReader(v.Content))
	if err == nil && have != in.next {
		err = chat.Refuse(chat.CodeUnavailable, "this node could not store file %s; try again", v.ID)
	}
	if err != nil || !in.complete {
		return err == nil, err
	}
	done, err := p.t.Files.Finish(ctx, in.key, v.ID.Name(v.Extension))
	var refusal *chat.Refusal
	if errors.As(err, &refusal) && refusal.Code != chat.CodeUnavailable {
		p.skipRefusedFile(v, refusal)
		return false, nil
	}
	c.Type, c.Width, c.Height, c.Scanner = done.Kind.Type, done.Kind.Width, done.Kind.Height, done.Scanner
	return true, err
}

// skipRefusedFile reports a file with a blocked type or a virus.
func (p *pass) skipRefusedFile(v *exportformat.File, refusal *chat.Refusal) {
	named := v.ID.Name(v.Extension) + ": " + refusal.Text
	p.content.leftOut[v.ID] = true
	p.notes.add(exportformat.Note{Room: p.incoming.key.Room, What: exportformat.RowFile,
		Reason: "the pool does not accept it", Count: 1, LeftOut: true, Examples: []string{named}})
	if len(p.res.Refused) < maxRefused {
		p.res.Refused = append(p.res.Refused, named)
	}
}
