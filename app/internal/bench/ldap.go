package bench

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"time"

	"github.com/go-ldap/ldap/v3"

	"parley/app/internal/apiclient"
	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/internal/base/ldapconn"
)

// ldapBench lets a node read a company's directory from a server in this process, twice. The baseline is a client that only reads
// the same attributes with the library alone.
func ldapBench(ctx context.Context, o *options, r *report) error {
	people, groups := 150_000/o.scale/o.scale, 20_000/o.scale/o.scale
	server, err := ldaptest.Start()
	if err != nil {
		return err
	}
	defer server.Close()
	server.Change(func(c *ldaptest.Content) { fillDirectory(c, people, groups) })
	cfg := childConfig{Dir: filepath.Join(o.dir, "ldap")}
	node, err := spawnNode(ctx, cfg, o.log)
	if err != nil {
		return err
	}
	defer node.kill()
	o.progress("ldap: a bare read; profiles of the node are at http://%s/debug/pprof/", node.hello.Ops)
	bare, err := spawn(ctx, childConfig{Tuned: true}, o.log)
	if err != nil {
		return err
	}
	read, err := bare.do(order{Do: "ldap", Dir: server.URL, Data: []byte(server.CA)})
	if err := errors.Join(err, bare.stop()); err != nil {
		return err
	}
	api, err := apiclient.New(apiclient.Options{Dir: cfg.Dir})
	if err != nil {
		return err
	}
	set := adminapi.DirectoryChange{URL: &server.URL, CA: &server.CA, BindDN: new(ldaptest.BindDN), Password: new(ldaptest.Password), Base: new(ldaptest.Base), Every: new("0")}
	if err := api.Do(ctx, apiclient.Request{Method: http.MethodPut, Path: []string{"directories", "corp"}, Body: set}, new(adminapi.Directory)); err != nil {
		return err
	}
	// sync returns the time of a run, and the CPU time and memory that the node has used.
	sync := func(created int) (took, cpu time.Duration, peak int64, err error) {
		before, err := node.do(order{Do: "company status"})
		if err != nil {
			return 0, 0, 0, err
		}
		var run adminapi.DirectoryRun
		began, req := time.Now(), apiclient.Request{Method: http.MethodPost, Path: []string{"directories", "corp", "sync"}, Body: adminapi.SyncDirectory{}}
		if err := api.Import(ctx, req, 0, func(string, int64, int64) {}, func(error) {}, &run); err != nil {
			return 0, 0, 0, err
		}
		if took = time.Since(began); run.Accounts != people || run.Groups != groups || run.Created < created || created == 0 && run.Changed > 0 {
			return 0, 0, 0, fmt.Errorf("ldap: the run has %d accounts, %d groups and %d events", run.Accounts, run.Groups, run.Changed)
		}
		after, err := node.do(order{Do: "company status"})
		return took, after.CPU - before.CPU, after.Peak, err
	}
	o.progress("ldap: the first run")
	first, _, peak, err := sync(people + groups)
	if err != nil {
		return err
	}
	o.progress("ldap: a run without changes")
	_, cpu, _, err := sync(0)
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%d people and %d groups: ", people, groups)
	one := func(value, baseline time.Duration) series {
		return series{value: []float64{value.Seconds()}, baseline: []float64{baseline.Seconds()}}
	}
	return errors.Join(r.add(name+"the first run", "s", "s for a bare read", one(first, read.Took), atMost("value", 60), fmt.Sprintf("peak memory of the node %d MiB", peak>>20)),
		r.add(name+"processor time of a run without changes", "s", "s for a bare read", one(cpu, read.CPU), atMost("value", 15), ""))
}

// fillDirectory makes 200 units, and groups that are nested four deep. Each person is in Domain Users and five groups, of which a
// few have thousands of members.
func fillDirectory(c *ldaptest.Content, people, groups int) {
	c.USN, c.Invocation = 1, "0123456789abcdef"
	rng := rand.New(rand.NewPCG(1, 2))
	sid := func(rid int) string {
		return string(binary.LittleEndian.AppendUint32([]byte("\x01\x05\x00\x00\x00\x00\x00\x05\x15\x00\x00\x00abcdefghijkl"), uint32(rid)))
	}
	const changed = "20240229120000.0Z"
	var units []string
	for i := range 200 {
		in := ldaptest.Base
		if i >= 10 {
			in = units[i%10]
		}
		units = append(units, c.Unit(fmt.Sprint("Unit ", i), in).DN)
	}
	all := make([]*ldaptest.Entry, groups)
	for i := range all {
		all[i] = c.Group(fmt.Sprint("Group ", i), units[i%len(units)])
		all[i].Set("objectSid", sid(513+i))
		all[i].Set("modifyTimestamp", changed)
		if i >= 20 {
			all[1+i/12].Join(all[i])
		}
	}
	for i := range people {
		name := fmt.Sprint("person", i)
		p := c.User(name, units[i%len(units)], "sAMAccountName", name, "givenName", "Given", "sn", "Surname", "mail", name+"@contoso.test", "company", "Contoso",
			"objectSid", sid(100_000+i), "primaryGroupID", "513", "accountExpires", "9223372036854775807", "msRTCSIP-UserEnabled", "TRUE", "modifyTimestamp", changed)
		all[1+rng.IntN(min(groups-1, 19))].Join(p)
		for range 4 {
			all[1+rng.IntN(groups-1)].Join(p)
		}
	}
}

// bareRead reads all pages of a directory with the decoder that a sync uses, and keeps nothing. It leaves out the
// further ranges of large groups.
func bareRead(ctx context.Context, url string, ca []byte) error {
	c, err := ldapconn.Dial(ctx, ldapconn.Server{URL: url, CA: ca})
	if err != nil {
		return err
	}
	defer c.Close()
	paging := ldap.NewControlPaging(500)
	req := &ldap.SearchRequest{BaseDN: ldaptest.Base, Scope: ldap.ScopeWholeSubtree, Filter: "(objectClass=*)", Controls: []ldap.Control{paging},
		Attributes: dirimport.NewListing(dirimport.Options{}).Attributes()}
	for err = c.Bind(ldaptest.BindDN, ldaptest.Password); err == nil; {
		var page *ldap.SearchResult
		if page, err = c.SearchMany(req); err == nil {
			if paging.Cookie = page.Controls[0].(*ldap.ControlPaging).Cookie; len(paging.Cookie) == 0 {
				break
			}
		}
	}
	return err
}
