package recipients

var CloseSmallestGaps = closeSmallestGaps
