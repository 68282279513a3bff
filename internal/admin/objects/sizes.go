package objects

import (
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"parley/projections/chat"
)

// setQuota is Set for a file_quota: a number of bytes that people write with a unit.
func setQuota(to *uint64, from *string) error {
	if from == nil {
		return nil
	}
	text := strings.TrimSpace(*from)
	if text == "" {
		*to = 0
		return nil
	}
	n, err := humanize.ParseBytes(text)
	if err != nil || strings.Contains(text, ",") || // 1,5 GB is 1.5 GB for some people and 15 GB for the library
		n == 0 && strings.ContainsAny(text, "123456789") {
		return chat.Refuse(chat.CodeInvalid,
			"parameter file_quota: %q is not a size; write it as 500 MB, 1.5GB or 2TB, or 0 for no limit",
			*from).InField("file_quota")
	}
	*to = n
	return nil
}

// ShowSize returns a number of bytes so that setQuota reads the same, and "" for 0.
func ShowSize(n uint64) string {
	if n == 0 {
		return ""
	}
	for _, unit := range []struct {
		name string
		of   uint64
	}{{"TB", humanize.TByte}, {"GB", humanize.GByte}, {"MB", humanize.MByte}, {"kB", humanize.KByte}} {
		if n%unit.of == 0 {
			return strconv.FormatUint(n/unit.of, 10) + " " + unit.name
		}
	}
	return strconv.FormatUint(n, 10) + " B"
}
