package bundle

import (
	"reflect"
	"slices"
	"strings"
	"time"
)

// shownTexts are the settings whose text is included. Other texts can be or contain secrets, so they appear as "(set)".
var shownTexts = []string{"node", "log_level", "proxy_protocol", "peers.id", "sip.authentication", "backup.at",
	"feeds.name", "feeds.adapter", "oidc.claim", "oidc.groups_claim"}

// shownSetting returns what may be included of a setting or a section. The key of the whole configuration is empty.
func shownSetting(key string, value reflect.Value) any {
	switch v := value.Interface().(type) {
	case time.Duration:
		return v.String()
	case bool, int, float64:
		return v
	case string:
		if v == "" || slices.Contains(shownTexts, key) && identifier.MatchString(v) {
			return v
		}
	}
	switch value.Kind() {
	case reflect.Struct:
		section := map[string]any{}
		for i := range value.NumField() {
			if name := value.Type().Field(i).Tag.Get("koanf"); name != "" {
				section[name] = shownSetting(strings.TrimPrefix(key+"."+name, "."), value.Field(i))
			}
		}
		return section
	case reflect.Slice:
		items := make([]any, value.Len())
		for i := range items {
			items[i] = shownSetting(key, value.Index(i))
		}
		return items
	}
	return "(set)"
}
