package ldapconn

import (
	"encoding/binary"
	"fmt"
	"strconv"
)

// GUID returns the text of an objectGUID, whose first three parts have another byte order, or "" if it has not 16 bytes.
func GUID(raw []byte) string {
	if len(raw) != 16 {
		return ""
	}
	le := binary.LittleEndian
	return fmt.Sprintf("%08x-%04x-%04x-%x-%x", le.Uint32(raw), le.Uint16(raw[4:]), le.Uint16(raw[6:]), raw[8:10], raw[10:])
}

// SID returns the text of a security identifier such as objectSid ([MS-DTYP] 2.4.2), or "" if it is none.
func SID(raw []byte) string {
	if len(raw) < 12 || raw[0] != 1 || len(raw) != 8+4*int(raw[1]) {
		return ""
	}
	text := strconv.AppendUint([]byte("S-1-"), binary.BigEndian.Uint64(raw)&(1<<48-1), 10)
	for rest := raw[8:]; len(rest) > 0; rest = rest[4:] {
		text = strconv.AppendUint(append(text, '-'), uint64(binary.LittleEndian.Uint32(rest)), 10)
	}
	return string(text)
}
