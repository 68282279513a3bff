package proof

// This file maps the formats of releases 0.1 to 0.7 to kinds and features. Nothing is ever added to it.

import (
	"slices"

	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/page"
)

// oldFormat says what the proofs of an earlier format are.
type oldFormat struct {
	kind     Kind
	features []Feature
	pages    []string          // the values that Case.Page can have, besides ""
	needs    func(*Proof) bool // reports whether a proof has something that the format before it lacks; may be nil
}

// The features and pages of the exports of each release.
var (
	exportOf02 = []Feature{featureTexts}
	exportOf03 = with(exportOf02, featureLinkedFiles)
	exportOf04 = with(exportOf03, "custodians")
	exportOf05 = with(exportOf04, FeatureRecipients, "received", "withheld_rooms", "files_of_other_rooms",
		"restored_rooms", "hidden_messages")
	exportOf06 = with(exportOf05, featureRSMFJoins, "without_policy_matches")
	exportOf07 = with(exportOf06, featureCheckedAuthors, "guests", "culling", "omitted_kinds",
		"sealed_purges", "mentioned")

	pagesOf04 = []string{page.Format, page.Format2}
	pagesOf06 = []string{page.Format, page.Format2, page.Format3, page.Format4}
	pagesOf07 = []string{page.Format5}
)

func with(earlier []Feature, added ...Feature) []Feature { return slices.Concat(earlier, added) }

// The formats in which release 0.7 wrote the proof of a feed.
const (
	feedFormatOf07               = "parley-proof/3"
	feedFormatOf07WithRecipients = "parley-proof/4"
)

var oldFormats = map[string]oldFormat{
	"parley-proof/1":             {kind: KindFeed},
	"parley-proof/2":             {kind: KindFeed, features: []Feature{featureTexts}},
	feedFormatOf07:               {kind: KindFeed, features: []Feature{featureTexts}},
	feedFormatOf07WithRecipients: {kind: KindFeed, features: []Feature{featureTexts, FeatureRecipients}},

	"parley-case/1": {KindExport, exportOf02, pagesOf04, nil},
	"parley-case/2": {KindExport, exportOf03, pagesOf04, nil},
	"parley-case/3": {KindExport, exportOf04, pagesOf04, hasAdditionsOf04},
	"parley-case/4": {KindExport, exportOf05, pagesOf06, nil},
	"parley-case/5": {KindExport, exportOf06, pagesOf06, hasAdditionsOf06},
	"parley-case/6": {KindExport, exportOf07, pagesOf07, hasAdditionsOf07},

	"parley-selection/1": {KindSelection, exportOf03, pagesOf04, nil},
	"parley-selection/2": {KindSelection, exportOf04, pagesOf04, hasAdditionsOf04},
	"parley-selection/3": {KindSelection, exportOf05, pagesOf06, nil},
	"parley-selection/4": {KindSelection, with(exportOf05, featureIndex), pagesOf06, nil},
	"parley-selection/5": {KindSelection, with(exportOf06, featureIndex), pagesOf06, hasAdditionsOf06},
	"parley-selection/6": {KindSelection, with(exportOf07, featureIndex), pagesOf07, hasAdditionsOf07},

	"parley-wall/1": {kind: KindBarrier},
	"parley-wall/2": {kind: KindBarrier, features: []Feature{featureFindings}},
	"parley-wall/3": {kind: KindShortBarrier, features: []Feature{featureFindings, featureIndirectAccess}},
	"parley-wall/4": {kind: KindBarrier, features: []Feature{featureFindings, featureIndirectAccess}},

	"parley-supervision/1": {kind: KindSupervision},
}

func hasAdditionsOf04(p *Proof) bool { return p.Case.hasCustodians() }

func hasAdditionsOf06(p *Proof) bool { return p.Adapter == contents.RSMF || p.Case.WithoutMatches }

func hasAdditionsOf07(p *Proof) bool {
	c := p.Case
	hasLists := len(c.OmittedKinds)+len(c.SealedPurges)+len(c.Mentioned)+len(c.Guests) > 0
	return hasLists || c.Culling != nil || c.Page == page.Format5
}

// checkOldFormat returns an error unless a release could have given the proof its format. The proof has the fields of
// its kind.
func (p *Proof) checkOldFormat() error {
	old := oldFormats[p.Format]
	isBeyondFormat := func(rule featureRule) bool { return rule.usedBy != nil && rule.usedBy(p) && !p.Has(rule.name) }
	hasOtherPage := p.Case != nil && p.Case.Page != "" && !slices.Contains(old.pages, p.Case.Page)
	if slices.ContainsFunc(features, isBeyondFormat) || hasOtherPage || old.needs != nil && !old.needs(p) {
		return p.wrongFields()
	}
	return nil
}

// UseFormatOf07 makes the proof of a feed readable for release 0.7. Feeds store their proofs in buckets, so a pool
// needs this until its upgrade is finished.
func (p *Proof) UseFormatOf07() {
	if p.Has(FeatureRecipients) {
		p.Format = feedFormatOf07WithRecipients
	} else {
		p.Format = feedFormatOf07
	}
}

// hasVerdictCover reports whether the export has a page whose cover prints the verdict.
func (c *Case) hasVerdictCover() bool { return page.PrintsVerdict(c.Page) }

// withOldCover is the proof.json of a report of release 0.6 or 0.7, which names the format of its cover where an export
// names that of its page.
type withOldCover struct {
	Proof
	Case struct {
		Page string `json:"page"`
	} `json:"case"`
}
