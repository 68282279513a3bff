package bench

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/stopped"
	"parley/compliance"
	"parley/compliance/eml"
	"parley/internal/past/logreplay"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// Parameters of the logs for the adapter eml. Everybody is a member of one closed room, through a group. One person in
// ten is connected, and these write. The earlier form of the mails names only them.
const (
	mailPeople      = 16_000
	connectedOneIn  = 10
	mailAttachments = 4
	smallAttachment = 64 << 10
	largeAttachment = 64 << 20
	auditedInFull   = 500_000 // with fewer events in the long log, the pool and the files are smaller too
)

// mailBench compares the two forms of the adapter eml, and its memory with small and large attachments.
func mailBench(ctx context.Context, o *options, r *report) (err error) {
	dir := filepath.Join(o.dir, "mail")
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	scaled := func(n int) int { return int(int64(n) * int64(min(o.audited, auditedInFull)) / auditedInFull) }
	people := max(scaled(mailPeople), 300)
	for _, size := range []int{30, 150, people} {
		scene := mailScene{people: people, roomSize: size, posts: o.audited / (2 * longTimes)}
		speed, err := scene.measure(ctx, o, filepath.Join(dir, fmt.Sprint(size)))
		if err == nil {
			err = r.add(fmt.Sprintf("eml with recipients, rooms of %d people", size), "events for a second of CPU",
				"events for a second of CPU, participants=sessions", speed, atLeast("ratio", 0.5), "")
		}
		if err != nil {
			return fmt.Errorf("eml, rooms of %d: %w", size, err)
		}
	}
	var peak [2]float64
	large := scaled(largeAttachment)
	for i, size := range []int{smallAttachment, large} {
		logDir := filepath.Join(dir, fmt.Sprint("files-", i))
		if _, err := (mailScene{people: 30, roomSize: 30, posts: 1000, fileSize: size}).write(ctx, logDir); err != nil {
			return err
		}
		if peak[i], err = peakOf(ctx, o, "mail", logDir); err != nil {
			return fmt.Errorf("memory of eml: %w", err)
		}
	}
	var memory series
	memory.add(peak[1], peak[0])
	return r.add(fmt.Sprintf("eml, %d attachments of %d MiB: resident memory at its peak", mailAttachments, large>>20),
		"MiB", fmt.Sprintf("MiB with attachments of %d KiB", smallAttachment>>10), memory, atMost("ratio", 1.25), "")
}

// mailScene describes a log for the adapter eml.
type mailScene struct {
	people, roomSize, posts int
	fileSize                int // 0: nobody shares files
}

// measure returns the speed of the form with recipients, beside that of the earlier form.
func (s mailScene) measure(ctx context.Context, o *options, dir string) (speed series, err error) {
	before, err := s.write(ctx, dir)
	if err != nil {
		return speed, err
	}
	out := dir + ".out"
	err = stopped.With([]string{dir}, func(l *log.Log, _ stopped.Extent) error {
		base, err := compliance.StateAt(ctx, l, before)
		if err != nil {
			return err
		}
		for round := range o.rounds {
			var rate [2]float64
			for _, side := range sides(round) {
				adapter := eml.New(eml.Config{Dir: out, Node: "n1", Format: eml.Format{Recipients: side == 1}})
				start := cpuTime()
				err := deliverAll(ctx, l, adapter, base)
				rate[side] = float64(l.Head().Offset-before) / max(cpuTime()-start, 1).Seconds()
				if err := errors.Join(err, os.RemoveAll(out)); err != nil {
					return err
				}
			}
			speed.add(rate[1], rate[0])
			o.progress("compliance: eml, rooms of %d: %s events for a second of CPU with recipients, %s without",
				s.roomSize, number(rate[1]), number(rate[0]))
		}
		return nil
	})
	return speed, err
}

// requests returns the commands that make the pool, its people, rooms and sessions.
func (s mailScene) requests() []chat.Request {
	node := chat.Origin{By: event.NodePrincipal("n1"), Node: "n1", Trusted: true}
	all := append([]chat.Request{
		{Origin: trusted, Command: &chat.FormPool{Domain: domain, PoolURI: "sip:parley@" + domain}},
		{Origin: node, Command: &chat.StartNode{Version: "bench"}},
	}, directory(s.people, 0)...)
	for room := range s.people / s.roomSize {
		group := &chat.CreateGroup{ID: event.GroupID(uuid.NewString())}
		group.Info.Name = fmt.Sprint("Group ", room)
		all = append(all, chat.Request{Origin: trusted, Command: group})
		var members []event.Principal
		for i := range s.roomSize {
			members = append(members, userURI(room*s.roomSize+i))
		}
		for some := range slices.Chunk(members, 1000) {
			all = append(all, chat.Request{Origin: trusted,
				Command: &chat.ChangeGroup{ID: group.ID, Info: group.Info, Add: some}})
		}
		all = append(all, chat.Request{Origin: trusted, Command: &chat.CreateRoom{ID: roomID(room),
			Info:   event.RoomInfo{Name: fmt.Sprint("Room ", room), Category: category, Privacy: event.PrivacyClosed},
			Access: []event.Access{{Principal: event.GroupPrincipal(group.ID), Role: event.RoleMember}}}})
		for i := 0; i < s.roomSize; i += connectedOneIn {
			all = append(all, chat.Request{Command: &chat.Join{Rooms: []event.RoomID{roomID(room)}},
				Origin: chat.Origin{By: members[i], Endpoint: "bench", Node: "n1", Incarnation: 1}})
		}
	}
	return all
}

