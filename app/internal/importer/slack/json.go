package slack

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"parley/internal/text/jsonerror"
	"parley/internal/text/userinput"
)

// maxEntry is the most bytes that one element of a list may have. A channel with 150,000 members fits.
const maxEntry = 8 << 20

// each reads a file with a list, one element at a time. A file that the export lacks (nil) has none.
func each[T any](ctx context.Context, f *entry, take func(*T) error) error {
	if f == nil {
		return nil
	}
	f.used = true
	n, err := elements(ctx, f, take)
	var wrong *json.UnmarshalTypeError
	switch {
	case err == nil:
		return nil
	case errors.Is(err, io.EOF), jsonerror.EndsEarly(err):
		err = errors.New("the file ends too early; download or unpack the export again")
	case errors.As(err, new(*json.SyntaxError)):
		err = fmt.Errorf("this is not valid JSON: %w", err)
	case errors.As(err, &wrong):
		place := cmp.Or(jsonerror.Field(wrong), "an entry")
		err = fmt.Errorf("an export of Slack has no %s in the place of %s", wrong.Value, place)
	}
	if n == 0 {
		return fmt.Errorf("%s: %w", f.name, err)
	}
	return fmt.Errorf("%s, entry %d: %w", f.name, n, err)
}

// elements returns the number of the element at which it has stopped, or 0.
func elements[T any](ctx context.Context, f *entry, take func(*T) error) (n int, err error) {
	file, err := f.open()
	if err != nil {
		return 0, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	text, err := userinput.NewReader(file, "")
	if err != nil {
		return 0, err
	}
	in := &io.LimitedReader{R: text, N: maxEntry}
	defer func() {
		if err != nil && in.N == 0 {
			err = fmt.Errorf("it has more than %d MiB", maxEntry>>20)
		}
	}()
	d := json.NewDecoder(in)
	d.UseNumber() // a number in a block or an attachment keeps its digits
	switch first, err := d.Token(); {
	case err != nil:
		return 0, err
	case first == nil: // null, as Go programs write an empty list
	case first != json.Delim('['):
		return 0, errors.New("this is not a list in JSON, as an export of Slack has it")
	default:
		for ; d.More(); in.N = maxEntry {
			var v T
			n++
			if err := errors.Join(ctx.Err(), d.Decode(&v)); err != nil {
				return n, err
			}
			if err := take(&v); err != nil {
				return n, err
			}
		}
		if _, err := d.Token(); err != nil {
			return n, err
		}
	}
	switch _, err := d.Token(); { // a zip compares its checksum at the end
	case err == nil:
		return 0, errors.New("there is more after the end of the list")
	case !errors.Is(err, io.EOF):
		return 0, err
	}
	return 0, nil
}

// flag is a field that takes access away if it is set. So each value counts as set, except those that clearly mean no.
type flag bool

func (f *flag) UnmarshalJSON(b []byte) error {
	switch strings.ToLower(strings.Trim(string(b), `"`)) {
	case "false", "null", "0", "":
	default:
		*f = true
	}
	return nil
}

// number is a number that exports write with or without quotes.
type number string

func (n *number) UnmarshalJSON(b []byte) error {
	if string(b) != "null" {
		*n = number(strings.Trim(string(b), `"`))
	}
	return nil
}

// stamp is a time in microseconds since 1970. That of a message is also its id in its conversation.
type stamp uint64

func (s stamp) time() time.Time { return time.UnixMicro(int64(s)) }

func (s stamp) String() string { return fmt.Sprintf("%d.%06d", s/1e6, s%1e6) }

// stamp reads seconds with up to six decimals. It returns 0 for anything else.
func (n number) stamp() stamp {
	whole, part, _ := strings.Cut(string(n), ".")
	if len(part) > 6 {
		return 0
	}
	s, err := strconv.ParseUint(whole+part+"000000"[len(part):], 10, stampBits)
	if err != nil {
		return 0
	}
	return stamp(s)
}

// stampBits are enough until the year 2112.
const stampBits = 52

// exact is stamp for the id of a message. Without its decimals, messages would pass for copies of each other.
func (n number) exact() (stamp, error) {
	if s := n.stamp(); s != 0 && strings.Contains(string(n), ".") {
		return s, nil
	}
	return 0, fmt.Errorf("ts %.40q is not a time such as \"1709283600.000100\"; if a program has rounded it, convert the export as Slack has made it", n)
}
