"use strict";
const filter = document.getElementById("filter");
const live = document.getElementById("live");
const count = document.getElementById("count");
document.getElementById("search").hidden = false;

function apply() {
  const word = filter.value.trim().toLowerCase();
  let shown = 0;
  for (const subject of document.querySelectorAll("section.subject")) {
    const words = [...subject.querySelectorAll("h3, p, td")].map(part => part.textContent).join(" ");
    subject.hidden = word !== "" && !words.toLowerCase().includes(word);
    if (!subject.hidden) shown++;
  }
  count.textContent = word === "" ? "" : shown + " shown";
}
filter.addEventListener("input", apply);

const lose = () => { live.textContent = "connection lost; this is the last known state"; };
let lost = setTimeout(lose, 5000);
// Each event has a connection of its own, so that its end says nothing.
function listen() {
  const events = new EventSource("events");
  events.onmessage = event => {
    if (event.data !== "") {
      document.getElementById("content").innerHTML = event.data;
      apply();
    }
    // A screen reader reads it again when it is written.
    if (live.textContent !== "live") live.textContent = "live";
    clearTimeout(lost);
    lost = setTimeout(lose, 5000);
  };
  // By an answer that is no event, such as a proxy's 502 while the daemon restarts, a browser gives up.
  events.onerror = () => { if (events.readyState === EventSource.CLOSED) setTimeout(listen, 2000); };
}
listen();
apply();
