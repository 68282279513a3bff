package notify

import "testing"

func TestStoredSubscriptions(t *testing.T) {
	keysOf := func(seed string) *sealer {
		config := Config{Seeds: func() ([][]byte, error) { return [][]byte{[]byte(seed)}, nil }}
		keys, err := config.sealer()
		if err != nil {
			t.Fatal(err)
		}
		return keys
	}
	const plain = `{"endpoint":"https://push.test/1","keys":{"auth":"secret","p256dh":"point"}}`
	keys := keysOf("one")
	for stored, readable := range map[string]bool{
		plain:                             true, // as format 0.3 has it
		keys.seal([]byte(plain)):          true,
		keysOf("two").seal([]byte(plain)): false,
		sealedPrefix + "AA":               false,
	} {
		if got, ok := keys.open(stored); ok != readable || ok && got.Keys.Auth != "secret" {
			t.Errorf("%s is read as %+v, %t", stored, got, ok)
		}
	}
}
