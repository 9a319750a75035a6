// Numbers, sizes and times as people read them.
const NUMBERS = new Intl.NumberFormat("en-US");
const pad = (value, digits = 2) => String(value).padStart(digits, "0");

export const UNKNOWN = "–";
export const ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Takes the strings of offsets too, without rounding them. */
export const number = (value) =>
  value == null ? UNKNOWN : NUMBERS.format(typeof value === "string" ? BigInt(value) : value);

export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;

export function bytes(value) {
  if (value == null || value < 0) {
    return UNKNOWN;
  }
  // Fields read every unit as a power of 1,024, so a size that is typed back means the same.
  const power = Math.min(5, Math.floor(Math.log2(Math.max(1, value)) / 10));
  const scaled = value / 1024 ** power;
  const unit = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"][power];
  return `${Number(scaled.toFixed(power > 0 && scaled < 100 ? 1 : 0))} ${unit}`;
}

export const rate = (value) => (value == null ? UNKNOWN : `${bytes(value)}/s`);

export function duration(seconds) {
  if (seconds == null) {
    return UNKNOWN;
  }
  const [size, unit] = [
    [86400, "d"],
    [3600, "h"],
    [60, "min"],
  ].find(([one]) => seconds >= 2 * one) ?? [1, "s"];
  return `${Number((seconds / size).toFixed(seconds < 10 * size ? 1 : 0))} ${unit}`;
}

export function day(ms) {
  const at = new Date(ms);
  return `${at.getFullYear()}-${pad(at.getMonth() + 1)}-${pad(at.getDate())}`;
}

export function clock(ms) {
  const at = new Date(ms);
  return `${pad(at.getHours())}:${pad(at.getMinutes())}:${pad(at.getSeconds())}`;
}

/** Leaves out the day if it is today. */
export const time = (ms) => (day(ms) === day(Date.now()) ? "" : `${day(ms)} `) + clock(ms);

/** A producer can give a record any timestamp, or none. */
export const exactTime = (ms) =>
  ms < 0 || Number.isNaN(new Date(ms).getTime()) ? UNKNOWN : `${time(ms)}.${pad(ms % 1000, 3)}`;

export const ago = (ms) => `${duration(Math.max(0, Math.round((Date.now() - ms) / 1000)))} ago`;

/** Turns UNDER_MIN_ISR or PreparingRebalance into words. */
export const plain = (name) =>
  name
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .replaceAll("_", " ")
    .toLowerCase()
    .replace("isr", "ISR");

/** Returns a typed position in a form that means the same in a shell of any time zone. */
export const anywhere = (typed, time) => (time && !typed.startsWith("-") ? time.instant : typed);

/** Quotes a word for a shell. */
export const quoted = (word) => (/^[\w.:=@/+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** Quotes the last word of a command, which must not pass for an option. */
export const named = (name) => (name.startsWith("-") ? "-- " : "") + quoted(name);

export const cold = (topic) => (topic?.remoteBytes ? `, ${bytes(topic.remoteBytes)} cold` : "");
