// Which sessions get other machines' memory, and which edits would cost this machine its own.
import { realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';

// OpenClaw puts these files into the prompt only while it trusts them.
const PROMPT_FILE = /^(MEMORY\.md|(users\/[^/]+\/)?USER\.md)$/i;
const PATCH_TARGET = /^\s*\*\*\* (?:(?:Add|Update|Delete) File|Move to): (.*)$/gm;

/**
 * OpenClaw keeps MEMORY.md from groups, jobs and sub-agents, and USER.md from sub-agents. A group that is
 * routed to the main session has no key of its own, so then no chat gets MEMORY.md.
 * @param {HookContext} context
 * @param {Record<string, string> | undefined} memory
 * @param {Settings} settings
 * @returns {string | undefined}
 */
export const memoryFor = ({ sessionKey = '', chatId }, memory = {}, settings) => {
  if (/(^|:)subagent:/i.test(sessionKey)) return undefined;

  const mayBeGroup = chatId && JSON.stringify([settings.session, settings.bindings]).includes('"groupScope":"main"');
  const isPrivate = !mayBeGroup && !/(^|[:-])(group|channel|cron)[:-]|@g\.us/i.test(sessionKey);
  return [memory['USER.md'], isPrivate && memory['MEMORY.md']].filter(Boolean).join('') || undefined;
};

/** @type {(tool: string, params: Record<string, unknown>) => string[]} */
const editedPaths = (tool, params) => {
  if (tool === 'apply_patch') return [...String(params.input).matchAll(PATCH_TARGET)].map(match => match[1]);
  if (tool === 'edit' || tool === 'write') return [String(params.path ?? params.file_path)];
  return [];
};

/**
 * Follows symbolic links, as far as the path exists.
 * @param {string} path
 * @returns {string}
 */
const realPath = path => {
  try {
    return realpathSync(path);
  } catch {
    return dirname(path) === path ? path : join(realPath(dirname(path)), basename(path));
  }
};

/**
 * OpenClaw does not trust a run that a plugin has started. After one edit by such a run, it leaves the whole file
 * out of every prompt.
 * @param {string} tool
 * @param {Record<string, unknown> | undefined} params
 * @param {string} dir the agent's folder
 * @returns {string | undefined} the reason to refuse the call in such a run
 */
export const refusalOfMemoryEdit = (tool, params, dir) => {
  for (const given of editedPaths(tool, params ?? {})) {
    const plain = given.trim().replace(/^@/, '');
    const path = resolve(dir, plain.replace(/^~(?=\/)/, homedir()));
    const file = relative(realPath(dir), realPath(path));
    if (!PROMPT_FILE.test(file)) continue;

    return (
      `Strata: ${file} was NOT changed. Strata has started this run, so after any change OpenClaw would leave all of ` +
      `${file} out of its prompts. Do not change it from the shell either. Keep your note as a fact ` +
      '(`strata fact set ENTITY ATTRIBUTE VALUE`), or as the result of your task (`strata done ID --result TEXT`).'
    );
  }
};
