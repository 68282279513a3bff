package cli

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/internal/admin/adminapi"
)

// warnOfLockouts names whom a configuration with oidc.only locks out. pool is the directory whose token may ask.
func (a *app) warnOfLockouts(ctx context.Context, c *config.Config, pool string) {
	if pid, running := datadir.Running(c.Data); running && pid == os.Getppid() { // the node checks its next start
		return
	}
	only, err := askForLockouts(ctx, pool, a.Server)
	if err != nil {
		a.Warn(fmt.Sprintf("the pool could not be asked whom oidc.only locks out; `parley doctor` names them: %v", err))
		return
	}
	a.Warn(only.Sentences(math.MaxInt)...)
}

func askForLockouts(ctx context.Context, pool, server string) (*adminapi.SingleSignOnOnly, error) {
	const within = 10 * time.Second
	if pool == "" {
		return nil, errors.New("the file is in no pool directory")
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	client, err := apiclient.New(apiclient.Options{Dir: pool, Server: server})
	if err != nil {
		return nil, err
	}
	var status adminapi.SingleSignOn
	if err := client.Do(ctx, apiclient.Get(nil, "single-sign-on"), &status); err != nil {
		return nil, err
	}
	return status.Only, nil
}
