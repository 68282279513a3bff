package proof

// This file has the last format of proofs. What a later version adds to proofs is a row of features, not a new format.

import (
	"fmt"
	"slices"

	"parley/compliance/proof/contents"
	"parley/internal/export/forwarded"
	"parley/internal/export/versions"
)

// Format is the format of every new proof. oldformats.go has those of earlier releases.
const Format = "parley-proof/5"

// Kind says what a proof is of.
type Kind string

// The kinds of proof.
const (
	KindFeed         Kind = "feed"
	KindExport       Kind = "export"    // with all events of its period
	KindSelection    Kind = "selection" // an export with only the selected events
	KindBarrier      Kind = "barrier"
	KindShortBarrier Kind = "short_barrier"
	KindSupervision  Kind = "supervision"
)

// signedFilesOfKinds has each kind, with the files that the pool signs besides proof.json and those of the features.
// Nobody signs the proof of a feed as a whole.
var signedFilesOfKinds = map[Kind][]string{
	KindFeed:         nil,
	KindExport:       {FileContext},
	KindSelection:    {FileContext, FileEntries, FileTree, FileKeys},
	KindBarrier:      {FileReport, fileLabels},
	KindShortBarrier: {FileReport, fileLabels, fileVouched},
	KindSupervision:  supervisionEvidence,
}

// Feature names something that a verifier must know to check a proof. Its meaning never changes after a release.
type Feature string

// The features that code asks for. The others are only rows of the table.
const (
	FeatureRecipients     Feature = "recipients"
	FeatureSalts          Feature = "salts"
	FeatureUnreplayed     Feature = "unreplayed_mails"
	FeatureForwards       Feature = "forwards"
	FeatureVersions       Feature = "versions"
	FeatureSearches       Feature = "searches"
	FeatureConcealed      Feature = "concealed_events"
	featureTexts          Feature = "texts"
	featureLinkedFiles    Feature = "linked_files"
	featureIndex          Feature = "index"
	featureLosses         Feature = "losses"
	featureCheckedAuthors Feature = "checked_authors"
	featureRSMFJoins      Feature = "rsmf_joins"
	featureCover          Feature = "cover"
	featureGroupsOfPeriod Feature = "groups_of_period"
	featureFindings       Feature = "barrier_findings"
	featureIndirectAccess Feature = "indirect_access"
)

// featureRule says which proofs have a feature. Without always and usedBy, only Proof.Require gives it to a proof.
type featureRule struct {
	name   Feature
	kinds  []Kind            // that can have it
	always []Kind            // whose proofs all have it, except in old formats
	usedBy func(*Proof) bool // reports whether a proof has one of its fields
	files  []string          // that only proofs with it can have. The signature of a proof covers them
}

var (
	exportKinds  = []Kind{KindExport, KindSelection}
	recordKinds  = []Kind{KindFeed, KindExport, KindSelection}
	barrierKinds = []Kind{KindBarrier, KindShortBarrier}
	reportKinds  = []Kind{KindBarrier, KindShortBarrier, KindSupervision}
	signedKinds  = slices.Concat(exportKinds, reportKinds)
)

// features has all features that this version knows. docs/spec/proof.md has the same table.
var features = []featureRule{
	{name: featureTexts, kinds: recordKinds, always: recordKinds},
	{name: FeatureRecipients, kinds: recordKinds, always: exportKinds, usedBy: (*Proof).namesRecipients,
		files: []string{FileRecipients}},
	{name: FeatureSalts, kinds: []Kind{KindFeed}},
	{name: FeatureUnreplayed, kinds: []Kind{KindFeed}},
	{name: featureIndex, kinds: []Kind{KindSelection}, always: []Kind{KindSelection}, files: []string{FileIndex}},
	{name: featureLinkedFiles, kinds: exportKinds, always: exportKinds},
	{name: featureLosses, kinds: signedKinds, always: signedKinds},
	{name: featureCover, kinds: signedKinds, always: reportKinds, usedBy: (*Proof).hasPagesWithSignedCover},
	{name: FeatureConcealed, kinds: slices.Concat(recordKinds, []Kind{KindSupervision})},
	{name: featureFindings, kinds: barrierKinds, always: barrierKinds},
	{name: featureIndirectAccess, kinds: barrierKinds, always: barrierKinds},
	{name: featureRSMFJoins, kinds: exportKinds, usedBy: (*Proof).hasRSMFWithJoins},
	{name: featureGroupsOfPeriod, kinds: exportKinds, usedBy: (*Proof).hasGroupsOfPeriod},
	{name: featureCheckedAuthors, kinds: exportKinds, always: exportKinds},
	{name: FeatureForwards, kinds: exportKinds, files: []string{forwarded.File}},
	{name: FeatureVersions, kinds: exportKinds, files: []string{versions.File}},
	{name: FeatureSearches, kinds: []Kind{KindSelection}, files: []string{FileSearches}},
	exportFeature("guests", func(c *Case) bool { return len(c.Guests) > 0 }),
	exportFeature("custodians", (*Case).hasCustodians),
	exportFeature("received", (*Case).hasReceived),
	exportFeature("withheld_rooms", func(c *Case) bool { return len(c.Withheld) > 0 }),
	exportFeature("files_of_other_rooms", func(c *Case) bool { return c.FilesElsewhere != 0 }),
	exportFeature("restored_rooms", func(c *Case) bool { return len(c.Restored) > 0 }),
	exportFeature("hidden_messages", func(c *Case) bool { return len(c.Hidden) > 0 }),
	exportFeature("without_policy_matches", func(c *Case) bool { return c.WithoutMatches }),
	exportFeature("culling", func(c *Case) bool { return c.Culling != nil }),
	exportFeature("withheld_unselected", func(c *Case) bool { return c.countUnselected() > 0 }),
	exportFeature("unsearched_files", (*Case).listsUnsearched),
	exportFeature("omitted_kinds", func(c *Case) bool { return len(c.OmittedKinds) > 0 }),
	exportFeature("sealed_purges", func(c *Case) bool { return len(c.SealedPurges) > 0 }),
	exportFeature("from_event", func(c *Case) bool { return c.FromEvent }),
	exportFeature("room_ranges", func(c *Case) bool { return len(c.RoomRanges) > 0 }),
	exportFeature("by_author", func(c *Case) bool { return c.ByAuthor }),
	exportFeature("without_administration", func(c *Case) bool { return c.WithoutAdministration }),
	exportFeature("mentioned", func(c *Case) bool { return len(c.Mentioned) > 0 }),
}

