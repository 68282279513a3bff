// The sound of an urgent message. It is made here, so there is no file to fetch when it is due.

const tones = [880, 1175, 880]; // hertz
const toneLasts = 0.16; // seconds

/** @type {AudioContext | undefined} */
let context;
let silentUntil = 0; // on the clock of the context, so that several messages sound once

export function playSound() {
  const audio = (context ??= new AudioContext());
  audio.resume().catch(() => {}); // the next message tries again
  if (audio.currentTime < silentUntil) {
    return;
  }
  tones.forEach((frequency, i) => {
    const start = audio.currentTime + i * toneLasts;
    const tone = new OscillatorNode(audio, { frequency });
    const volume = new GainNode(audio);
    volume.gain.setValueAtTime(0.3, start).exponentialRampToValueAtTime(0.01, start + toneLasts);
    tone.connect(volume).connect(audio.destination);
    tone.start(start);
    tone.stop(start + toneLasts);
  });
  silentUntil = audio.currentTime + 2 * tones.length * toneLasts;
}
