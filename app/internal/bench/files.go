package bench

import (
	"archive/zip"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"path/filepath"
	"strings"
	"time"

	"parley/internal/base/wait"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/sampletext"
	"parley/projections/chat"
)

const (
	earlierFiles  = 1000
	documentPages = 20
	earlierPages  = 3
	linesOfPage   = 50
	chattingBots  = 12
	chatPause     = 50 * time.Millisecond // of a bot between two posts, so that the pool is in use, but not saturated
	waitingFiles  = `parley_files{outcome="waiting"}`
)

// filesBench measures what it costs three nodes to read the contents of files.
func filesBench(ctx context.Context, o *options, r *report) error {
	nodes, err := spawnPool(ctx, o, childConfig{Dir: filepath.Join(o.dir, "files")}, chattingBots, 1)
	defer killAll(nodes)
	if err != nil {
		return err
	}
	bots := make([]*bot, chattingBots)
	for i := range bots {
		bots[i] = &bot{addr: nodes[i%len(nodes)].hello.HTTPS, text: sampletext.NewText(uint64(i))}
		if err := bots[i].signIn(ctx, userAddress(i), roomID(0)); err != nil {
			return err
		}
	}
	if err := measureNewDocuments(ctx, o, r, bots[0], nodes[0]); err != nil {
		return err
	}
	return measureEarlierFiles(ctx, o, r, bots, nodes[0])
}

// measureNewDocuments compares the time until a document is searchable with that of a message.
func measureNewDocuments(ctx context.Context, o *options, r *report, b *bot, node *process) error {
	var shared int
	for _, kind := range []struct {
		name, file string
		sample     func(*sampletext.Text, int) string
		rounds     int
	}{
		{"a Word file", "report.docx", sampleDOCX, o.rounds},
		{"a node's first PDF file", "report.pdf", samplePDF, 1},
		{"a later PDF file", "report.pdf", samplePDF, o.rounds},
	} {
		var took series
		for range kind.rounds {
			document := kind.sample(b.text, documentPages)
			ofDocument, err := timeUntilIndexed(ctx, node, func() error { return b.share(ctx, kind.file, document) })
			if err != nil {
				return err
			}
			ofMessage, err := timeUntilIndexed(ctx, node, func() error {
				_, err := postFor(ctx, 0, []*bot{b}, nil, new(answers))
				return err
			})
			if err != nil {
				return err
			}
			took.add(ofDocument.Seconds(), ofMessage.Seconds())
		}
		shared += kind.rounds
		if read, err := node.metric(ctx, `parley_files{outcome="read"}`); err != nil || int(read) != shared {
			return errors.Join(fmt.Errorf("%v of %d documents were read", read, shared), err)
		}
		name := fmt.Sprintf("%s of %d pages: from its upload until it is searchable", kind.name, documentPages)
		if err := r.add(name, "s", "s for a message", took, atMost("value", 5), ""); err != nil {
			return err
		}
	}
	return nil
}

// timeUntilIndexed returns the time from the start of a change until the node has read all files and indexed them.
func timeUntilIndexed(ctx context.Context, node *process, change func() error) (time.Duration, error) {
	began := time.Now()
	if err := change(); err != nil {
		return 0, err
	}
	for { // the post has needed the file, so the node's list of files has it
		waiting, err := node.metric(ctx, waitingFiles)
		if err != nil {
			return 0, err
		}
		if waiting == 0 {
			break
		}
		if err := wait.Sleep(ctx, 50*time.Millisecond); err != nil {
			return 0, err
		}
	}
	const indexLag = "parley_search_lag_events"
	for {
		if lag, err := node.metric(ctx, indexLag); err != nil || lag == 0 {
			return time.Since(began), err
		}
		if err := wait.Sleep(ctx, 50*time.Millisecond); err != nil {
			return 0, err
		}
	}
}

// measureEarlierFiles shares files while reading is off, and then lets bots post with reading off and on, in turns.
func measureEarlierFiles(ctx context.Context, o *options, r *report, bots []*bot, node *process) error {
	if _, err := node.do(order{Do: "file-reading"}); err != nil {
		return err
	}
	each := (max(earlierFiles/o.scale, 200) + len(bots) - 1) / len(bots)
	err := together(len(bots), func(i int) (err error) {
		for n := 0; n < each && err == nil; n++ {
			err = bots[i].share(ctx, "report.pdf", samplePDF(bots[i].text, earlierPages))
		}
		return err
	})
	if err != nil {
		return err
	}
	var p99 series
	for round := range o.rounds {
		var took [2]time.Duration // with reading off and on
		for _, on := range []int{round % 2, 1 - round%2} {
			if _, err := node.do(order{Do: "file-reading", N: on}); err != nil {
				return err
			}
			if took[on], err = p99OfChat(ctx, 2*o.period, bots); err != nil {
				return err
			}
		}
		o.progress("files: p99 of %.1f ms while files are read, %.1f ms otherwise", ms(took[1]), ms(took[0]))
		p99.add(ms(took[1]), ms(took[0]))
	}
	left, err := node.metric(ctx, waitingFiles)
	if err != nil {
		return err
	}
	if left == 0 {
		return errors.New("all files were read before the last round had ended; use a shorter --period")
	}
	all := each * len(bots)
	rate := (float64(all) - left) / (float64(2*o.rounds) * o.period.Seconds())
	name := fmt.Sprintf("p99 of a post while %d earlier PDF files of %d pages are read", all, earlierPages)
	return r.add(name, "ms", "ms with reading off", p99, atMost("ratio", 2), fmt.Sprintf("%.1f files a second", rate))
}

