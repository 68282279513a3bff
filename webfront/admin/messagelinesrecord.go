package admin

import (
	"cmp"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/front/filesearch"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

// maxWaitingLines is how many lines share one record of their excerpts.
const maxWaitingLines = 200

// recordedLines sends the lines of a listing. A line with an excerpt waits until the audit log names its file.
type recordedLines struct {
	core    *core.Server
	request *http.Request
	files   *filesearch.Search // nil: no line has an excerpt
	stream  *answer.Stream

	waiting  []any
	excerpts []event.FileHit // of the waiting lines
	forwards []event.Hit     // the same, with their originals
}

// add sends a line, or lets it wait. If the answer does not go on, err is for the handler to return.
func (o *recordedLines) add(line any) (goesOn bool, err error) {
	o.waiting = append(o.waiting, line)
	if found, ok := line.(adminapi.FoundMessage); ok && found.Excerpts != nil {
		o.excerpts = desk.AppendFileHits(o.excerpts, *found.Excerpts, o.files)
	}
	if found, ok := line.(adminapi.FoundMessage); ok && found.Originals != nil {
		_, room, err := chat.ParseRoomURI(found.Room)
		if err != nil {
			return false, o.stream.End(err)
		}
		o.forwards = append(o.forwards, event.Hit{Room: room, MessageID: found.ID}) // it may lack the recorded words
		o.forwards = adminapi.AppendShown(o.forwards, *found.Originals)
	}
	if len(o.excerpts)+len(o.forwards) > 0 && len(o.waiting) < maxWaitingLines {
		return true, nil
	}
	return o.sendWaiting()
}

func (o *recordedLines) sendWaiting() (goesOn bool, err error) {
	if len(o.excerpts) > 0 {
		if err := cmp.Or(o.files.Err(), o.core.RecordFurtherExcerpts(o.request, o.excerpts)); err != nil {
			return false, o.stream.End(err)
		}
	}
	if err := o.core.RecordOriginals(o.request, o.forwards); err != nil {
		return false, o.stream.End(err)
	}
	for _, line := range o.waiting {
		if o.stream.Add(line) != nil {
			return false, nil //nolint:nilerr // the client has gone
		}
	}
	o.waiting, o.excerpts, o.forwards = o.waiting[:0], nil, nil
	return true, nil
}

// end sends the waiting lines, and then ends the stream as answer.Stream.End does.
func (o *recordedLines) end(problem error) error {
	if goesOn, err := o.sendWaiting(); !goesOn {
		return err
	}
	return o.stream.End(problem)
}
