package officer

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/text/lexicon"
	"parley/internal/text/plain"
	"parley/internal/text/termlist"
	"parley/internal/text/userinput"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// Limits of the warnings about terms. Proxies refuse answers with more than a few kilobytes of headers.
const (
	maxExplainedLines = 8
	maxQuotedBytes    = 60
	maxListedLines    = 100
)

// setTerms puts the terms of a change into a definition that has its options. It refuses bad lines, and warns of
// doubtful ones.
func (a *API) setTerms(w http.ResponseWriter, info *event.ContentPolicyInfo, c *adminapi.ContentPolicyChange) error {
	stored := info.Terms
	switch {
	case c.Terms != nil && c.TermsFile != nil:
		return chat.Refuse(chat.CodeInvalid, "give either terms or a file of terms, not both")
	case c.Terms != nil:
		info.Terms = *c.Terms
	case c.TermsFile != nil:
		list, err := readTermsFile(w, c)
		if err != nil {
			return err
		}
		if info.Operators {
			restoreQuotes(w, &list)
		} else {
			restorePhrases(&list)
		}
		info.Terms = list.Lines
	case c.Operators == nil: // the lines keep their meaning
		return nil
	}
	terms, _, err := a.Policies.BlockingLexicons().Compile(info)
	if err != nil {
		return err
	}
	if err := checkNoOperators(info, stored); err != nil {
		return err
	}
	warnOfDoubtfulLines(w, info)
	info.Terms = terms
	return nil
}

// checkNoOperators refuses a new line such as "bribe AND paid" in a policy without operators, where it would not match.
func checkNoOperators(info *event.ContentPolicyInfo, stored []string) error {
	if info.Operators {
		return nil
	}
	isStored := map[string]bool{}
	for _, term := range stored {
		isStored[term] = true
	}
	terms, lines := lexicon.Clean(info.Terms)
	for i, term := range terms {
		if isStored[term] || strings.HasPrefix(term, "/") || lexicon.IsException(term) {
			continue
		}
		if operator := operatorIn(term); operator != "" {
			return chat.Refuse(chat.CodeInvalid, "line %d: %s would be a part of a phrase, because the policy has no "+
				"operators; add --operators for AND, OR, NOT and NEAR/5, or put the phrase in quotes",
				lines[i], operator)
		}
	}
	return nil
}

// operatorIn returns the first operator of a line that looks like a query, or "".
func operatorIn(line string) string {
	if proximity := words.FirstProximity(line); proximity != "" || !words.LooksLikeQuery(line) {
		return proximity
	}
	return words.FirstOperator(line)
}

// restorePhrases is restoreQuotes for a policy without operators.
func restorePhrases(list *termlist.List) {
	for _, i := range list.Quoted {
		line := list.Lines[i]
		if !lexicon.IsException(line) && !strings.HasPrefix(line, "/") && operatorIn(line) != "" {
			list.Lines[i] = `"` + line + `"`
		}
	}
}

func readTermsFile(w http.ResponseWriter, c *adminapi.ContentPolicyChange) (list termlist.List, err error) {
	file, err := base64.StdEncoding.DecodeString(*c.TermsFile)
	if err != nil {
		return list, chat.Refuse(chat.CodeInvalid, "terms_file is not in base64: %v", err).InField("terms_file")
	}
	list, err = termlist.Read(file, c.Encoding)
	if fault, ok := errors.AsType[*userinput.Fault](err); ok && fault.CodePage {
		err = fmt.Errorf("%w; save it as UTF-8, or name its code page, as in --encoding windows-1252", err)
	}
	if err != nil {
		return list, chat.Refuse(chat.CodeInvalid, "cannot read the file of terms: %v", err).InField("terms_file")
	}
	if list.Header > 0 {
		core.AddWarning(w, fmt.Sprintf("line %d is taken for the header; the terms begin below it", list.Header))
	}
	return list, nil
}

// restoreQuotes gives a line such as "DO NOT TELL" the quotes back that were taken for those of a CSV cell.
func restoreQuotes(w http.ResponseWriter, list *termlist.List) {
	var queries []int
	for _, i := range list.Quoted {
		line := list.Lines[i]
		if lexicon.IsException(line) || strings.HasPrefix(line, "/") {
			continue
		}
		parsed, err := words.ParseLine(line)
		if err != nil || parsed.Op != words.Leaf || words.LooksLikePattern(line) || words.LineHint(line) != "" {
			list.Lines[i] = `"` + line + `"`
		}
		if words.LooksLikeQuery(line) {
			queries = append(queries, i+1)
		}
	}
	warnOfLines(w, "lines that are in quotes, so that their operators are words of a phrase", queries)
}

func warnOfDoubtfulLines(w http.ResponseWriter, info *event.ContentPolicyInfo) {
	var doubtful []int
	terms, lines := lexicon.Clean(info.Terms)
	options := lexicon.OptionsOf(info)
	for i, term := range terms {
		doubt := cmp.Or(lexicon.WarningAbout(term, options), lexicon.WarningAboutEverydayWord(term, terms, options))
		if doubt == "" {
			continue
		}
		doubtful = append(doubtful, lines[i])
		if len(doubtful) <= maxExplainedLines {
			core.AddWarning(w, fmt.Sprintf(`line %d, "%s", %s`, lines[i], plain.Truncate(term, maxQuotedBytes), doubt))
		}
	}
	warnOfLines(w, "more lines that may not match as intended", doubtful[min(len(doubtful), maxExplainedLines):])
}

// warnOfLines lists the numbers of some lines, if there are any.
func warnOfLines(w http.ResponseWriter, what string, lines []int) {
	var listed []string
	for _, line := range lines[:min(len(lines), maxListedLines)] {
		listed = append(listed, strconv.Itoa(line))
	}
	if len(lines) > maxListedLines {
		listed = append(listed, fmt.Sprintf("and %d more", len(lines)-maxListedLines))
	}
	if len(listed) > 0 {
		core.AddWarning(w, what+": line "+strings.Join(listed, ", "))
	}
}
