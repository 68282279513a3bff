package bench

// tenfold is the multiple of the model's posts that a node must bear at a peak.
const tenfold = 10

// dayTargets are the targets of a day; nil: there is none. Waits are in ms, and the heap in MiB.
type dayTargets struct{ smallRooms, largeRooms, cores, heap, allBack *target }

// targetsOf returns the targets of a day. Those for a single size are fractions of what release 0.5 needed on two cores
// at 2.0 GHz.
func (o *options) targetsOf(d day) dayTargets {
	switch {
	case d.kill && o.percent == 10:
		return dayTargets{allBack: atMost("value", 35.0/2)}
	case d.kill:
		return dayTargets{}
	case d.Rate == tenfold:
		return dayTargets{smallRooms: atMost("value", 500)}
	case d.Rate == 1 && o.oneNode && o.percent == 100:
		return dayTargets{smallRooms: atMost("value", 102), largeRooms: atMost("value", 3500/2),
			cores: atMost("value", 1.3/2), heap: atMost("value", 1842*2/3)}
	}
	return dayTargets{smallRooms: atMost("value", 250), largeRooms: atMost("value", 2000)}
}
