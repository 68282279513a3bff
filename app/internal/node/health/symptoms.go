package health

import (
	"errors"
	"iter"
	"strings"

	"parley/app/internal/datadir/disk"
	"parley/internal/admin/adminapi"
	"parley/internal/base/shortage"
	"parley/internal/base/symptom"
	"parley/projections/chat"
)

// Symptoms returns the parts of the problems of health checks. It omits a check if no part says what it is about.
func Symptoms(problems iter.Seq2[string, error]) (all []adminapi.Symptom) {
	for check, problem := range problems {
		var parts []adminapi.Symptom
		isTagged := false
		if named, ok := errors.AsType[shortageError](problem); ok { // the shortage may concern only some parts
			problem = named.finding
		}
		for _, part := range symptom.Split(problem) {
			part = NameShortage(part)
			about := symptom.Of(part)
			if cause := causingCheck(part, about); about.Follows == "" && cause != check {
				about.Follows = cause
			}
			isTagged = isTagged || about != symptom.About{}
			parts = append(parts, adminapi.Symptom{Check: check, Text: strings.Join(strings.Fields(part.Error()), " "),
				Kind: about.Kind, Feed: about.Feed, Destination: about.Destination, Storage: about.Storage,
				Follows: about.Follows})
		}
		if isTagged {
			all = append(all, parts...)
		}
	}
	return all
}

// causingCheck returns the health check that watches what an error says is lacking, or "".
func causingCheck(err error, about symptom.About) string {
	switch {
	case errors.Is(err, chat.ErrUnavailable):
		return "leader"
	case shortage.OfDescriptors(err):
		return "descriptors"
	case disk.Full(err) && about.Destination == "" && about.Feed == "":
		return "disk"
	}
	return ""
}
