// croner_times.mjs PROGRAM DIRECTORY - compares the times of seeded cron expressions with those of
// croner, which npm installs into DIRECTORY. STRATA_EXPRESSIONS sets their number.
//
// Strata differs from croner on purpose in two points, and only where a clock changes, and the hour is fixed:
//   - A time in a skipped hour fires when that hour ends. Croner moves it on by the whole hour.
//   - A time in a repeated hour fires only in the first pass.
// So each answer must equal croner's times of the wall clock, placed by these rules with the zone
// data of Node. If every hour matches, each real minute that shows such a time counts.
// Unless a clock changes near one of the times, it must also equal croner's own answer.
import { execFileSync, spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

const [program, directory] = process.argv.slice(2).map(path => resolve(path));
const COUNT = Number(process.env.STRATA_EXPRESSIONS ?? 10000);
const TIMES = 4;
const HOUR = 3600;
const DAY = 24 * HOUR;
const SKIPPED = 77;
// North and south, changes at midnight and by half an hour, odd offsets, and no change at all.
// Node and the system have their own zone data. So if only one zone fails, check whether its rules have just changed.
const ZONES = [
  'Europe/Berlin', 'Europe/Dublin', 'America/New_York', 'America/St_Johns', 'America/Santiago',
  'Atlantic/Azores', 'Australia/Lord_Howe', 'Pacific/Chatham', 'Africa/Cairo', 'Asia/Kathmandu',
];

if (!existsSync(`${directory}/node_modules/croner`)) {
  const words = ['install', '--silent', '--ignore-scripts', '--prefix', directory, 'croner@11.2.3'];
  if (spawnSync('npm', words).status !== 0) process.exit(process.env.STRATA_MUST_INSTALL ? 1 : SKIPPED);
}
const { Cron } = createRequire(`${directory}/`)('croner');

// --- seeded cases ---

let seed = 36;
function below(n) {
  seed = (seed * 48271) % 2147483647;
  return seed % n;
}
const between = (low, high) => low + below(high - low + 1);

function item(low, high, names) {
  const first = between(low, high);
  const last = between(first, high);
  const named = names && below(3) === 0;
  const spell = value => (named ? names[value - low] : value);
  const step = between(1, Math.ceil((high - low) / 2));
  return [spell(first), spell(first), `${spell(first)}-${spell(last)}`, `${first}-${last}/${step}`, `*/${step}`][below(5)];
}

function field(percentAny, low, high, names) {
  if (below(100) < percentAny) return '*';
  return Array.from({ length: between(1, 3) }, () => item(low, high, names)).join(',');
}

function expression() {
  const months = 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ');
  const weekdays = 'SUN MON TUE WED THU FRI SAT'.split(' ');
  const hour = below(3) === 0 ? field(0, 0, 3) : field(30, 0, 23);
  const day = below(30) === 0 ? 'L' : field(70, 1, 31);
  const special = [`${below(7)}#${between(1, 4)}`, `${below(7)}L`, '7', '5-7'][below(4)];
  const weekday = below(15) === 0 ? special : field(70, 0, 6, weekdays);
  return [field(10, 0, 59), hour, day, field(80, 1, 12, months), weekday].join(' ');
}

// --- zones, by the data of Node ---

const formats = new Map(ZONES.map(timeZone => [timeZone, new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' })]));

function offset(zone, time) {
  const [, sign, hours, minutes] = /([+-])(\d\d):(\d\d)$/.exec(formats.get(zone).format(time * 1000)) ?? [0, '+', 0, 0];
  return (sign === '-' ? -1 : 1) * (hours * HOUR + minutes * 60);
}

// The files of a zone list its changes until 2037 at most. After that, a rule gives them.
function changesOf(zone) {
  const changes = [];
  for (const year of [2024, 2025, 2026, 2027, 2028, 2040]) {
    for (let day = Date.UTC(year, 0, 1) / 1000; day < Date.UTC(year + 1, 0, 1) / 1000; day += DAY) {
      if (offset(zone, day) === offset(zone, day + DAY)) continue;

      let time = day;
      while (offset(zone, time) === offset(zone, day)) time += 900;
      changes.push(time);
    }
  }
  return changes.length > 0 ? changes : [Date.UTC(2027, 0, 1) / 1000];
}

const nearChange = (zone, time) => offset(zone, time - 2 * HOUR) !== offset(zone, time + 2 * HOUR);

// The first minute at which the clock shows this time or a later one.
function place(zone, local) {
  let time = local - Math.max(offset(zone, local - DAY), offset(zone, local + DAY));
  while (time + offset(zone, time) < local) time += 60;
  return time;
}

// --- the comparison ---

const nextOf = (cron, time) => (cron.nextRun(new Date(time * 1000))?.getTime() ?? Infinity) / 1000;

function byWallClock({ zone, start, text }) {
  const cron = new Cron(text, { utcOffset: 0 });
  const times = [];
  let local = start + offset(zone, start);
  while (times.length < TIMES) {
    local = nextOf(cron, local);
    if (local === Infinity) return 'refused';

    const time = place(zone, local);
    if (time > (times.at(-1) ?? start)) times.push(time);
  }
  return times.join(' ');
}

function matchesEveryHour(text) {
  const hourly = new Cron(`0 ${text.split(' ')[1]} * * *`, { utcOffset: 0 });
  return Array.from({ length: 24 }, (_, hour) => (hour + 24) * HOUR).every(time => nextOf(hourly, time - 1) === time);
}

// A local time is shown twice in a repeated hour, and never in a skipped one.
function byRealTime({ zone, start, text }) {
  const cron = new Cron(text, { utcOffset: 0 });
  const times = new Set();
  const sorted = () => [...times].sort((a, b) => a - b);
  let local = start + offset(zone, start) - HOUR;
  for (;;) {
    local = nextOf(cron, local);
    if (local === Infinity) return 'refused';

    const offsets = [...new Set([offset(zone, local - DAY), offset(zone, local + DAY)])];
    if (times.size >= TIMES && local - Math.max(...offsets) > sorted()[TIMES - 1]) return sorted().slice(0, TIMES).join(' ');

    for (const time of offsets.map(ahead => local - ahead))
      if (time > start && time + offset(zone, time) === local) times.add(time);
  }
}

function byCroner({ zone, start, text }) {
  const cron = new Cron(text, { timezone: zone });
  let time = start;
  return Array.from({ length: TIMES }, () => (time = nextOf(cron, time)));
}

const changes = new Map(ZONES.map(zone => [zone, changesOf(zone)]));
const cases = Array.from({ length: COUNT }, (_, i) => {
  const zone = ZONES[i % ZONES.length];
  const change = changes.get(zone)[below(changes.get(zone).length)];
  const before = [between(-HOUR, 2 * HOUR), below(2 * DAY), below(150 * DAY)][below(3)];
  return { zone, start: change - before, text: expression() };
});

const input = cases.map(({ zone, start, text }) => `${zone}\t${start}\t${text}\n`).join('');
const answers = execFileSync(program, { input, encoding: 'utf8', maxBuffer: 1 << 30 }).split('\n');

const counts = { equal: 0, refused: 0, deliberate: 0, wrong: 0 };
for (const [i, one] of cases.entries()) {
  const expected = matchesEveryHour(one.text) ? byRealTime(one) : byWallClock(one);
  let verdict = answers[i] === expected ? 'refused' : 'wrong';
  let theirs = [];
  if (answers[i] === expected && expected !== 'refused') {
    theirs = byCroner(one);
    const involved = [one.start, ...theirs, ...expected.split(' ').map(Number)];
    const excused = involved.some(time => nearChange(one.zone, time));
    if (theirs.join(' ') === expected) verdict = 'equal';
    else verdict = excused ? 'deliberate' : 'wrong';
  }

  counts[verdict]++;
  if (verdict === 'wrong' && counts.wrong <= 10) console.log('FAILED', one, { strata: answers[i], expected, theirs });
}
console.log(counts);
process.exit(counts.wrong > 0 ? 1 : 0);
