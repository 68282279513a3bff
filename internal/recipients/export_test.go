package recipients

var (
	CloseSmallestGaps    = closeSmallestGaps
	PresencePerRoomEvent = &presencePerRoomEvent
)
