package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-viper/mapstructure/v2"
	"github.com/knadh/koanf/providers/env/v2"
	"github.com/knadh/koanf/providers/posflag"
	"github.com/knadh/koanf/v2"
	"github.com/spf13/pflag"

	"parley/internal/text/typos"
	"parley/internal/text/userinput"
)

// EnvPrefix is the prefix of environment variables: PARLEY_LISTEN_SIP sets listen.sip.
const EnvPrefix = "PARLEY_"

// clientEnv are the variables with this prefix that are for the command line and not for a node.
var clientEnv = []string{"PARLEY_CONFIG", "PARLEY_SERVER", "PARLEY_CREDENTIALS", "PARLEY_DIR"}

// Sources says where values come from. Flags win over the environment, the environment over the file, and the file
// over the defaults.
type Sources struct {
	File    string         // YAML, required
	Environ []string       // as os.Environ; nil: none
	Flags   *pflag.FlagSet // with the flags of AddFlags; nil: none
	Warn    func(string)   // called with problems that are no reason to refuse the configuration; may be nil
}

// Load merges the sources. An unknown key in the file is an error, an unknown variable only a warning. The result has
// absolute paths and the content of *_file secrets. Load does not check the values: see Check.
func Load(src Sources) (Config, error) {
	k := koanf.New(".")
	text, err := userinput.File(src.File)
	if err != nil {
		return Config{}, placedError{fmt.Errorf("read configuration: %w", err), "it cannot be read"}
	}
	doc, err := readDocument(text)
	if err != nil {
		return Config{}, placedError{fmt.Errorf("read configuration %s: not YAML: %s", src.File, oneLine(err)),
			lineOfYAMLError.FindString(oneLine(err)) + "not YAML"}
	}
	if err := k.Load(doc, nil); err != nil {
		return Config{}, fmt.Errorf("read configuration %s: %s", src.File, oneLine(err))
	}
	if err := loadEnv(k, src, doc); err != nil {
		return Config{}, err
	}
	if src.Flags != nil {
		byFlag := map[string]string{}
		for _, key := range scalarKeys() {
			byFlag[flagName(key)] = key
		}
		p := posflag.ProviderWithFlag(src.Flags, ".", nil, func(f *pflag.Flag) (string, any) {
			if key, ok := byFlag[f.Name]; ok && f.Changed {
				doc.at[key] = "--" + f.Name
				return key, f.Value.String()
			}
			return "", nil
		})
		if err := k.Load(p, nil); err != nil {
			return Config{}, fmt.Errorf("read flags: %w", err)
		}
	}
	c := Default()
	err = k.UnmarshalWithConf("", &c, koanf.UnmarshalConf{Tag: "koanf", DecoderConfig: &mapstructure.DecoderConfig{
		Result:           &c,
		ErrorUnused:      true,
		WeaklyTypedInput: true, // a single word is accepted as a list with one element
		TagName:          "koanf",
		DecodeHook:       mapstructure.DecodeHookFuncType(value),
	}})
	if err != nil {
		hint := cmp.Or(typos.DidYouMean(meantKeys(k.Raw(), "")), ";")
		whole := fmt.Errorf("read configuration %s: %s%s `parley config reference` lists the keys",
			src.File, doc.place(err), hint)
		return Config{}, placedError{whole, strings.Join(doc.faults(err), "; ")}
	}
	if c.PoolURI == "" {
		c.PoolURI = "sip:parley@" + c.Domain
	}
	if err := c.resolve(filepath.Dir(src.File)); err != nil {
		return Config{}, err
	}
	return c, nil
}

// value converts a text into the type of a field. The rules are the same for the file, variables and flags.
func value(_, to reflect.Type, from any) (any, error) {
	if err := checkShape(to, from); err != nil {
		return nil, err
	}
	text, ok := from.(string)
	switch {
	case !ok:
		return from, nil
	case to == reflect.TypeFor[time.Duration]():
		return userinput.Duration(text)
	case to.Kind() == reflect.Bool:
		return userinput.Bool(text)
	case to.Kind() == reflect.Int:
		return userinput.Number(text)
	case to.Kind() == reflect.Float64:
		n, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return nil, fmt.Errorf("%q is not a number such as 0.01", text)
		}
		return n, nil
	}
	return text, nil
}

// checkShape refuses a section, a list or a single value in the place of another. The library would name Go types.
func checkShape(to reflect.Type, from any) error {
	const section, list, single = "a section with keys", "a list", "a single value"
	var given string
	switch from.(type) {
	case map[string]any:
		given = section
	case []any:
		given = list
	case string:
		given = single
	default:
		return nil
	}
	wanted := single
	switch to.Kind() {
	case reflect.Slice, reflect.Pointer: // the library goes on with the elements
		return nil
	case reflect.Struct:
		wanted = section
	}
	if given != wanted {
		return fmt.Errorf("this must be %s, and not %s", wanted, given)
	}
	return nil
}

