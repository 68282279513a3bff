package sipfront

import (
	"crypto/tls"
	"sync/atomic"
)

// tlsFloor returns a configuration with TLS 1.2 as the minimum version, even if conf allows older ones.
func tlsFloor(conf *tls.Config) *tls.Config {
	if conf == nil || conf.MinVersion >= tls.VersionTLS12 {
		return conf
	}
	c := conf.Clone()
	c.MinVersion = tls.VersionTLS12
	return c
}

// askingAnybody returns a configuration that asks clients for a certificate of any authority. A front end's is checked after
// the handshake, and any other counts as none.
func askingAnybody(conf *tls.Config) *tls.Config {
	asking := func(from *tls.Config) *tls.Config {
		c := from.Clone()
		c.ClientAuth, c.ClientCAs = tls.RequestClientCert, nil
		return c
	}
	c := asking(conf)
	if conf.GetConfigForClient == nil {
		return c
	}
	var last atomic.Pointer[[2]*tls.Config] // connections share the copy
	c.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		from, err := conf.GetConfigForClient(hello)
		if from == nil || err != nil {
			return nil, err
		}
		pair := last.Load()
		if pair == nil || pair[0] != from {
			pair = &[2]*tls.Config{from, asking(from)}
			last.Store(pair)
		}
		return pair[1], nil
	}
	return c
}
