package proof

import (
	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/page"
)

// newestFormat returns the newest of three formats that a finished case can have. Verifiers refuse the formats of 0.6
// and 0.7 unless the case has one of their additions.
func (p *Proof) newestFormat(of05, of06, of07 string) string {
	switch {
	case p.Case.hasAdditionsOf07():
		return of07
	case p.hasAdditionsOf06():
		return of06
	}
	return of05
}

// hasAdditionsOf05 reports whether a case has something that the formats before FormatCase4 lack.
func (p *Proof) hasAdditionsOf05() bool {
	if len(p.Case.Withheld) > 0 || p.Case.FilesElsewhere != 0 || p.Case.hasReceived() || len(p.Case.Restored) > 0 {
		return true
	}
	if settings := p.settings(); contents.NamesRecipients(&settings) {
		return true
	}
	return p.Case.Page == page.Format3 || p.Case.Page == page.Format4 || len(p.Case.Hidden) > 0
}

// hasAdditionsOf06 reports whether a case has something that FormatCase5 adds or changes.
func (p *Proof) hasAdditionsOf06() bool { return p.Adapter == contents.RSMF || p.Case.WithoutMatches }

// hasAdditionsOf07 reports whether a case has something that only formatCase6 and formatSelection6 have.
func (c *Case) hasAdditionsOf07() bool {
	hasLists := len(c.OmittedKinds)+len(c.SealedPurges)+len(c.Mentioned)+len(c.Guests) > 0
	return hasLists || c.Culling != nil || c.Page == page.Format5
}

// hasFormat07 reports whether a case has the format of version 0.7.
func (p *Proof) hasFormat07() bool { return p.Format == formatCase6 || p.Format == formatSelection6 }

// hasFormat06 reports whether a case has the format of version 0.6 or a later one.
func (p *Proof) hasFormat06() bool {
	return p.Format == FormatCase5 || p.Format == FormatSelection5 || p.hasFormat07()
}

// hasVerdictCover reports whether the case has a page whose cover prints the verdict.
func (c *Case) hasVerdictCover() bool { return page.PrintsVerdict(c.Page) }

// fitsCaseFormat reports whether the format of a case has all its fields.
func (p *Proof) fitsCaseFormat() bool {
	if p.hasFormat07() || p.Case.hasAdditionsOf07() {
		return p.hasFormat07() && p.Case.hasAdditionsOf07() && (p.Case.Page == "" || p.Case.Page == page.Format5)
	}
	if p.hasFormat06() {
		return p.hasAdditionsOf06()
	}
	if p.Case.WithoutMatches {
		return false
	}
	if p.Format == FormatCase4 || p.Format == FormatSelection3 || p.Format == FormatSelection4 {
		return true
	}
	withCustodians := p.Format == FormatCaseWithCustodians || p.Format == FormatSelectionWithCustodians
	return !p.hasAdditionsOf05() && p.Case.hasCustodians() == withCustodians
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
