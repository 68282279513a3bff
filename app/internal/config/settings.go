package config

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/url"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/text/filename"
	"parley/internal/text/userinput"
)

// Settings are effective values by key, each in one spelling. A key that is not set and has no default is missing. A
// list of sections has the names of its items as its value, and keys such as feeds[NAME].every.
//
// The audit log stores Settings, so keys and spellings must stay as they are.
type Settings map[string]string

// What Settings have in the place of values that stay on their node.
const (
	isSet        = "(set)"
	isSecret     = "(secret)"
	secretPrefix = "(secret " // "(secret KEY:MAC)"
)

// emptyText is the value of a key whose default was replaced by nothing.
const emptyText = `""`

// Values returns the values of all keys, with paths and secrets.
func (c *Config) Values() Settings {
	s := Settings{}
	s.add("", reflect.ValueOf(c.normalized()), reflect.ValueOf(Default()))
	if c.ProxyProtocol != nil { // an empty list is not the same as no list
		s["proxy_protocol"] = c.proxyProtocolText()
	}
	return s
}

// PoolWide returns the pool-wide settings in the form that other nodes and the audit log get. A secret is replaced by
// its HMAC under secretKey, so that only who has that key can test a guess. Without a key only its presence shows.
// PoolWide reads the files that have a pool-wide secret.
func (c *Config) PoolWide(secretKey []byte) Settings {
	s := c.Values()
	for key, value := range s {
		inBucket := key == "backup.dir" && c.Backup.S3.Endpoint != "" // then it is no local path
		switch scope := ScopeOf(key); {
		case scope == Local:
			delete(s, key)
		case scope == Presence && !inBucket:
			s[key] = isSet
		case scope == SecretFile:
			s[key] = fingerprintOfFile(secretKey, key, value)
		case scope == Secret || hasCredentials(value):
			s[key] = fingerprint(secretKey, key, value)
		}
	}
	return s
}

// ChangedKeys returns the keys in which a newer configuration differs, if they take effect only at a start.
func (c *Config) ChangedKeys(newer *Config) (keys []string) {
	for _, key := range differingKeys([]Settings{c.Values(), newer.Values()}) {
		if !declarationOf(key).noRestart {
			keys = append(keys, key)
		}
	}
	return keys
}

// normalized returns a copy in which values with the same effect have the same spelling.
func (c *Config) normalized() Config {
	n := *c
	n.PublicURL = c.PageURL()
	n.ForwardedHeader = strings.ToLower(c.ForwardedHeader)
	if at, err := time.Parse(clock, c.Backup.At); err == nil {
		n.Backup.At = at.Format(clock)
	}
	extensions, ignored := filename.ParseExtensions(c.Files.Blocked)
	n.Files.Blocked = extensions
	for _, entry := range ignored { // in the spelling that earlier releases have recorded
		n.Files.Blocked = append(n.Files.Blocked, strings.ToLower(strings.TrimPrefix(entry.Item, ".")))
	}
	return n
}

// add adds the keys of a section. defaults has the same type.
func (s Settings) add(prefix string, section, defaults reflect.Value) {
	for i := range section.NumField() {
		field, value := section.Type().Field(i), section.Field(i)
		key := prefix + field.Tag.Get("koanf")
		switch {
		case value.Kind() == reflect.Struct:
			s.add(key+".", value, defaults.Field(i))
		case isEmpty(value) && isEmpty(defaults.Field(i)):
		case isSectionList(field.Type):
			s.addItems(key, value)
		default:
			s[key] = cmp.Or(spell(value.Interface(), declare(field).ordered), emptyText)
		}
	}
}

// addItems adds a list of sections. Their order has no meaning.
func (s Settings) addItems(key string, list reflect.Value) {
	var names []string
	for i := range list.Len() {
		item := list.Index(i)
		name := item.Field(0).String()
		if bucket, ok := item.Interface().(S3); ok {
			name = bucket.Bucket
		}
		names = append(names, name)
		s.add(key+"["+name+"].", item, reflect.Zero(item.Type()))
	}
	s[key] = spell(names, false)
}

func isEmpty(v reflect.Value) bool { return v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0 }

// plainWord matches what needs no quotes in a list.
var plainWord = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._/@-]*$`)

// spell returns a value as text that the configuration file accepts. It is empty only for an empty text.
func spell(value any, ordered bool) string {
	switch v := value.(type) {
	case time.Duration:
		return strings.Replace(strings.Replace(v.String(), "m0s", "m", 1), "h0m", "h", 1)
	case []string:
		words := slices.Clone(v)
		if !ordered {
			words = slices.Compact(slices.Sorted(slices.Values(v)))
		}
		for i, word := range words {
			if !plainWord.MatchString(word) {
				words[i] = strconv.Quote(word)
			}
		}
		return "[" + strings.Join(words, ", ") + "]"
	}
	return fmt.Sprint(value)
}

// hasCredentials reports whether a value is a URL with a user or a query, either of which can be a secret.
func hasCredentials(value string) bool {
	u, err := url.Parse(value)
	return err == nil && u.Host != "" && (u.User != nil || u.RawQuery != "")
}

// fingerprint returns what stands for a secret. It names the secret key, because nodes can have different ones.
func fingerprint(secretKey []byte, key, value string) string {
	if secretKey == nil {
		return isSecret
	}
	mac := func(text string) []byte {
		h := hmac.New(sha256.New, secretKey)
		h.Write([]byte("parley setting\x00" + text))
		return h.Sum(nil)
	}
	return fmt.Sprintf("%s%x:%x)", secretPrefix, mac("")[:2], mac(key + "\x00" + value)[:8])
}

// fingerprintOfFile is fingerprint for the first line of a file. If the file cannot be read, only the key's presence
// shows, and whatever needs the secret reports the error. A pipe is not read, because that could block.
func fingerprintOfFile(secretKey []byte, key, file string) string {
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
		if secret, err := userinput.FirstLine(file); err == nil {
			return fingerprint(secretKey, key, secret)
		}
	}
	return isSet
}

// isWithheld reports whether a value of PoolWide only stands for a path or a secret.
func isWithheld(value string) bool {
	return value == isSet || value == isSecret || strings.HasPrefix(value, secretPrefix)
}

// Digest returns a text that is equal for equal settings.
func (s Settings) Digest() string {
	h := sha256.New()
	for _, key := range slices.Sorted(maps.Keys(s)) {
		h.Write(fmt.Appendf(nil, "%q=%q\n", key, s[key]))
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:16])
}
