package roomxml

import (
	"slices"
	"strings"
	"testing"
)

// Version 0.2 wrote and reads these bytes.
func TestNew(t *testing.T) {
	want := `<propertyList xmlns="http://schemas.microsoft.com/2010/12/sip/propertyList"><property name="url" type="string"><value>u</value></property>` +
		`<property name="name" type="string"><value>A &amp; B</value></property><property name="msgid" type="numeric"><value>9</value></property>` +
		`<property name="skipped" type="string"><value>2 5</value></property></propertyList>`
	if got := New(Read, "u", "A & B", 9, []uint64{2, 5}); got != want {
		t.Errorf("%s", got)
	}
}

// Another mark can be put into each list that has one, and the other properties stay.
func FuzzWithMark(f *testing.F) {
	f.Add(New(Read, "u", "n", 9, []uint64{2, 5}))
	f.Add(`<p:propertyList xmlns:p="http://schemas.microsoft.com/2010/12/sip/propertyList"> <p:property name="skipped"/><!-- < -->` +
		`<p:property name="colour" x='>'><p:value>red</p:value></p:property><p:property name="MsgId"><p:value> 3 </p:value></p:property></p:propertyList>`)
	f.Add(`<propertyList><property name="msgid">`)
	f.Fuzz(func(t *testing.T, content string) {
		changed := WithMark(content, 7, []uint64{4})
		before, _ := Parse(content)
		if _, _, ok := before.Mark(); !ok {
			return
		}
		after, _ := Parse(changed)
		if read, skipped, _ := after.Mark(); read != 7 || !slices.Equal(skipped, []uint64{4}) {
			t.Fatalf("%s", changed)
		}
		for _, p := range before.All {
			if p.Name != "msgid" && p.Name != "skipped" && !strings.Contains(changed, content[p.inside:p.end]) {
				t.Errorf("%s lacks %s", changed, p.Name)
			}
		}
	})
}
