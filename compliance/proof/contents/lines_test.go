package contents

import (
	"fmt"
	"sync"
	"testing"
)

func TestExportsCanNameFieldsAtTheSameTime(t *testing.T) {
	var exports sync.WaitGroup
	for export := range 8 {
		exports.Go(func() {
			for field := range 2000 {
				suffix := fmt.Sprint(export, "x", field) // a known name would only be read
				if got := snake("RoomURLPrefix" + suffix); got != "room_url_prefix"+suffix {
					t.Errorf("the field is named %q", got)
					return
				}
			}
		})
	}
	exports.Wait()
}