func p99OfChat(ctx context.Context, period time.Duration, bots []*bot) (time.Duration, error) {
	got, end := new(answers), time.Now().Add(period)
	err := together(len(bots), func(i int) error {
		hangUp, err := bots[i].connect(ctx)
		if err != nil {
			return err
		}
		defer hangUp()
		for time.Now().Before(end) {
			began := time.Now()
			c, err := bots[i].post(ctx)
			if err != nil {
				return err
			}
			got.add(began, c.Offset)
			if err := wait.Sleep(ctx, chatPause); err != nil {
				return err
			}
		}
		return nil
	})
	return percentile(got.took, 99), err
}

// share uploads a file, and posts it.
func (b *bot) share(ctx context.Context, name, content string) error {
	hangUp, err := b.connect(ctx)
	if err != nil {
		return err
	}
	defer hangUp()
	header := func() string { return "Authorization: Bearer " + b.token + "\r\nIdempotency-Key: " + rand.Text() }
	var upload struct{ File json.RawMessage }
	if err := b.ask(ctx, "/files?name="+name, header(), content, &upload); err != nil {
		return err
	}
	message := fmt.Sprintf(`{"text":"the report","files":[%s]}`, upload.File)
	return b.ask(ctx, "/messages", header()+"\r\nContent-Type: application/json", message, new(struct{}))
}

func sampleLine(text *sampletext.Text) string {
	return fmt.Sprintf("%.90s", text.Message()+" "+text.Message())
}

// sampleDOCX returns a Word file with as many words as samplePDF. Writing to memory cannot fail.
func sampleDOCX(text *sampletext.Text, pages int) string {
	var body, file strings.Builder
	for range pages * linesOfPage {
		fmt.Fprintf(&body, "<w:p><w:r><w:t>%s</w:t></w:r></w:p>", html.EscapeString(sampleLine(text)))
	}
	archive := zip.NewWriter(&file)
	for name, content := range map[string]string{
		"[Content_Types].xml": "<Types/>",
		"word/document.xml":   "<w:document><w:body>" + body.String() + "</w:body></w:document>",
	} {
		part, _ := archive.Create(name)
		_, _ = io.WriteString(part, content)
	}
	_ = archive.Close()
	return file.String()
}

// samplePDF returns a document whose pages are full of made-up words.
func samplePDF(text *sampletext.Text, pages int) string {
	const firstPage = 4
	objects := []string{"<</Type/Catalog/Pages 2 0 R>>", "", "<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>"}
	escape := strings.NewReplacer(`\`, `\\`, "(", `\(`, ")", `\)`)
	var kids strings.Builder
	for page := range pages {
		var lines strings.Builder
		for range linesOfPage {
			fmt.Fprintf(&lines, "(%s)'\n", escape.Replace(sampleLine(text)))
		}
		stream, number := "BT /F1 10 Tf 14 TL 50 790 Td\n"+lines.String()+"ET", firstPage+2*page
		fmt.Fprintf(&kids, "%d 0 R ", number)
		objects = append(objects,
			fmt.Sprintf("<</Type/Page/Parent 2 0 R/Resources<</Font<</F1 3 0 R>>>>/Contents %d 0 R>>", number+1),
			fmt.Sprintf("<</Length %d>>\nstream\n%s\nendstream", len(stream), stream))
	}
	objects[1] = fmt.Sprintf("<</Type/Pages/MediaBox[0 0 595 842]/Count %d/Kids[%s]>>", pages, &kids)

	var file, table strings.Builder
	file.WriteString("%PDF-1.4\n")
	for i, object := range objects {
		fmt.Fprintf(&table, "%010d 00000 n \n", file.Len())
		fmt.Fprintf(&file, "%d 0 obj\n%s\nendobj\n", i+1, object)
	}
	tableAt, size := file.Len(), len(objects)+1
	fmt.Fprintf(&file, "xref\n0 %d\n0000000000 65535 f \n%s", size, &table)
	fmt.Fprintf(&file, "trailer\n<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n", size, tableAt)
	return file.String()
}

func (c *child) switchFileReading(ctx context.Context, on bool) error {
	origin := chat.Origin{By: "admin:bench"}.AsPool()
	_, err := c.node.Do(ctx, chat.Request{Origin: origin, Command: &chatcmd.SetFileReading{Off: !on}})
	return err
}
