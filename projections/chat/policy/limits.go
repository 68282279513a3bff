package policy

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"parley/log/event"
)

// Ranges of the settings.
const (
	MaxChatHistory  = 500    // messages, as in Microsoft's server
	MinMessageSize  = 128    // bytes
	MaxMessageSize  = 64_000 // bytes; with its RTF form such a message usually fits into one SIP message
	MaxStorySize    = 64_000 // bytes
	MaxSearchLimit  = 10_000
	MaxURL          = 2048 // bytes
	MaxText         = 1024 // bytes of a description, a name of an adapter or a directory
	MaxScript       = 256 << 10
	minute          = int64(60e9)
	MinRunInterval  = minute
	MaxRunInterval  = 30 * 24 * 60 * minute
	maxUint32       = 1<<32 - 1
	maxParticipants = 1_000_000
)

// DefaultConfiguration returns Microsoft's defaults, with our limits for messages, stories and searches.
//
// Sources: Set-CsPersistentChatConfiguration for the history, the files and the participants. The limit of a search was
// seen in OCS 2007 R2 (pidgin-sipe). The sizes of messages and stories are ours; 512 and 4,096 were seen there.
func DefaultConfiguration() event.ConfigurationInfo {
	return event.ConfigurationInfo{DefaultChatHistory: 30, MaxFileSizeKB: 20_000, ParticipantUpdateLimit: 75,
		MessageSizeLimit: 8_000, StorySizeLimit: 64_000, SearchLimit: 999}
}

// DefaultCompliance returns Microsoft's default: no adapter, nothing is archived.
func DefaultCompliance() event.ComplianceInfo { return event.ComplianceInfo{RunInterval: 15 * minute} }

// CheckConfiguration refuses settings that are out of range.
func CheckConfiguration(i *event.ConfigurationInfo) error {
	for _, f := range []struct {
		name          string
		v, least, top uint64
	}{
		{"DefaultChatHistory", i.DefaultChatHistory, 1, MaxChatHistory},
		{"MaxFileSizeKB", i.MaxFileSizeKB, 0, maxUint32},
		{"ParticipantUpdateLimit", i.ParticipantUpdateLimit, 0, maxParticipants},
		{"MessageSizeLimit", i.MessageSizeLimit, MinMessageSize, MaxMessageSize},
		{"StorySizeLimit", i.StorySizeLimit, MinMessageSize, MaxStorySize},
		{"SearchLimit", i.SearchLimit, 1, MaxSearchLimit},
	} {
		if f.v < f.least || f.v > f.top {
			return fmt.Errorf("%s is %d; use %d to %d", f.name, f.v, f.least, f.top)
		}
	}
	if i.RoomManagementURL == "" {
		return nil
	}
	return CheckURL("the address for room management", i.RoomManagementURL)
}

// CheckCompliance refuses settings that are out of range.
func CheckCompliance(i *event.ComplianceInfo) error {
	if i.RunInterval < MinRunInterval || i.RunInterval > MaxRunInterval {
		return fmt.Errorf("the run interval is %d s; use %d s (1 minute) to %d s (30 days)", i.RunInterval/1e9, MinRunInterval/int64(1e9), MaxRunInterval/int64(1e9))
	}
	for _, f := range [][2]string{{"AdapterName", i.AdapterName}, {"AdapterType", i.AdapterType}, {"AdapterOutputDirectory", i.OutputDirectory}} {
		if err := checkLine(f[0], f[1], MaxText); err != nil {
			return err
		}
	}
	if len(i.CustomConfiguration) > MaxScript || !utf8.ValidString(i.CustomConfiguration) {
		return fmt.Errorf("CustomConfiguration has %d bytes; it must be UTF-8 with at most %d bytes", len(i.CustomConfiguration), MaxScript)
	}
	return nil
}

func checkLine(name, v string, limit int) error {
	if len(v) > limit || !utf8.ValidString(v) || strings.ContainsFunc(v, func(r rune) bool { return r < 0x20 || r == 0x7f }) {
		return fmt.Errorf("%s must be one line of at most %d bytes", name, limit)
	}
	return nil
}

// CheckURL refuses a text that is not the address of a web page.
func CheckURL(name, url string) error {
	if err := checkLine(name, url, MaxURL); err != nil {
		return err
	}
	scheme, rest, ok := strings.Cut(url, "://")
	if !ok || !strings.EqualFold(scheme, "http") && !strings.EqualFold(scheme, "https") {
		return fmt.Errorf("%s is %q; it must begin with http:// or https://", name, url)
	}
	host, _, _ := strings.Cut(rest, "/")
	if host == "" || strings.ContainsAny(url, " \"<>\\") {
		return fmt.Errorf("%s is %q, which is not the address of a web page", name, url)
	}
	return nil
}
