package slack

import (
	"maps"
	"path"
	"slices"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/log/event"
)

// workspace is a folder with lists of people and conversations. An export of Enterprise Grid has one for the
// organisation, and one in teams/ for each workspace.
type workspace struct {
	dir         string
	entries     map[*person][]*person // what its lists of users say about each person
	fullMembers map[*person]bool      // who may read every public channel
}

func (e *export) workspaces() []*workspace {
	spaces := []*workspace{{dir: "."}}
	for _, name := range slices.Sorted(maps.Keys(e.files)) {
		if ok, _ := path.Match("teams/*/channels.json", name); ok { // only a bad pattern is an error
			spaces = append(spaces, &workspace{dir: path.Dir(name)})
		}
	}
	return spaces
}

// name returns the folder of a workspace in teams/, or "" for the top of the export.
func (s *workspace) name() string {
	if s.dir == "." {
		return ""
	}
	return path.Base(s.dir)
}

// deactivated reports whether a list of the workspace says that the person is deactivated.
func (s *workspace) deactivated(p *person) bool {
	return slices.ContainsFunc(s.entries[p], func(entry *person) bool { return bool(entry.Deleted) })
}

// findFullMembers decides who is a full member of each workspace. Everybody else is at most a guest.
func (c *conversion) findFullMembers(spaces []*workspace, listed []*room) error {
	const outsider = "it belongs to another organisation or workspace, so it is a guest"
	organisation, inside := spaces[0], map[*person]bool{}
	for _, s := range spaces {
		s.fullMembers = map[*person]bool{}
		own, err := c.ownTeams(s, listed)
		if err != nil {
			return err
		}
		if s.dir != "." || len(spaces) == 1 { // an organisation has the teams of all its workspaces
			c.noteTeams(s, own)
		}
		inGeneral := c.generalMembers(s, listed)
		for p := range s.entries {
			// Without enterprise_user, an entry names only one of a user's workspaces.
			joined := s != organisation && inGeneral[p] && len(organisation.entries[p]) > 0 &&
				len(s.entries[p][0].Enterprise.Teams) == 0
			if joined || s.inTeams(p, own) {
				inside[p] = true
				s.fullMembers[p] = p.active() && !p.guest() && !s.deactivated(p)
			}
		}
	}
	for _, s := range spaces[1:] {
		for p := range organisation.entries {
			organisation.fullMembers[p] = organisation.fullMembers[p] || s.fullMembers[p]
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.people)) {
		switch p := c.people[id]; {
		case !p.active():
		case bool(p.Stranger) || !inside[p]:
			c.w.Changed(accountNoun, outsider, p.address.Address())
		case bool(p.Invited):
			c.w.Changed(accountNoun, "its invitation was never accepted, so it is a guest", p.address.Address())
		}
	}
	return nil
}

func (s *workspace) people() []*person { return slices.Collect(maps.Keys(s.entries)) }

// inTeams reports whether each entry of the person names all of the teams.
func (s *workspace) inTeams(p *person, teams []string) bool {
	for _, entry := range s.entries[p] {
		for _, team := range teams {
			if !slices.Contains(entry.teams(), team) {
				return false
			}
		}
	}
	return true
}

// commonTeam returns the team that most of the people have. Ids of categories and rooms are made of it, so another
// rule would double them in pools that have imported an export before.
func commonTeam(people []*person) (id string) {
	count := map[string]int{}
	for _, p := range people {
		count[p.Team]++
	}
	delete(count, "")
	for _, team := range slices.Sorted(maps.Keys(count)) {
		if count[team] > count[id] {
			id = team
		}
	}
	return id
}

// category returns a category that admits the full members of the workspace. Guests must not see all public channels,
// so their rooms have another category, in which all rooms are secret.
func (s *workspace) category(ending string) *exportformat.Category {
	v := &exportformat.Category{Name: "Slack", FileUpload: true, ChatHistory: true}
	if s.dir != "." {
		v.Name += " " + s.name()
	}
	v.Name += ending
	for p, full := range s.fullMembers {
		if full {
			v.Allowed = append(v.Allowed, p.address)
		}
	}
	v.ID = event.CategoryID(convert.ID("slack", "category", commonTeam(s.people()), v.Name))
	return v
}
