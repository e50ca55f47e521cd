// What the plugin uses of OpenClaw 2026.9.6. An older version may lack the optional members.

interface HookContext {
  agentId: string;
  sessionId: string;
  sessionKey: string;
  runId?: string;
  workspaceDir?: string;
  chatId?: string;
  trigger?: string;
  jobId?: string;
}

interface AgentSettings {
  heartbeat?: { session?: string };
}

interface Settings {
  session?: unknown;
  bindings?: unknown;
  agents?: { defaults?: AgentSettings; entries?: Record<string, AgentSettings> };
}

interface CronJob {
  name?: string;
  agentId?: string;
  schedule?: { kind: string; at?: string; everyMs?: number; expr?: string; tz?: string };
  payload?: { kind?: string; text?: string; message?: string };
  state?: { nextRunAtMs?: number; lastRunAtMs?: number };
  createdAtMs?: number;
}

interface CronChange {
  action: string;
  jobId: string;
  job?: CronJob;
  runAtMs: number;
  status?: string;
  completionStatus?: string;
  deliveryStatus?: string;
  deliveryError?: string;
}

interface SystemEvent {
  text: string;
  contextKey?: string | null;
}

interface OpenClaw {
  pluginConfig?: { workspace?: string };
  config?: Settings;
  logger: { info(text: string): void; warn(text: string): void };
  on(name: string, handler: (event: any, context: HookContext) => unknown, options?: object): void;
  registerService(service: { id: string; start(): void; stop(): void }): void;
  registerAgentToolResultMiddleware?(handler: (event: any, context: HookContext) => unknown, options: object): void;
  runtime: {
    config?: { current?(): Settings };
    subagent: { run(call: { sessionKey: string; message: string; deliver: boolean }): Promise<unknown> };
    system?: { enqueueSystemEvent?(text: string, options: object): unknown };
  };
}

declare module 'openclaw/plugin-sdk/system-event-runtime' {
  export const peekSystemEventEntries: ((sessionKey: string, agentId: string) => SystemEvent[]) | undefined;
}
