package usermail

import (
	"bytes"
	"context"
	"errors"
	"io"
	"mime"
	"mime/quotedprintable"
	"net/mail"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"parley/log/event"
)

// readMail returns the subject and the text of a message.
func readMail(message []byte) (string, error) {
	parsed, err := mail.ReadMessage(bytes.NewReader(message))
	if err != nil {
		return "", err
	}
	subject, headerErr := new(mime.WordDecoder).DecodeHeader(parsed.Header.Get("Subject"))
	text, err := io.ReadAll(quotedprintable.NewReader(parsed.Body))
	return subject + "\n" + string(text), errors.Join(headerErr, err)
}

// Every method with a recipient writes a mail. No value has letters, so a Latin letter in Arabic is untranslated.
func TestEveryMailIsTranslated(t *testing.T) {
	var text string
	sender := &Sender{Organisation: "1", PageURL: func() string { return "2" }}
	sender.Deliver = func(_ context.Context, _, _ string, message []byte) (err error) {
		text, err = readMail(message)
		return err
	}
	untranslated := regexp.MustCompile(`[A-Za-z%]`)
	for method, write := range reflect.ValueOf(sender).Methods() {
		if write.Type().NumIn() < 2 || write.Type().In(1) != reflect.TypeFor[Recipient]() {
			continue
		}
		for n := 1; n <= 2; n++ {
			guest := Guest{Until: 1, Rooms: []string{"4"}, Inviter: "5", HasPassword: n == 1}
			samples := map[reflect.Kind]any{reflect.Interface: t.Context(), reflect.String: "3", reflect.Int: n,
				reflect.Bool: n == 1, reflect.Struct: Recipient{"ann@mail.test", arabic, guest}}
			var arguments []reflect.Value
			for parameter := range write.Type().Ins() {
				arguments = append(arguments, reflect.ValueOf(samples[parameter.Kind()]))
			}
			err := write.Call(arguments)[0]
			if !err.IsNil() || untranslated.MatchString(strings.ReplaceAll(text, "/#/unread", "")) {
				t.Errorf("%s: %v\n%s", method.Name, err, text)
			}
		}
	}
	if text == "" {
		t.Error("no mail was written")
	}
	for original, translated := range translations {
		for _, l := range []Language{german, arabic} {
			if translated[l] == "" || strings.Count(translated[l], "%s") != strings.Count(original, "%s") {
				t.Errorf("%q is %q in %s", original, translated[l], l)
			}
		}
	}
}

func TestChoiceOfLanguage(t *testing.T) {
	for _, c := range []struct {
		reader, requester event.Preferences
		header            string
		want              Language
	}{
		{header: "fr, *;q=0.5, de;q=0, ar;q=x"},
		{header: "fr-CH, en;q=0.7, DE-ch; q=0.8", want: german},
		{requester: event.Preferences{ClientLanguage: "de"}, want: german},
		{requester: event.Preferences{Language: "ar"}, header: "de", want: arabic},
		{reader: event.Preferences{ClientLanguage: "en"}, header: "de", want: english},
		{reader: event.Preferences{Language: "ar", ClientLanguage: "en"}, want: arabic},
		{reader: event.Preferences{Language: "pt-BR", ClientLanguage: "de"}, want: german},
	} {
		if got := To("", c.reader, RequesterLanguage(c.header, c.requester)).Language; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
