// The web client and the console replace the contents of the body, for example after the sign-in.
const banner = document.getElementById("trial-copy");
new MutationObserver(() => banner.isConnected || document.body.append(banner)).observe(document.body, {
  childList: true,
});
