// Package symptom attaches to an error what it is about, so that `parley doctor` can tell a cause from its
// consequences without reading texts.
package symptom

import (
	"cmp"
	"errors"
	"strings"
)

// The kinds of symptoms of archives and backups.
const (
	Destination = "destination" // the directory or bucket cannot be used
	Delivery    = "delivery"    // the last delivery has failed
	Paused      = "paused"
	Refused     = "refused" // the target has refused something for good
	Holds       = "holds"   // a legal hold has not reached the bucket
	Files       = "files"   // files are missing, altered or foreign
	Waiting     = "waiting" // something waits for the feed or the destination
)

// NoPool is the kind of a missing leader if the node lacks a pool or its data, so that no election would help.
const NoPool = "no-pool"

// Unreached is the kind of a node that answers the command line, but not the node that has given the pool's status.
const Unreached = "unreached"

// About says what an error is about. All fields are optional.
type About struct {
	Kind        string
	Feed        string
	Destination string // a directory, or s3://BUCKET/DIR
	Storage     string // the share, bucket or server that has failed as a whole
	Follows     string // a health check whose problem, if it has one, is the cause
}

type tagged struct {
	error
	about About
}

func (t tagged) Unwrap() error { return t.error }

// Tag returns an error with the same text that also says what it is about. It returns nil for nil.
func Tag(err error, about About) error {
	if err == nil {
		return nil
	}
	return tagged{err, about}
}

// Of returns what the tags of an error say; an outer tag overrides an inner one. It does not look into joined errors,
// because the tag of one says nothing about the others.
func Of(err error) (a About) {
	for ; err != nil; err = errors.Unwrap(err) {
		if t, ok := err.(tagged); ok { //nolint:errorlint // each step of the chain counts
			a = a.or(t.about)
		}
	}
	return a
}

func (a About) or(b About) About {
	return About{Kind: cmp.Or(a.Kind, b.Kind), Feed: cmp.Or(a.Feed, b.Feed),
		Destination: cmp.Or(a.Destination, b.Destination), Storage: cmp.Or(a.Storage, b.Storage),
		Follows: cmp.Or(a.Follows, b.Follows)}
}

type summary struct {
	text  string
	parts []error
}

func (s *summary) Error() string   { return s.text }
func (s *summary) Unwrap() []error { return s.parts }

// Summary is errors.Join with a text of its own. Each part must make sense alone.
func Summary(text string, parts ...error) error { return &summary{text, parts} }

// Split returns the problems that errors.Join or Summary has put into one error. No text is lost: an error that adds
// words to joined errors stays whole.
func Split(err error) (parts []error) {
	var outer About
	for inner := err; inner != nil && inner.Error() == err.Error(); inner = errors.Unwrap(inner) {
		if t, ok := inner.(tagged); ok { //nolint:errorlint // each step of the chain counts
			outer = outer.or(t.about)
		}
		for _, member := range members(inner) {
			for _, part := range Split(member) {
				parts = append(parts, Tag(part, outer))
			}
		}
	}
	if parts == nil && err != nil {
		return []error{err}
	}
	return parts
}

// members returns nil for an error that fmt.Errorf has made of several errors and more words.
func members(err error) []error {
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return nil
	}
	var texts []string
	for _, member := range joined.Unwrap() {
		texts = append(texts, member.Error())
	}
	if _, isSummary := joined.(*summary); !isSummary && strings.Join(texts, "\n") != err.Error() {
		return nil
	}
	return joined.Unwrap()
}
