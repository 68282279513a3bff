package config

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"parley/internal/text/userinput"
)

// Alike returns what all nodes of a pool should have in common, by the keys of the settings. What may differ between machines, such
// as paths and the addresses of proxies, is left out. An empty value is a setting that is missing.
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
			out[key] = "this setting"
		}
	}
	return out
}

// Unlike says where a node differs from the first one that has a setting. all has the results of Alike by the names of the nodes.
func Unlike(node string, all map[string]map[string]string) (out []string) {
	names := slices.Sorted(maps.Keys(all))
	for _, key := range slices.Sorted(maps.Keys(all[node])) {
		i := slices.IndexFunc(names, func(name string) bool { return all[name][key] != "" })
		if i >= 0 && all[names[i]][key] != all[node][key] {
			own := "has " + cmp.Or(all[node][key], "none")
			if all[node][key] == "" && (key == "proxy_protocol" || key == "forwarded_header") { // none is a value there
				own = "does not set it"
			}
			out = append(out, fmt.Sprintf("%s: %s %s, and %s has %s; give all nodes the same",
				key, node, own, names[i], all[names[i]][key]))
		}
	}
	return out
}

// Lacking returns the keys that the file other has, and file has not. A whole section counts as one.
func Lacking(file, other string) ([]string, error) {
	var values [2]map[string]any
	for i, name := range []string{file, other} {
		text, err := userinput.File(name)
		if err != nil {
			return nil, err
		}
		doc, err := readDocument(text)
		if err != nil {
			return nil, err
		}
		values[i] = doc.values
	}
	return lacking("", values[0], values[1]), nil
}

func lacking(prefix string, has, other map[string]any) (out []string) {
	for _, key := range slices.Sorted(maps.Keys(other)) {
		section, _ := has[key].(map[string]any)
		if inner, ok := other[key].(map[string]any); ok && section != nil {
			out = append(out, lacking(prefix+key+".", section, inner)...)
		} else if has[key] == nil && other[key] != nil {
			out = append(out, prefix+key)
		}
	}
	return out
}
