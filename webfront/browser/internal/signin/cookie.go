package signin

import (
	"net/http"
	"strconv"
	"strings"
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

// cookiePartBytes leaves room for the name and the attributes in the 4,096 bytes that browsers keep of a cookie.
const cookiePartBytes = 3800

func partName(name string, part int) string {
	if part == 0 {
		return name
	}
	return name + "-" + strconv.Itoa(part)
}

// setLongCookie spreads a value over as many cookies as it needs, and removes the further parts of an earlier value.
func setLongCookie(w http.ResponseWriter, r *http.Request, name, value string, life time.Duration) {
	part := 0
	for ; value != ""; part++ {
		length := min(len(value), cookiePartBytes)
		http.SetCookie(w, cookieFor(r, partName(name, part), value[:length], life))
		value = value[length:]
	}
	for earlier := len(cookieParts(r, name)); part < earlier; part++ {
		http.SetCookie(w, cookieFor(r, partName(name, part), "", -1))
	}
}

// longCookie returns what setLongCookie has set.
func longCookie(r *http.Request, name string) string { return strings.Join(cookieParts(r, name), "") }

func cookieParts(r *http.Request, name string) (parts []string) {
	const most = 16 // about 60 KB, so that many small cookies cost no time
	for len(parts) < most {
		part := cookieNamed(r, partName(name, len(parts)))
		if part == "" {
			break
		}
		parts = append(parts, part)
	}
	return parts
}
