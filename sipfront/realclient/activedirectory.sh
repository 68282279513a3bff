#!/bin/sh
# activedirectory.sh DIR: provisions an Active Directory (Samba's) of contoso.test in DIR. `samba -i -M single -s DIR/dc/etc/smb.conf`
# serves its LDAP and Kerberos on 127.0.0.1, with DIR/cert.pem and DIR/key.pem, which the caller makes.
# The administrator has the password Passw0rd!x. DIR/sip.keytab and DIR/HTTP.keytab are those of the services on parley.contoso.test,
# whose account is "parley" with the password Svc-Parley-1. DIR/krb5.conf is for clients.
set -eu
dir=$1
conf=$dir/dc/etc/smb.conf
samba-tool domain provision --configfile=/dev/null --targetdir="$dir/dc" --realm=CONTOSO.TEST --domain=CONTOSO --server-role=dc \
	--dns-backend=NONE --adminpass='Passw0rd!x' --host-name=dc1 --host-ip=127.0.0.1 \
	--option='interfaces=lo' --option='bind interfaces only=yes'
# Everything that it makes stays in DIR, so that two can run at once.
mkdir -p "$dir/dc/cache" "$dir/run"
sed -i -e '/dns forwarder/d' -e '/server services/d' -e "s|^\[global\]|&\n\tserver services = ldap kdc\n\tpid directory = $dir/run\n\tncalrpc dir = $dir/run/ncalrpc\
\n\ttls certfile = $dir/cert.pem\n\ttls keyfile = $dir/key.pem\n\ttls cafile =|" "$conf"
cat >"$dir/krb5.conf" <<K
[libdefaults]
 default_realm = CONTOSO.TEST
 dns_lookup_kdc = false
 dns_lookup_realm = false
 dns_canonicalize_hostname = false
 rdns = false
[realms]
 CONTOSO.TEST = {
  kdc = 127.0.0.1
 }
K
samba-tool user create parley 'Svc-Parley-1' -s "$conf"
for service in sip HTTP; do
	samba-tool spn add "$service/parley.contoso.test" parley -s "$conf"
	samba-tool domain exportkeytab "$dir/$service.keytab" --principal="$service/parley.contoso.test" -s "$conf"
done
