package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/internal/rules/pool"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/keys"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
)

// ArchivingFeed is the feed that does what the compliance configuration of the pool says.
const ArchivingFeed = pool.ArchivingFeed

// ArchivingOf returns the settings of ArchivingFeed for a compliance configuration. It reports false if the configuration archives
// nothing: it has no directory, or its adapter is not that of Microsoft's server for XML.
func ArchivingOf(i *event.ComplianceInfo) (out event.FeedInfo, archives bool) {
	return pool.ArchivingOf(i)
}

// Feed is a compliance feed: its owner, its open cut and what is delivered.
type Feed = state.Feed

// Limits of a feed's configuration.
const (
	MaxFeeds     = pool.MaxFeeds
	MaxEvery     = pool.MaxEvery // 30 days in nanoseconds, as in Microsoft's server
	MaxCutEvents = pool.MaxCutEvents
	MaxTemplate  = pool.MaxTemplate // bytes
	MaxRefused   = pool.MaxRefused  // files in a receipt
)

// NoArchive returns the refusal of a proof or a replay of a syslog feed.
func NoArchive(feed string) error { return pool.NoArchive(feed) }

// FeedWaits returns the time of the oldest event that a feed has not delivered, 0 if there is none. It is exact to a second
// or to a sixteenth of the event's age, and never too late.
func (s *State) FeedWaits(f *Feed) event.Time { return s.state.FeedWaits(f) }

// Silence returns why posts are blocked in a category, or in some of its rooms, at a time; empty if they are not.
func (s *State) Silence(id event.CategoryID, now event.Time) (why string) {
	return s.state.Silence(id, now)
}

// Feed returns a compliance feed, also one that was removed.
func (s *State) Feed(name string) (Feed, bool) { return s.state.Feed(name) }

// Feeds returns all feeds by name, also those that were removed.
func (s *State) Feeds() iter.Seq[Feed] { return s.state.Feeds() }

// NewestFormat returns the newest format that this version writes, in the form of State.Format: 0.5.
func NewestFormat() string { return pool.NewestFormat() }

// MayRaiseFormat reports whether RaiseFormat would change something. A member that is down counts with the version
// that it had, because it may come back with it. So does one that has not started yet, whose version nobody knows.
func (s *State) MayRaiseFormat(members []event.NodeID) bool { return s.state.MayRaiseFormat(members) }

// RefuseUpgrade returns the refusal of FinishUpgrade for a list of UpgradeObstacles.
func RefuseUpgrade(obstacles []string) error { return pool.RefuseUpgrade(obstacles) }

// UpgradeObstacles describes each node that prevents FinishUpgrade. A member that is down prevents it even if it last
// ran this version: it may be on its way back to the previous one.
func (s *State) UpgradeObstacles(members []event.NodeID) []string {
	return s.state.UpgradeObstacles(members)
}

// Uses reports whether the pool writes a format, such as event.Format03. Until then it writes only what 0.2 did.
func (s *State) Uses(format string) bool { return s.state.Uses(format) }

// Format returns the format that the pool writes, for people: 0.3.
func (s *State) Format() string { return s.state.Format() }

// CheckFormat refuses an event that is newer than the pool's format or than one of its nodes, which would stop at the
// event or lose a part of it. This is the one place for such refusals: Decide checks every event here, and event.Since
// says what is new.
//
// A front calls it before a command with a new field or value, because a leader of an earlier release would ignore
// that part of the command.
func (s *State) CheckFormat(e event.Event) error { return s.state.CheckFormat(e) }

// Limits of rotations.
const (
	MaxRotations = pool.MaxRotations // auditors follow the chain of keys; with one rotation a year this is a lifetime
)

// SigningKeys returns the rotations of the signing key, to be read only.
func (s *State) SigningKeys() *keys.Keys { return s.state.SigningKeys() }

// Node is a server process of the pool, as the log knows it.
type Node = state.Node

// Node returns a node that has started at least once.
func (s *State) Node(id event.NodeID) (Node, bool) { return s.state.Node(id) }

// Nodes returns all nodes that ever started, by name.
func (s *State) Nodes() iter.Seq[Node] { return s.state.Nodes() }

// ActiveServers returns the nodes that accept new connections. An empty list means all.
func (s *State) ActiveServers() []event.NodeID { return s.state.ActiveServers() }

// ChosenVoters returns the voters that operators chose. It is empty while these are the nodes that vote.
func (s *State) ChosenVoters() []event.NodeID { return s.state.ChosenVoters() }

// Policies returns the policies and configurations, to be read only.
func (s *State) Policies() *policy.Book { return s.state.Policies() }

// Limits returns the configuration that applies to the pool.
func (s *State) Limits() event.ConfigurationInfo { return s.state.Limits() }

// Site returns the site of the pool, "" if none is set.
func (s *State) Site() string { return s.state.Site() }

// Endpoint returns another SIP address of the pool.
func (s *State) Endpoint(address event.Principal) (registry.Endpoint, bool) {
	return s.state.Endpoint(address)
}

// Endpoints returns the other SIP addresses of the pool, by address.
func (s *State) Endpoints() iter.Seq[registry.Endpoint] { return s.state.Endpoints() }
