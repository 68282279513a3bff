package admin

import (
	"encoding/json"
	"net/http"
	"sync"

	"go.yaml.in/yaml/v3"

	"parley/internal/front/answer"
	"parley/webfront/admin/core"
)

// The console is a page that calls this API with the cookie of the chat page. A browser sends a cookie whoever makes it ask, and
// here even a GET leaves a record in somebody's name, so each request must show that the console has made it.

func (a *API) consoleRoutes() []core.Route {
	return []core.Route{{Method: "GET", Path: "/openapi.json", Right: core.AnyAdmin, Summary: "This description as JSON", Out: json.RawMessage{}, Handle: getDescription}}
}

var descriptionInJSON = sync.OnceValues(func() ([]byte, error) {
	var all map[string]any
	if err := yaml.Unmarshal(openAPI, &all); err != nil {
		return nil, err
	}
	return json.Marshal(all)
})

func getDescription(w http.ResponseWriter, _ *http.Request) error {
	b, err := descriptionInJSON()
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, json.RawMessage(b))
}
