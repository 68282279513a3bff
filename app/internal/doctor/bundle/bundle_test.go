package bundle

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"parley/app/internal/config"
)

func TestOnlyWhatIsListedIsKept(t *testing.T) {
	c := collector{phrases: phrasesIn([]byte("xcannot deliver to %s: %wconnection refusedan administrator\x00"))}
	for line, want := range map[string]string{
		"cannot deliver to https://u:p@h/?k=1: connection refused": `{"text":"cannot deliver to … connection refused"}`,

		`n12: administrator 1234`:                        `{"text":"n12: …"}`,
		`mx: STARTTLS: 454 "secret"`:                     `{"text":"… STARTTLS: 454 …"}`,
		`said "a \" connection refused b"`:               `{"text":"…"}`,
		`x {"time":"1:2","new":"a","msg":"word"}`:        `{"msg":"…","time":"1:2"}`,
		`{"time":"","feed":"a b","error":{"secret":77}}`: `{"error":{},"feed":"…","time":""}`,
		`{"time":"cut off`:                               `{"text":"…"}`,
		"\tparley/log/log.go:12 +0x1d":                   `{"frame":"parley/log/log.go:12"}`,
	} {
		if got, err := json.Marshal(c.logRecord([]byte(line))); err != nil || string(got) != want {
			t.Errorf("%s: got %s, want %s: %v", line, got, want, err)
		}
	}
}

// plant gives every text in a value the same content, and every list one item.
func plant(value reflect.Value, text string) {
	switch value.Kind() {
	case reflect.String:
		value.SetString(text)
	case reflect.Slice:
		value.Set(reflect.MakeSlice(value.Type(), 1, 1))
		plant(value.Index(0), text)
	case reflect.Struct:
		for i := range value.NumField() {
			plant(value.Field(i), text)
		}
	}
}

func TestEverySettingIsHiddenUnlessListed(t *testing.T) {
	all := reflect.ValueOf(new(config.Config)).Elem()
	plant(all, "planted")
	shown, err := json.Marshal(shownSetting("", all))
	if err != nil || strings.Count(string(shown), "planted") != len(shownTexts) {
		t.Errorf("%s: %v", shown, err)
	}
}
