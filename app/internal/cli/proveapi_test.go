package cli

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

// askAPIForProofs: a program gets the formats that the commands get, also with the parameters of release 0.7.
// wall is the id of an information barrier.
func askAPIForProofs(t *testing.T, dir, wall string) {
	t.Helper()
	client, err := apiclient.New(apiclient.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	download := func(target string, to io.Writer) error {
		address, err := url.Parse(target)
		if err != nil {
			return err
		}
		return client.Download(t.Context(), apiclient.Get(address.Query(), strings.Split(address.Path, "/")...), to)
	}
	const selection = "case/zip?user=alice&selected_only=true&withhold_room=lobby"
	report := "walls/" + wall + "/proof"
	for _, c := range []struct {
		targets            []string
		file, format, page string
	}{
		{[]string{selection, selection + "&version=3", selection + "&version=7"},
			proof.PageDir + "/" + proof.FileProof, proof.Format, proof.PageFormat},
		{[]string{report, report + "?version=3&cover=true", report + "?cover=false"},
			proof.FileProof, proof.Format, ""},
	} {
		for _, target := range c.targets {
			var zipped bytes.Buffer
			if err := download(target, &zipped); err != nil {
				t.Fatalf("%s: %v", target, err)
			}
			if format, page := formatsIn(t, zipped.Bytes(), c.file); format != c.format || page != c.page {
				t.Errorf("%s has the format %s and the page %q", target, format, page)
			}
		}
	}
	var ofFeed adminapi.FeedProof
	err = client.Do(t.Context(), apiclient.Get(nil, "feeds", "lyncxml", "proof"), &ofFeed)
	if err != nil || !bytes.Contains(ofFeed.Proof, []byte(proof.Format)) {
		t.Errorf("the proof of a feed: %s, %v", ofFeed.Proof, err)
	}
	for _, target := range []string{selection + "&version=2", selection + "&version=8", "case/count?version=1",
		report + "?version=2", "feeds/lyncxml/proof?texts=false"} {
		problem, refused := errors.AsType[*adminapi.Problem](download(target, io.Discard))
		if !refused || problem.Code != string(chat.CodeInvalid) || !strings.Contains(problem.Detail, "is not one of") {
			t.Errorf("%s: %+v", target, problem)
		}
	}
}

// formatsIn returns the formats of a proof and of its page, from the proof.json with a name in a zip file.
func formatsIn(t *testing.T, zipped []byte, name string) (format, page string) {
	t.Helper()
	files, err := zip.NewReader(bytes.NewReader(zipped), int64(len(zipped)))
	if err != nil {
		t.Fatal(err)
	}
	var statement struct {
		Format string
		Case   struct{ Page string }
	}
	content, err := fs.ReadFile(files, name)
	if err := errors.Join(err, json.Unmarshal(content, &statement)); err != nil {
		t.Fatal(err)
	}
	return statement.Format, statement.Case.Page
}

// A node of 0.7 writes its oldest formats by default, and these reveal more than the sender has chosen.
func TestCommandsAskForTheNewestFormat(t *testing.T) {
	asked := make(chan url.Values, 1)
	node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case asked <- r.URL.Query():
		default:
		}
		http.Error(w, "this node only listens", http.StatusConflict)
	}))
	defer node.Close()
	dir := t.TempDir()
	token := filepath.Join(dir, "admin.token")
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})
	err := errors.Join(os.WriteFile(token, []byte("parley_token\n"), 0o600),
		os.WriteFile(filepath.Join(dir, "ca.pem"), ca, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	const defaults = "format=csv&option=files%3Dtrue&selected_only=true&version=7"
	for _, c := range []struct{ command, out, want string }{
		{"case export", "case", defaults + "&without_policy_matches=true"},
		{"case export --user ann", "case.zip",
			strings.Replace(defaults, "&version", "&user=ann&version", 1) +
				"&with_rooms=true&without_policy_matches=true"},
		{"wall prove deals", "wall.zip", "cover=true&short=true&version=3"},
		{"supervision prove desk", "desk.zip", "cover=true"},
		{"feed prove --feed archive", "feed", "texts=true"},
	} {
		options := []string{"--server", node.URL, "--credentials", token, "--out", filepath.Join(dir, c.out)}
		var said strings.Builder
		newApp(&said, &said, "HOME="+dir).run(t.Context(), append(strings.Fields(c.command), options...))
		select {
		case query := <-asked:
			if query.Encode() != c.want {
				t.Errorf("%s asks with %s, want %s", c.command, query.Encode(), c.want)
			}
		default:
			t.Errorf("%s has not asked: %s", c.command, &said)
		}
	}
}
