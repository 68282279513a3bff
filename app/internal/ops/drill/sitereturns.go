package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"parley/app/internal/datadir/aside"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/sipfront/siptest"
)

// siteReturns loses the site that has the voters, and recovers the pool at the other site. The lost site gets its power
// back before its link, so it forms its old pool and accepts messages. Then the two pools meet.
func (r *run) siteReturns() error {
	lost, surviving := r.sites()
	if err := r.loseSite(lost, surviving); err != nil {
		return err
	}
	if err := r.failOver(surviving); err != nil {
		return err
	}
	recovered := time.Now()
	if err := r.exportWarns(); err != nil {
		return err
	}
	err := r.withArchive(func(archive) error {
		old, err := r.formOldPool(lost)
		if err != nil {
			return err
		}
		defer old.client.Close()
		if err := r.meetOldPool(old, surviving[0]); err != nil {
			return err
		}
		if err := r.failBack(lost); err != nil {
			return err
		}
		return r.readCopies(lost, slices.Concat(r.result.Unreached, old.messages))
	})
	if err != nil {
		return err
	}
	return r.proofNamesRecovery(recovered) // the old site has accepted messages since then
}

// loseSite breaks the link between the sites, and cuts the power of one site after it has accepted more messages.
func (r *run) loseSite(lost, surviving []event.NodeID) error {
	box := r.pool.sandbox
	r.note("", "the link between the sites fails")
	if err := box.machines.cut(lost...); err != nil {
		return err
	}
	if err := r.flows(time.Now()); err != nil {
		return err
	}
	r.note("", "%s lose their power, and keep their disks", event.And(lost))
	r.crowd.unlist(lost)
	if err := box.signalAll(lost, syscall.SIGKILL); err != nil {
		return err
	}
	return r.told(surviving[0], surviving[0], "no leader")
}

// failOver recovers the pool with one command on each surviving machine.
func (r *run) failOver(surviving []event.NodeID) error {
	box := r.pool.sandbox
	if err := box.signalAll(surviving, syscall.SIGTERM); err != nil {
		return err
	}
	if err := r.unreached(surviving); err != nil {
		return err
	}
	for _, id := range surviving {
		r.note(id, "gets the command `parley pool recover --survivors`, and is started")
		err := r.runOn(id, "pool", "recover", "--survivors", strings.Join(names(surviving), ","),
			"--reason", "a drill", "--pool", r.pool.domain)
		if err != nil {
			return err
		}
		if err := box.start(id); err != nil {
			return err
		}
	}
	for _, id := range surviving {
		if err := r.back(id); err != nil {
			return err
		}
	}
	if err := r.chooseVoters(surviving); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// runOn runs a command of parley on the machine of a node, with that node's configuration.
func (r *run) runOn(id event.NodeID, args ...string) error {
	box := r.pool.sandbox
	ctx, cancel := context.WithTimeout(r.ctx, r.pool.o.Within)
	defer cancel()
	args = slices.Concat(args, []string{"--config", box.configFile(id)})
	return box.machines.within(number(id), func() error { return box.run(ctx, args...) })
}

// oldPool is what the nodes of a lost site do while they know nothing of the recovery.
type oldPool struct {
	nodes    []event.NodeID
	client   *siptest.Client
	messages []string // that only this pool has accepted
	archive  archive  // is away, and lacks the last message

	archiveAwaySince time.Time
}

// formOldPool starts the nodes of a site that is cut off. It leaves them with a client, and with a feed that has
// something to deliver, so that it shows whether they stop both.
func (r *run) formOldPool(nodes []event.NodeID) (old *oldPool, err error) {
	r.note("", "%s get their power back before the link, and start", event.And(nodes))
	if err := together(nodes, r.pool.sandbox.start); err != nil {
		return nil, err
	}
	client, err := r.client(nodes[0], r.pool.room)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			client.Close()
		}
	}()
	old = &oldPool{nodes: nodes, client: client}
	if old.archive, err = r.newArchive("--server", r.pool.hosts[number(nodes[0])-1].HTTPS); err != nil {
		return nil, err
	}
	if err := r.postInOldPool(old); err != nil {
		return nil, err
	}
	if err := r.pool.until(r.ctx, "the old pool archives its message", func() bool {
		has, _ := archived(old.archive) // it is empty after an error
		return has[old.messages[0]] > 0
	}); err != nil {
		return nil, err
	}
	old.archiveAwaySince = time.Now()
	if err := errors.Join(old.archive.takeAway(), r.postInOldPool(old)); err != nil {
		return nil, err
	}
	r.note("", "%s form their old pool, which accepts and archives messages", event.And(nodes))
	return old, nil
}

