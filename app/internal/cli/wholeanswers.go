package cli

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/verbs"
	"parley/internal/admin/objects"
	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/projections/chat"
)

// askForWholeAnswer adds to the query of a verb the parameters without which a node of release 0.7 leaves out a part
// of its answer.
func askForWholeAnswer(v *verbs.Verb, query url.Values) {
	takesLists := !query.Has("match_clause") && query.Get("case_sensitive") != "true"
	if strings.HasPrefix(v.Path, "/messages") && query.Has("filter") && takesLists {
		query.Set("filter", spellOutList(query.Get("filter")))
	}
	for _, o := range v.Options {
		switch key := o.Key(); {
		case o.Name == verbs.AllTexts.Name && !query.Has(key), o.Name == verbs.Via.Name && query.Has("csv"),
			o.Name == verbs.FileContents.Name && !query.Has(key) && objects.CanSearchFiles(query):
			query.Set(key, "true")
		case o.Name == verbs.WithRooms.Name && strings.HasPrefix(v.Path, "/messages"): // a compliance search
			objects.SpellOutReach(query, query.Has("user_uri"))
		}
	}
}

// spellOutList writes OR between the terms of a short list, because a node of release 0.7 demands all its lines in one
// message. It leaves all other texts alone.
func spellOutList(typed string) string {
	list, err := compliancequery.ReadList(typed)
	isShort := len(list.Terms) <= words.MaxQueryTerms && len(typed) <= words.MaxQueryBytes
	if err != nil || len(list.Terms) < 2 || !isShort || slices.ContainsFunc(list.Terms, compliancequery.IsPattern) {
		return typed
	}
	return list.Query().Text
}

// askForWholeHold adds the default reach to a request that gives a legal hold its first people, because a node of
// release 0.7 has a narrower default. It leaves all other requests alone.
func (a *app) askForWholeHold(ctx context.Context, req *apiclient.Request) error {
	body, _ := req.Body.(map[string]any)
	people, _ := body["user_uri"].([]string)
	setsHold := req.Method == http.MethodPut && len(req.Path) == 2 && req.Path[0] == "holds"
	choosesReach := body[objects.WithRoomsKey] != nil || body[objects.WithConversationsKey] == true
	if !setsHold || len(people) == 0 || choosesReach {
		return nil
	}
	var stored objects.Hold
	err := a.Pool().Do(ctx, apiclient.Get(nil, req.Path...), &stored)
	switch {
	case errors.Is(err, chat.ErrForbidden):
		return nil // the change is refused too, and that refusal names its right
	case err != nil && !errors.Is(err, chat.ErrNotFound):
		return err
	case stored.Hold == req.Path[1] && !stored.Released && len(stored.UserURI) > 0:
		return nil
	}
	reach, err := objects.ReachOf(true, nil, nil)
	body[objects.WithRoomsKey] = reach.WithRooms
	delete(body, objects.WithConversationsKey)
	return err
}
