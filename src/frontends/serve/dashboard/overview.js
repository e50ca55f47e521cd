// The first view: the run, what needs an operator, and the agents. Without a run: the machines and recent changes.

import { agentsSection } from './agents.js';
import { budgetsSection } from './budgets.js';
import { h } from './dom.js';
import { machinesSummary } from './machines.js';
import { hasBlockedMachine, needsCount, needsSection } from './needs.js';
import { phone } from './parts.js';
import { runSection } from './run.js';
import { recentChanges } from './timeline.js';
import { status } from './workspace.js';

/** Once something has needed the operator, it stays on top. So the last answer moves nothing away. */
const state = { needsComeFirst: false };

export const enterOverview = () => void (state.needsComeFirst = false);

export function overview() {
  state.needsComeFirst ||= needsCount() > 0;
  const now = h('div.now', { key: 'now' }, needsSection(), agentsSection());
  if (status().data?.run) {
    const runMustYield = phone.matches && hasBlockedMachine();
    return [runMustYield ? [now, runSection()] : [runSection(), now], budgetsSection()];
  }

  // A long list of items must not push the machines off the first screen.
  const hasPeers = (status().data?.replica_states?.length ?? 0) > 1;
  if (state.needsComeFirst && hasPeers) return [machinesSummary(), now, recentChanges(), budgetsSection()];

  const shared = h('div.halves', { key: 'shared' }, machinesSummary(), recentChanges());
  return [state.needsComeFirst ? [now, shared] : [shared, now], budgetsSection()];
}
