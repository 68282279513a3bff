package archives

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"

	"parley/app/internal/config"
	"parley/compliance"
	"parley/internal/text/userinput"
)

// syslogServer returns a syslog receiver of the configuration.
func (a *Archives) syslogServer(name string) (compliance.SyslogServer, error) {
	for _, server := range a.Config.SyslogServers {
		if server.Name == name {
			load := func() (*tls.Config, error) { return syslogTLS(server) }
			return compliance.SyslogServer{Address: server.Address, TLS: load}, nil
		}
	}
	return compliance.SyslogServer{}, fmt.Errorf(
		"the configuration of node %s has no syslog server %q; add it under syslog_servers", a.Pool.Node(), name)
}

// syslogTLS reads the present certificates for a receiver, so that renewed ones need no restart.
func syslogTLS(server config.SyslogServer) (*tls.Config, error) {
	settings := &tls.Config{}
	if server.CAFile != "" {
		trusted, err := userinput.PEM(server.CAFile)
		if err != nil {
			return nil, fmt.Errorf("cannot read the CA of syslog server %s: %w", server.Name, err)
		}
		settings.RootCAs = x509.NewCertPool()
		if !settings.RootCAs.AppendCertsFromPEM(trusted) {
			return nil, fmt.Errorf("%s contains no certificate in PEM form", server.CAFile)
		}
	}
	if server.CertFile == "" {
		return settings, nil
	}
	certificate, err := userinput.PEM(server.CertFile)
	if err != nil {
		return nil, fmt.Errorf("cannot read the client certificate for syslog server %s: %w", server.Name, err)
	}
	key, err := userinput.PEM(server.KeyFile)
	if err != nil {
		return nil, fmt.Errorf("cannot read the client key for syslog server %s: %w", server.Name, err)
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return nil, fmt.Errorf("cannot use %s with the key %s: %w", server.CertFile, server.KeyFile, err)
	}
	settings.Certificates = []tls.Certificate{pair}
	return settings, nil
}
