// The web client and the console replace the contents of the body, for example after the sign-in.
const banner = document.getElementById("trial-copy");
new MutationObserver(() => banner.isConnected || document.body.append(banner)).observe(document.body, {
  childList: true,
});

// The web client sets the page's language once it knows the user's. The console is only in English.
const translations = new Map([
  ["en", banner.textContent],
  ["de", "Dies ist eine Testkopie. Nichts von hier wird archiviert oder erreicht das Produktivsystem."],
  ["ar", "هذه نسخة تجريبية. لا يُؤرشَف شيء هنا ولا يصل إلى النظام الفعلي."],
]);
new MutationObserver(() => {
  const { lang } = document.documentElement;
  if (translations.has(lang) && location.pathname !== "/admin") {
    banner.lang = lang;
    banner.textContent = translations.get(lang);
  }
}).observe(document.documentElement, { attributeFilter: ["lang"] });
