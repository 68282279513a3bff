package wall

// This file has the words of report.txt before Version4. Verifiers compare its bytes, so nothing here may change.

import "parley/log/event"

func (c *Check) writeOldText(t *text) {
	if c.Breaches == 0 {
		reservation := ""
		if c.IndirectToReview() > 0 {
			reservation = ", BUT WITH INDIRECT ACCESS TO REVIEW"
		}
		t.line("HELD: wall %s, from %s to %s%s", c.Called, when(c.From), when(c.To), reservation)
		t.line("No room was readable by both sides, except for the crossings and exemptions below.")
	} else {
		t.line("NOT HELD: wall %s, from %s to %s", c.Called, when(c.From), when(c.To))
	}
	if leavers, acts := c.crossingCounts(); leavers+acts > 0 {
		t.line("TO REVIEW: people who left a side and used rooms of the other: %d; "+
			"reads and writes across the wall through the admin API: %d.", leavers, acts)
	}
	if n := c.IndirectToReview(); n > 0 {
		t.line("TO REVIEW: cases of indirect access to accounts or content of a side: %d.", n)
	}
	c.lossLines.start = t.Len()
	for _, g := range c.Gaps {
		t.line("NOT COVERED: from %s to %s. The pool was then restored or recovered, "+
			"and any events in between are lost.", when(g.Since), when(g.Until))
	}
	c.lossLines.end = t.Len()
	if since := c.period.Since; since != 0 && since < c.From {
		t.line("NOT COVERED: from %s, as was asked for, until this wall was set.", when(since))
	}
	if until := c.period.Until; until != 0 && c.removed.at != 0 {
		t.line("NOT COVERED: from the removal of this wall to %s, as was asked for.", when(until))
	}
	t.line("")
	t.line("Wall %s of the pool %s, set by %s at %s", c.id, c.domain, c.set.by, when(c.set.at))
	if c.removed.at != 0 {
		t.line("Removed by %s at %s", c.removed.by, when(c.removed.at))
	}
	rooms := c.roomsBySide()
	for i, side := range sides {
		t.line("Side %c: %s. At the end, accounts: %d, rooms: %d",
			'A'+i, c.principal(c.wall.of[i]), len(c.sided[i][event.Everyone]), rooms[side])
	}
	t.line("Joins, posts, reads, searches, files, reactions and pins of their people that were checked: %d", c.acts)
	if c.before > 0 && c.past == nil {
		t.line("Breaches before the period: %d. A proof of an earlier period lists them", c.before)
	}
	if c.Breaches > 0 {
		t.line("")
		t.line("Breaches: %d", c.Breaches)
		c.writeBreachLines(t)
	}
	t.section("Crossings", c.crossingLines())
	t.section("Exemptions", c.spells(c.exemptions))
	t.section("Frozen rooms, which neither side could read", c.spells(c.frozen))
	t.section("People who came to a side after they had used a room of the other, or a frozen one",
		c.moverLines(c.carriedBy))
	t.section("People who came to a side or left one", c.moverLines((*move).String))
	if c.exam != nil {
		c.writeOldFindings(t)
	} else {
		t.section("Recorded reads by administrators who were on a side, which a wall does not stop", c.readLines())
	}
	t.line("")
	t.line("This is about rooms while the wall was in force. " +
		"It does not show what was said before, what people on no side")
	t.line("have passed on, or what people who changed sides remember.")
	if c.indirect != nil && c.indirect.beganUnmarked {
		t.line("It cannot show who set a password before both its period and the pool's upgrade to format 0.5.")
	}
	if c.past != nil {
		c.writeOldPast(t)
	} else {
		t.line("The proof has no messages. " +
			"Of each event since the pool began, it tells who did what, when and in which room.")
	}
	if c.Unsalted > 0 {
		t.line("%d of these events are from before format 0.3: "+
			"they have names, topics, descriptions, reasons and replacement texts", c.Unsalted)
		t.line("as plain text, and hashes that confirm a guess of a message, also of an erased one.")
	}
}

func (c *Check) writeOldFindings(t *text) {
	leavers, bridges, onSide, onNoSide := c.findingLines()
	t.section("People who left a side, and the rooms of the other side or frozen rooms that they then used", leavers)
	t.section("People on neither side who were in rooms of both at the end, or used rooms of both", bridges)
	t.section("Reads and writes across the wall through the admin API, by people on a side", onSide)
	t.section("Reads and writes in rooms of a side through the admin API, by people on neither side", onNoSide)
	if c.indirect != nil {
		t.section("Indirect access to accounts or content of a side", c.indirectLines())
		t.section("Refused attempts of users, which are recorded once an hour since format 0.5", c.attemptLines())
	}
}

func (c *Check) writeOldPast(t *text) {
	sessions := c.recalledSessions()
	t.line("The proof has no messages. Of each event from event %d on, it tells who did what, when and in which room.",
		c.past.first)
	t.line("Of the time before, it has the changes of accounts, groups, rooms, policies, feeds and walls, and the")
	t.line("imports since the wall was set. The pool's index shows that none of these is missing.")
	t.line("Earlier joins, posts and reads were not checked. Only the pool's signature vouches for:")
	t.line("  the sessions that were open at the start (%d). If one is missing, and nobody leaves it in the", sessions)
	t.line("  period, the report does not show whether it stayed open across the wall;")
	t.line("  the earlier uses of rooms by people who changed sides (%d). The verdict does not depend on them.",
		len(c.Recalled)-sessions)
}
