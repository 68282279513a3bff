package shell

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"golang.org/x/term"

	"parley/internal/text/userinput"
)

// ReadPassword reads the first line of a file, or of standard input (-). If typed is true, a user at a terminal types the
// password twice.
func ReadPassword(file string, stdin io.Reader, typed bool, stderr io.Writer) (string, error) {
	if file != "-" {
		return userinput.FirstLine(file)
	}
	if !typed {
		b, err := io.ReadAll(io.LimitReader(stdin, 1<<16))
		if err != nil {
			return "", err
		}
		return userinput.Line(b)
	}
	fd := int(stdin.(*os.File).Fd())
	ask := func(prompt string) ([]byte, error) {
		fmt.Fprint(stderr, prompt)
		defer fmt.Fprintln(stderr)
		return term.ReadPassword(fd)
	}
	one, err := ask("Password: ")
	if err != nil {
		return "", err
	}
	two, err := ask("Again: ")
	if err != nil {
		return "", err
	}
	if !bytes.Equal(one, two) {
		return "", errors.New("the two passwords are different; try again")
	}
	return string(one), nil
}
