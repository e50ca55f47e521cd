// stand_in_gateway.mjs PLUGIN WORKSPACE - gives the plugin for OpenClaw the events that a real Gateway sends.
// Each line of input is {event, given, context}. Each line of output is what the plugin has answered.
// The event `queue` sets the system events of the main session, and `seen` reports what the plugin has done.
import { createInterface } from 'node:readline';

const [path, workspace] = process.argv.slice(2);
const { default: plugin } = await import(path);
const hooks = [];
const services = [];
const seen = { log: [], woken: [] };
globalThis.systemEvents = [];

plugin.register({
  pluginConfig: { workspace },
  logger: { info: text => seen.log.push(text), warn: console.error },
  on: (event, handler, options) => hooks.push({ event, handler, triggers: options?.eligibleTriggers }),
  registerService: service => services.push(service),
  runtime: {
    subagent: { run: async call => seen.woken.push(call) },
    system: { enqueueSystemEvent: (text, { contextKey }) => globalThis.systemEvents.push({ text, contextKey }) },
  },
});

const commands = {
  queue: ({ events }) => void (globalThis.systemEvents = events),
  seen: () => ({ ...seen, queue: globalThis.systemEvents }),
  start: () => services.forEach(service => service.start()),
};

async function emit(event, given, context) {
  let answer;
  for (const hook of hooks)
    if (hook.event === event && (hook.triggers?.includes(context.trigger) ?? true))
      answer = (await hook.handler(given, context)) ?? answer;
  return answer;
}

for await (const line of createInterface({ input: process.stdin })) {
  const { event, given, context } = JSON.parse(line);
  const answer = event in commands ? commands[event](given) : emit(event, given, context);
  Promise.resolve(answer).then(result => console.log(JSON.stringify(result ?? {})));
}
