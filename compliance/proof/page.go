package proof

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/text/unicode/norm"

	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/page"
	"parley/internal/export/mentioned"
	"parley/log/event"
)

// A case with a page has the directory of its proof in PageDir. Beside it are the page, and the shared files under their names.
// Both follow from the proven events alone, so the verifier draws the page again and compares the bytes. Only a cover
// with featureCover is signed instead.
const (
	PageFormat = page.Format5 // the Case.Page of new cases
	PageDir    = "proof"
)

var pageFormats = []string{page.Format, page.Format2, page.Format3, page.Format4, page.Format5}

// WritePage checks the directory of an export whose Page is set, and calls out with each file that belongs beside
// PageDir. The shared files are among them, so SharedDir does not belong into PageDir. The last file is
// FileCoverSignature within PageDir. signer has signed the export, and key is its public key.
func WritePage(dir fs.FS, key note.Verifier, signer note.Signer, out func(name string, content io.Reader) error) error {
	v := newVerifier(dir)
	v.out, v.signer = out, signer
	if err := v.run(nil, []note.Verifier{key}); err != nil {
		return err
	}
	if f := v.report.Findings; len(f) > 0 {
		return fmt.Errorf("the export does not pass its own check: %s", f[0])
	}
	return nil
}

// proofIn returns the directory of the proof, and whether it is PageDir.
func proofIn(dir fs.FS) (_ fs.FS, below bool) {
	has := func(name string) bool {
		_, err := fs.Stat(dir, name)
		return err == nil
	}
	lacksOnlyProof := has(PageDir+"/"+FileCheckpoint) && !has(FileProof) // so that the finding names the right file
	if !has(PageDir+"/"+FileProof) && !lacksOnlyProof {
		return dir, false
	}
	sub, _ := fs.Sub(dir, PageDir) // the name is valid
	return sub, true
}

// Litter reports whether macOS or Windows have added a file, when they showed or packed a directory. The verifier only counts such
// files. No page leads to one, because no shared file gets such a name.
func Litter(name string) bool {
	base := strings.ToLower(path.Base(name))
	return base == ".ds_store" || base == "thumbs.db" || base == "desktop.ini" || strings.HasPrefix(base, "._")
}

// paging is the page of a case while it is checked or written.
type paging struct {
	*page.Book
	scene  func(event.RoomID) string // the last names of rooms
	shared []upload                  // whose contents the case must have

	needs06 bool // verifiers of version 0.5 do not know a selected event in full
}

// newPaging returns the page of a case, in the format that the case names.
func newPaging(p *Proof, scene *contents.Scene) *paging {
	about := p.Case
	if about.Page != page.Format {
		book := page.NewWithAuthors(about.Page, about.Authors)
		book.Restored, book.Hidden = about.Restored, about.Hidden
		book.Mentioned, book.HasSignedCover = mentioned.NamesOf(about.Mentioned), p.Has(featureCover)
		return &paging{Book: book, scene: scene.Room}
	}
	return &paging{Book: page.New(), scene: scene.Room}
}

// beside checks or writes what is beside PageDir.
func (v *verifier) beside() error {
	if v.out != nil {
		return v.draw(v.writePage, v.copyShared)
	}
	there := map[string]string{} // by their composed names, because macOS decomposes them
	if err := fs.WalkDir(v.top, ".", func(name string, d fs.DirEntry, err error) error {
		switch composed := norm.NFC.String(name); {
		case err != nil:
			return err
		case name == PageDir:
			return fs.SkipDir
		case d.IsDir() || Litter(name):
		case there[composed] != "":
			v.find(name, "is there twice, with its letters encoded in two ways")
		default:
			there[composed] = name
		}
		return nil
	}); err != nil {
		return err
	}
	take := func(name string) string {
		defer delete(there, name)
		return cmp.Or(there[name], name)
	}
	if v.paging != nil {
		if err := v.draw(func(name string, b []byte) error { return v.checkPage(take(name), b) },
			func(name string, f upload) error { return v.sameContent(v.top, take(name), f) }); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Values(there)) {
		v.find(name, uncovered)
	}
	return nil
}

