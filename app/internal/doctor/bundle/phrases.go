package bundle

import (
	"bytes"
	"fmt"
	"index/suffixarray"
	"os"
	"regexp"
	"strings"
)

// phrases are the texts that are compiled into the program. An error can quote anything, such as a URL with a password
// or the output of an archiving program, and no pattern finds all of that. But the program's own wording is public,
// and is enough to find the place in the source.
type phrases struct{ index *suffixarray.Index }

const (
	// shortestPhrase is in bytes. A phrase also has at least two words, because a single word can be a password.
	shortestPhrase = 12
	omitted        = "…"
	punctuation    = ".,:;()"
)

var (
	quotation = regexp.MustCompile(`"(\\.|[^"\\])*"?`)
	nodeName  = regexp.MustCompile(`^n\d{1,3}$`)
	// harmless are error codes of SMTP and HTTP, and steps of protocols.
	harmless = regexp.MustCompile(`^([45]\d\d|STARTTLS|EOF|tls|x509)$`)
)

func ownPhrases() (*phrases, error) {
	name, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find the file of this program: %w", err)
	}
	program, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("read the file of this program: %w", err)
	}
	return phrasesIn(program), nil
}

func phrasesIn(program []byte) *phrases {
	var texts []byte
	start := 0
	for i, b := range program {
		if b >= ' ' && b <= '~' {
			continue
		}
		if text := program[start:i]; len(text) >= shortestPhrase && bytes.IndexByte(text, ' ') >= 0 {
			texts = append(append(texts, text...), '\n')
		}
		start = i + 1
	}
	return &phrases{suffixarray.New(texts)}
}

// keep returns the program's phrases in a text, the names of nodes, and harmless words.
// It keeps nothing between double quotes.
func (p *phrases) keep(text string) string {
	var kept []string
	for words := strings.Fields(quotation.ReplaceAllString(text, omitted)); len(words) > 0; {
		length := p.phraseLength(words)
		if length > 0 {
			kept = append(kept, words[:length]...)
		} else if len(kept) == 0 || kept[len(kept)-1] != omitted {
			kept = append(kept, omitted)
		}
		words = words[max(length, 1):]
	}
	return strings.Join(kept, " ")
}

// phraseLength returns how many of the first words may be kept.
func (p *phrases) phraseLength(words []string) (length int) {
	if first := strings.Trim(words[0], punctuation); nodeName.MatchString(first) || harmless.MatchString(first) {
		length = 1
	}
	for n := 2; n <= len(words); n++ {
		phrase := strings.Trim(strings.Join(words[:n], " "), punctuation)
		if len(p.index.Lookup([]byte(phrase), 1)) == 0 {
			break
		}
		if len(phrase) >= shortestPhrase {
			length = n
		}
	}
	return length
}
