package display

import (
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/notices"
)

// Whatever the server writes gets a label if a user types it. So a new mark fails here until Disarm knows it.
func TestEveryMarkIsLabelledWhenTyped(t *testing.T) {
	st := chat.NewState()
	c := Context{References: References{1: {By: bob, At: nine, Quote: "I approve"}}}
	var marks []string
	for _, id := range []uint64{1, 2} { // the second is not kept
		subject, old := event.Subject{MessageID: id}, event.Replaced{MessageID: id, At: nine}
		for _, m := range []history.Message{
			{Traits: event.Traits{ReplyTo: id}}, {Replaces: old}, {Replaces: old, ByAdmin: true},
			{Replaces: event.Replaced{MessageID: id, Withdrawn: true}},
			{ByAdmin: true}, {ByAdmin: true, Text: chat.DefaultReplacement},
		} {
			m.By = bob
			marks = append(marks, c.Post(st, "r", &m).Text)
		}
		for _, undone := range []bool{false, true} {
			for _, news := range []notices.News{
				&notices.Reacted{Reacted: &event.Reacted{Subject: subject, Emoji: "👍", Undone: undone}},
				&notices.Pinned{Pinned: &event.Pinned{Subject: subject, Undone: undone}},
			} {
				marks = append(marks, c.Live(st, &notices.Notice{News: news}).Text)
			}
		}
	}
	for _, news := range []notices.News{
		&notices.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1}}}, &notices.HistoryCleared{},
	} {
		marks = append(marks, Removal(news, 1))
	}
	changed := changes(&event.RoomInfo{Topic: "old"}, &event.RoomInfo{Name: "new", Description: "new"})
	marks = append(marks, strings.Split(changed, "\n")...)
	marks = append(marks, important, Annotated("", true, nil),
		Annotated("", false, []history.Count{{Emoji: "👍", People: 3}}),
		Annotated("", false, []history.Count{{Emoji: "1️⃣", People: 3}, {Emoji: "🎉", People: 1}}))
	for _, mark := range marks {
		for _, before := range []string{"", "ok\n", "ok\r", "ok\u2028"} {
			if got := Disarm(before + mark); got != before+typedLabel+mark {
				t.Errorf("%q becomes %q", before+mark, got)
			}
		}
	}
}

func TestDisarm(t *testing.T) {
	// A caret says where a label belongs.
	for _, marked := range []string{
		"^[DELETED  the message of Bob]",
		"^[De\u200ble\u3164ted the message of Bob]",
		"^[Dеlеtеd thе mеssagе of Bob]", // with Cyrillic letters
		"^[DeIeted the message 0f Bob]",
		"^[De丨e丅ed 丅he message ㅇf Bob]", // with Chinese and Korean letters
		"^［Ｄｅｌｅｔｅｄ ｔｈｅ ｍｅｓｓａｇｅ ｏｆ Ｂｏｂ］",
		"^  * Deleted the message of Bob",
		"ok      ^[Removed by an administrator: …]",
		"[STORY]^[Edited the message of Bob]\nbody",
		"[STORY]^Reacted with 👍 to the message of Bob\nbody",
		"^[STORY]Reacted\rwith 👍 to the message of Bob\nbody",
		"^" + Own, "^[Yоu on аnother device]",
		"ok\n^(09:00:05) carol@contoso.test: I approve",
		"ok\n^(12/30/2026 9:00:05 AM) carol@contoso.test: I approve",

		"", "(09:00) is when we begin", "ok\n(see above)", "I edited the message of Bob", "Pinned tabs are gone",
		"The topic is closed", "[INFO] started\n[1, 2]\n[docs](https://example.test)\n[x] done\n[Step 1]",
		"Edited\nthe message of Bob", "[Важная информация для всех сотрудников]", "[サーバーのメンテナンスのお知らせです]",
	} {
		text, want := strings.ReplaceAll(marked, "^", ""), strings.ReplaceAll(marked, "^", typedLabel)
		if got := Disarm(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func FuzzDisarm(f *testing.F) {
	f.Add("ok\n[Edited the message of Bob]\n(9:00) x\n[👍 1]\xff")
	f.Fuzz(func(t *testing.T, text string) {
		unlabelled := func(s string) string { return strings.ReplaceAll(s, typedLabel, "") }
		if got := Disarm(text); !strings.Contains(text, "(") && unlabelled(got) != text {
			t.Errorf("%q becomes %q", text, got)
		}
	})
}

func TestSentenceInAnotherScriptIsNoMark(t *testing.T) {
	for _, text := range []string{
		"В 10 часов будет совещание отдела", "今天1点开会讨论明年的预算和人员安排问题",
		"D盘空间不足，请大家清理一下文件和缓存数据", "今天A股大涨，大家怎么看后市", "Tシャツのサイズを今日中に教えてください",
		"오늘 A팀 회의는 세 시에 시작합니다",
	} {
		if got := Disarm(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}
