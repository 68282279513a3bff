package cli

import (
	"context"
	"fmt"

	"parley/app/internal/apiclient"
	"parley/log/event"
)

// poolAccounts tells an import which of a person's several addresses the pool has them under.
type poolAccounts struct {
	client    *apiclient.Client
	byAddress map[event.Principal]poolAccount // nil until a person has several addresses
}

type poolAccount struct {
	Address event.Principal `json:"user"`
	ID      event.UserID    `json:"id"`
	Name    string          `json:"name"`
}

// has reports whether the account with this address is that of an entry. Ids decide if both have one from a directory.
// The address alone proves nothing, because people share addresses such as info@.
func (p *poolAccounts) has(ctx context.Context, address, id, name string) (bool, error) {
	if err := p.load(ctx); err != nil {
		return false, err
	}
	account, exists := p.byAddress[event.UserPrincipal(address)]
	if id != "" && account.ID.FromDirectory() {
		return string(account.ID) == id, nil
	}
	return exists && event.FoldName(account.Name) == event.FoldName(name), nil
}

// hasAddress reports whether any account has this address.
func (p *poolAccounts) hasAddress(ctx context.Context, address string) (bool, error) {
	err := p.load(ctx)
	_, exists := p.byAddress[event.UserPrincipal(address)]
	return exists, err
}

func (p *poolAccounts) load(ctx context.Context) error {
	if p.byAddress == nil {
		var accounts []poolAccount
		if err := p.client.Do(ctx, apiclient.Get(nil, "users"), &accounts); err != nil {
			return fmt.Errorf("read the accounts of the pool: %w", err)
		}
		p.byAddress = map[event.Principal]poolAccount{}
		for _, account := range accounts {
			p.byAddress[account.Address] = account
		}
	}
	return nil
}
