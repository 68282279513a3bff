package mgc

import (
	"fmt"
	"time"

	"parley/app/internal/importer/lync"
)

// notePeriod says which period a dump has, and how many messages of the database are outside it. The other totals
// cannot show these messages, because they count only the period.
func notePeriod(d *dump) error {
	if !d.has(dumpPeriod) {
		d.w.Note("there is no %s.csv, so it is not known whether the database has messages outside this dump",
			dumpPeriod.name)
	}
	return d.each(dumpPeriod, func(r *row) error {
		since, until := shownTime(r.number("since")), shownTime(r.number("until"))
		outside := "the database had no others"
		if earlier, later := r.number("earlier"), r.number("later"); earlier != 0 || later != 0 {
			outside = fmt.Sprintf("%d earlier and %d later messages of the database are NOT in it", earlier, later)
		}
		d.w.Note("the dump has the messages from %s until before %s; %s", since, until, outside)
		return nil
	})
}

// shownTime returns an end of a period, in a form that the script's -Since and -Until accept.
func shownTime(ticks int64) string {
	at, _ := lync.Time(ticks) // an end may be before or after the time of any message
	return at.Format(time.RFC3339Nano)
}
