package cli

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/openapi"
)

var nswag = flag.String("nswag", "", "dotnet-nswag.dll of NSwag, with dotnet on the PATH: make peers STEP=csharp")

const (
	openAPIFile = "../../../webfront/admin/openapi.yaml"
	callsFile   = "testdata/csharp/calls.txt" // its first lines explain its form
)

// scriptedCall is one call of callsFile.
type scriptedCall struct {
	line                 int
	operation, arguments string
	caller               string
	manner               []string
}

func readCalls(t *testing.T) (calls []scriptedCall) {
	caller := ""
	for i, line := range strings.Split(text(t, callsFile), "\n") {
		if name, changes := strings.CutPrefix(line, "as "); changes {
			caller = name
			continue
		}
		if strings.HasPrefix(line, "#") {
			continue
		}
		words, arguments, _ := strings.Cut(line, "{")
		call := scriptedCall{line: i + 1, arguments: "{" + cmp.Or(arguments, "}"), caller: caller}
		for word := range strings.FieldsSeq(words) {
			if slices.Contains([]string{"until", "refused", "first"}, word) {
				call.manner = append(call.manner, word)
			} else {
				call.operation = word
				calls = append(calls, call)
			}
		}
	}
	return calls
}

// describedOperation is what a call needs of the OpenAPI document.
type describedOperation struct {
	ID        string `yaml:"operationId"`
	Servers   []any
	Responses map[string]struct {
		Content map[string]struct {
			Schema struct {
				Lines struct{ Items map[string]any } `yaml:"contentSchema"`
			}
		}
	}
}

func readOperations(t *testing.T) map[string]describedOperation {
	var document struct {
		Paths map[string]map[string]describedOperation
	}
	if err := yaml.Unmarshal([]byte(text(t, openAPIFile)), &document); err != nil {
		t.Fatal(err)
	}
	byID := map[string]describedOperation{}
	for _, operations := range document.Paths {
		for _, operation := range operations {
			byID[operation.ID] = operation
		}
	}
	return byID
}

func TestGeneratedClientCallsEveryOperation(t *testing.T) {
	const onlyForNodes = "getNodeFeedsByFeedStock"
	left := readOperations(t)
	for _, call := range readCalls(t) {
		mustSucceed := strings.HasPrefix(call.operation, "get") && call.operation != onlyForNodes
		if !mustSucceed || !slices.Contains(call.manner, "refused") {
			delete(left, call.operation)
		}
	}
	if len(left) > 0 {
		t.Errorf("add calls to %s, and run `make peers STEP=csharp`: %s", callsFile, slices.Sorted(maps.Keys(left)))
	}
}

// A client that NSwag generates in C# compiles, and its types keep every field of every answer.
func TestCSharpClient(t *testing.T) {
	if *nswag == "" {
		t.Skip("only with -nswag: make peers")
	}
	program := compileCSharpClient(t)
	dir := filepath.Join(t.TempDir(), "box")
	b := startBox(t, "--dir", dir, "--nodes", "3", "--no-chatter",
		"--base-port", fmt.Sprint(freeport.Program.Ports(t, 30)-10))
	defer b.end()
	client := startCSharpClient(t, program, filepath.Join(dir, "ca.pem"))
	client.node, client.operations = "https://"+b.nodes[0].HTTPS, readOperations(t)
	client.values = valuesForCalls(t, dir)
	for _, call := range readCalls(t) {
		if err := client.call(call); err != nil {
			t.Errorf("%s:%d: %s: %v", callsFile, call.line, call.operation, err)
		}
	}
	if client.largest <= 1<<31 {
		t.Errorf("the largest number in an answer was %d", client.largest)
	}
}

