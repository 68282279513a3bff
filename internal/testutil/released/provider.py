"""An OpenID Connect provider for store.sh. It signs in whoever comes, with the claims in the file claims.json.

    provider.py PORT KEY_FILE

GET /logout-token returns a token for a back-channel logout of the user with these claims.
"""
import base64
import http.server
import json
import subprocess
import sys
import time
import urllib.parse

port, key_file = int(sys.argv[1]), sys.argv[2]
issuer = f"http://127.0.0.1:{port}"


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def public_key():
    printed = subprocess.check_output(["openssl", "rsa", "-in", key_file, "-noout", "-modulus"], text=True)
    modulus = bytes.fromhex(printed.strip().removeprefix("Modulus="))
    return {"kty": "RSA", "kid": "k", "alg": "RS256", "use": "sig", "n": encode(modulus), "e": "AQAB"}


def token(**further_claims):
    now = int(time.time())
    with open("claims.json") as file:
        claims = json.load(file) | {"iss": issuer, "aud": "parley", "iat": now, "exp": now + 120} | further_claims
    signed = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "k"}, claims))
    signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", key_file], input=signed.encode())
    return signed + "." + encode(signature)


class Provider(http.server.BaseHTTPRequestHandler):
    def answer(self, content):
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(content).encode())

    def do_GET(self):
        path, _, query = self.path.partition("?")
        if path == "/authorize":
            asked = dict(urllib.parse.parse_qsl(query))
            back = urllib.parse.urlencode({"code": asked["nonce"], "state": asked["state"]})
            self.send_response(303)
            self.send_header("Location", asked["redirect_uri"] + "?" + back)
            self.end_headers()
        elif path == "/logout-token":
            self.answer(token(jti="1", events={"http://schemas.openid.net/event/backchannel-logout": {}}))
        elif path == "/keys":
            self.answer({"keys": [public_key()]})
        else:
            self.answer({"issuer": issuer, "authorization_endpoint": issuer + "/authorize",
                         "token_endpoint": issuer + "/token", "jwks_uri": issuer + "/keys",
                         "id_token_signing_alg_values_supported": ["RS256"]})

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        self.answer({"token_type": "Bearer", "access_token": "unused", "refresh_token": "unused",
                     "id_token": token(nonce=form["code"])})


http.server.HTTPServer(("127.0.0.1", port), Provider).serve_forever()
