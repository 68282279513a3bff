package chat

import (
	"fmt"

	"parley/internal/rules/chatcmd"
	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/rules"
)

// RuleLoss is the rule for changes that erase messages or lower coverage as a side effect.
const RuleLoss = "A6"

// namesItsLoss reports whether a loss is the purpose of a command. The commands that only erase are missing here,
// because their kinds of effects need no force.
func namesItsLoss(c Command) bool {
	switch c.(type) {
	case *ReleaseHold, *RemoveRoom, *RemoveFeed, *RemoveCompliance, *RemoveWall,
		*chatcmd.RemoveContentPolicy, *chatcmd.RemoveSupervision:
		return true
	}
	return false
}

// refuseUsersLoss has the same words for every cause, because the cause may be a legal hold.
//
// Rule A6: A change that shortens a retention or [lowers coverage](../compliance/four-eyes.md#coverage) is refused,
// unless it removes or releases that very safeguard. An administrator can confirm it with `--force` (`needs_force`).
// A user cannot.
func (d decider) refuseUsersLoss(out Decision) (Decision, error) {
	if d.Trusted {
		return out, nil
	}
	losses, err := coverage.LossesOf(d.State, out.Events, d.Env.At, false)
	if err != nil {
		return Decision{}, err
	}
	if len(losses) > 0 {
		return Decision{}, Refuse(CodeForbidden, "nothing was changed: only an administrator can make this change").
			Breaks(RuleLoss, d.By)
	}
	return out, nil
}

// refuseUnforcedLoss refuses the losses that an administrator has not confirmed.
func (d decider) refuseUnforcedLoss(out Decision) (Decision, error) {
	if !d.Unforced || d.Env.Trial {
		return out, nil
	}
	losses := selectEffects(out.Effects, d.needsConfirmation)
	if len(losses) == 0 {
		return out, nil
	}
	if err := checkFreshness(&d.Origin, out.Effects); err != nil { // first, so that nobody confirms in vain
		return Decision{}, err
	}
	return Decision{}, RefuseUnforced(d.By, wordsOf(losses))
}

// needsConfirmation reports whether an effect needs force, and needs no approval, which would confirm it.
func (d decider) needsConfirmation(e effect.Effect) bool {
	needsApproval := d.hasApprovals() && e.NeedsApproval()
	return needsForce(e) && !needsApproval
}

func needsForce(e effect.Effect) bool { return e.Kind.NeedsForce() }

// isLoss reports whether a preview lists an effect as a loss.
func isLoss(e effect.Effect) bool { return lowersCoverage(e) || needsForce(e) }

// RefuseUnforced returns the refusal of losses, which come as the words of their effects.
func RefuseUnforced(by event.Principal, losses []string) *Refusal {
	more := ""
	if len(losses) > 1 {
		more = fmt.Sprintf(", and have %d more such effects", len(losses)-1)
	}
	const text = "nothing was changed: to confirm the loss, repeat the request with force=true. It would %.350s%s"
	refusal := Refuse(CodeNeedsForce, text, losses[0], more).Breaks(RuleLoss, by)
	refusal.Effects = losses
	return refusal
}

// JudgeImport compares the states before and after all commands of an import, each of which may look harmless. It
// refuses a loss where approvals are on, or if it is not confirmed. Otherwise it returns the warnings for a preview.
func JudgeImport(by *Origin, before, after *State, now event.Time) (warnings []string, err error) {
	losses := CompareCoverage(before, after, now, rules.SeesHolds(by))
	if _, approvals := before.ApprovalRule(); approvals && len(losses) > 0 && !by.IsPool() {
		return nil, refuseAlone(by.By, losses[0])
	}
	for category := range after.Categories() {
		if old, existed := before.Category(category.ID); existed {
			losses = append(losses, categoryChange(category.ID, &old.Info, &category.Info))
		}
	}
	losses = selectEffects(append(losses, bansLiftedBetween(&before.state, &after.state)), isLoss)
	guestEnds := guestEndsChangedBetween(&before.state, &after.state, by)
	if unforced := append(selectEffects(losses, needsForce), guestEnds...); by.Unforced && len(unforced) > 0 {
		return nil, RefuseUnforced(by.By, wordsOf(unforced))
	}
	warnings = CoverageWarnings(CertainLosses(losses))
	for _, change := range guestEnds {
		warnings = append(warnings, "the import's effect is to "+change.What)
	}
	return warnings, nil
}
