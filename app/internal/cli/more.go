package cli

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"parley/app/internal/cli/verbs"
)

// moreAdvice says how to get what a page lacks. next is a value of adminapi.MoreHeader.
func (r *verbRun) moreAdvice(asked url.Values, next string) string {
	const more = "this is only a page, and there is more: "
	key, value, _ := strings.Cut(next, "=")
	i := slices.IndexFunc(r.v.Options, func(o verbs.Option) bool { return o.Key() == key })
	if value == "" || i < 0 {
		return more + "raise --result-size"
	}
	option := fmt.Sprintf("--%s %s", r.v.Options[i].Name, value)
	if key == "before" || key == "after" {
		for _, place := range []string{"id", "file", "before", "after"} { // they exclude each other
			if place != key && asked.Has(place) {
				option += " instead of --" + place
			}
		}
	}
	return more + "repeat the command with " + option + ", or raise --result-size"
}
