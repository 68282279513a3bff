package drill

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// steadyFor is how long the findings must stay right. A cause that shows before its consequences is alone for a moment.
const steadyFor = 10 * time.Second

// startPosting makes an archive feed, and lets people post until countPosts.
func (s *scene) startPosting() {
	s.archive()
	s.green()
	s.feedOwner = owner(s)
	c, err := s.pool.crowd("throughout")
	s.must(err)
	s.crowd = c
	c.start()
	s.t.Cleanup(func() { c.end(s.t.Context()) })
	s.awaitPost()
}

// awaitPost waits until a message is accepted that is sent from now on.
func (s *scene) awaitPost() {
	s.t.Helper()
	now := time.Now()
	s.await("people can post", func() bool { return len(s.crowd.sentSince(now)) > 0 })
}

func (s *scene) await(what string, ok func() bool) {
	s.t.Helper()
	s.must(s.pool.until(s.t.Context(), what, ok))
}

// awaitArchive waits until the archive has the messages that were accepted so far, and returns all that it has.
func (s *scene) awaitArchive() (has map[string]int) {
	s.t.Helper()
	posts := s.crowd.sentSince(time.Time{})
	s.await("the archive has all accepted messages", func() bool {
		var err error
		has, err = archived(archive{dir: s.archives(), feed: "archive"})
		s.must(err)
		lost, _ := count(posts, has)
		return len(lost) == 0
	})
	return has
}

// countPosts ends the posting. The log and the archive must have each accepted message once.
func (s *scene) countPosts() {
	s.awaitPost()
	s.crowd.end(s.t.Context())
	if s.crowd.abandoned > 0 {
		s.t.Errorf("%d messages were never accepted; %v", s.crowd.abandoned, s.crowd.lastRefusal())
	}
	inArchive := s.awaitArchive()
	inLog, err := s.pool.logged(s.t.Context(), s.pool.room, 1)
	s.must(err)
	for where, has := range map[string]map[string]int{"log": inLog, "archive": inArchive} {
		if lost, doubled := count(s.crowd.posts, has); len(lost)+len(doubled) > 0 {
			s.t.Errorf("the %s lacks %q, and has %q more than once", where, lost, doubled)
		}
	}
	waits, _ := felt(s.crowd.posts)
	s.t.Logf("%d messages were accepted; the slowest took %.1f s", len(waits), percentile(waits, 100).Seconds())
}

// judgePartial demands that doctor and the console name the cause of a fault first, and give nothing else to do,
// whichever node is asked. People must be able to post meanwhile.
func (s *scene) judgePartial(f fault, began time.Time) {
	time.Sleep(f.lasts - time.Since(began))
	deadline := time.Now().Add(*faultWithin)
	for rightSince := time.Now(); ; time.Sleep(time.Second) {
		err := s.soleCause(s.named(f.says))
		if err == nil && time.Since(rightSince) >= steadyFor {
			break
		}
		if err == nil {
			continue
		}
		if rightSince = time.Now(); rightSince.After(deadline) {
			s.t.Error(err)
			break
		}
	}
	s.awaitPost()
}

// soleCause returns an error unless doctor and the console of each node have one thing to do, which has a text.
func (s *scene) soleCause(says string) error {
	for _, asked := range s.pool.nodes {
		ofDoctor, _ := jsonLines[adminapi.Finding](s, asked, "doctor")
		if err := oneThingToDo(ofDoctor, says); err != nil {
			return fmt.Errorf("doctor, asking %s: %w", asked, err)
		}
		ofConsole, err := s.consoleFindings(asked)
		if err == nil {
			err = oneThingToDo(ofConsole, says)
		}
		if err != nil {
			return fmt.Errorf("the console of %s: %w", asked, err)
		}
	}
	return nil
}

func (s *scene) consoleFindings(asked event.NodeID) (findings []adminapi.Finding, err error) {
	c, err := apiclient.New(apiclient.Options{Dir: s.box.Pool.Dir, Server: s.server(asked)})
	s.must(err)
	err = c.Do(s.t.Context(), apiclient.Get(nil, "findings"), &findings)
	return findings, err
}

// oneThingToDo returns an error unless the first problem has a text, and all other problems are its consequences.
func oneThingToDo(findings []adminapi.Finding, says string) error {
	problems := slices.DeleteFunc(slices.Clone(findings), func(x adminapi.Finding) bool { return !isToDo(x) })
	if len(problems) == 0 || !strings.Contains(problems[0].Text, says) {
		return fmt.Errorf("the first finding does not say %q:\n%s", says, toDo(findings))
	}
	standsAlone := func(x adminapi.Finding) bool { return x.CausedBy == 0 || x.CausedBy != problems[0].ID }
	if i := slices.IndexFunc(problems[1:], standsAlone); i >= 0 {
		return fmt.Errorf("finding %d is a second thing to do:\n%s", i+2, toDo(findings))
	}
	return nil
}
