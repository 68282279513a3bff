package signin

import (
	"net/http"
	"time"
)

// Cookie returns the cookie of a sign-in. The name with __Host- keeps other hosts and plain HTTP away from it; browsers
// accept it over TLS only.
func Cookie(r *http.Request, value string, life time.Duration) *http.Cookie {
	return cookieFor(r, "parley", value, life)
}

// SecurePrefix begins the names of cookies over TLS.
const SecurePrefix = "__Host-"

func cookieFor(r *http.Request, name, value string, life time.Duration) *http.Cookie {
	c := &http.Cookie{Name: name, Value: value, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode, MaxAge: int(life / time.Second)}
	if life < 0 {
		c.MaxAge = -1
	}
	if r.TLS != nil {
		c.Name, c.Secure = SecurePrefix+name, true
	}
	return c
}

// CookieOf returns the cookie of a sign-in, empty if there is none.
func CookieOf(r *http.Request) string { return cookieNamed(r, "parley") }

func cookieNamed(r *http.Request, name string) string {
	if k, err := r.Cookie(cookieFor(r, name, "", 0).Name); err == nil {
		return k.Value
	}
	return ""
}