// loadEnv reads the variables. An empty variable counts as not set. Unknown variables are reported to Warn and are no
// error, because a cluster manager adds variables for its services.
func loadEnv(k *koanf.Koanf, src Sources, doc *document) error {
	byVar := map[string]string{}
	for _, key := range scalarKeys() {
		byVar[EnvName(key)] = key
	}
	lists := listKeys()
	for key := range lists {
		byVar[EnvName(key)] = key
	}
	var unknown []string
	var invalid []error
	p := env.Provider(".", env.Opt{
		Prefix:      EnvPrefix,
		EnvironFunc: func() []string { return src.Environ },
		TransformFunc: func(name, value string) (string, any) {
			key, ok := byVar[name]
			if !ok && !slices.Contains(clientEnv, name) {
				unknown = append(unknown, name)
			}
			if value = userinput.Trim(value); !ok || value == "" {
				return "", nil
			}
			doc.at[key] = name
			if element, isList := lists[key]; isList {
				list, err := listInVariable(name, value, element)
				invalid = append(invalid, err)
				return key, list
			}
			return key, value
		},
	})
	if err := k.Load(p, nil); err != nil {
		return fmt.Errorf("read environment: %w", err)
	}
	if err := errors.Join(invalid...); err != nil {
		return placedError{err, err.Error()}
	}
	if len(unknown) > 0 && src.Warn != nil {
		slices.Sort(unknown)
		hint := "`parley config reference` lists the variables"
		if slices.ContainsFunc(unknown, func(name string) bool { return strings.HasSuffix(name, "_SERVICE_HOST") }) {
			hint = "Kubernetes adds such variables for a service; enableServiceLinks: false in the pod's specification prevents it"
		}
		src.Warn(fmt.Sprintf("these environment variables have no effect: %s; %s", strings.Join(unknown, ", "), hint))
	}
	return nil
}

// libraryWords replaces what the libraries call the things of a configuration file.
var libraryWords = strings.NewReplacer("has invalid keys: ", "there is no such key: ", "mapping key ", "the key ",
	"already defined at", "is also in",
	"did not find expected alphabetic or numeric character", `a value that begins with * or & needs quotes: "*.bat"`)

// oneLine returns an error of the YAML or decoding library as one line, because their messages have several lines.
func oneLine(err error) string {
	var parts []string
	for _, l := range strings.Split(err.Error(), "\n") {
		l = strings.TrimSpace(l)
		if l == "" || strings.HasPrefix(l, "decoding failed due to") {
			continue
		}
		l = strings.TrimPrefix(strings.TrimPrefix(l, "'' "), "yaml: ")
		if l == "unmarshal errors:" {
			continue
		}
		if at, _, ok := strings.Cut(l, "cannot unmarshal "); ok {
			l = at + "there is no KEY: VALUE"
		}
		if strings.Contains(l, "interface {}") { // "invalid map key", with a Go value
			l = "a key is a list or a section; put a value with brackets or braces into quotes"
		}
		parts = append(parts, libraryWords.Replace(l))
	}
	return strings.Join(parts, "; ")
}

// paths returns the settings that name a file or a directory.
func (c *Config) paths() []*string {
	paths := []*string{&c.Data, &c.TLS.CA, &c.TLS.Cert, &c.TLS.Key, &c.SigningKey, &c.SIP.KerberosKeytab,
		&c.NegotiateKeytab, &c.Metrics.TokenSHA256File, &c.OIDC.ClientSecretFile, &c.OIDC.CAFile}
	paths = slices.Concat(paths, c.Files.S3.paths(), c.Backup.S3.paths(), []*string{&c.Backup.PassphraseFile})
	if c.Backup.S3.Endpoint == "" {
		paths = append(paths, &c.Backup.Dir)
	}
	paths = append(paths, &c.TLS.PublicCert, &c.TLS.PublicKey, &c.TLS.ACME.CAFile, &c.TLS.ACME.HMACKeyFile)
	for i := range c.Feeds {
		paths = append(paths, &c.Feeds[i].Dir)
	}
	for i := range c.SIP.FrontEnds {
		paths = append(paths, &c.SIP.FrontEnds[i].CAFile)
	}
	for i := range c.LockedBuckets {
		paths = append(paths, c.LockedBuckets[i].paths()...)
	}
	for i := range c.SyslogServers {
		server := &c.SyslogServers[i]
		paths = append(paths, &server.CAFile, &server.CertFile, &server.KeyFile)
	}
	for i := range c.MailServers {
		m := &c.MailServers[i]
		paths = append(paths, &m.CAFile, &m.PasswordFile, &m.TokenFile, &m.OAuth.ClientSecretFile)
	}
	for i := range c.Admin.Credentials {
		paths = append(paths, &c.Admin.Credentials[i].SHA256File)
	}
	return paths
}

// Path is a file or directory that a key names.
type Path struct{ Key, Name string }

