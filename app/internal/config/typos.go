package config

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"parley/internal/text/typos"
)

// maxSections is the number of sections with the typed key above which naming them all would not help.
const maxSections = 5

// meantKeys returns the keys that the unknown keys of a section probably mean: a similar key of that section, or else
// the same key in another section. prefix is the section's key with a dot, as walk writes it.
func meantKeys(values map[string]any, prefix string) (meant []string) {
	var here []string
	keysByName := map[string][]string{}
	walk(reflect.TypeFor[Config](), "", func(key string, f reflect.StructField) {
		name := f.Tag.Get("koanf")
		keysByName[name] = append(keysByName[name], key)
		if key == prefix+name {
			here = append(here, name)
		}
	})
	if here == nil { // the section's keys are free, such as the options of a feed
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if slices.Contains(here, strings.ToLower(name)) {
			meant = append(meant, meantKeysBelow(values[name], prefix+name)...)
			continue
		}
		if strings.Contains(name, ".") && slices.Contains(Keys(), prefix+name) {
			nested := strings.ReplaceAll(name, ".", ": {") + ": VALUE" + strings.Repeat("}", strings.Count(name, "."))
			meant = append(meant, "the nested keys `"+nested+"`")
			continue
		}
		similar := typos.Closest(name, here)
		for _, known := range similar {
			meant = append(meant, prefix+known)
		}
		if similar == nil && len(keysByName[name]) <= maxSections {
			meant = append(meant, keysByName[name]...)
		}
	}
	return meant
}

// meantKeysBelow is meantKeys for the value of a known key, which may be a section or a list of sections.
func meantKeysBelow(value any, key string) (meant []string) {
	switch value := value.(type) {
	case map[string]any:
		return meantKeys(value, key+".")
	case []any:
		for _, item := range value {
			meant = append(meant, meantKeysBelow(item, key+"[]")...)
		}
	}
	return slices.Compact(meant)
}