func (r *run) postInOldPool(old *oldPool) error {
	text := fmt.Sprintf("drill %s, old site, message %d", r.crowd.name, len(old.messages)+1)
	old.messages = append(old.messages, text)
	return r.post(old.client, r.pool.room, text)
}

// meetOldPool mends the link. The recovered pool must go on and name the returning nodes, and these must stop serving.
func (r *run) meetOldPool(old *oldPool, survivor event.NodeID) error {
	r.note("", "the link between the sites works again")
	if err := r.pool.sandbox.machines.mend(old.nodes...); err != nil {
		return err
	}
	if err := r.told(survivor, survivor, areBack(old.nodes)+holdMessages); err != nil {
		return err
	}
	if err := old.archive.bringBack(); err != nil {
		return err
	}
	// A feed doubles its pause after each failure, so one that still runs tries again within the time of the outage.
	feedHasRetried := time.Now().Add(time.Since(old.archiveAwaySince) + 2*settled)
	if old.client.Post(r.pool.room, "after the pools have met") == 200 {
		return fmt.Errorf("%s still accepts messages although the recovery left it out", old.nodes[0])
	}
	if err := r.refusesNewClients(old.nodes); err != nil {
		return err
	}
	r.crowd.relist()
	if err := r.flows(time.Now()); err != nil {
		return err
	}
	if err := wait.Sleep(r.ctx, time.Until(feedHasRetried)); err != nil {
		return err
	}
	has, err := archived(old.archive)
	if err != nil {
		return err
	}
	if has[old.messages[len(old.messages)-1]] > 0 {
		return errors.New("a node that the recovery left out still delivers to an archive")
	}
	r.note("", "the recovered pool goes on, and the old one serves no client and writes no archive")
	return nil
}

// areBack matches the beginning of what health says of returning nodes.
func areBack(nodes []event.NodeID) string { return event.And(nodes) + " are back after [^;]*" }

// holdMessages matches the rest, if each of these nodes holds the same messages that the pool lacks.
const holdMessages = `holds [1-9]\d* messages that the pool lacks`

// refusesNewClients checks that no client can sign in on some nodes.
func (r *run) refusesNewClients(nodes []event.NodeID) error {
	return together(nodes, func(id event.NodeID) error {
		options := siptest.Options{User: r.crowd.users[0], Epid: newDevice()}
		if late, err := r.crowd.connect(number(id)-1, r.pool.room, options); err == nil {
			late.Close()
			return fmt.Errorf("%s accepts a new client although the recovery left it out", id)
		}
		return nil
	})
}

// failBack sets the data of the returning nodes aside, lets them rejoin, and gives them the votes.
func (r *run) failBack(returning []event.NodeID) error {
	r.note("", "%s set their data aside with `parley pool rejoin`, and are added", event.And(returning))
	if err := together(returning, func(id event.NodeID) error { return r.runOn(id, "pool", "rejoin") }); err != nil {
		return err
	}
	if err := r.verb(append([]string{"pool", "add"}, names(returning)...)...); err != nil {
		return err
	}
	if err := r.pool.whole(r.ctx); err != nil {
		return err
	}
	return r.chooseVoters(returning)
}

func (r *run) chooseVoters(site []event.NodeID) error {
	r.note("", "%s get the votes", event.And(odd(site)))
	return r.verb(append([]string{"pool", "voters"}, names(odd(site))...)...)
}

// readCopies checks that `parley log dump` finds some messages in the data that the nodes have set aside last.
func (r *run) readCopies(nodes []event.NodeID, messages []string) error {
	box := r.pool.sandbox
	dump := []string{"log", "dump", "--unconfirmed", "--kind", "posted", "--json"}
	dump = append(dump, "--from", fmt.Sprint(r.result.Before.Offset))
	for _, id := range nodes {
		copies, err := aside.Copies(box.data(id))
		if err != nil || len(copies) == 0 {
			return errors.Join(fmt.Errorf("%s has kept no copy of its old data", id), err)
		}
		dump = append(dump, "--data", copies[len(copies)-1])
	}
	printed, err := box.output(r.ctx, dump...)
	if err != nil {
		return err
	}
	for _, text := range messages {
		if !strings.Contains(printed, `"`+text+`"`) {
			return fmt.Errorf("the data that was set aside lacks the message %q", text)
		}
	}
	r.note("", "`parley log dump` shows the %d messages that only the old site has, from its data", len(messages))
	return nil
}
