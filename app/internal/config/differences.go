package config

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Difference is a pool-wide key in which nodes differ.
type Difference struct {
	Key      string
	variants []variant
}

// variant is a value, and the nodes that have it.
type variant struct {
	value string
	nodes []string
}

// Differences compares the results of PoolWide, by the names of the nodes.
func Differences(byNode map[string]Settings) (out []Difference) {
	nodes := slices.Sorted(maps.Keys(byNode))
	var all []Settings
	for _, node := range nodes {
		all = append(all, byNode[node])
	}
	for _, key := range differingKeys(all) {
		d := Difference{Key: key}
		for i, value := range valuesOf(key, all) {
			at := slices.IndexFunc(d.variants, func(v variant) bool { return v.value == value })
			if at < 0 {
				at = len(d.variants)
				d.variants = append(d.variants, variant{value: value})
			}
			d.variants[at].nodes = append(d.variants[at].nodes, nodes[i])
		}
		out = append(out, d)
	}
	return out
}

// GovernsDeletion reports whether the key says what is deleted automatically, or when.
func (d Difference) GovernsDeletion() bool { return declarationOf(d.Key).deletes }

// maxShown is how many characters of a value a Difference shows.
const maxShown = 200

// String returns a text such as "backup.keep is 0 on n1, n2 but 4 on n3".
func (d Difference) String() string {
	var parts []string
	secret := "one secret"
	for _, v := range d.variants {
		shown := cmp.Or(v.value, "not set")
		switch {
		case v.value == isSet || v.value == isSecret:
			shown = "set"
		case isWithheld(v.value):
			shown, secret = secret, "another secret"
		case len([]rune(shown)) > maxShown:
			shown = fmt.Sprintf("%.*s…", maxShown, shown)
		}
		parts = append(parts, shown+" on "+strings.Join(v.nodes, ", "))
	}
	return d.Key + " is " + parts[0] + " but " + strings.Join(parts[1:], " and ")
}

// differingKeys returns the keys in which some settings differ, sorted. It skips the keys of a newer version, and those
// of items if their list differs.
func differingKeys(all []Settings) (keys []string) {
	if !slices.ContainsFunc(all, func(s Settings) bool { return !maps.Equal(s, all[0]) }) {
		return nil // the usual case, for which jobs and health checks ask several times a second
	}
	union := Settings{}
	for _, s := range all {
		maps.Copy(union, s)
	}
	for _, key := range slices.Sorted(maps.Keys(union)) {
		list, _, isItem := strings.Cut(key, "[")
		if declarationOf(key).typ == nil || isItem && slices.Contains(keys, list) {
			continue
		}
		if len(slices.Compact(valuesOf(key, all))) > 1 {
			keys = append(keys, key)
		}
	}
	return keys
}

// valuesOf returns the values of a key in a form that can be compared. Of secrets under different keys, only the
// presence can.
func valuesOf(key string, all []Settings) (values []string) {
	secretKeys := map[string]bool{}
	for _, s := range all {
		values = append(values, s[key])
		if isWithheld(s[key]) {
			secretKey, _, _ := strings.Cut(s[key], ":")
			secretKeys[secretKey] = true
		}
	}
	for i, value := range values {
		if len(secretKeys) > 1 && isWithheld(value) {
			values[i] = isSet
		}
	}
	return values
}