// exportFeature returns the rule of a feature that an export has if some fields of its Case are set.
func exportFeature(name Feature, isSet func(*Case) bool, files ...string) featureRule {
	return featureRule{name: name, kinds: exportKinds, files: files,
		usedBy: func(p *Proof) bool { return p.Case != nil && isSet(p.Case) }}
}

func (p *Proof) namesRecipients() bool {
	return p.Case != nil && contents.NamesRecipients(new(p.settings()))
}

func (p *Proof) hasPagesWithSignedCover() bool {
	return p.Format == Format && p.Case != nil && p.Case.Page != ""
}

func (p *Proof) hasRSMFWithJoins() bool {
	return p.Format == Format && p.Case != nil && p.Adapter == contents.RSMF
}

func (p *Proof) hasGroupsOfPeriod() bool {
	return p.Format == Format && p.Case != nil && len(p.Case.Groups) > 0
}

func ruleOf(name Feature) (rule featureRule, isKnown bool) {
	i := slices.IndexFunc(features, func(rule featureRule) bool { return rule.name == name })
	if i < 0 {
		return rule, false
	}
	return features[i], true
}

// newProof returns a proof of a kind, with the features that all such proofs have.
func newProof(kind Kind) *Proof {
	p := &Proof{Format: Format, Kind: kind}
	p.Features = p.requiredFeatures()
	return p
}

// Require adds a feature that does not follow from the fields of the proof.
func (p *Proof) Require(feature Feature) {
	p.Features = append(p.Features, feature)
	p.Features = p.requiredFeatures()
}

// requiredFeatures returns the listed features and those that follow from the kind and the fields, sorted.
func (p *Proof) requiredFeatures() []Feature {
	required := append([]Feature{}, p.Features...)
	for _, rule := range features {
		if slices.Contains(rule.always, p.Kind) || rule.usedBy != nil && rule.usedBy(p) {
			required = append(required, rule.name)
		}
	}
	slices.Sort(required)
	return slices.Compact(required)
}

// Has reports whether a proof lists a feature, or has an old format that includes the feature.
func (p *Proof) Has(feature Feature) bool {
	if p.Format == Format {
		return slices.Contains(p.Features, feature)
	}
	return slices.Contains(oldFormats[p.Format].features, feature)
}

// Is reports whether a proof of any format is of one of some kinds.
func (p *Proof) Is(kinds ...Kind) bool { return slices.Contains(kinds, p.kind()) }

func (p *Proof) kind() Kind {
	if p.Format == Format {
		return p.Kind
	}
	return oldFormats[p.Format].kind
}

// IsSelection reports whether the proof is of an export that has only the selected events.
func (p *Proof) IsSelection() bool { return p.Is(KindSelection) }

// IsIndexed reports whether the proof is of a selection with FileIndex.
func (p *Proof) IsIndexed() bool { return p.Has(featureIndex) }

// featureFiles returns the files that the features of a proof add to it.
func (p *Proof) featureFiles() (names []string) {
	for _, rule := range features {
		if p.Has(rule.name) {
			names = append(names, rule.files...)
		}
	}
	return names
}

// signedFiles returns the files that the signature of an export or a report covers, besides proof.json.
func (p *Proof) signedFiles() []string {
	names := slices.Concat(signedFilesOfKinds[p.kind()], p.featureFiles())
	if p.Format == Format {
		slices.Sort(names)
	}
	return names
}

// checkFeatures returns an error if the features of a proof contradict its kind or its fields.
func (p *Proof) checkFeatures() error {
	if p.Format != Format {
		return p.checkOldFormat()
	}
	for _, name := range p.Features {
		if rule, _ := ruleOf(name); !slices.Contains(rule.kinds, p.Kind) {
			return fmt.Errorf("%s lists the feature %q, which no proof of the kind %q has", FileProof, name, p.Kind)
		}
	}
	for _, name := range p.requiredFeatures() {
		if !p.Has(name) {
			return fmt.Errorf("%s needs the feature %q, but does not list it", FileProof, name)
		}
	}
	if p.Case != nil && p.Case.Page != "" && p.Case.Page != PageFormat {
		return p.wrongFields()
	}
	if p.Is(exportKinds...) && p.Has(featureCover) && !p.hasPagesWithSignedCover() {
		return p.wrongFields()
	}
	return nil
}

func (p *Proof) wrongFields() error {
	if p.Format == Format {
		return fmt.Errorf("%s does not have the fields of the kind %q", FileProof, p.Kind)
	}
	return fmt.Errorf("%s does not have the fields of format %q", FileProof, p.Format)
}
