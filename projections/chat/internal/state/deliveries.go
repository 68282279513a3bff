package state

import (
	"cmp"
	"slices"

	"parley/log/event"
)

// MaxDevices is how many devices of a user have a position in one conversation. The oldest position is forgotten.
const MaxDevices = 8

// Delivery says how far one SIP device has acknowledged the instant messages of a direct conversation.
type Delivery struct {
	Endpoint event.Endpoint `wire:"1"`
	UpTo     uint64         `wire:"2"` // id of a message
	First    event.Time     `wire:"3"` // of the device's first acknowledgement
	Last     event.Time     `wire:"4"` // of its newest one
}

// DeliveryTo returns the Delivery of a device. It is zero if the device has acknowledged nothing.
func DeliveryTo(list []Delivery, endpoint event.Endpoint) Delivery {
	for _, d := range list {
		if d.Endpoint == endpoint {
			return d
		}
	}
	return Delivery{}
}

// withDelivery returns a copy of a list in which an event is the newest entry.
func withDelivery(list []Delivery, v *event.Delivered, at event.Time) []Delivery {
	first := cmp.Or(DeliveryTo(list, v.Endpoint).First, at)
	newest := Delivery{Endpoint: v.Endpoint, UpTo: v.UpTo, First: first, Last: at}
	others := slices.DeleteFunc(slices.Clone(list), func(d Delivery) bool { return d.Endpoint == v.Endpoint })
	return append(others[max(0, len(others)-MaxDevices+1):], newest)
}
