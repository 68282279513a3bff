package presdoc

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/sipfront/presence"
)

func pidfOf(basic, activities string) []byte {
	return []byte(`<presence xmlns="urn:ietf:params:xml:ns:pidf" xmlns:dm="d" xmlns:rpid="r"><tuple><status><basic>` +
		basic + `</basic></status></tuple><dm:person><rpid:activities>` + activities +
		`</rpid:activities></dm:person></presence>`)
}

func TestParsePIDF(t *testing.T) {
	for _, c := range []struct {
		basic, activities string
		want              event.DeviceStatus
	}{
		{"open", "", event.DeviceStatus{}},
		{"unknown", "<rpid:unknown/>", event.DeviceStatus{}},
		{"open", "<rpid:lunch/>", event.DeviceStatus{Chosen: "away"}},
		{"open", "<rpid:meeting/><rpid:away/>", event.DeviceStatus{Chosen: "busy"}},
		{"closed", "<rpid:away/>", event.DeviceStatus{Chosen: "do_not_disturb"}},
		{"closed", "", event.DeviceStatus{Detected: "offline"}},
	} {
		if got, err := ParsePIDF(pidfOf(c.basic, c.activities)); got != c.want || err != nil {
			t.Errorf("%s %s: %+v, %v", c.basic, c.activities, got, err)
		}
	}
}

func FuzzPIDF(f *testing.F) {
	f.Add(pidfOf("open", "<rpid:busy/>"))
	f.Fuzz(func(t *testing.T, body []byte) {
		if status, err := ParsePIDF(body); err != nil && status != (event.DeviceStatus{}) {
			t.Errorf("%+v in spite of %v", status, err)
		}
	})
}

// FuzzBatch checks that no address breaks the list that answers it.
func FuzzBatch(f *testing.F) {
	f.Add([]byte(`<batchSub><action name="subscribe"><resource uri="sip:&lt;a&#10;--'parley'"/></action></batchSub>`))
	f.Add([]byte(`<adhoclist><create><resource uri="a@b"/></create><delete><resource uri="c@d"/></delete></adhoclist>`))
	f.Fuzz(func(t *testing.T, body []byte) {
		batch, err := ParseBatch(body)
		if err != nil {
			return
		}
		var all []View
		for _, person := range batch.Add {
			v := View{Person: person, Status: "busy", Name: string(person)}
			all = append(all, v)
			if status, err := ParsePIDF([]byte(v.PIDF())); err != nil || status.Chosen != "busy" {
				t.Errorf("%s: %v", v.PIDF(), err)
			}
		}
		_, parameters, err := mime.ParseMediaType(TypeList)
		if err != nil {
			t.Fatal(err)
		}
		list := List("sip:a@b", 0, true, all, time.Unix(1, 0))
		if n := bytes.Count(list, []byte(">\r\n\r\n--"+boundary)); n != len(all)+1 {
			t.Errorf("only %d parts end as libpurple needs it: %s", n, list)
		}
		parts := multipart.NewReader(bytes.NewReader(list), parameters["boundary"])
		for n := 0; ; n++ {
			part, err := parts.NextPart()
			if errors.Is(err, io.EOF) && n == len(all)+1 {
				return
			}
			if err != nil || xml.NewDecoder(part).Decode(new(struct{})) != nil {
				t.Fatalf("part %d is broken: %v", n, err)
			}
		}
	})
}

// FuzzPublish checks that a device's publications cannot break its own data.
func FuzzPublish(f *testing.F) {
	f.Add([]byte(`<publish><publication categoryName="state" instance="1" container="2"><state xsi:type="userState">` +
		`<availability>6500</availability></state></publication><publication categoryName="note"/></publish>`))
	f.Fuzz(func(t *testing.T, body []byte) {
		request, err := ParsePublish(body)
		if err != nil {
			return
		}
		held, chooses, err := Held(nil).With(request.OfDevice, 1)
		if err == nil && held.Status().Chosen != "" && !chooses {
			t.Error("a choice from nowhere")
		}
		own := presence.RoamingData("sip:a@b", slices.Values(held.Own(View{}, true, 1)), nil, "")
		if err := xml.Unmarshal(own, new(struct{})); err != nil {
			t.Errorf("%s: %v", own, err)
		}
	})
}