// write writes the log, and returns the last event before the posts.
func (s mailScene) write(ctx context.Context, dir string) (before event.Offset, err error) {
	l, err := log.Open(filepath.Join(dir, datadir.Log), log.Options{})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	w := &logWriter{l: l}
	if err := w.decide(s.requests()); err != nil {
		return 0, err
	}
	before = w.next
	links, err := s.upload(w)
	if err != nil {
		return 0, err
	}
	texts, random := chatTexts(chatBytes), rand.New(rand.NewPCG(5, 6))
	rooms := s.people / s.roomSize
	var drafts []event.Draft
	for n := range s.posts {
		author := n%rooms*s.roomSize + random.IntN(s.roomSize/connectedOneIn)*connectedOneIn
		post := &event.Posted{Endpoint: "bench", MessageID: uint64(n/rooms + 1), Text: texts[random.IntN(len(texts))]}
		if n < len(links) {
			post.Links = links[n : n+1]
		}
		drafts = append(drafts, event.Draft{Event: post,
			Meta: event.Meta{By: userURI(author), Room: roomID(n % rooms), Node: "n1", Command: randomCommand(random)}})
		if len(drafts) == perEntry {
			if err := errors.Join(w.seal(drafts), ctx.Err()); err != nil {
				return 0, err
			}
			drafts = nil
		}
	}
	return before, errors.Join(w.seal(drafts), w.flush())
}

// upload records the files of the first room, and returns links to them.
func (s mailScene) upload(w *logWriter) (links []event.Link, err error) {
	for i := 0; i < mailAttachments && s.fileSize > 0; i++ {
		file := &event.FileUploaded{Endpoint: "bench", File: event.FileID(uuid.NewString()), Size: uint64(s.fileSize)}
		hash := sha256.New()
		if _, err := io.Copy(hash, generatedContent(file)); err != nil {
			return nil, err
		}
		file.SHA256 = hash.Sum(nil)
		meta := event.Meta{By: userURI(0), Room: roomID(0), Node: "n1"}
		if err := w.seal([]event.Draft{{Meta: meta, Event: file}}); err != nil {
			return nil, err
		}
		links = append(links, event.Link{Kind: event.LinkFile, URI: chat.FileURI(domain, roomID(0), file.File, ""),
			Name: fmt.Sprint("file ", i), Size: file.Size})
	}
	return links, nil
}

// generatedContent returns the content of a file, which follows from its id.
func generatedContent(f *event.FileUploaded) io.Reader {
	return io.LimitReader(rand.NewChaCha8(sha256.Sum256([]byte(f.File))), int64(f.Size))
}

// generatedFiles has the uploads of a log, by their files.
type generatedFiles map[event.FileID]event.Offset

// Settle implements compliance.SharedFiles.
func (generatedFiles) Settle(context.Context) error { return nil }

// Locate implements compliance.SharedFiles.
func (g generatedFiles) Locate(id event.FileID) (uploaded, removed event.Offset, err error) {
	return g[id], 0, nil
}

// Content implements compliance.SharedFiles.
func (generatedFiles) Content(_ context.Context, f *event.FileUploaded) (io.ReadCloser, error) {
	return io.NopCloser(generatedContent(f)), nil
}

// mailAll delivers a log as mails with attachments.
func mailAll(ctx context.Context, l *log.Log, dir string) error {
	files := generatedFiles{}
	for e, err := range logreplay.Events(ctx, l, 1, l.Head().Offset) {
		if err != nil {
			return err
		}
		if upload, ok := e.Event.(*event.FileUploaded); ok {
			files[upload.File] = e.Offset
		}
	}
	adapter := eml.New(eml.Config{Dir: dir, Node: "n1", Format: eml.Format{Recipients: true, Files: files}})
	return deliverAll(ctx, l, adapter, chat.NewStateToRead())
}
