package apiclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"parley/internal/base/class"
	"parley/internal/export/exportformat"
)

// importTries is how many nodes may be lost during an import before it ends.
const importTries = 3

// Import sends an import of so many rows, and reads its answer: lines with the progress, then the result into res. If the node is
// lost meanwhile, lost is called and the next node goes on: it gets the same request, and skips what is done.
func (c *Client) Import(ctx context.Context, r Request, rows int64, progress func(pass string, done, rows int64), lost func(error), res any) error {
	type step struct {
		Pass string                   `json:"pass"`
		Done int64                    `json:"rows_done"`
		Room *exportformat.Comparison `json:"room"`

		Result json.RawMessage `json:"result"` // of an import whose comparison has failed
	}
	var rooms []exportformat.Comparison
	if data, ok := res.(*exportformat.Result); ok {
		defer func() { data.Rooms = append(rooms, data.Rooms...) }()
	}
	for try, done := 1, int64(0); ; try++ {
		ended := false
		rooms = nil
		err := c.Stream(ctx, r, func(line []byte) error {
			return Each(func(at step) error {
				if at.Pass == "" {
					ended = true
					return json.Unmarshal(line, res)
				}
				if at.Result != nil {
					return json.Unmarshal(at.Result, res)
				}
				if at.Room != nil {
					rooms = append(rooms, *at.Room)
				}
				if progress(at.Pass, at.Done, rows); at.Pass == "import" {
					done = max(done, at.Done)
				}
				return nil
			})(line)
		})
		if err == nil && !ended {
			err = class.Errorf(ErrBroken, "the node ended its answer without a result")
		}
		switch {
		case errors.Is(err, ErrBroken) && try < importTries && ctx.Err() == nil:
			lost(err)
		case errors.Is(err, ErrUnavailable) && try > 1, err != nil && ctx.Err() != nil && !r.Query.Has("what_if"):
			return fmt.Errorf("the import stopped after at least %d of %d rows; repeat it to complete it: %w", done, rows, err)
		default:
			return err
		}
	}
}
