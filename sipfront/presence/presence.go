// Package presence creates and parses the documents with the settings that chat clients publish and read again, such as
// the rooms that a user follows. The package does no input or output.
package presence

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"iter"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// Kept reports whether publications of a category are stored. These are the ones for persistent chat ([MS-PRES]
// 2.2.2.7.13): the rooms that a user follows, the last messages and the last invitation that the user has read, and
// saved searches.
func Kept(category string) bool {
	switch category {
	case "roomSetting", "roomUpdate", "roomInvitation", "gcFilterSetting":
		return true
	}
	return false
}

const (
	maxPublications = 64
	maxXMLDepth     = 32
	maxXMLTokens    = 40000
)

// The types of the documents.
const (
	TypeProvisioning = "application/vnd-microsoft-roaming-provisioning-v2+xml"
	TypeContacts     = "application/vnd-microsoft-roaming-contacts+xml"
	TypeSelf         = "application/vnd-microsoft-roaming-self+xml"
	TypeFault        = "application/msrtc-fault+xml"
)

// RoamingData returns what the user has published (docs/spec/protocol.md, Around it: SIP), with the elements for
// categories that have become empty, and with the element containers.
func RoamingData(user event.Principal, settings iter.Seq[chat.PublishedSetting], emptied []string,
	containers string) []byte {
	var b bytes.Buffer
	b.WriteString(`<roamingData xmlns="http://schemas.microsoft.com/2006/09/sip/roaming-self">` +
		`<categories xmlns="http://schemas.microsoft.com/2006/09/sip/categories" uri="`)
	escape(&b, string(user))
	b.WriteString(`">`)
	for s := range settings {
		b.WriteString(`<category name="`)
		escape(&b, s.Category)
		b.WriteString(`" instance="` + strconv.FormatUint(s.Instance, 10) + `" publishTime="` +
			s.PublishedAt.UTC().Format("2006-01-02T15:04:05.000") + `" container="` + strconv.FormatUint(s.Container, 10) +
			`" version="` + strconv.FormatUint(s.Version, 10) + `" expireType="`)
		escape(&b, s.ExpireType)
		b.WriteString(`">` + s.Content + `</category>`) // it was checked to be well-formed when it was published
	}
	b.WriteString(strings.Join(emptied, "") + `</categories>` + containers +
		`<subscribers xmlns="http://schemas.microsoft.com/2006/09/sip/presence-subscribers"/></roamingData>`)
	return b.Bytes()
}

// Settings returns the settings without the preferences of older clients, which are not presence documents and are
// read with other commands.
func Settings(settings iter.Seq[chat.PublishedSetting]) iter.Seq[chat.PublishedSetting] {
	return func(yield func(chat.PublishedSetting) bool) {
		for s := range settings {
			if Kept(s.Category) && !yield(s) {
				return
			}
		}
	}
}

// Publication is one element of a publish request. Index counts from 1.
type Publication struct {
	Index   int
	Setting event.Setting
	Remove  bool // expires="0"
}

// ErrMalformed says that a publication cannot be parsed.
var ErrMalformed = errors.New("publication is malformed or too large")

// ParsePublish parses a publish request. The content of a publication is stored without a change. So it must be
// well-formed and must not have declarations or processing instructions, which could have an effect in other
// documents.
func ParsePublish(body []byte) ([]Publication, error) {
	d := xml.NewDecoder(bytes.NewReader(body))
	var all []Publication
	depth, inside, start, roots := 0, 0, 0, 0
	for tokens := 0; ; tokens++ {
		before := int(d.InputOffset())
		t, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil || tokens > maxXMLTokens {
			return nil, ErrMalformed
		}
		switch t := t.(type) {
		case xml.Directive:
			return nil, ErrMalformed
		case xml.ProcInst:
			if depth > 0 || t.Target != "xml" {
				return nil, ErrMalformed
			}
		case xml.CharData:
			if depth == 0 && len(bytes.TrimSpace(t)) > 0 {
				return nil, ErrMalformed
			}
		case xml.StartElement:
			if depth == 0 {
				roots++
			}
			if depth++; depth > maxXMLDepth || roots > 1 {
				return nil, ErrMalformed
			}
			if inside > 0 || t.Name.Local != "publication" {
				continue
			}
			p := Publication{Index: len(all) + 1}
			if !p.read(t.Attr) || len(all) == maxPublications {
				return nil, ErrMalformed
			}
			all = append(all, p)
			inside, start = depth, int(d.InputOffset())
		case xml.EndElement:
			if depth == inside {
				inside = 0
				all[len(all)-1].Setting.Content = string(body[start:max(before, start)])
			}
			depth--
		}
	}
	if roots != 1 {
		return nil, ErrMalformed
	}
	return all, nil
}

func (p *Publication) read(attrs []xml.Attr) bool {
	ok := true
	number := func(v string, n *uint64) {
		var err error
		if *n, err = strconv.ParseUint(v, 10, 64); err != nil {
			ok = false
		}
	}
	for _, a := range attrs {
		if a.Name.Space != "" {
			continue
		}
		switch a.Name.Local {
		case "categoryName":
			p.Setting.Category = a.Value
		case "instance":
			number(a.Value, &p.Setting.Instance)
		case "container":
			number(a.Value, &p.Setting.Container)
		case "version":
			number(a.Value, &p.Setting.Version)
		case "expireType":
			p.Setting.ExpireType = a.Value
		case "expires":
			p.Remove = strings.TrimSpace(a.Value) == "0"
		}
	}
	return ok && p.Setting.Category != "" && len(p.Setting.Category) <= 128 && len(p.Setting.ExpireType) <= 64
}

type place struct {
	category string
	instance uint64
}

// wellFormed returns a content as it is, or as text if it would break the document around it.
func wellFormed(content string) string {
	all, err := ParsePublish([]byte(`<publication categoryName="x">` + content + `</publication>`))
	if err == nil && all[0].Setting.Content == content {
		return content
	}
	var b bytes.Buffer
	escape(&b, content)
	return b.String()
}

// Faults returns the answer for publications that were based on an old version, with the current versions.
func Faults(settings iter.Seq[chat.PublishedSetting], outdated []Publication) []byte {
	versions := map[place]uint64{}
	for s := range Settings(settings) {
		versions[place{s.Category, s.Instance}] = s.Version
	}
	var b bytes.Buffer
	b.WriteString(`<Fault xmlns="http://schemas.microsoft.com/2006/09/sip/service-fault"><Faultcode>Client.BadCall.WrongDelta</Faultcode><details>`)
	for _, p := range outdated {
		b.WriteString(`<operation index="` + strconv.Itoa(p.Index) + `" curVersion="` + strconv.FormatUint(versions[place{p.Setting.Category, p.Setting.Instance}], 10) + `"/>`)
	}
	b.WriteString(`</details></Fault>`)
	return b.Bytes()
}

func escape(b *bytes.Buffer, s string) { _ = xml.EscapeText(b, []byte(s)) } // writing to a buffer cannot fail
