package config

import (
	"path"
	"slices"
	"strings"
)

// Alike returns the summary of nine settings that the admin API has released. A node of release 0.4 tells no more.
// An empty value is a setting that is missing.
func (c *Config) Alike() map[string]string {
	out := map[string]string{"backup": "", "public_url": c.PageURL()}
	if b := &c.Backup; b.S3.Endpoint != "" {
		out["backup"] = "s3://" + b.S3.Bucket + path.Join("/", b.Dir)
	} else if b.Scheduled() {
		out["backup"] = "a directory"
	}
	out["proxy_protocol"] = c.proxyProtocolText()
	out["forwarded_header"] = strings.ToLower(c.ForwardedHeader)
	var locked []string
	for _, b := range c.LockedBuckets {
		locked = append(locked, b.Bucket)
	}
	out["locked_buckets"] = strings.Join(slices.Sorted(slices.Values(locked)), ", ")
	for key, size := range map[string]int{"listen.admin": len(c.Listen.Admin), "trusted_proxies": len(c.TrustedProxies),
		"sip.front_ends": len(c.SIP.FrontEnds), "other_pools": len(c.OtherPools)} {
		if out[key] = ""; size > 0 {
			out[key] = onlySet
		}
	}
	return out
}

// onlySet is the value in Alike of a setting of which only the presence counts.
const onlySet = "this setting"

// FromAlike returns a result of Alike in the form that Differences compares.
func FromAlike(alike map[string]string) Settings {
	s := Settings{}
	for key, value := range alike {
		if value == onlySet {
			value = isSet
		}
		s[key] = value
	}
	return s
}