// valuesForCalls returns what callsFile cannot know.
func valuesForCalls(t *testing.T, dir string) map[string]any {
	ldap, err := ldaptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ldap.Close)
	values := map[string]any{
		"ldap": map[string]string{"url": ldap.URL, "ca": ldap.CA, "base": ldaptest.Base, "bind_dn": ldaptest.BindDN,
			"password": ldaptest.Password},
		"hashes":   []any{strings.Repeat("a", 64), strings.Repeat("b", 64)},
		"admin":    strings.TrimSpace(text(t, filepath.Join(dir, "admin.token"))),
		"archive":  t.TempDir(),
		"started":  time.Now().UTC().Format(time.RFC3339),
		"tomorrow": time.Now().Add(24 * time.Hour).UTC().Format(time.RFC3339),
		"newKey":   strings.TrimSpace(parley(t, 0, "--dir", dir, "pool", "key", "new")),
	}
	for name, roles := range map[string]string{"second": "administrator", "officer": "compliance-officer"} {
		file := filepath.Join(dir, name+".token")
		parley(t, 0, "--dir", dir, "admin", "token", "new", name, "--roles", roles, "--token-file", file)
		values[name] = strings.TrimSpace(text(t, file))
	}
	export := filepath.Join(t.TempDir(), "export")
	parley(t, 0, "--dir", dir, "data", "export", export, "--level", "category")
	values["export"] = text(t, export)
	return values
}

// compileCSharpClient generates the client as the manual says, and returns the file of the program.
func compileCSharpClient(t *testing.T) string {
	recipe := regexp.MustCompile("(?s)\nnswag ([^\n]*).*?```csharp\n(.*?)```").
		FindStringSubmatch(text(t, "../../../docs/reference/api.md"))
	if recipe == nil {
		t.Fatal("the manual has no command for NSwag with a class after it")
	}
	work := t.TempDir()
	if err := cmp.Or(
		os.CopyFS(work, os.DirFS(filepath.Dir(callsFile))),
		os.WriteFile(filepath.Join(work, "openapi.yaml"), []byte(text(t, openAPIFile)), 0o600),
		os.WriteFile(filepath.Join(work, "Nulls.cs"), []byte(recipe[2]), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		append([]string{*nswag}, strings.Fields(recipe[1])...),
		{"build", "--disable-build-servers", "--source", work, "--output", "out"},
	} {
		cmd := exec.CommandContext(t.Context(), "dotnet", args...)
		cmd.Dir = work
		if said, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("dotnet %s: %v\n%.4000s", args, err, said)
		}
	}
	return filepath.Join(work, "out", "client.dll")
}

// cSharpClient talks to testdata/csharp/Caller.cs.
type cSharpClient struct {
	calls      *json.Encoder
	outcomes   *json.Decoder
	node       string
	operations map[string]describedOperation
	values     map[string]any // also the last answer of each operation
	largest    int64          // of the numbers that the client has read
}

