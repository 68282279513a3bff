package proof

import (
	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/page"
)

// needsVerifier05 reports whether a case has something that verifiers of version 0.4 cannot check.
func (p *Proof) needsVerifier05() bool {
	if len(p.Case.Withheld) > 0 || p.Case.FilesElsewhere != 0 || p.Case.HasReceived() || len(p.Case.Restored) > 0 {
		return true
	}
	if settings := p.settings(); contents.NamesRecipients(&settings) {
		return true
	}
	return p.Case.Page == PageFormat3 || p.Case.Page == PageFormat4 || len(p.Case.Hidden) > 0
}

// RaiseCaseFormat gives the finished proof of a case the earliest format that has all its fields, so that as many
// verifiers as possible can check it.
func (p *Proof) RaiseCaseFormat() {
	switch selection := p.IsSelection(); {
	case p.needsVerifier05() && selection:
		p.Format = FormatSelection3
	case p.needsVerifier05():
		p.Format = FormatCase4
	case p.Case.Any() && selection:
		p.Format = FormatSelectionWithCustodians
	case p.Case.Any():
		p.Format = FormatCaseWithCustodians
	}
}

// UseFormat06 gives the finished proof of a case the format that can have WithoutMatches, and whose RSMF files have
// joins and leaves. A selection needs FileIndex.
func (p *Proof) UseFormat06() {
	if p.IsSelection() {
		p.Format = FormatSelection5
	} else {
		p.Format = FormatCase5
	}
}

// needsVerifier07 reports whether a case has a field that verifiers of version 0.6 do not know.
func (c *Case) needsVerifier07() bool {
	hasLists := len(c.OmittedKinds)+len(c.SealedPurges)+len(c.Mentioned)+len(c.Guests) > 0
	return hasLists || c.Culling != nil || c.Page == page.Format5
}

// UseFormat07IfNeeded gives the finished proof of a case the formats of version 0.7, if it has one of their fields.
// A selection needs FileIndex.
func (p *Proof) UseFormat07IfNeeded() {
	if !p.Case.needsVerifier07() {
		return
	}
	if p.IsSelection() {
		p.Format = formatSelection6
	} else {
		p.Format = formatCase6
	}
	if p.Case.Page != "" {
		p.Case.Page = page.Format5
	}
}

// HasFormat07 reports whether the proof needs a verifier of version 0.7.
func (p *Proof) HasFormat07() bool { return p.Format == formatCase6 || p.Format == formatSelection6 }

// hasFormat06 reports whether a case has the format of version 0.6 or a later one.
func (p *Proof) hasFormat06() bool {
	return p.Format == FormatCase5 || p.Format == FormatSelection5 || p.HasFormat07()
}

// HasVerdictCover reports whether the case has a page whose cover prints the verdict.
func (c *Case) HasVerdictCover() bool { return page.PrintsVerdict(c.Page) }

// fitsCaseFormat reports whether the format of a case has all its fields.
func (p *Proof) fitsCaseFormat() bool {
	if p.HasFormat07() || p.Case.needsVerifier07() {
		return p.HasFormat07() && p.Case.needsVerifier07() && (p.Case.Page == "" || p.Case.Page == page.Format5)
	}
	if p.hasFormat06() {
		return p.Adapter == contents.RSMF || p.Case.WithoutMatches
	}
	if p.Case.WithoutMatches {
		return false
	}
	if p.Format == FormatCase4 || p.Format == FormatSelection3 || p.Format == FormatSelection4 {
		return true
	}
	withCustodians := p.Format == FormatCaseWithCustodians || p.Format == FormatSelectionWithCustodians
	return !p.needsVerifier05() && p.Case.Any() == withCustodians
}

func isSelectionFormat(format string) bool {
	return format == FormatSelection || format == FormatSelectionWithCustodians || format == FormatSelection3 ||
		isIndexedFormat(format)
}

func isIndexedFormat(format string) bool {
	return format == FormatSelection4 || format == FormatSelection5 || format == formatSelection6
}

// IsIndexed reports whether the proof is of a selection with FileIndex.
func (p *Proof) IsIndexed() bool { return isIndexedFormat(p.Format) }
