package notify

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
)

// sealedPrefix begins a stored subscription that is encrypted. RFC 8291 wants its secret kept, and backups contain
// the log. A subscription from before format 0.4 is stored as JSON.
const sealedPrefix = "sealed:"

// sealer encrypts subscriptions with a key that changes together with Config.Key, which ends them anyway.
type sealer struct {
	aead     cipher.AEAD
	nonceKey []byte
}

func (c *Config) sealer() (*sealer, error) {
	seeds, err := c.Seeds()
	if err != nil || len(seeds) == 0 {
		return nil, errors.Join(errors.New("there is no key for Web Push"), err)
	}
	keys, err := hkdf.Key(sha256.New, seeds[0], nil, "parley web push subscriptions", 64)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(keys[:32])
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCM(block)
	return &sealer{aead, keys[32:]}, err
}

// seal returns the same text for the same subscription, so that a repeated request stores nothing. The nonce is a keyed
// hash of the subscription.
func (s *sealer) seal(subscription []byte) string {
	mac := hmac.New(sha256.New, s.nonceKey)
	mac.Write(subscription)
	nonce := mac.Sum(nil)[:s.aead.NonceSize()]
	return sealedPrefix + base64.RawURLEncoding.EncodeToString(s.aead.Seal(nonce, nonce, subscription, nil))
}

// open reads a stored subscription in either form.
func (s *sealer) open(content string) (subscription Subscription, ok bool) {
	plain := []byte(content)
	if encoded, sealed := strings.CutPrefix(content, sealedPrefix); sealed {
		box, err := base64.RawURLEncoding.DecodeString(encoded)
		if err != nil || len(box) < s.aead.NonceSize() {
			return subscription, false
		}
		if plain, err = s.aead.Open(nil, box[:s.aead.NonceSize()], box[s.aead.NonceSize():], nil); err != nil {
			return subscription, false
		}
	}
	err := json.Unmarshal(plain, &subscription)
	return subscription, err == nil
}
