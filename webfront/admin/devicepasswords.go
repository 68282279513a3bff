package admin

import (
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) devicePasswordRoutes() []core.Route {
	const path = "/device-passwords"
	whatIf := []core.Param{core.WhatIf}
	return []core.Route{
		{Method: "GET", Path: path, Right: roles.UserRead, Out: adminapi.DeviceRule{}, Handle: core.Show(a.deviceRule),
			Summary: "Whether SIP devices need device passwords, and who uses SIP without one"},
		{Method: "POST", Path: path, Right: roles.AdminChange, Out: adminapi.DeviceRule{}, Params: whatIf,
			Summary: "Let SIP devices sign in only with device passwords", Handle: a.setDeviceRule},
		{Method: "DELETE", Path: path, Right: roles.AdminChange, Out: adminapi.DeviceRule{}, Params: whatIf,
			Summary: "Let users without a second factor also use their password or Kerberos",
			Handle:  a.setDeviceRule},
	}
}

func (a *API) deviceRule() adminapi.DeviceRule {
	s := a.Pool.State()
	rule := adminapi.DeviceRule{Required: s.DevicePasswordsRequired(), Without: []event.Principal{}}
	hasPassword := map[event.Principal]bool{}
	for password := range s.SignInsAt(event.DoorDevice) {
		hasPassword[password.User] = true
	}
	for device := range s.SignInsAt(event.DoorSIP) {
		if device.ByFrontEnd() {
			rule.ByFrontEnds++
		} else if !device.ByDevicePassword() {
			rule.Without = append(rule.Without, device.User)
		}
	}
	rule.Accounts, rule.Without = len(hasPassword), slices.Compact(rule.Without)
	return rule
}

func (a *API) setDeviceRule(w http.ResponseWriter, r *http.Request) error {
	required := r.Method == http.MethodPost
	if required && a.Vault == nil {
		return chat.Refuse(chat.CodeConflict,
			"cannot require device passwords: nobody could make one, because this node has no signing_key")
	}
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	before := a.deviceRule()
	if required && !before.Required && len(before.Without) > 0 {
		core.AddWarnings(w, []string{"this signs out the SIP devices that use no device password, of " +
			adminapi.Examples(before.Without, len(before.Without))})
	}
	if !required && a.Pool.State().EverybodyNeedsFactor() {
		core.AddWarnings(w, []string{"people still need device passwords, because everybody needs a second factor"})
	}
	return a.core.Submit(w, r, o, &chatcmd.SetDeviceRule{Required: required}, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.deviceRule())
	})
}
