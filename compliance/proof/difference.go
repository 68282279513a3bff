package proof

// This file names the line in which a text file differs from what it must be.

import (
	"bytes"
	"fmt"
	"io"
	"strconv"
	"strings"

	"parley/compliance/proof/internal/review"
)

// compareFile reports a file that differs from the right one in more than its line ends.
func (v *verifier) compareFile(file review.File) error {
	var written bytes.Buffer
	if err := file.Write(&written); err != nil {
		return err
	}
	said, err := readSmall(v.dir, file.Name, int64(written.Len())+maxReport)
	if err != nil {
		return v.missing(file.Name, err)
	}
	if is, right := lines(said), lines(written.Bytes()); !bytes.Equal(is, right) {
		v.find(file.Name, "does not say what the events say: %s", difference(is, right))
	}
	return nil
}

// fileWith returns a file with a content.
func fileWith(name string, content []byte) review.File {
	return review.File{Name: name, Write: func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}}
}

// difference names the first line in which a text differs from the right one. The two must differ.
func difference(is, right []byte) string {
	for number := 1; ; number++ {
		line, rest, hasEnd := bytes.Cut(is, []byte("\n"))
		rightLine, rightRest, needsEnd := bytes.Cut(right, []byte("\n"))
		switch {
		case len(right) == 0:
			return fmt.Sprintf("it must end with line %d, but goes on with %s", number-1, excerpt(string(line), 0))
		case len(is) == 0:
			return fmt.Sprintf("line %d must be %s, but is missing", number, excerpt(string(rightLine), 0))
		case !bytes.Equal(line, rightLine):
			return lineDifference(number, string(line), string(rightLine))
		case hasEnd != needsEnd:
			return fmt.Sprintf("the end of line %d differs", number)
		}
		is, right = rest, rightRest
	}
}

func lineDifference(number int, is, right string) string {
	same := 0
	for same < len(is) && same < len(right) && is[same] == right[same] {
		same++
	}
	return fmt.Sprintf("line %d must be %s, but is %s", number, excerpt(right, same), excerpt(is, same))
}

// excerpt quotes a line, or of a long line the part around a byte.
func excerpt(line string, around int) string {
	const maxBytes, before = 240, 60
	if around > maxBytes-before {
		line = "…" + line[around-before:]
	}
	if len(line) > maxBytes {
		line = line[:maxBytes] + "…"
	}
	return strconv.Quote(strings.ToValidUTF8(line, ""))
}
