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
	var out strings.Builder
	parsed, err := t.template(text)
	if err == nil {
		t.namesAt = e.At
		err = parsed.Execute(&out, e.Event)
	}
	if err != nil {
		return "", fmt.Errorf("internal error: event %d cannot be put into words: %w", e.Offset, err)
	}
	return out.String(), nil
}

// template parses a text when the teller first needs it. Tellers cannot share the result, because the function name
// uses the state of one request.
func (t *teller) template(text string) (*template.Template, error) {
	if parsed := t.templates[text]; parsed != nil {
		return parsed, nil
	}
	parsed, err := template.New("sentence").Funcs(template.FuncMap{
		"name": t.nameInTemplate, "counted": countedInteger, "minute": minute, "join": strings.Join,
	}).Parse(text)
	if err != nil {
		return nil, err
	}
	if t.templates == nil {
		t.templates = map[string]*template.Template{}
	}
	t.templates[text] = parsed
	return parsed, nil
}

// nameInTemplate is names for one principal or a list of them.
func (t *teller) nameInTemplate(people any) (string, error) {
	switch people := people.(type) {
	case event.Principal:
		return t.names([]event.Principal{people}, t.namesAt), nil
	case []event.Principal:
		return t.names(people, t.namesAt), nil
	}
	return "", fmt.Errorf("a %T has no name", people)
}

// countedInteger is plain.Count for an integer of any type.
func countedInteger(n reflect.Value, noun string) string {
	if n.CanUint() {
		return plain.Count(n.Uint(), noun)
	}
	return plain.Count(int(n.Int()), noun)
}
