package directories

import (
	"bytes"
	"image"
	"image/png"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/projections/chat"
)

func photo(t *testing.T, side int) string {
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewGray(image.Rect(0, 0, side, side))); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestTitlesAndPicturesFollowTheDirectory(t *testing.T) {
	f := newFirm(t)
	set := func(name, attribute string, values ...string) {
		f.change(func(c *content) { c.Entry("CN="+name+","+staff).Set(attribute, values...) })
	}
	wantPictures := func(changed, unreadable int) adminapi.DirectoryPictures {
		t.Helper()
		run, err := f.try(adminapi.SyncDirectory{}, false)
		got := run.Pictures
		if err != nil || got.Changed != changed || got.Unreadable != unreadable || got.Failure != "" {
			t.Fatalf("the sync reports %+v (%v), want %d changed and %d unreadable", got, err, changed, unreadable)
		}
		return got
	}
	hasPicture := func(name string) bool { return f.pool.State().Profile(user(name)).Picture != 0 }

	set("ann", "title", "Head of Rates")
	set("ann", "thumbnailPhoto", photo(t, 96))
	set("ben", "jpegPhoto", photo(t, 300))
	set("cat", "thumbnailPhoto", "BM: a bitmap")
	if example := wantPictures(2, 1).Example; !strings.HasPrefix(example, "cat@contoso.test: this is no picture") {
		t.Errorf("the unreadable picture is reported as %q", example)
	}
	if ann, _ := f.pool.State().User(user("ann")); ann.Info.Title != "Head of Rates" {
		t.Errorf("the title is %q", ann.Info.Title)
	}
	if !hasPicture("ann") || !hasPicture("ben") || hasPicture("cat") {
		t.Error("Ann and Ben must have a picture, and Cat none")
	}
	wantPictures(0, 1)

	own := &chatcmd.SetPicture{JPEG: []byte("own")}
	f.pool.Must(t, chat.Origin{By: user("cat"), Node: "n1"}, own)
	request := chat.Request{Origin: chat.Origin{By: user("ann"), Node: "n1"}, Command: own}
	if _, err := f.pool.Submit(t.Context(), request); chat.AsRefusal(err).Code != chat.CodeForbidden {
		t.Errorf("Ann replaces the directory's picture: %v", err)
	}

	set("ann", "thumbnailPhoto", photo(t, 97))
	set("ben", "jpegPhoto")
	set("cat", "thumbnailPhoto")
	wantPictures(2, 0)
	if !hasPicture("ann") || hasPicture("ben") || !hasPicture("cat") {
		t.Error("Ann must have the new picture, Ben none, and Cat her own")
	}
}

func TestPictureIsReadAgainOnlyAfterAChange(t *testing.T) {
	const hour = 3600e9
	checked := pictureCheck{at: 2 * hour, modified: hour, checksum: 7}
	for name, c := range map[string]struct {
		check     pictureCheck
		entry     accountEntry
		checksum  uint64
		isCurrent bool
	}{
		"unchanged":             {checked, accountEntry{modified: hour}, 7, true},
		"never read":            {pictureCheck{}, accountEntry{modified: hour}, 0, false},
		"entry changed":         {checked, accountEntry{modified: 3 * hour}, 7, false},
		"profile cleared":       {checked, accountEntry{modified: hour}, 0, false},
		"entry without a time":  {pictureCheck{at: hour, checksum: 7}, accountEntry{}, 7, false},
		"read in the same time": {pictureCheck{at: hour, modified: hour}, accountEntry{modified: hour}, 0, false},
	} {
		if got := c.check.isCurrent(c.entry, chat.Profile{Checksum: c.checksum}); got != c.isCurrent {
			t.Errorf("%s: the picture is current: %v", name, got)
		}
	}
}
