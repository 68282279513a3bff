package locked

import (
	"context"
	"fmt"

	"parley/compliance/proof"
)

// checkPresent returns an error if a feed has delivered files to a folder that has nothing now. The mark of a folder is
// proof.FileOwner. That is its oldest object, which a lifecycle rule removes first, so any other object counts too.
func (a *Archive) checkPresent(ctx context.Context, f *folder, at place, feed string) error {
	fd, _ := a.State().Feed(feed)
	if fd.At == 0 {
		return nil
	}
	for _, prefix := range []string{proof.FileOwner, ""} {
		for o, err := range f.objects(ctx, prefix, "") {
			if err != nil || len(o.Versions) > 0 {
				return err
			}
		}
	}
	return a.Deliveries(ctx, feed, 1, fd.Receipt, func(d Delivery) error {
		if d.Name == "" || placeOf(d.FeedReceipt) != at {
			return nil
		}
		return fmt.Errorf("%s has neither its mark %s nor any other object, but %s was delivered there. "+
			"Are the endpoint and the bucket right? Nothing is written there. "+
			"If it is the right place, and is new or was emptied on purpose, %s",
			f, proof.FileOwner, d.Name, another(feed))
	})
}