// draw passes on the shared files under their names, and then the pages.
func (v *verifier) draw(put func(name string, b []byte) error, share func(name string, f upload) error) error {
	p, r := v.paging, v.report
	p.SetForwards(v.forwards)
	p.SetVersions(v.further)
	for _, f := range p.shared {
		if err := share(p.Share(f.FileUploaded), f); err != nil {
			return err
		}
	}
	p.Begin(p.scene, put)
	again, scratch := *v, *r // the events were counted before
	again.report, scratch.Said = &scratch, Said{}
	c := again.comparison()
	c.show = func(e *event.Head) error { return p.Add(e, c.files.Entries(e), c.remover(e)) }
	if err := c.walk(); errors.Is(err, errFound) {
		return errors.New("its files have changed while they were checked")
	} else if err != nil {
		return err
	}
	about, said, signer := r.Case, &r.Said, v.chain[len(v.chain)-1]
	facts := page.Facts{Key: keyName(signer.Name(), signer.KeyHash()), Size: r.Checkpoint.Size, Root: r.Checkpoint.Root.String(), Adapter: said.Adapter,
		Rooms: about.Rooms, People: about.People, During: about.During, Since: about.Since, Until: about.Until, ByPosting: about.ByPosting,
		Selection: r.Selection != nil, Unsalted: r.Unsalted, Earlier: said.Earlier, Withheld: said.Withheld, Unheld: said.Unheld,
		FilesRemoved: said.Shared.Removed, FilesLacking: said.Shared.Without + said.Shared.Foreign + said.Shared.Unselected}
	for _, n := range said.Unshown {
		facts.Unshown += n
	}
	if r.Selection != nil {
		facts.Vouched, facts.Indexed = r.Selection.Vouched, r.Selection.Indexed
		facts.WithoutPath = r.Selection.WithoutPath
	}
	if about.Later != nil {
		facts.ImportedLater = about.Later.Messages
	}
	if about.Newer != nil {
		facts.CorrectedLater = about.Newer.Messages
	}
	facts.WithConversations, facts.Conversations = about.WithConversations, len(about.Conversations)
	facts.UnknownConversations = said.UnknownConversations
	facts.WithRooms, facts.ReceivedInRooms = about.WithRooms, said.ReceivedInRooms
	facts.ImportedConversations = len(about.ImportedConversations)
	for _, group := range about.Groups {
		facts.Groups = append(facts.Groups, page.Group(group))
	}
	for _, owner := range about.EarlierOwners {
		facts.EarlierOwners = append(facts.EarlierOwners, page.EarlierOwner(owner))
	}
	for _, withheld := range about.Withheld {
		facts.WithheldRooms = append(facts.WithheldRooms, page.WithheldRoom(withheld))
	}
	facts.WithheldOutside, facts.FilesElsewhere = said.WithheldOutside, about.FilesElsewhere
	facts.FilesLacking -= about.FilesElsewhere
	facts.Needs06, facts.Needs07 = p.needs06, bool(r.needs07)
	if p.HasSignedCover {
		facts.Verdict = r.genuineVerdict()
	} else {
		facts.Verdict = oldCover{r}.verdict()
	}
	facts.Culled = page.Culled{Plan: about.Culling, ListedMessages: said.Listed,
		WithheldMessages: said.WithheldMessages}
	return p.End(&facts)
}

// remover returns the event that removed the text of a message, or nil if the proof does not show which one it was.
func (c *comparison) remover(e *event.Head) *event.Head {
	if !e.Erased {
		return nil
	}
	for _, x := range c.removals.of(e, event.Offset(c.proof.Size)+1) {
		if !c.opened.sealed(x) {
			return x
		}
	}
	return c.vouchedRemover(e)
}

// copyShared checks a shared file, and writes it under its name.
func (v *verifier) copyShared(name string, f upload) error {
	stored := SharedDir + "/" + f.File.Name(f.Extension)
	if err := v.sameContent(v.dir, stored, f); err != nil {
		return err
	}
	in, err := v.dir.Open(stored)
	if err != nil {
		return err
	}
	return errors.Join(v.out(name, in), in.Close())
}

// writePage passes a page on, and after the cover its signature.
func (v *verifier) writePage(name string, content []byte) error {
	if err := v.out(name, bytes.NewReader(content)); err != nil || name != fileCover || !v.proof.Has(featureCover) {
		return err
	}
	signature, err := coverFiles{name: content}.sign(v.signedText, v.report.genuineVerdict().Result, v.signer)
	if err != nil {
		return err
	}
	return v.out(PageDir+"/"+FileCoverSignature, bytes.NewReader(signature))
}

// checkPage compares a page with what it must be. want is the page as this version draws it.
func (v *verifier) checkPage(name string, want []byte) error {
	if name == fileCover && v.proof.Has(featureCover) {
		return v.checkCover(v.top, coverFiles{name: want}, v.report.genuineVerdict().Result)
	}
	const quoted = 1 << 10 // bytes beyond the right end, for the finding
	f, err := v.top.Open(name)
	if err != nil {
		return v.missing(name, err)
	}
	got, err := io.ReadAll(io.LimitReader(f, int64(len(want)+quoted)))
	if err := errors.Join(err, f.Close()); err != nil || bytes.Equal(got, want) {
		return err
	}
	v.find(name, "is not the page that the proven events give: %s", difference(got, want))
	return nil
}
