package pki

import (
	"crypto/x509"
	"slices"
)

// trialUnit is in the name of a trial copy's CA. Certificates store it, so it must not change.
const trialUnit = "parley trial copy"

// AsTrial returns a new CA as that of a trial copy. Every certificate that it issues names it, so even a node with an
// empty disk and production's configuration knows that it belongs to a copy.
func (ca *CA) AsTrial() (*CA, error) {
	template := *ca.cert
	template.RawSubject = nil
	template.Subject.OrganizationalUnit = []string{trialUnit}
	return selfSigned(&template, ca.key)
}

// IsTrial reports whether the CA of a trial copy has issued the node's certificate.
func (id *Identity) IsTrial() bool {
	return slices.Contains(id.get().Cert.Leaf.Issuer.OrganizationalUnit, trialUnit)
}

// IsTrialAuthority reports whether a file has the certificate of a trial copy's CA.
func IsTrialAuthority(file string) (bool, error) {
	certs, err := ReadCertificates(file)
	isTrial := func(c *x509.Certificate) bool { return slices.Contains(c.Subject.OrganizationalUnit, trialUnit) }
	return slices.ContainsFunc(certs, isTrial), err
}