// Paths returns the files and directories that the configuration names, by key.
func (c *Config) Paths() (named []Path) {
	paths, values := c.paths(), c.Values()
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if slices.ContainsFunc(paths, func(p *string) bool { return *p == values[key] }) {
			named = append(named, Path{key, values[key]})
		}
	}
	return named
}

// resolve makes paths absolute and reads the *_file secrets.
func (c *Config) resolve(dir string) error {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return fmt.Errorf("resolve %s: %w", dir, err)
	}
	for i := range c.LockedBuckets {
		b := &c.LockedBuckets[i]
		b.Region = cmp.Or(b.Region, Default().Files.S3.Region) // a list has no defaults
	}
	for _, p := range c.paths() {
		if *p != "" && !filepath.IsAbs(*p) {
			*p = filepath.Join(abs, *p)
		}
	}
	for i := range c.Admin.Credentials {
		cr := &c.Admin.Credentials[i]
		if err := readHash(fmt.Sprintf("admin.credentials[%d].", i), "sha256", &cr.SHA256, cr.SHA256File); err != nil {
			return err
		}
	}
	return readHash("metrics.", "token_sha256", &c.Metrics.TokenSHA256, c.Metrics.TokenSHA256File)
}

// readHash reads the hash of the key section+name from a file, if there is one.
func readHash(section, name string, hash *string, file string) error {
	if file == "" {
		return nil
	}
	if *hash != "" {
		both := fmt.Errorf("%s: both %s and %[2]s_file are set; remove one", strings.TrimSuffix(section, "."), name)
		return placedError{both, both.Error()}
	}
	key := section + name + "_file"
	text, err := userinput.File(file)
	if err != nil {
		return placedError{fmt.Errorf("%s: %w", key, err), key + ": the file cannot be read"}
	}
	if *hash, err = hashIn(text); err != nil {
		return placedError{fmt.Errorf("%s: %s: %w", key, file, err), key + ": the file must have one hash"}
	}
	return nil
}

var hashRE = regexp.MustCompile(`(?i)\b[0-9a-f]{64}\b`)

// hashIn returns the SHA-256 hash in a text. It accepts the plain hash and the output of sha256sum, Get-FileHash and certutil.
func hashIn(text string) (string, error) {
	found := hashRE.FindAllString(text, -1)
	if len(found) != 1 {
		return "", fmt.Errorf("the file has %d SHA-256 hashes (64 hex digits); it must have one", len(found))
	}
	return strings.ToLower(found[0]), nil
}

// EnvName returns the environment variable of a key.
func EnvName(key string) string {
	return EnvPrefix + strings.ToUpper(strings.ReplaceAll(key, ".", "_"))
}

func flagName(key string) string { return toDashes.Replace(key) }

var toDashes = strings.NewReplacer(".", "-", "_", "-")

// AddFlags defines a flag for each key that is not a list: --listen-sip for listen.sip.
func AddFlags(fs *pflag.FlagSet) {
	docs := fieldDocs()
	for _, key := range scalarKeys() {
		usage, _, _ := strings.Cut(docs[key], ". ")
		if fs.Lookup(flagName(key)) == nil {
			fs.String(flagName(key), "", strings.TrimSuffix(usage, ".")+"; overrides "+key+" of the configuration file")
			fs.Lookup(flagName(key)).Annotations = map[string][]string{keyAnnotation: {key}}
		}
	}
}

const keyAnnotation = "parley-configuration-key"

// IsKeyFlag reports whether AddFlags has defined a flag.
func IsKeyFlag(f *pflag.Flag) bool { return f.Annotations[keyAnnotation] != nil }

// scalarKeys returns the keys that a flag can set, in the order of the reference.
func scalarKeys() []string {
	var out []string
	walk(reflect.TypeFor[Config](), "", func(key string, f reflect.StructField) {
		if !strings.Contains(key, "[]") && f.Type.Kind() != reflect.Slice && f.Type.Kind() != reflect.Struct {
			out = append(out, key)
		}
	})
	return out
}

// walk calls visit for each field in order, for structs and lists before their parts. The keys of the parts of a list
// contain "[]".
func walk(t reflect.Type, prefix string, visit func(key string, f reflect.StructField)) {
	for i := range t.NumField() {
		f := t.Field(i)
		key := prefix + f.Tag.Get("koanf")
		visit(key, f)
		switch {
		case f.Type.Kind() == reflect.Struct:
			walk(f.Type, key+".", visit)
		case f.Type.Kind() == reflect.Slice && f.Type.Elem().Kind() == reflect.Struct:
			walk(f.Type.Elem(), key+"[].", visit)
		}
	}
}

// Keys returns all keys, for tests and completion.
func Keys() []string {
	seen := map[string]bool{}
	walk(reflect.TypeFor[Config](), "", func(key string, _ reflect.StructField) { seen[key] = true })
	return slices.Sorted(maps.Keys(seen))
}
