// stand_in_gateway.mjs PLUGIN WORKSPACE - gives the plugin for OpenClaw the events that a real Gateway sends.
// Each line of input is {event, given, context}. Each line of output is what the plugin has answered.
import { createInterface } from 'node:readline';

const [path, workspace] = process.argv.slice(2);
const { default: plugin } = await import(path);
const handlers = {};

plugin.register({
  pluginConfig: { workspace },
  logger: { info: console.error, warn: console.error },
  on: (event, handler) => { handlers[event] = handler; },
  registerService: () => {},
});

for await (const line of createInterface({ input: process.stdin })) {
  const { event, given, context } = JSON.parse(line);
  console.log(JSON.stringify(await handlers[event](given, context) ?? {}));
}
