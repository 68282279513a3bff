package sipaddr

import "testing"

func TestPrincipalDropsOnlyParameters(t *testing.T) {
	for _, rest := range []string{
		"", ";", " ", ";transport=tls", "; Transport=TLS;lr", ";opaque=user:epid:Ab-1;gruu", ";x-site=1", "?subject=Hi",
		";phone-context=x.test",
	} {
		if got := Principal("SIP:Ann@x.test" + rest); got != "sip:ann@x.test" {
			t.Errorf("with %q the address is %q", rest, got)
		}
	}
	for _, rest := range []string{
		";bob", ";bob@x.test", "; bob; cn=nope,dc=x", ";ou=sales", ";bob;garbage=1", ";transport=tls;bob", ";userx",
		";transport=tls,bob", ";user=bob@x.test", "?bob", "?subject=hi;bob",
	} {
		if got := Principal("ann@x.test" + rest); string(got) != "sip:ann@x.test"+rest {
			t.Errorf("%q is lost: %q", rest, got)
		}
	}
}
