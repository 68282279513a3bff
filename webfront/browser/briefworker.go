package browser

// briefWorker runs the same function again and again, each time on a new goroutine, and allocates nothing for that.
//
// While Go collects garbage, a goroutine that allocates at all must first pay for 64 KiB of marking, and gives back
// what it has not used only when it ends. If thousands of resting streams each paid that for one post, the post would
// wait for most of the collection.
type briefWorker struct {
	start    func()
	panicked chan any // nil is sent if the function has returned
}

func newBriefWorker(work func()) briefWorker {
	panicked := make(chan any, 1)
	return briefWorker{panicked: panicked, start: func() {
		defer func() { panicked <- recover() }()
		work()
	}}
}

// run returns when the function has. It passes a panic on to the caller, whose HTTP server then ends only this request.
func (w briefWorker) run() {
	go w.start()
	if reason := <-w.panicked; reason != nil {
		panic(reason)
	}
}
