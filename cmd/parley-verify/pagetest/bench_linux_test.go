package pagetest

import (
	"archive/zip"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/webdriver"
)

var (
	megabytes = flag.Int("page.megabytes", 1000, "about how large the exports of BenchmarkPage are when unpacked")
	prepared  = flag.String("page.exports", "", "directory with attachments.zip, messages.zip and pool.vkey, "+
		"which BenchmarkPage then does not make")
)

// BenchmarkPage prints a table with the time and memory of the page beside the command's. Run it with -benchtime 1x.
// With -firefox it measures that browser too.
func BenchmarkPage(b *testing.B) {
	size := *megabytes * 1e6
	if testing.Short() {
		size = 40e6 // enough messages to exhaust the memory, unless the page frees each batch
	}
	dir, key := *prepared, filepath.Join(*prepared, "pool.vkey")
	if dir == "" {
		dir, key = largeExports(b, size)
	}
	table := "| Export of | Unpacked | Checked by | Time | Memory |\n|---|---|---|---|---|\n"
	for _, room := range []string{attachmentsRoom, messagesRoom} {
		proof := filepath.Join(dir, room+".zip")
		row := func(checker string, measure func(b *testing.B) cost) {
			b.Run(room+"/"+checker, func(b *testing.B) {
				used := measure(b)
				b.ReportMetric(float64(used.time), "ns/op")
				table += fmt.Sprintf("| %s | %d MB | %s | %.1f s | %d MB |\n",
					room, unpackedSize(b, proof)/1e6, checker, used.time.Seconds(), used.memory/1e6)
				missed := used.memory == 0 && !testing.Short() // a short check can end before the first sample
				if missed || used.memory > 500e6 {
					b.Errorf("measured %d bytes, want some and at most 500 MB", used.memory)
				}
			})
		}
		row("the command", func(b *testing.B) cost {
			command := exec.Command(filepath.Join(binaries.Dir(b), "parley-verify"), "--key", key, proof)
			return measure("parley-verify\x00", func() { must(b, command.Run()) })
		})
		row("Chromium", func(b *testing.B) cost { return measurePage(b, startChromium(b), proof, key) })
		if *firefox != "" {
			row("Firefox", func(b *testing.B) cost {
				return measurePage(b, webdriver.StartFirefox(b, *firefox).Send, proof, key)
			})
		}
	}
	fmt.Print(table)
}

func unpackedSize(t testing.TB, name string) (size uint64) {
	archive, err := zip.OpenReader(name)
	must(t, err)
	defer archive.Close()
	for _, f := range archive.File {
		size += f.UncompressedSize64
	}
	return size
}

// measurePage includes the checksum of the zip file, which the page computes after it has shown the result.
func measurePage(t testing.TB, browser sender, proof, key string) cost {
	page := openPage(t, browser)
	page.patience = 3 * time.Hour
	return measure("--type=renderer|-isForBrowser", func() {
		if status := page.check(proof, key); !strings.HasPrefix(status, "Proven") {
			t.Error(status)
		}
	})
}

type cost struct {
	time   time.Duration
	memory int64 // the most resident bytes of one process
}

// measure watches the descendants of this process whose command line matches a pattern.
func measure(pattern string, work func()) (used cost) {
	watched := regexp.MustCompile(pattern)
	done, peak := make(chan struct{}), make(chan int64)
	go func() {
		for most := int64(0); ; {
			select {
			case <-done:
				peak <- max(most, peakBelow("self", watched))
				return
			case <-time.After(200 * time.Millisecond):
				most = max(most, peakBelow("self", watched))
			}
		}
	}()
	began := time.Now()
	defer func() {
		close(done)
		used = cost{time.Since(began), <-peak}
	}()
	work()
	return used
}

func peakBelow(pid string, watched *regexp.Regexp) (most int64) {
	read := func(name string) string {
		content, _ := os.ReadFile(name) // the process may have ended
		return string(content)
	}
	if watched.MatchString(read("/proc/" + pid + "/cmdline")) {
		_, kib, _ := strings.Cut(read("/proc/"+pid+"/status"), "VmHWM:")
		_, _ = fmt.Sscan(kib, &most) // as above
		most <<= 10
	}
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children") // the pattern is valid
	for _, list := range lists {
		for child := range strings.FieldsSeq(read(list)) {
			most = max(most, peakBelow(child, watched))
		}
	}
	return most
}
