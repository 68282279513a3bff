package desk

import (
	"fmt"
	"reflect"
	"strings"
	"text/template"

	"parley/internal/text/plain"
	"parley/log/event"
)

// words returns what an event says that somebody did, and the reason in it, as the traits of its kind prescribe.
func (t *teller) words(e *event.Envelope) (what, why string, err error) {
	traits := e.Kind().Traits()
	switch traits.Sentence {
	case event.SentenceInCode:
		what, why = t.composed(e)
		return what, why, nil
	case event.SentenceFromName:
		what = sentenceFromName(e.Kind())
	default:
		what, err = t.execute(traits.Sentence, e)
	}
	if err == nil && traits.Reason != "" {
		why, err = t.execute(traits.Reason, e)
	}
	return what, why, err
}

// sentenceFromName turns endpoint_set into "Set: endpoint".
func sentenceFromName(k event.Kind) string {
	parts := strings.Split(k.String(), "_")
	verb := parts[len(parts)-1]
	return strings.ToUpper(verb[:1]) + verb[1:] + ": " + strings.Join(parts[:len(parts)-1], " ")
}

// execute fills a template of event.KindTraits with the fields of an event.
func (t *teller) execute(text string, e *event.Envelope) (string, error) {
	name := func(people any) string {
		if one, ok := people.(event.Principal); ok {
			return t.names([]event.Principal{one}, e.At)
		}
		return t.names(people.([]event.Principal), e.At) // the template turns a panic into an error
	}
	parsed, err := template.New(e.Kind().String()).Funcs(template.FuncMap{
		"name": name, "counted": countedInteger, "minute": minute, "join": strings.Join,
	}).Parse(text)
	var out strings.Builder
	if err == nil {
		err = parsed.Execute(&out, e.Event)
	}
	if err != nil {
		return "", fmt.Errorf("internal error: event %d cannot be put into words: %w", e.Offset, err)
	}
	return out.String(), nil
}

// countedInteger is plain.Count for an integer of any type.
func countedInteger(n reflect.Value, noun string) string {
	if n.CanUint() {
		return plain.Count(n.Uint(), noun)
	}
	return plain.Count(int(n.Int()), noun)
}
