import { followRuns } from './runs.js';
import { takeTurns } from './turns.js';
import { wakeAgents } from './waking.js';

/** @param {OpenClaw} openclaw */
const register = openclaw => {
  const workspace = openclaw.pluginConfig?.workspace;
  followRuns(openclaw, workspace);
  if (!workspace) return;

  wakeAgents(openclaw, workspace);
  takeTurns(openclaw, workspace);
};

export default { id: 'strata', register };
