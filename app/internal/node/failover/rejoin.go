package failover

import (
	"fmt"
	"time"

	"parley/app/internal/datadir/orders"
	"parley/app/internal/datadir/stopped"
)

// setAside carries out an order to rejoin, at the start of the node that has decided on it.
func setAside(dir string, last orders.Report) (orders.Report, error) {
	if err := stopped.SetDataAside(dir, time.Now()); err != nil {
		return last, err
	}
	last.State, last.Text = orders.Working, fmt.Sprintf("%s starts without its data.", last.Node)
	return last, nil
}

// nextAfterSetAside ends the order only when the other nodes have had time to notice that the old data is gone, so that
// `pool status` does not advise the command again.
func (f *Follower) nextAfterSetAside(last orders.Report, s situation) (orders.Report, error) {
	if !s.settled {
		return last, nil
	}
	return stopped.ReportRejoin(f.Data, f.Node, true)
}

// nextOfRejoin returns the next report. An objection is a report in the state Refused.
func (f *Follower) nextOfRejoin(o orders.Order, s situation) (orders.Report, error) {
	empty := f.Log.LastIndex() == 0
	way, err := stopped.WayToRejoin(f.Data, o, empty)
	if err != nil {
		return orders.Report{}, err
	}
	switch why := f.objectionToRejoin(s, way); {
	case why != "":
		return orders.Report{State: orders.Refused, Text: why}, nil
	case way == stopped.KeepData:
		return stopped.ReportRejoin(f.Data, f.Node, empty)
	case !s.settled:
		return orders.Report{State: orders.Checking, Text: fmt.Sprintf("%s asks the other nodes.", f.Node)}, nil
	}
	return orders.Report{State: orders.Restarting, Text: fmt.Sprintf("%s restarts to set its data aside.", f.Node)}, nil
}

func (f *Follower) objectionToRejoin(s situation, way stopped.Way) string {
	const link = "If the pool was recovered at another site, repeat the command when this machine reaches that site"
	leftOut := s.claims[f.Node].LeftOut != nil
	if way == stopped.SetAside && !leftOut && len(s.members) == 1 && len(s.claims) == 1 {
		return stopped.OnlyCopy
	}
	dispute, _ := f.Raft.Dispute()
	switch {
	case s.leader != "" && !leftOut && dispute == "" && !f.Raft.Removed() && way != stopped.KeepData:
		return fmt.Sprintf("%s is a working member of the pool that %s leads, and knows of no recovery without it. %s",
			f.Node, s.leader, link)
	case way != stopped.Undecided:
		return ""
	case leftOut:
		return fmt.Sprintf("%s knows of the recovery, but could not compare its history with the pool's. Repeat the "+
			"command when it reaches the pool, or add --set-aside to set its data aside anyway", f.Node)
	case f.Raft.Removed():
		return fmt.Sprintf("%s was removed from the pool, and `parley pool add %[1]s` brings it back", f.Node)
	}
	return fmt.Sprintf("%s reaches no recovered pool, so it is unknown whether its history agrees. %s. "+
		"If its disk is damaged or wrong, add --set-aside", f.Node, link)
}

func (f *Follower) previewRejoin(o orders.Order, s situation) (orders.Report, error) {
	way, err := stopped.WayToRejoin(f.Data, o, f.Log.LastIndex() == 0)
	r := orders.Report{State: orders.Done, Text: stopped.ForecastRejoin(f.Data, way)}
	if why := f.objectionToRejoin(s, way); why != "" {
		r.Text = "At the moment, " + why + "."
	}
	return r, err
}
