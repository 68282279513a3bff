package slack

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// An export does not say which team_id is a workspace's own. The users of all other teams become guests.

// readTeamOptions reads the values of --team: an id, or for Enterprise Grid a folder of teams/, "=" and an id.
func (c *conversion) readTeamOptions(spaces []*workspace, values []string) error {
	c.givenTeams = map[*workspace]string{}
	for _, value := range values {
		folder, team, named := strings.Cut(value, "=")
		if !named {
			folder, team = "", value
		}
		i := slices.IndexFunc(spaces, func(s *workspace) bool { return usual(s.name()) == usual(folder) })
		switch {
		case i < 0:
			return fmt.Errorf("--team %s: the export has no workspace teams/%s", value, folder)
		case i == 0 && len(spaces) > 1:
			return fmt.Errorf("--team %s: name the workspace too, as in --team %s=%s", value, spaces[1].name(), team)
		case team == "" || c.givenTeams[spaces[i]] != "":
			return fmt.Errorf("--team %s: give exactly one id for a workspace", value)
		}
		c.givenTeams[spaces[i]] = team
	}
	return nil
}

// teamCounts counts something for each team.
type teamCounts map[string]int

// highest returns the teams with the highest count, sorted.
func (counts teamCounts) highest() (teams []string) {
	most := 0
	for _, team := range slices.Sorted(maps.Keys(counts)) {
		if n := counts[team]; n > most {
			teams, most = []string{team}, n
		} else if n == most {
			teams = append(teams, team)
		}
	}
	return teams
}

// teamsOf returns the teams of a user whose entry can show which team the workspace is.
func (s *workspace) teamsOf(p *person) []string {
	if len(s.entries[p]) == 0 || p.Stranger || p.Bot {
		return nil
	}
	return s.entries[p][0].teams()
}

// countUsers counts the users of each team that meet a condition.
func (s *workspace) countUsers(meets func(p *person) bool) teamCounts {
	counts := teamCounts{}
	for p := range s.entries {
		for _, team := range s.teamsOf(p) {
			if meets(p) {
				counts[team]++
			}
		}
	}
	return counts
}

func everybody(*person) bool { return true }

// generalMembers returns the members of the channel that every full member of a workspace is in.
func (c *conversion) generalMembers(s *workspace, listed []*room) map[*person]bool {
	members := map[*person]bool{}
	for _, r := range listed {
		if r.space == s && r.General == true && !bool(r.Private) {
			for _, id := range r.Members {
				members[c.people[id]] = true
			}
		}
	}
	return members
}

// countPublicChannels counts the public channels in which each team has members.
func (c *conversion) countPublicChannels(s *workspace, listed []*room) teamCounts {
	counts := teamCounts{}
	for _, r := range listed {
		if r.space != s || r.Private {
			continue
		}
		present := map[string]bool{}
		for _, id := range r.Members {
			for _, team := range s.teamsOf(c.people[id]) {
				present[team] = true
			}
		}
		for team := range present {
			counts[team]++
		}
	}
	return counts
}

// ownTeams returns Slack's id of a workspace: the team that --team gives, or else the one that leads in all signs.
// Partners may outnumber the workspace's own people, so the number of users only breaks a tie. If that leaves several
// teams, or the signs disagree, it returns all teams in question, and only users of them all are full members.
func (c *conversion) ownTeams(s *workspace, listed []*room) ([]string, error) {
	users := s.countUsers(everybody)
	if given := c.givenTeams[s]; given != "" {
		if users[given] == 0 {
			return nil, fmt.Errorf("--team: no user of %s has the team %q; they have %q",
				path.Join(s.dir, "users.json"), given, slices.Sorted(maps.Keys(users)))
		}
		return []string{given}, nil
	}
	inGeneral := c.generalMembers(s, listed)
	signs := []teamCounts{
		s.countUsers(func(p *person) bool { return inGeneral[p] }),
		s.countUsers(func(p *person) bool { return bool(s.entries[p][0].PrimaryOwner) }),
		s.countUsers(func(p *person) bool { return s.entries[p][0].administers() }),
		c.countPublicChannels(s, listed),
	}
	var inQuestion []string
	for _, sign := range signs {
		if leaders := sign.highest(); len(leaders) > 0 {
			inQuestion = append(inQuestion, leaders...)
			maps.DeleteFunc(users, func(team string, _ int) bool { return !slices.Contains(leaders, team) })
		}
	}
	if len(users) > 0 {
		return users.highest(), nil
	}
	slices.Sort(inQuestion)
	return slices.Compact(inQuestion), nil
}

// noteTeams tells the operator which team was taken for a workspace's own, if its users have several.
func (c *conversion) noteTeams(s *workspace, own []string) {
	all, file, option := slices.Sorted(maps.Keys(s.countUsers(everybody))), path.Join(s.dir, "users.json"), "--team "
	if s.name() != "" {
		option += s.name() + "="
	}
	switch {
	case len(all) < 2:
	case len(own) == 1:
		c.w.Note("%s has the teams %q. %q is taken as the workspace's own, and users of the others are guests; "+
			"%sID names another", file, all, own[0], option)
	default:
		c.w.Note("%s does not show which of the teams %q is the workspace's own, so users are guests unless they "+
			"belong to all of these; name the team with %sID", file, own, option)
	}
}
