// stand_in_gateway.mjs PLUGIN WORKSPACE - gives the plugin for OpenClaw the events that a real Gateway sends.
// Each line of input is {event, given, context}. Each line of output is what the plugin has answered.
import { createInterface } from 'node:readline';

const [path, workspace] = process.argv.slice(2);
const { default: plugin } = await import(path);
const hooks = [];

plugin.register({
  pluginConfig: { workspace },
  logger: { info: console.error, warn: console.error },
  on: (event, handler, options) => hooks.push({ event, handler, triggers: options?.eligibleTriggers }),
  registerService: () => {},
});

for await (const line of createInterface({ input: process.stdin })) {
  const { event, given, context } = JSON.parse(line);
  const hook = hooks.find(one => one.event === event && (one.triggers?.includes(context.trigger) ?? true));
  console.log(JSON.stringify(await hook.handler(given, context) ?? {}));
}
