package chat

import (
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat/internal/rules/accounts"
)

func pushOf(signIn uint64, content string) PushSubscription {
	return PushSubscription{User: user("alice"), SignIn: SignInIDOf(signIn), Content: content}
}

func (s *scene) subscribe(p PushSubscription) []event.Envelope {
	s.t.Helper()
	events, _, err := s.do(as("alice"), &SubscribePush{SignIn: p.SignIn, Sealed: p.Content})
	if err != nil {
		s.t.Fatal(err)
	}
	return events
}

// wantPush compares the subscriptions of a user, in a state that is loaded from the saved rows.
func (s *scene) wantPush(name string, want ...PushSubscription) {
	s.t.Helper()
	s.checkRows()
	if got := slices.Collect(s.loaded().PushSubscriptions(user(name))); !slices.Equal(got, want) {
		s.t.Errorf("%s has the subscriptions %v, want %v", name, got, want)
	}
}

// Release 0.3 stored a subscription as a setting with the number of its sign-in.
func TestPushSubscriptionsOfFormat03AreMigrated(t *testing.T) {
	s, _ := markPoolIn(t, event.Format03)
	for id := range uint64(3) {
		s.must(as("alice"), cookieSignIn(id))
		s.publish(event.PushSetting, id, "first")
		s.publish(event.PushSetting, id, "second")
	}
	s.must(as("alice"), &RemoveSetting{Category: event.PushSetting, Instance: 1})
	s.must(as("alice"), &SignOut{User: user("alice"), ID: string(SignInIDOf(2))})
	s.publish("gcFilterSetting", 0, "stays")
	if in, _ := s.s.SignIn(user("alice"), SignInIDOf(0)); in.Push != "" {
		t.Error("the row of the sign-in differs from that of release 0.3")
	}

	s.raiseTo(event.PreviousFormat)
	s.wantPush("alice", pushOf(0, "second"))
	if left := slices.Collect(s.loaded().Settings(user("alice"))); len(left) != 1 || left[0].Content != "stays" {
		t.Errorf("the settings are %+v", left)
	}
	s.subscribe(pushOf(0, ""))
	s.wantPush("alice")
}

func TestSubscribePush(t *testing.T) {
	s, _ := markPool(t)
	s.must(admin, &CreateUser{User: user("bob"), Info: event.UserInfo{Enabled: true}})
	s.must(as("alice"), cookieSignIn(1))
	s.subscribe(pushOf(1, "first"))
	s.subscribe(pushOf(1, "second"))
	if again := s.subscribe(pushOf(1, "second")); len(again) > 0 {
		t.Errorf("the same subscription again leads to %v", again)
	}
	_, _, err := s.do(as("bob"), &SubscribePush{SignIn: SignInIDOf(1), Sealed: "of another user"})
	wantCode(t, err, CodeNotFound)
	_, _, err = s.do(as("alice"), &SubscribePush{SignIn: SignInIDOf(1),
		Sealed: strings.Repeat("x", accounts.MaxPushBytes+1)})
	wantCode(t, err, CodeTooLarge)
	s.wantPush("alice", pushOf(1, "second"))
	s.wantPush("bob")

	// An erasure would make the state depend on when a node has folded the event.
	if event.KindPushSubscribed.Erasable() || !event.KindPushSubscribed.SecretBody() {
		t.Error("a subscription can be erased, or shown")
	}
}

func TestPushSubscriptionEndsWithItsSignIn(t *testing.T) {
	alice, enabled := user("alice"), event.UserInfo{Enabled: true}
	for name, end := range map[string]Command{
		"sign-out":            &SignOut{User: alice, ID: string(SignInIDOf(1))},
		"sign-out everywhere": &SignOut{User: alice},
		"disabled":            &ChangeUser{User: alice},
		"renamed":             &ChangeUser{User: alice, Info: enabled, To: user("alicia")},
		"removed":             &RemoveUser{User: alice},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := markPool(t)
			s.must(as("alice"), cookieSignIn(1))
			s.subscribe(pushOf(1, "sealed"))
			s.wantPush("alice", pushOf(1, "sealed"))
			s.must(admin, end)
			s.wantPush("alice")
			s.wantPush("alicia")
		})
	}
}
