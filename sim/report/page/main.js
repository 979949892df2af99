// Starts the replays of a page, and connects them to the window. "#t=22.5" sets the first cursor.

function startPage() {
  document.body.insertAdjacentHTML("beforeend", hatchPatterns());
  const players = [...document.querySelectorAll(".replay")].map(root => new Player(root));
  const drawAll = () => players.forEach(player => player.draw());

  const followLink = () => {
    const seconds = parseFloat(new URLSearchParams(location.hash.slice(1)).get("t"));
    if (players.length > 0 && !Number.isNaN(seconds)) players[0].goTo(Math.round(seconds * 1000));
  };
  window.addEventListener("hashchange", followLink);
  followLink();

  window.addEventListener("resize", drawAll);
  for (const type of ["beforeprint", "afterprint"]) {
    window.addEventListener(type, () => {
      document.body.classList.toggle("paper", type === "beforeprint");
      drawAll();
    });
  }

  // Keys go to the replay that has the focus, or else to the one in the middle of the window.
  window.addEventListener("keydown", event => {
    if (event.altKey || event.ctrlKey || event.metaKey || event.target.closest("details")) return;
    const middle = window.innerHeight / 2;
    const player = players.find(({root}) => root.contains(event.target)) ||
      players.find(({root}) => {
        const {top, bottom} = root.getBoundingClientRect();
        return top <= middle && middle <= bottom;
      });
    if (player && player.onKey(event)) event.preventDefault();
  });
}

startPage();
startLineCharts();
