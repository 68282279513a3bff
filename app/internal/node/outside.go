package node

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"

	"parley/app/internal/config"
	"parley/internal/base/retry"
	"parley/internal/text/userinput"
	"parley/webfront/browser"
	"parley/webfront/provider"
)

// webPush returns the settings of Web Push, nil if it is off.
func (n *Node) webPush() *browser.Push {
	p := n.cfg.Push
	if len(p.Services) == 0 {
		return nil
	}
	return &browser.Push{
		Services: p.Services, Contact: p.Contact, Seeds: n.lastingSeeds, Leads: n.agent.IsLeader,
		Transport: retry.Transport(nil),
	}
}

// openProvider sets up the service through which people can sign in, if there is one.
func (n *Node) openProvider() error {
	o := n.cfg.OIDC
	if o.Issuer == "" {
		return nil
	}
	u, err := url.Parse(o.Issuer)
	if err != nil {
		return err
	}
	t, err := config.Trusting(o.CAFile)
	if err != nil {
		return fmt.Errorf("oidc.ca_file: %w", err)
	}
	n.provider = provider.New(provider.Config{Name: cmp.Or(o.Name, u.Hostname()), Issuer: o.Issuer, ClientID: o.ClientID, Claim: o.Claim, Trusted: o.TrustClaim, Scopes: o.Scopes,
		SecondFactorACR: o.SecondFactorACR, ACRValues: o.ACRValues, AskConsent: o.AskConsent,
		GroupsClaim: o.GroupsClaim,
		Lifetimes: provider.Lifetimes{
			RenewEvery: o.RenewEvery, OutageGrace: o.OutageGrace, WithoutRenewal: o.LifetimeWithoutRenewal,
		},
		Client: &http.Client{Transport: retry.Transport(t)}, Logger: n.logger, Secret: func() (string, error) {
			if o.ClientSecretFile == "" {
				return "", nil
			}
			return userinput.FirstLine(o.ClientSecretFile)
		}})
	return nil
}
