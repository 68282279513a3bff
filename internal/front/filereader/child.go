package filereader

import (
	"encoding/json"
	"fmt"
	"os"
	"syscall"

	"parley/internal/text/filetext"
	"parley/internal/text/filetext/pdf"
)

// childName is the name (argv[0]) under which this program is a child.
const childName = "parley-file-reader"

// A child never gets to main. So it also works in tests, and in programs of others that contain a node.
func init() {
	actAsChild(childName, readFile)
}

// A readFunc is the work of a confined child. library is nil unless the task is WithPDF.
type readFunc func(job task, size int64, library *pdf.Reader) filetext.Result

// actAsChild returns only if the process was not started under that name.
func actAsChild(name string, read readFunc) {
	if len(os.Args) != 2 || os.Args[0] != name {
		return
	}
	if err := serveTask(os.Args[1], read); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	syscall.Exit(0) // under the race detector, os.Exit would sleep for a second
}

func serveTask(argument string, read readFunc) error {
	var job task
	if err := json.Unmarshal([]byte(argument), &job); err != nil {
		return err
	}
	if err := yieldToNode(job.Niceness); err != nil {
		return err
	}
	content, err := os.Stdin.Stat()
	if err != nil {
		return err
	}
	if !content.Mode().IsRegular() {
		return fmt.Errorf("the content is no regular file: %v", content.Mode())
	}
	var library *pdf.Reader
	if job.WithPDF {
		// Only this step writes the cache, and no byte of the file has been read yet.
		if library, err = pdf.NewReader(job.CacheDir); err != nil {
			return err
		}
	}
	if err := confine(job.Limits); err != nil {
		return err
	}
	if _, err := os.Stdout.WriteString(readyLine); err != nil {
		return err
	}
	result := read(job, content.Size(), library)
	_, err = os.Stdout.WriteString(string(result.Outcome) + "\n" + result.Text)
	return err
}

func readFile(job task, size int64, library *pdf.Reader) filetext.Result {
	if library != nil {
		return filetext.Read(os.Stdin, size, job.Extension, library.Read)
	}
	var metPDF bool
	result := filetext.Read(os.Stdin, size, job.Extension, func([]byte, int) filetext.Result {
		metPDF = true
		return filetext.Result{Outcome: filetext.OtherType}
	})
	if metPDF {
		return filetext.Result{Outcome: needsPDF}
	}
	return result
}
