// Command wasm is the verifier inside parley-verify.html. It runs once for each check, in a worker.
// webfront/page/verifier/worker.js provides the global object host, its only way to the files and the page.
package main

import (
	"encoding/json"
	"runtime/debug"
	"syscall/js"

	"parley/internal/export/pagecheck"
)

var (
	host = js.Global().Get("host")
	// transfer takes every slice. Go would keep a new array for each one until its next garbage collection.
	transfer = js.Global().Get("Uint8Array").New(pagecheck.SliceSize)
)

func main() {
	debug.SetMemoryLimit(pagecheck.CollectorLimit)
	if err := run(); err != nil {
		host.Call("fail", err.Error())
	}
}

func run() error {
	var request pagecheck.Request
	if err := json.Unmarshal([]byte(host.Get("request").String()), &request); err != nil {
		return err
	}
	request.Key.Content = hostFile(0)
	for i := range request.Files {
		request.Files[i].Content = hostFile(i + 1)
	}
	answer, err := pagecheck.Check(request, func(read, total int64) { host.Call("progress", read, total) })
	if err != nil {
		return err
	}
	encoded, err := json.Marshal(answer)
	if err != nil {
		return err
	}
	host.Call("answer", string(encoded))
	checksum := ""
	if !request.IsFolder && !answer.TooLarge {
		if checksum, err = request.Files[0].SHA256(); err != nil {
			return err
		}
	}
	host.Call("finish", checksum)
	return nil
}

// hostFile is the number of a file in the worker.
type hostFile int

// ReadAt reads at most one slice. If the browser cannot read it, the worker reports that and ends the check.
func (f hostFile) ReadAt(p []byte, offset int64) (int, error) {
	host.Call("read", int(f), offset, len(p), transfer)
	return js.CopyBytesToGo(p, transfer), nil
}
