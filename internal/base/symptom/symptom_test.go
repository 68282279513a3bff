package symptom

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
)

func TestSplit(t *testing.T) {
	a := Tag(fmt.Errorf("a: %w", Tag(io.EOF, About{Storage: "/mnt", Feed: "inner"})), About{Feed: "a"})
	b := errors.New("b")
	for _, c := range []struct {
		err  error
		want []string // text, feed and storage of each part
	}{
		{nil, nil},
		{a, []string{"a: EOF|a|/mnt"}},
		{errors.Join(errors.Join(a), b), []string{"a: EOF|a|/mnt", "b||"}},
		{Tag(errors.Join(b, b), About{Feed: "f"}), []string{"b|f|", "b|f|"}},
		{Summary("both", a, b), []string{"a: EOF|a|/mnt", "b||"}},
		// The tag of one member must not make the other a consequence.
		{fmt.Errorf("more: %w", errors.Join(a, b)), []string{"more: a: EOF\nb||"}},
		{fmt.Errorf("%w, and %w", a, b), []string{"a: EOF, and b||"}},
	} {
		var got []string
		for _, part := range Split(c.err) {
			got = append(got, part.Error()+"|"+Of(part).Feed+"|"+Of(part).Storage)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%v: %q, want %q", c.err, got, c.want)
		}
	}
	if !errors.Is(a, io.EOF) || Tag(nil, About{}) != nil {
		t.Error("a tag has changed the error")
	}
}
