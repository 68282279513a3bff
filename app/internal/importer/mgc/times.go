package mgc

import (
	"errors"
	"strings"
	"time"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/lync"
)

// time reads a cell with ticks.
func (r *row) time(column string) (at time.Time, ticks int64) {
	ticks = r.number(column)
	at, ok := lync.Time(ticks)
	if !ok {
		r.fail(column, "not a time in ticks of 100 ns since the year 1, which has 18 digits; this database has another unit than was inferred, or the file was edited")
	}
	return at, ticks
}

// checkTimes compares our reading of some times with that of the database's own function.
func checkTimes(d *dump) error {
	if !d.has(timeSamples) {
		d.w.Note("there is no %s.csv, so the unit of times is not compared with the database's own", timeSamples.name)
	}
	return d.each(timeSamples, func(r *row) error {
		ours, _ := r.time("chatDate")
		theirs, err := time.Parse("2006-01-02T15:04:05", strings.Replace(r.value("asDate"), " ", "T", 1))
		if err != nil {
			r.fail("asDate", "not a time as the script writes it; a spreadsheet may have changed it")
		} else if ours.Sub(theirs).Abs() > time.Minute {
			r.fail("asDate", "the database reads its chatDate so, but as ticks in UTC it is %s; the times of all messages would be wrong", convert.Time(ours))
		}
		return nil
	})
}

// tickDigits is the modulus of timeSum: the digits below a millisecond, which are those that get lost.
const tickDigits = 10_000

// rounding notices times that have lost their last digits, in a dump without totals. A spreadsheet keeps 15 of the 18 digits. Other
// programs keep 53 bits, and write a multiple of 128, or of 100. A clock of whole milliseconds explains the zeros, and loses nothing.
type rounding struct {
	n                         int
	inMilliseconds            int
	thousands, hundreds, bits int
}

func (r *rounding) add(ticks int64) {
	r.n++
	for _, c := range [...]struct {
		by    int64
		count *int
	}{{tickDigits, &r.inMilliseconds}, {1000, &r.thousands}, {100, &r.hundreds}, {128, &r.bits}} {
		if ticks%c.by == 0 {
			*c.count++
		}
	}
}

func (r *rounding) check() error {
	const enough = 4 // times that are not all multiples of 100 by chance
	if r.inMilliseconds < r.n && (r.thousands == r.n || r.n >= enough && (r.hundreds == r.n || r.bits == r.n)) {
		return errors.New(tblChat.name + ".csv: the last digits of every chatDate are round: " + rounded)
	}
	return nil
}
