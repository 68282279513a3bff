package cli

import (
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"parley/internal/admin/adminapi"
)

// cullingFlags are the options of case export that leave out single messages. The node checks their values.
type cullingFlags struct {
	filter   string
	around   int
	withhold []string
}

func (f *cullingFlags) addTo(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.filter, "filter", "", "produce only the messages with these `TERMS`, typed as for "+
		"'message find' or one on each line, with their threads and the messages around them; list the others "+
		"without their texts")
	cmd.Flags().IntVar(&f.around, "around", adminapi.CaseAround,
		"with --filter: produce `N` messages on either side of each hit")
	cmd.Flags().StringArrayVar(&f.withhold, "withhold-message", nil, "`ROOM/ID=REASON`: leave out this message "+
		"with its versions, files and quotations, and give the reason in privilege-log.csv; can be repeated")
}

// addToQuery also passes an empty --filter on, which the node refuses: a script's unset variable must not produce all.
func (f *cullingFlags) addToQuery(cmd *cobra.Command, q url.Values) {
	if cmd.Flags().Changed("filter") {
		q.Set("filter", spellOutList(f.filter))
	}
	if cmd.Flags().Changed("around") {
		q.Set("around", strconv.Itoa(f.around))
	}
	for _, message := range f.withhold {
		q.Add("withhold_message", message)
	}
}
