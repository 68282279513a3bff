package admin_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/projections/chat"
)

func TestAdministratorsCannotSetAGuessablePassword(t *testing.T) {
	f := newFixture(t)
	want[any](f, 201, "POST", "/users", `{"user":"jgruenwald","display_name":"Jo Kowalczyk"}`)
	before := f.head()
	for password, why := range map[string]string{
		"": "at least 8", "üüü-ßßß": "at least 8", "Password123!": "too common", "Kowalczyk1984": "name or address",
		"two\nlong lines": "cannot be used", strings.Repeat("long ", 205): "the maximum is 1024",
	} {
		for _, request := range [][3]string{
			{"POST", "/users", `{"user":"new","display_name":"Al Kowalczyk","password":%q}`},
			{"PATCH", "/users/jgruenwald", `{"password":%q}`},
			{"POST", "/directory/import", `{"rows":[{"kind":"user","address":"jgruenwald","password":%q}]}`},
			{"POST", "/directory/import",
				`{"rows":[{"kind":"user","address":"new","display_name":"Al Kowalczyk","password":%q}]}`},
		} {
			problem := f.refused(400, chat.CodeInvalid, request[0], request[1], fmt.Sprintf(request[2], password))
			if !strings.Contains(problem.Detail, why) {
				t.Errorf("%s with %.20q: %s, want %q", request, password, problem.Detail, why)
			}
		}
	}
	if f.head() != before {
		t.Error("a refusal has changed the pool")
	}
}