func startCSharpClient(t *testing.T, program, ca string) *cSharpClient {
	cmd := exec.CommandContext(t.Context(), "dotnet", program, ca)
	cmd.Stderr = t.Output()
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err := cmp.Or(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the context has killed it
	client := &cSharpClient{calls: json.NewEncoder(in), outcomes: json.NewDecoder(out)}
	client.outcomes.UseNumber()
	return client
}

// errNotYet is a failure that can end by itself.
var errNotYet = errors.New("still")

func (c *cSharpClient) call(call scriptedCall) error {
	late := time.Now().Add(time.Minute)
	for {
		if err := c.try(call); !errors.Is(err, errNotYet) || time.Now().After(late) {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (c *cSharpClient) try(call scriptedCall) error {
	request, err := c.request(call)
	if err != nil {
		return err
	}
	var outcome struct {
		Sent, Error string
		Read        any
		Refused     bool
	}
	if err := cmp.Or(c.calls.Encode(request), c.outcomes.Decode(&outcome)); err != nil {
		return err
	}
	refused := outcome.Refused || strings.HasPrefix(outcome.Sent, `{"problem":`)
	switch {
	case strings.Contains(outcome.Sent, `"status":503`),
		slices.Contains(call.manner, "until") && strings.TrimSpace(outcome.Sent) == "[]":
		return fmt.Errorf("%w %s", errNotYet, outcome.Sent)
	case outcome.Error != "" || refused != slices.Contains(call.manner, "refused"):
		return fmt.Errorf("%.400s%.400s", outcome.Error, outcome.Sent)
	case outcome.Sent == "" || refused && !outcome.Refused: // no JSON, or the end of a stream
		return nil
	}
	var sent any
	decoder := json.NewDecoder(strings.NewReader(outcome.Sent))
	decoder.UseNumber()
	if err := decoder.Decode(&sent); err != nil {
		return err
	}
	c.values[call.operation] = sent
	return c.compare("answer", sent, outcome.Read)
}

var valueInCall = regexp.MustCompile(`\$\w+(\.\w+)*`)

func (c *cSharpClient) request(call scriptedCall) (request map[string]any, err error) {
	c.values["now"] = time.Now().UTC().Format(time.RFC3339Nano)
	arguments := valueInCall.ReplaceAllStringFunc(call.arguments, func(name string) string {
		value, missing := c.value(name)
		encoded, failed := json.Marshal(value)
		err = cmp.Or(err, missing, failed)
		return string(encoded)
	})
	authorization := "Basic " + base64.StdEncoding.EncodeToString([]byte(call.caller))
	if valueInCall.MatchString(call.caller) {
		token, missing := c.value(call.caller)
		authorization, err = fmt.Sprint("Bearer ", token), cmp.Or(err, missing)
	}
	operation, base := c.operations[call.operation], c.node
	if operation.Servers == nil {
		base += adminapi.Prefix
	}
	line, _ := operation.Responses["200"].Content[openapi.Lines].Schema.Lines.Items["$ref"].(string) // or none
	return map[string]any{
		"Operation": call.operation, "Arguments": json.RawMessage(arguments),
		"BaseUrl": base, "Authorization": authorization,
		"LineSchema": line[strings.LastIndex(line, "/")+1:], "OnlyFirstLine": slices.Contains(call.manner, "first"),
	}, err
}

// value returns what a name such as $getRooms.0.id stands for.
func (c *cSharpClient) value(name string) (any, error) {
	var value any = c.values
	for step := range strings.SplitSeq(strings.TrimPrefix(name, "$"), ".") {
		list, _ := value.([]any)
		object, _ := value.(map[string]any)
		if i, err := strconv.Atoi(step); err == nil && i < len(list) {
			value = list[i]
		} else if value = object[step]; value == nil {
			return nil, fmt.Errorf("%s has no value", name)
		}
	}
	return value, nil
}

// compare returns an error for the first value that was sent, but not read.
func (c *cSharpClient) compare(place string, sent, read any) (err error) {
	switch sent := sent.(type) {
	case map[string]any:
		fields, _ := read.(map[string]any)
		for name, value := range sent {
			err = cmp.Or(err, c.compare(place+"."+name, value, fields[name]))
		}
		return err
	case []any:
		items, _ := read.([]any)
		items = append(items, make([]any, len(sent))...)
		for i, item := range sent {
			err = cmp.Or(err, c.compare(fmt.Sprint(place, ".", i), item, items[i]))
		}
		return err
	case json.Number:
		if whole, err := sent.Int64(); err == nil && read == sent {
			c.largest = max(c.largest, whole)
		}
	}
	if sent != read && !isSameTime(sent, read) {
		return fmt.Errorf("%s is %v, but the client has read %v", place, sent, read)
	}
	return nil
}

// isSameTime allows for the precision of .NET.
func isSameTime(sent, read any) bool {
	a, errA := time.Parse(time.RFC3339, fmt.Sprint(sent))
	b, errB := time.Parse(time.RFC3339, fmt.Sprint(read))
	return errA == nil && errB == nil && a.Sub(b).Abs() < time.Microsecond
}
