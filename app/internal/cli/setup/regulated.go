package setup

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/internal/admin/objects"
	"parley/internal/text/userinput"
	"parley/projections/chat/holds"
	"parley/projections/chat/policy"
)

// regulation is the options for a firm that must keep its messages.
type regulation struct {
	on   bool
	keep string
}

func (r *regulation) addTo(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&r.on, "regulated", false, "set a minimum retention, and a second factor for roles")
	f.StringVar(&r.keep, "keep", "", "minimum retention `PERIOD` for --regulated, such as 7y")
}

// keepDays returns the minimum retention, or 0 without the options. It guesses nothing, because a period that is too
// long cannot be taken back, and one that is too short protects nothing.
func (r regulation) keepDays() (uint64, error) {
	switch {
	case !r.on && r.keep == "":
		return 0, nil
	case !r.on:
		return 0, errors.New("--keep needs --regulated: nobody can then erase a message before that period has passed")
	case r.keep == "":
		return 0, errors.New("--regulated needs --keep PERIOD, such as --keep 7y: how long messages must be kept")
	}
	if n, err := userinput.Number(r.keep); err == nil && n > 0 {
		return 0, fmt.Errorf("--keep %d needs a unit: write %[1]dy for years, or %[1]dd for days", n)
	}
	days, err := userinput.WholeDays(r.keep)
	if err != nil || days < 1 || days > holds.MaxDays {
		return 0, fmt.Errorf("--keep %q is not a period from 1 day to 100 years; "+
			"write whole years, weeks or days, such as 7y or 2557d", r.keep)
	}
	return uint64(days), nil
}

// regulate sets the default minimum retention, which each later category gets, and requires a second factor for roles.
// That locks nobody out: the first administrator enrols a factor after choosing a password.
func (p *plan) regulate(ctx context.Context, client *apiclient.Client) error {
	if p.keepDays == 0 {
		return nil
	}
	minimum := apiclient.Request{Method: http.MethodPatch, Path: []string{"configurations", string(policy.Global)},
		Body: objects.ConfigurationChange{DefaultKeepDays: &p.keepDays}}
	if err := client.Do(ctx, minimum, &struct{}{}); err != nil {
		return fmt.Errorf("set the minimum retention: %w", err)
	}
	factor := apiclient.Request{Method: http.MethodPost, Path: []string{"second-factor"}}
	if err := client.Do(ctx, factor, &struct{}{}); err != nil {
		return fmt.Errorf("require a second factor: %w", err)
	}
	return nil
}
