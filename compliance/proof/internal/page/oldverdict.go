package page

// This file draws the verdict on the covers of releases 0.6 and 0.7. Nothing here may change.

import (
	"strings"

	"parley/internal/export/verdict"
)

// Format4 is Format3 with a cover that prints the verdict. Reports can have such a cover too.
const Format4 = "parley-page/4"

// Format5 is Format4 with the additions of version 0.7.
const Format5 = "parley-page/5"

const oldSelectionTitle = "What it covers"

// PrintsVerdict reports whether the cover of a format prints the verdict.
func PrintsVerdict(format string) bool { return format == Format4 || format == Format5 }

// writeVerdict draws the result and the gaps.
func writeVerdict(s *sheet, v *verdict.Verdict) {
	class := "no"
	if v.Result == verdict.Proven && !v.Has(verdict.TrialCopy) {
		class = "yes"
	}
	s.line(`<div class="columns"><section id="verdict" class="%s"><h2>What your check should say</h2>`, class)
	result, rest, _ := strings.Cut(v.Summary, ". ")
	s.line("<p><b>%s.</b> %s</p>", result, rest)
	if len(v.Gaps) > 0 {
		s.line(`<ol aria-label="%s">`, "Gaps")
		for _, gap := range v.Gaps {
			s.line(`<li data-gap="%s">%s</li>`, gap.Kind, gap.Text)
		}
		s.line("</ol>")
	}
	s.line(`<p class="dim">Anybody can write a page like this one. ` +
		`Rely on it only after you have <a href="#check">checked it yourself</a>.</p></section></div>`)
}

func writeList(s *sheet, title string, lines []string) {
	if len(lines) == 0 {
		return
	}
	s.line(`<h2>%s</h2><ul>`, title)
	for _, line := range lines {
		s.line(`<li>%s</li>`, line)
	}
	s.line(`</ul>`)
}

// writeCheck says how to check a proof without trusting its sender, and what even that leaves open.
func writeCheck(s *sheet, needs07 bool, v *verdict.Verdict) {
	version := "0.6"
	if needs07 {
		version = "0.7"
	}
	s.line(`<section id="check"><h2>How to check it</h2><ol>`)
	s.line("<li><b>Get the verifier, but not from the sender</b>, because a forged verifier accepts anything. "+
		"It is one file, <code>parley-verify.html</code>, version %s or later. Ask your own IT staff to take it "+
		"from a package of the open-source chat server parley, or to build it from parley’s source code with "+
		"<code>make verifier</code>.</li>", version)
	s.line("<li><b>Check any other copy before you use it.</b> With the same versions of parley and Go, that build " +
		"always gives the same file. Get its checksum, in <code>parley-verify.SHA256SUMS</code>, from somebody " +
		"other than the sender. It must match the output of " +
		"<code>certutil -hashfile parley-verify.html SHA256</code> on Windows, " +
		"or <code>shasum -a 256 parley-verify.html</code> on macOS and Linux.</li>")
	s.line("<li><b>Get the server’s public key</b>, the file <code>pool.vkey</code>, from the organisation that "+
		"runs the server, and not together with this proof: a forger can also forge a key. "+
		"The key that signed is called <code>%s</code>.</li>", v.Key)
	s.line("<li><b>Open the verifier in your browser</b>, and drop the zip file and the key on it. " +
		"It needs no network and no installation. The command gives the same answer:" +
		"<pre><code>parley-verify --key pool.vkey FILE.zip</code></pre></li>")
	s.line("<li><b>Compare its answer with the top of this page.</b> If they differ, the verifier’s answer counts. " +
		"Have the organisation confirm the key’s fingerprint, for example by telephone. " +
		"Keep your own notes outside the folder, because they count as added files.</li>")
	s.line("</ol></section>")
	writeList(s, "What rests on the server's word alone", v.Vouched)
	writeList(s, "Details", v.Details)
}
